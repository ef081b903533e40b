import { renderToString } from 'react-dom/server';
import { createApp } from './App.jsx';

export const render = (query) => renderToString(createApp(query)[0]);
