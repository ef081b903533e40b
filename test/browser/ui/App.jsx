// An app that uses the components. The page's query chooses the scene and its props.

import { Starling } from '@starling/client';
import { StarlingProvider } from '@starling/client/react';
import { Chat, ChatProvider, Composer, Room, RoomList, Thread, UnreadBadge } from '@starling/ui';
import { StrictMode } from 'react';

/** It trusts the payload on purpose, so that a wrong one makes it throw. */
function Offer({ payload, fromBackend }) {
  return <p className="offer">{fromBackend ? 'Offer' : 'Forged offer'} <strong>€{payload.price.toFixed(2)}</strong></p>;
}

const PEOPLE = [{ id: 'grace', name: 'Grace' }, { id: 'edsger', name: 'Edsger' }];
const OPTIONS = {
  renderers: { offer: Offer },
  upload: async () => ({ id: 'stored-1' }),
  fileUrl: (id) => `/files/${id}`,
  findPeople: async (query) => PEOPLE.filter(({ name }) => name.toLowerCase().startsWith(query.toLowerCase())),
};
const OWN = {
  person: async (id) => ({ name: id.toUpperCase() }),
  threads: false,
  // It throws until the inbox has loaded.
  room: (_, data) => ({ title: `Re: ${data.title.trim()}` }),
  components: { Avatar: ({ person }) => <i className="own-avatar">{person.name[0]}</i> },
};

const SCENES = {
  plain: Chat,
  chat: (props) => <Chat {...OPTIONS} {...props} />,
  room: (props) => <Room {...OPTIONS} {...props} />,
  own: (props) => <ChatProvider {...OWN}><Room {...props} /></ChatProvider>,
  rooms: RoomList,
  thread: Thread,
  composer: (props) => <div className="padded"><Composer {...OPTIONS} {...props} /></div>,
  badge: (props) => <p className="bar">Listings <span>Orders</span> <b>Inbox <UnreadBadge {...props} /></b></p>,
};

export function createApp(query) {
  const getToken = async () => (await fetch('/token')).text();
  const client = new Starling(query.get('gateway'), { getToken });
  client.on('error', () => {});
  const Scene = SCENES[query.get('scene')];
  const props = JSON.parse(query.get('props'));
  return [<StrictMode><StarlingProvider client={client}><Scene {...props} /></StarlingProvider></StrictMode>, client];
}
