import { Starling } from '@starling/client';
import { StarlingProvider } from '@starling/client/react';
import { Chat, ChatProvider, Composer, Room, UnreadBadge } from '@starling/ui';
import { useState } from 'react';

// The test ends each upload with `uploads[name].resolve` or `reject`, and reads what the app has learned in `log`.
const [uploads, log] = [{}, []];
Object.assign(globalThis, { uploads, log });
const ODD = { 'null.txt': () => null, 'seven.txt': async () => ({ id: 7 }), 'throws.txt': () => { throw 'no'; } };

const OPTIONS = {
  upload: (file, { signal, onProgress }) => ODD[file.name] ? ODD[file.name]() : new Promise((resolve, reject) => {
    uploads[file.name] = { file, resolve, reject, onProgress };
    signal.addEventListener('abort', () => log.push(`aborted ${file.name}`));
  }),
  payloadFields: ({ files = [] }, { channel }) => ({ order: `${channel} ${files.length}`, text: 'ours', files: 'ours' }),
  onSent: ({ payload, mid }) => log.push(`sent ${payload.text} ${typeof mid}`),
  onDiscardFile: (id) => log.push(`discarded ${id}`),
  onError: (_, source) => log.push(`error ${source}`),
};

function Popup({ channel }) {
  const [isOpen, setOpen] = useState(true);
  return (
    <>
      <button type="button" onClick={() => setOpen(!isOpen)}>Toggle</button>
      {isOpen && <ChatProvider {...OPTIONS}><UnreadBadge /><Room channel={channel} /></ChatProvider>}
    </>
  );
}

function clientOf(member) {
  const getToken = () => globalThis.tokenOf(member);
  return new Starling(new URLSearchParams(location.search).get('gateway'), { getToken });
}

/** Shows a composer for each member, with a client of their own. */
function Clients({ channel }) {
  const [clients, setClients] = useState([]);
  globalThis.show = (...members) => setClients(members.map(clientOf));
  return clients.map((client, index) => (
    <StarlingProvider key={index} client={client}><Composer channel={channel} {...OPTIONS} /></StarlingProvider>
  ));
}

export const SCENES = {
  chat: (props) => <Chat {...OPTIONS} {...props} />,
  room: (props) => <Room {...OPTIONS} {...props} />,
  composer: (props) => <Composer {...OPTIONS} {...props} />,
  popup: Popup,
  clients: Clients,
};
