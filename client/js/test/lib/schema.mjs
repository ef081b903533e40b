// Validates the client's frames against the protocol's JSON Schema.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";

// The schema allows fields that later releases add. A test must notice those that it lacks.
const closed = (_, value) => (value?.properties ? { ...value, additionalProperties: false } : value);
const path = new URL("../../../../gateway/edge/httpapi/frames.schema.json", import.meta.url);
const schema = JSON.parse(readFileSync(path, "utf8"), closed);
const ajv = new Ajv2020().addSchema(schema, "frames");

/** The references to the definitions of all requests, by type. */
export const requests = new Map(schema.$defs.ClientFrame.oneOf.map(
  ({ $ref }) => [schema.$defs[$ref.split("/").at(-1)].properties.type.const, `frames${$ref}`],
));

/** Throws unless the schema describes a frame from the client, with all its fields. */
export function checkRequest(frame) {
  assert.ok(requests.has(frame.type), `frames.schema.json has no request ${frame.type}`);
  if (ajv.validate(requests.get(frame.type), frame)) return;
  assert.fail(`frames.schema.json does not allow ${JSON.stringify(frame).slice(0, 1_000)}: ${ajv.errorsText()}`);
}
