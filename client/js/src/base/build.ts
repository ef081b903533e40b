/** scripts/build-id.mjs defines it. */
declare const STARLING_BUILD: string;

/** A hash of the client's sources. Code may only use the internals of a client that has the same one. */
export const BUILD: string = STARLING_BUILD;
