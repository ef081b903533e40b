import { Room } from '@starling/ui';

/** It notes whom it was asked about. */
async function person(id) {
  (globalThis.asked ??= new Set()).add(id);
  return { name: id.toUpperCase() };
}

export const SCENES = {
  room: Room,
  named: (props) => <Room person={person} {...props} />,
};
