import { type UsedMemberships, usePresence } from "@starling/client/react";
import { useState } from "react";
import { api } from "./chat";
import { me, reloadDirectory, useDirectory } from "./directory";
import { GENERAL } from "./events";
import { Avatar, Dialog, Icon } from "./parts";
import { linkTo } from "./place";

/** Shows who is in the room now, and opens the list of its members. */
export function Members({ channel, members }: { channel: string; members: UsedMemberships }) {
  const here = usePresence(channel).members;
  const { people, person, room } = useDirectory(here);
  const [open, setOpen] = useState(false);
  const [error, setError] = useState("");
  const ids = members.entries.map(({ member }) => member).sort((a, b) => person(a).name.localeCompare(person(b).name));
  const owner = room(channel)?.owner;
  const others = owner && !members.more ? people.filter(({ id }) => !ids.includes(id)) : [];

  function show() {
    setOpen(true);
    void reloadDirectory();
  }

  function change(id: string, remove: boolean) {
    setError("");
    api("members", { channel, person: id, remove }).then(() => {
      if (id === me?.id) location.hash = linkTo({ channel: GENERAL });
    }, ({ message }: Error) => setError(message));
  }

  return (
    <>
      {owner && <button className="invite" onClick={show}><Icon name="plus" /> Invite</button>}
      <button className="here" title="Members" onClick={show}>
        {here.slice(0, 3).map((id) => <Avatar key={id} person={person(id)} />)}
        <span>{here.length} here</span>
      </button>
      {open && (
        <Dialog title="Members" onClose={() => setOpen(false)}>
          {error && <p role="alert">{error}</p>}
          <ul className="people" aria-label="Members">
            {ids.map((id) => (
              <li key={id}>
                <Avatar person={person(id)} />
                <span className="name"><bdi>{person(id).name}</bdi></span>
                {id === owner && <small>owner</small>}
                {here.includes(id) && <small className="present">here</small>}
                {owner && (id === me?.id || owner === me?.id) && (
                  <button onClick={() => change(id, true)}>{id === me?.id ? "Leave" : "Remove"}</button>
                )}
              </li>
            ))}
          </ul>
          {members.more && <button onClick={members.loadMore}>Show more</button>}
          {others.length > 0 && <h3>Not in this room</h3>}
          <ul className="people">
            {others.map((other) => (
              <li key={other.id}>
                <Avatar person={other} />
                <span className="name"><bdi>{other.name}</bdi></span>
                <button className="primary" onClick={() => change(other.id, false)}>Invite</button>
              </li>
            ))}
          </ul>
        </Dialog>
      )}
    </>
  );
}
