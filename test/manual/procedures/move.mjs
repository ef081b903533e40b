// Follows docs/database-move.md.

import assert from "node:assert/strict";
import { eventually, steps } from "./site.mjs";
import { ROOM } from "./traffic.mjs";

/** Runs the first steps of a move, and returns the new database and the page's other steps. */
export async function beginMove(site, start) {
  const [[, copy], [freeze], [finish], [change, count], [allow]] = ["1.", "2.", "3.", "4.", "5."]
    .map((number) => steps("database-move.md", number));
  const fresh = await site.startDatabase(start);
  Object.assign(site.env, { OLD: site.database.admin, NEW: fresh.admin, GATEWAYS_URL: fresh.url });
  await site.database.sql("CREATE TABLE orders (id int)");
  await site.sh(copy);
  await site.traffic.rounds();
  assert.deepEqual(site.traffic.failures, []);
  site.traffic.unrepeated = ["add", "remove", "upload", "download"];
  await site.sh(freeze);
  await site.database.sql("INSERT INTO orders VALUES (1); DELETE FROM orders");
  await assert.rejects(site.database.sql(`SELECT starling.add_member('${ROOM}', 'sue')`), /is moving/);
  return { fresh, finish, change, count, allow };
}

/** Waits until the traffic's changes work again. Only those may have been refused. */
export async function endMove(site) {
  site.traffic.unrepeated = [];
  await site.traffic.rounds(0);
  assert.deepEqual(site.traffic.takeRefusals().filter((action) => action !== "remove"), ["add", "upload"]);
  await site.traffic.verify();
}

/** Runs all steps. start can be another startPostgres. */
export async function move(site, start) {
  const { fresh, finish, change, count, allow } = await beginMove(site, start);
  await site.sh(finish);
  await site.sh(change);
  // A row that only the new server has shows which one a gateway reads.
  await fresh.sql(`SET session_replication_role = replica; INSERT INTO starling.memberships VALUES ('chat:new', 'sign')`);
  const hasSwitched = async (gateway) => (await site.backend(gateway).membershipsOf("sign")).memberships.length;
  for (const gateway of site.gateways.list) {
    for (let i = 0; i < 20; i++) assert.notEqual(await site.sh(count), "0");
    await site.spread(hasSwitched, [gateway]);
  }
  await eventually(async () => await site.sh(count) === "0", "the last connection to end");
  await site.sh(allow);
  site.database = fresh;
  await endMove(site);
}
