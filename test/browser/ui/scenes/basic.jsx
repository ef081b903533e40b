import { Chat, ChatProvider, Composer, Mentions, Popup, Room, RoomList, Search, Thread, UnreadBadge } from '@starling/ui';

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

export const SCENES = {
  plain: Chat,
  chat: (props) => <Chat {...OPTIONS} {...props} />,
  room: (props) => <Room {...OPTIONS} {...props} />,
  own: (props) => <ChatProvider {...OWN}><Room {...props} /></ChatProvider>,
  popup: Popup,
  rooms: RoomList,
  thread: Thread,
  mentions: (props) => <Mentions onNavigate={(place) => Object.assign(globalThis, { place })} {...props} />,
  search: (props) => <Search onNavigate={(place) => Object.assign(globalThis, { place })} {...props} />,
  open: () => <Search {...OPTIONS} filter={({ data }) => !data.closed} />,
  data: () => <RoomList room={(_, { title, topic }) => ({ title: `${title}, ${topic}` })} filter={({ data }) => !data?.closed} />,
  bare: Room,
  alone: Composer,
  moved: (props) => <Room fileUrl={(id) => (globalThis.asked ??= new Set()).add(id) && `/files/${id}`} {...props} />,
  dialog: (props) => <dialog className="host" ref={(node) => void (node?.open || node?.showModal())}><Room {...props} /></dialog>,
  composer: (props) => <div className="padded"><Composer {...OPTIONS} {...props} /></div>,
  badge: (props) => <p className="bar">Listings <span>Orders</span> <b>Inbox <UnreadBadge {...props} /></b></p>,
};
