import { useChannel, useInbox, usePresence } from "@starling/client/react";
import { type ReactNode, useRef, useState } from "react";
import type { RoomHeaderProps, RoomInfo } from "../options.js";
import { Portrait, RoomPortrait } from "../parts/Avatar.js";
import { Dialog } from "../parts/Dialog.js";
import { Icon, IconButton, type IconName } from "../parts/Icon.js";
import { useOffline } from "../state/connection.js";
import { useLabels, useOptions } from "../state/context.js";
import { usePeople } from "../state/people.js";
import { useRoom } from "../state/rooms.js";
import type { Failure } from "../state/work.js";
import { reasonOf } from "../writing/changes.js";
import { Members, People } from "./Members.js";

const MAX_LISTED = 100;

/** A room's title, who is here, and the menu of the room. `children` come before that. */
export function RoomHeader({ room, onBack, children }: RoomHeaderProps & { children?: ReactNode }) {
  const labels = useLabels();
  const [, entry] = useRoom(room.channel);
  return (
    <div className="st-header" part="header">
      {onBack && <BackButton onClick={onBack} />}
      {room.title && <RoomPortrait room={room} />}
      <h2 className="st-title">
        <bdi className="st-cut">{room.title || labels.untitled}</bdi>{room.muted && <Icon name="muted" />}
      </h2>
      <Here channel={room.channel} />
      {children}
      {entry && <Menu room={room} onHidden={onBack} />}
    </div>
  );
}

/** Leads to the rooms. In a `Chat`, it only appears if they are not beside it, with a dot if they have news. */
export function BackButton({ onClick }: { onClick?: () => void }) {
  return <IconButton className="st-back" icon="back" label={useLabels().back} onClick={onClick} />;
}

function Here({ channel }: { channel: string }) {
  const [labels, personOf, isOffline] = [useLabels(), usePeople(channel), useOffline()];
  const { members, size } = usePresence(channel);
  const [anchor, setAnchor] = useState<DOMRect>();
  if (isOffline || size === 0) return null;
  return (
    <>
      <button
        type="button" className="st-button st-here" aria-haspopup="dialog"
        onClick={({ currentTarget }) => setAnchor(currentTarget.getBoundingClientRect())}
      >
        {members.slice(0, 3).map((id) => <Portrait key={id} person={personOf(id)} />)}
        <bdi className="st-count">{labels.here(size)}</bdi>
      </button>
      {anchor && (
        <Dialog title={labels.people} className="st-menu" anchor={anchor} onClose={() => setAnchor(undefined)}>
          <People channel={channel} ids={members.slice(0, MAX_LISTED)} />
        </Dialog>
      )}
    </>
  );
}

function Menu({ room: { channel, muted, hidden }, onHidden }: { room: RoomInfo; onHidden: (() => void) | undefined }) {
  const [{ labels, muting = true, hiding = true }, inbox] = [useOptions(), useInbox()];
  const mayList = useChannel(channel).may("presence");
  const opener = useRef<HTMLElement>(null);
  const [isListing, setListing] = useState(false);
  const [anchor, setAnchor] = useState<DOMRect>();
  const [error, setError] = useState<Failure>();

  function close() {
    setAnchor(undefined);
    setError(undefined);
  }

  function list() {
    close();
    setListing(true);
  }

  const mute = () => void inbox.mute(channel, !muted).then(close, setError);
  const hide = () => void inbox.hide(channel, !hidden).then(() => hidden || onHidden?.()).then(close, setError);
  if (!mayList && !muting && !hiding) return null;
  return (
    <>
      <IconButton
        icon="more" label={labels.settings} aria-haspopup="dialog"
        onClick={({ currentTarget }) => {
          opener.current = currentTarget;
          setAnchor(currentTarget.getBoundingClientRect());
        }}
      />
      {isListing && <Members channel={channel} returnTo={opener} onClose={() => setListing(false)} />}
      {anchor && (
        <Dialog title={labels.settings} className="st-menu" anchor={anchor} onClose={close}>
          {mayList && <MenuItem icon="people" onClick={list}>{labels.members}</MenuItem>}
          {muting && <MenuItem icon="muted" onClick={mute}>{muted ? labels.unmute : labels.mute}</MenuItem>}
          {hiding && <MenuItem icon="hide" onClick={hide}>{hidden ? labels.unhide : labels.hide}</MenuItem>}
          {error && <div className="st-option st-error" role="alert">{reasonOf(error, labels)}</div>}
        </Dialog>
      )}
    </>
  );
}

function MenuItem({ icon, onClick, children }: { icon: IconName; onClick: () => void; children: string }) {
  return (
    <button type="button" className="st-button st-option" onClick={onClick}>
      <Icon name={icon} /><span>{children}</span>
    </button>
  );
}
