import { type UsedMemberships, usePresence } from "@starling/client/react";
import { Confirm, Dialog, Icon, useOffline } from "@starling/ui";
import { type MouseEvent, useState } from "react";
import type { Person } from "../../shared/api";
import { Avatar, OnlineAvatar, useOnline } from "../parts";
import { api } from "../state/chat";
import { me, reloadDirectory, type TitledRoom, useDirectory } from "../state/directory";
import { Leave } from "./Settings";

interface Props {
  room: TitledRoom;
  members: UsedMemberships;
}

/** Shows who is in the room now, and opens the list of its members. */
export function Members({ room, members }: Props) {
  const here = usePresence(room.channel).members;
  const isConnected = !useOffline() && here.length > 0;
  const { person } = useDirectory(here);
  const [dialog, setDialog] = useState<"members" | "leave">();
  const close = () => setDialog(undefined);
  const mayInvite = room.owner && roleOf(members, me?.id) !== "silenced";

  function show() {
    setDialog("members");
    void reloadDirectory();
  }

  return (
    <>
      {mayInvite && <button className="invite" onClick={show}><Icon name="plus" /> Invite</button>}
      <button className="here" title="Members" onClick={show}>
        {isConnected && here.slice(0, 3).map((id) => <Avatar key={id} person={person(id)} />)}
        <span>{isConnected ? `${here.length} here` : "Members"}</span>
      </button>
      {dialog === "leave" && <Leave room={room} onClose={close} />}
      {dialog === "members" && (
        <Dialog title="Members" onClose={close}>
          {members.entries.length > 0 && <Lists room={room} members={members} onLeave={() => setDialog("leave")} />}
        </Dialog>
      )}
    </>
  );
}

const roleOf = ({ entries }: UsedMemberships, id?: string) => entries.find(({ member }) => member === id)?.role;

/** A row stays in its list after a click. Otherwise, the next person would move under the pointer. */
function Lists({ room: { channel, owner }, members, onLeave }: Props & { onLeave: () => void }) {
  const here = usePresence(channel).members;
  const { people, person } = useDirectory();
  const [invited, setInvited] = useState<string[]>([]);
  const [removed, setRemoved] = useState<string[]>([]);
  const [doomed, setDoomed] = useState<Person>();
  const [error, setError] = useState("");
  const ids = new Set([...members.entries.map(({ member }) => member), ...removed]);
  const inside = [...ids].filter((id) => !invited.includes(id)).map((id) => person(id))
    .sort((a, b) => a.name.localeCompare(b.name));
  const mayInvite = owner && !members.more && roleOf(members, me?.id) !== "silenced";
  const outside = mayInvite ? people.filter(({ id }) => !ids.has(id) || invited.includes(id)) : [];

  function change({ id }: Person, how?: { silenced: boolean }) {
    setError("");
    api("members", { channel, person: id, ...how }).catch(({ message }: Error) => setError(message));
  }

  function invite(other: Person) {
    setInvited([...invited, other.id]);
    change(other);
  }

  async function remove({ id }: Person) {
    setRemoved([...removed, id]);
    await api("members", { channel, person: id, remove: true });
  }

  function actionsOf(member: Person) {
    const role = roleOf(members, member.id);
    if (!role) return <small>removed</small>;
    if (member.id === me?.id) return owner && <button onClick={onLeave}>Leave</button>;
    // A double click would undo itself.
    const silence = ({ detail }: MouseEvent) => detail > 1 || change(member, { silenced: role !== "silenced" });
    return owner === me?.id && (
      <span className="actions">
        <button onClick={silence}>{role === "silenced" ? "Let write" : "Silence"}</button>
        <button onClick={() => setDoomed(member)}>Remove</button>
      </span>
    );
  }

  return (
    <>
      <ul className="people" aria-label="Members">
        {inside.map((member) => (
          <li key={member.id}>
            <Row person={member} isHere={here.includes(member.id)} />
            {member.id === owner && <small>owner</small>}
            {actionsOf(member)}
          </li>
        ))}
      </ul>
      {members.more && <button onClick={members.loadMore}>Show more</button>}
      {outside.length > 0 && <h3>Invite others</h3>}
      <ul className="people">
        {outside.map((other) => (
          <li key={other.id}>
            <Row person={other} />
            {roleOf(members, other.id) ? <small>invited</small> : (
              <button className="primary" onClick={() => invite(other)}>Invite</button>
            )}
          </li>
        ))}
      </ul>
      {error && <p className="below" role="alert">{error}</p>}
      {doomed && (
        <Confirm
          title={`Remove ${doomed.name}?`} action="Remove" onClose={() => setDoomed(undefined)}
          onConfirm={() => remove(doomed)}
        >
          They can't read this room any more. Only you can invite them again.
        </Confirm>
      )}
    </>
  );
}

function Row({ person, isHere }: { person: Person; isHere?: boolean }) {
  const isOnline = useOnline(person);
  return (
    <>
      <OnlineAvatar person={person} />
      <span className="name"><bdi>{person.name}</bdi></span>
      {isOnline && <small className="present">{isHere ? "here" : "online"}</small>}
    </>
  );
}
