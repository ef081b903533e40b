// A fixture has what a release has stored on a device, and the rooms that the gateway had at that time. The names of
// its members and channels end with SUFFIX.
//
// The functions take a site with the `address` of its gateway, a `backend`, and `connect(member)`.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

export const SUFFIX = "-fixture";

/** A restored fixture seems to have been written this long ago, so no other tab is still working on its messages. */
const AGE_MS = 10_000;
const DAY_MS = 24 * 60 * 60_000;

/**
 * Writes a fixture. `device` is any JSON. `uploads` are the files at the gateway that no message lists yet, each with
 * its `id`, `channel`, `name` and bytes as `base64`. `pushDevices` each have an `id`, and the `request` that has
 * registered it.
 */
export async function saveFixture(path, site, { member, channels, device, uploads = [], pushDevices = [] }) {
  const client = await site.connect(member);
  const rooms = [];
  for (const channel of channels) {
    const { memberships } = await site.backend.memberships(channel);
    // Only their author gets the keys of messages.
    await client.channel(channel).join({ presence: "none" });
    const { messages } = await client.channel(channel).history();
    rooms.push({
      channel,
      members: memberships.map((one) => ({ member: one.member, data: one.data })),
      messages: messages.map(({ mid, from, info, type, payload, key }) => ({ mid, from, info, type, payload, key })),
    });
  }
  const fixture = { writtenAt: Date.now(), address: site.address, member, rooms, uploads, pushDevices, device };
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(fixture, null, 2)}\n`);
}

/**
 * Creates a fixture's rooms at a gateway, and returns the fixture as if it had just been written there. Only names,
 * ids, times and the gateway's address are replaced: the device's data keeps the release's format.
 */
export async function restoreFixture(path, site) {
  let text = readFileSync(path, "utf8").replaceAll(SUFFIX, `-${Math.random().toString(36).slice(2)}`);
  const { writtenAt, address, member, rooms, uploads, pushDevices } = JSON.parse(text);
  const client = await site.connect(member);
  // A phone names a folder after the address.
  const asFolder = (name) => name.replace(/\W+/g, "-");
  const replacements = new Map([[address, site.address], [asFolder(address), asFolder(site.address)]]);

  for (const { channel, members, messages } of rooms) {
    for (const { data, ...one } of members) await site.backend.setMembership(channel, one.member, { data });
    const room = client.channel(channel);
    await room.join({ presence: "none" });
    for (const { mid, key, ...message } of messages) {
      const sent = key ? room.publish(message.type, message.payload, { key }) : site.backend.publish(channel, message);
      replacements.set(mid, (await sent).mid);
    }
  }
  for (const { id, channel, name, base64 } of uploads) {
    const file = await site.backend.upload(channel, Buffer.from(base64, "base64"), { name, from: member });
    replacements.set(id, file.id);
  }
  for (const { id, request } of pushDevices) replacements.set(id, (await client.device(request)).id);
  await client.close();

  // One mid can begin with another, so the longest goes first.
  const old = [...replacements.keys()].sort((a, b) => b.length - a.length);
  text = text.replace(new RegExp(old.join("|").replaceAll(".", "\\."), "g"), (found) => replacements.get(found));
  const shift = Date.now() - AGE_MS - writtenAt;
  const shifted = (time) => (Math.abs(time - writtenAt) < DAY_MS ? Number(time) + shift : time);
  // The cache notes the number of the day on which each room was open last.
  const dayOf = (time) => `",${Math.floor(time / DAY_MS)}]`;
  return JSON.parse(text.replace(/\b\d{13}\b/g, shifted).replaceAll(dayOf(writtenAt), dayOf(Date.now())));
}
