import { type UsedMemberships, usePresence } from "@starling/client/react";
import { Dialog, Icon, useOffline } from "@starling/ui";
import { useState } from "react";
import type { Person } from "../../shared/api";
import { Avatar, OnlineAvatar, useOnline } from "../parts";
import { api } from "../state/chat";
import { me, reloadDirectory, type TitledRoom, useDirectory } from "../state/directory";
import { Leave } from "./Settings";

/** Shows who is in the room now, and opens the list of its members. */
export function Members({ room, members }: { room: TitledRoom; members: UsedMemberships }) {
  const { channel, owner } = room;
  const here = usePresence(channel).members;
  const isConnected = !useOffline() && here.length > 0;
  const { people, person } = useDirectory(here);
  const [dialog, setDialog] = useState<"members" | "leave">();
  const [error, setError] = useState("");
  const inside = members.entries.map(({ member }) => person(member)).sort((a, b) => a.name.localeCompare(b.name));
  const outside = owner && !members.more ? people.filter(({ id }) => !inside.some((known) => known.id === id)) : [];
  const isSilenced = ({ id }: Person) => members.entries.find(({ member }) => member === id)?.role === "silenced";

  function show() {
    setDialog("members");
    void reloadDirectory();
  }

  function change({ id }: Person, how?: { remove: true } | { silenced: boolean }) {
    setError("");
    api("members", { channel, person: id, ...how }).catch(({ message }: Error) => setError(message));
  }

  return (
    <>
      {owner && <button className="invite" onClick={show}><Icon name="plus" /> Invite</button>}
      <button className="here" title="Members" onClick={show}>
        {isConnected && here.slice(0, 3).map((id) => <Avatar key={id} person={person(id)} />)}
        <span>{isConnected ? `${here.length} here` : "Members"}</span>
      </button>
      {dialog === "leave" && <Leave room={room} onClose={() => setDialog(undefined)} />}
      {dialog === "members" && (
        <Dialog title="Members" onClose={() => setDialog(undefined)}>
          {error && <p role="alert">{error}</p>}
          <ul className="people" aria-label="Members">
            {inside.map((member) => (
              <li key={member.id}>
                <Row person={member} isHere={here.includes(member.id)} />
                {member.id === owner && <small>owner</small>}
                {owner && member.id === me?.id && <button onClick={() => setDialog("leave")}>Leave</button>}
                {owner === me?.id && member.id !== owner && (
                  <>
                    <button onClick={() => change(member, { silenced: !isSilenced(member) })}>
                      {isSilenced(member) ? "Let write" : "Silence"}
                    </button>
                    <button onClick={() => change(member, { remove: true })}>Remove</button>
                  </>
                )}
              </li>
            ))}
          </ul>
          {members.more && <button onClick={members.loadMore}>Show more</button>}
          {outside.length > 0 && <h3>Not in this room</h3>}
          <ul className="people">
            {outside.map((other) => (
              <li key={other.id}>
                <Row person={other} />
                <button className="primary" onClick={() => change(other)}>Invite</button>
              </li>
            ))}
          </ul>
        </Dialog>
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
