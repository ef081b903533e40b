import { configure } from '@starling/ui/elements';
import { mount } from 'svelte';
import App from './App.svelte';

configure({ url: GATEWAY });
mount(App, { target: document.getElementById('app'), props: { channel: CHANNEL } });
