import { Starling } from '@starling/client';
import { StarlingProvider } from '@starling/client/react';
import { Popup, useLanguage } from '@starling/ui';
import '@starling/ui/styles.css';
import { createRoot } from 'react-dom/client';

const client = new Starling(GATEWAY, { getToken: async () => (await fetch('/token')).text() });
const Support = () => <Popup channel={CHANNEL} {...useLanguage()} />;

createRoot(document.getElementById('app')).render(<StarlingProvider client={client}><Support /></StarlingProvider>);
