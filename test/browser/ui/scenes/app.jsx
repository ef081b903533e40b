// Apps that take charge of the components, or make mistakes. A test reads `errors`, and calls `update`.

import { Starling } from '@starling/client';
import { StarlingProvider } from '@starling/client/react';
import { Chat, Composer, Room, RoomHeader, RoomList, Thread, UnreadBadge } from '@starling/ui';
import { useEffect, useState } from 'react';

const fail = () => { throw new Error('broken'); };
const nonsense = () => ({ title: {}, name: {} });
const PARTS = ['Avatar', 'RoomAvatar', 'RoomListItem', 'RoomHeader', 'Message', 'MessageActions', 'Composer', 'Placeholder'];
const FUNCTIONS = ['person', 'room', 'fileUrl', 'findPeople', 'linkTo', 'payloadFields', 'onSent', 'onNavigate'];
const all = (names, value) => Object.fromEntries(names.map((name) => [name, value]));

const broken = (Part) => ({
  ...all(FUNCTIONS, Part), components: all(PARTS, Part), renderers: { offer: Part }, header: <Part />, footer: <Part />,
  children: <Part />, labels: { send: {}, messageTo: Part }, locale: 'no such', style: 'height: 1px', mentionable: 5,
});
const OPTIONS = {
  throwing: broken(fail),
  nonsense: broken(nonsense),
  early: { components: { RoomHeader: (props) => <RoomHeader {...props}><b>{props.room.data.title.toUpperCase()}</b></RoomHeader> } },
};

function App({ Shown = Chat, options, ...first }) {
  const [[props, update], [errors, setErrors]] = [useState(first), useState([])];
  useEffect(() => void Object.assign(globalThis, { errors, update: (more) => update({ ...props, ...more }) }));
  return (
    <>
      <Shown {...OPTIONS[options]} {...props} onError={(_, source) => setErrors((known) => [...known, source])} />
      <p hidden>The app</p>
    </>
  );
}

function Styled({ channel, mid }) {
  const props = (name) => ({ className: name, style: { order: 7 }, ref: (node) => void ((globalThis.refs ??= {})[name] = node) });
  const [isMounted, setMounted] = useState(false); // The policy allows no style in the server's HTML.
  useEffect(() => setMounted(true), []);
  return isMounted && (
    <>
      <Chat {...props('chat')} /><Room channel={channel} {...props('room')} /><RoomList {...props('rooms')} />
      <Thread {...{ channel, mid }} {...props('thread')} /><Composer channel={channel} {...props('composer')} />
      <UnreadBadge count={1} {...props('badge')} />
    </>
  );
}

function Signed({ channel }) {
  const [, render] = useState();
  useEffect(() => void Object.assign(globalThis, { render: () => render({}) }));
  return <Room channel={channel} fileUrl={async (id) => (await fetch(`/sign/${id}`)).text()} />;
}

/** `replace` gives the provider another client. */
function Replaced({ channel }) {
  const gateway = new URLSearchParams(globalThis.location?.search).get('gateway');
  const [client, setClient] = useState();
  const replace = () => setClient(new Starling(gateway, { getToken: async () => (await fetch('/token')).text() }));
  useEffect(() => void Object.assign(globalThis, { replace }));
  return client && <StarlingProvider client={client}><Room channel={channel} /><Chat /></StarlingProvider>;
}

export const SCENES = { chat: App, room: (props) => <App Shown={Room} {...props} />, styled: Styled, signed: Signed, replaced: Replaced };
