import './lean-react.js';
import { version } from 'react';
import { hydrateRoot } from 'react-dom/client';
import { createApp } from './App.jsx';

const [app, starling] = createApp(new URLSearchParams(location.search));
hydrateRoot(document.getElementById('root'), app);
Object.assign(globalThis, { starling, version });
