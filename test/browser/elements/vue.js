import { configure } from '@starling/ui/elements';
import { createApp } from 'vue';
import App from './App.vue';

configure({ url: GATEWAY });
createApp(App, { channel: CHANNEL }).mount('#app');
