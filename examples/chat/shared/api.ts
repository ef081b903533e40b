// What the backend's routes return.

export interface Person {
  id: string;
  name: string;
  avatar: string;
}

/** A room has a name and maybe an owner. Direct messages have the other person instead. */
export interface Room {
  channel: string;
  name: string | null;
  owner: string | null;
  person: string | null;
  /** Whether direct messages have any message or reply. */
  hasMessages: boolean;
}

/** A room that was deleted, or from which the person was removed. */
export interface Loss {
  channel: string;
  name: string;
  isDeleted: boolean;
}

export interface Directory {
  me?: Person;
  people: Person[];
  rooms: Room[];
  losses: Loss[];
}
