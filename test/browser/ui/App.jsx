// An app that uses the components. The page's query chooses the scene and its props.

import { Starling } from '@starling/client';
import { indexedDBStorage } from '@starling/client/indexeddb';
import { StarlingProvider } from '@starling/client/react';
import { StrictMode } from 'react';
import { SCENES } from 'scenes';

export function createApp(query) {
  const getToken = async () => (await (await fetch('/token')).text()) || null;
  const { offlineAs: member, ...props } = JSON.parse(query.get('props'));
  const client = new Starling(query.get('gateway'), { getToken, ...member && { member, storage: indexedDBStorage() } });
  client.on('error', () => {});
  const Scene = SCENES[query.get('scene')];
  return [<StrictMode><StarlingProvider client={client}><Scene {...props} /></StarlingProvider></StrictMode>, client];
}
