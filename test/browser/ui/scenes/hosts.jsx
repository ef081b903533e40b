// A room inside of other libraries. A button opens each host, which slides or grows into place.

import Drawer from '@mui/material/Drawer';
import * as Dialog from '@radix-ui/react-dialog';
import { StarlingProvider, useStarling } from '@starling/client/react';
import { Chat as WholeChat, Room } from '@starling/ui';
import { useRef, useState } from 'react';
import { createRoot } from 'react-dom/client';

const SIZE = { width: 'min(900px, 100vw)', height: 560 };
const findPeople = () => [{ id: 'grace', name: 'Grace' }];
const Chat = (props) => <Room findPeople={findPeople} {...props} />;
const grow = (node) => void node?.animate({ transform: ['scale(.5)', 'none'] }, 300);
const Open = (props) => <button type="button" {...props}>Open</button>;

function Radix({ children }) {
  return (
    <Dialog.Root>
      <Dialog.Trigger>Open</Dialog.Trigger>
      <Dialog.Portal>
        <Dialog.Overlay style={{ position: 'fixed', inset: 0 }} />
        <Dialog.Content
          ref={grow} aria-describedby={undefined}
          style={{ ...SIZE, position: 'fixed', top: '50%', left: '50%', translate: '-50% -50%' }}
        >
          <Dialog.Title hidden>Host</Dialog.Title>
          {children}
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function Native({ children }) {
  const ref = useRef();
  function open() {
    ref.current.showModal();
    grow(ref.current);
  }
  return <><Open onClick={open} /><dialog ref={ref} style={{ ...SIZE, padding: 0 }}>{children}</dialog></>;
}

function Mui({ children }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Open onClick={() => setOpen(true)} />
      <Drawer anchor="right" open={isOpen} onClose={() => setOpen(false)}><div style={SIZE}>{children}</div></Drawer>
    </>
  );
}

/** An app's own popup, which hides its content without unmounting it. */
function Popup({ children }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Open onClick={() => setOpen(!isOpen)} />
      <div
        id="popup" role="presentation" style={{ ...SIZE, display: isOpen ? 'block' : 'none' }}
        onKeyDown={({ key, defaultPrevented }) => key === 'Escape' && !defaultPrevented && setOpen(false)}
      >
        {children}
      </div>
    </>
  );
}

function Shadow({ children, slotted }) {
  const client = useStarling();
  function mount(host) {
    if (!host || host.shadowRoot) return;
    createRoot(host.attachShadow({ mode: 'open' })).render(
      <StarlingProvider client={client}><link rel="stylesheet" href="/styles.css" />{children}</StarlingProvider>);
  }
  return <Popup><div ref={mount} style={{ height: '100%' }}>{slotted}</div></Popup>;
}

const HOSTS = { radix: Radix, native: Native, mui: Mui, shadow: Shadow, hidden: Popup };

const renderers = { offer: () => <slot /> };

export const SCENES = {
  slotted: () => (
    <Shadow slotted={<p><button type="button">Accept</button><button type="button">Decline</button></p>}>
      <WholeChat renderers={renderers} />
    </Shadow>
  ),
  inside({ host, ...props }) {
    const Host = HOSTS[host];
    return <Host><Chat {...props} /></Host>;
  },
  behind({ host, ...props }) {
    const Host = HOSTS[host];
    return <><Host><button type="button">In front</button></Host><div style={SIZE}><Chat {...props} /></div></>;
  },
};
