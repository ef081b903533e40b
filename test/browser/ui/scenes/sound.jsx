import { useStarling } from '@starling/client/react';
import { Chat, ChatProvider, Room, RoomList } from '@starling/ui';
import { useEffect } from 'react';
import { watchIncoming } from '../../../../client/ui/dist/sound/index.js';

function onIncoming({ payload }) {
  globalThis.incoming.push(payload.text);
  return payload.text !== 'Hush';
}

function Hooks() {
  const starling = useStarling();
  useEffect(() => watchIncoming(starling, { onIncoming }), [starling]);
  return <p>Hooks</p>;
}

export const SCENES = {
  chat: (props) => <Chat onIncoming={onIncoming} {...props} />,
  parts: (props) => (
    <ChatProvider onIncoming={onIncoming}>
      <div className="beside"><RoomList /><Room markRead={false} {...props} /></div>
    </ChatProvider>
  ),
  hooks: Hooks,
};
