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
}

export interface Directory {
  me?: Person;
  people: Person[];
  rooms: Room[];
}

/** A row of the table starling.messages. */
export interface Stored {
  channel: string;
  mid: string;
  about: string | null;
  sender: string | null;
  info: object | null;
  at: string;
  payload: unknown;
}

export const MAX_RESULTS = 50;
export const MAX_QUERY = 100;
