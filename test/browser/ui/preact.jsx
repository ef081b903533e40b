import { createRoot } from 'react-dom/client';
import { surviveTranslation } from '../../../client/ui/src/elements/preact.ts';
import { createApp } from './App.jsx';

surviveTranslation();
const [app, starling] = createApp(new URLSearchParams(location.search));
createRoot(document.getElementById('root')).render(app);
Object.assign(globalThis, { starling });
