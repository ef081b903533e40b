// The file that gateways serve as /starling-ui/client.js. It exports what bridge.ts needs.

export { Starling } from "@starling/client";
export { BUILD as build } from "@starling/client/sharing";
