import { useInbox } from "@starling/client/react";
import { Confirm, Dialog, Icon, IconButton, useOffline } from "@starling/ui";
import { isSoundOn, setSoundOn } from "@starling/ui/sound";
import { type SyntheticEvent, useState } from "react";
import { GENERAL } from "../../shared/events";
import { api } from "../state/chat";
import { me, reloadDirectory, type TitledRoom } from "../state/directory";
import { goTo } from "../state/place";

/** Lets everybody mute, mark, hide or leave a room and turn sounds off, and its owner rename or delete it. */
export function Settings({ room, muted, hidden }: { room: TitledRoom; muted: boolean; hidden: boolean }) {
  const [inbox, isOffline] = [useInbox(), useOffline()];
  const [dialog, setDialog] = useState<"settings" | "leave" | "delete">();
  const [error, setError] = useState("");
  const isMine = room.owner === me?.id;

  function close() {
    setDialog(undefined);
    setError("");
  }

  function finish(request: Promise<unknown>) {
    request.then(close, ({ message }: Error) => setError(message));
  }

  const hide = () => inbox.hide(room.channel).then(() => goTo(null)); // Another room would be marked as read.
  const markUnread = () => inbox.markUnread(room.channel).then(() => goTo(null));

  function toggleSound() {
    setSoundOn(!isSoundOn());
    close();
  }

  function rename(event: SyntheticEvent<HTMLFormElement>) {
    event.preventDefault();
    const name = new FormData(event.currentTarget).get("name");
    if (name === room.name) close();
    else finish(api("rooms/rename", { channel: room.channel, name }).then(reloadDirectory));
  }

  return (
    <>
      <IconButton icon="more" label="Settings" onClick={() => setDialog("settings")} />
      {dialog === "settings" && (
        <Dialog title={room.title} className="settings" onClose={close}>
          {isMine && (
            <form onSubmit={rename}>
              <input
                name="name" dir="auto" aria-label="Name of the room" defaultValue={room.title} required maxLength={100}
              />
              <button className="primary">Rename</button>
            </form>
          )}
          {error && <p role="alert">{error}</p>}
          {isOffline && <p role="alert">You are offline. Muting and hiding need a connection.</p>}
          <button
            className="row" data-focus disabled={isOffline} onClick={() => finish(inbox.mute(room.channel, !muted))}
          >
            <Icon name="muted" />
            <span>
              {muted ? "Unmute" : "Mute"} <small>While muted, only mentions notify you.</small>
            </span>
          </button>
          <button className="row" onClick={toggleSound}>
            <Icon name="sound" /> {isSoundOn() ? "Turn all sounds off" : "Turn sounds on"}
          </button>
          {!hidden && (
            <button className="row" disabled={isOffline} onClick={() => finish(markUnread())}>
              <Icon name="unread" /> Mark as unread
            </button>
          )}
          {hidden && (
            <button className="row" disabled={isOffline} onClick={() => finish(inbox.hide(room.channel, false))}>
              <Icon name="hide" /> Show in the list
            </button>
          )}
          {!hidden && room.channel !== GENERAL && (
            <button className="row" disabled={isOffline} onClick={() => finish(hide())}>
              <Icon name="hide" /> <span>Hide <small>It returns with its next message.</small></span>
            </button>
          )}
          {room.owner && <button className="row" onClick={() => setDialog("leave")}><Icon name="out" /> Leave</button>}
          {isMine && (
            <button className="row danger" onClick={() => setDialog("delete")}>
              <Icon name="delete" /> Delete the room
            </button>
          )}
        </Dialog>
      )}
      {dialog === "leave" && <Leave room={room} onClose={close} />}
      {dialog === "delete" && (
        <Confirm
          title={`Delete ${room.title}?`} action="Delete" onClose={close} onConfirm={() => exit("rooms/delete", room)}
        >
          Its messages and files are deleted for everybody. This can't be undone.
        </Confirm>
      )}
    </>
  );
}

export function Leave({ room, onClose }: { room: TitledRoom; onClose: () => void }) {
  const leave = () => exit("members", room, { person: me?.id, remove: true });
  return (
    <Confirm title={`Leave ${room.title}?`} action="Leave" onClose={onClose} onConfirm={leave}>
      You need an invitation to come back.
      {room.owner === me?.id && " The member who joined first becomes the owner. An empty room is deleted."}
    </Confirm>
  );
}

async function exit(path: string, { channel }: TitledRoom, body?: object): Promise<void> {
  await api(path, { channel, ...body });
  goTo(null);
}
