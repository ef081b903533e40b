// An app that uses the components. The page's query chooses the scene and its props.

import { Starling } from '@starling/client';
import { StarlingProvider } from '@starling/client/react';
import { StrictMode } from 'react';
import { SCENES } from 'scenes';

export function createApp(query) {
  const getToken = async () => (await fetch('/token')).text();
  const client = new Starling(query.get('gateway'), { getToken });
  client.on('error', () => {});
  const Scene = SCENES[query.get('scene')];
  const props = JSON.parse(query.get('props'));
  return [<StrictMode><StarlingProvider client={client}><Scene {...props} /></StarlingProvider></StrictMode>, client];
}
