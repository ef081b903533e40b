// What the package of each release has left on a phone. test/compat has the fixtures, and runs this for every change.

import { screen } from "@testing-library/react-native";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { restoreFixture } from "../../../test/compat/testdata/devices/fixture.js";
import { JPEG } from "./lib/modules.jsx";
import { Phone, see, stored, tap, until } from "./lib/phone.jsx";

const FIXTURES = join(__dirname, "../../../test/compat/testdata/phone");

/** Returns a phone with a fixture's storage and files, whose app is not running yet. */
async function restore(release, name) {
  const gateway = { address: new URL(site.gateway).host, backend: site.backend, connect: (one) => site.connect(one) };
  const { member, rooms, device } = await restoreFixture(`${FIXTURES}/${release}/${name}.json`, gateway);
  const phone = new Phone(member);
  phone.storage = new Map(Object.entries(device.storage));
  for (const [path, base64] of Object.entries(device.files)) {
    const file = join(phone.folder, "documents", path);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(file, base64, "base64");
  }
  const [{ channel, members, messages }] = rooms;
  const ben = members.find((one) => one.member !== member).member;
  return { phone, member, channel, ben, firstMid: messages[0].mid };
}

/** Returns the bytes of the file in the message with a text. */
async function download(channel, text) {
  const { mid, payload } = (await site.backend.history(channel)).messages.find((one) => one.payload.text === text);
  const { url } = await site.backend.file(channel, payload.files[0].id, { mid });
  return Buffer.from(await (await fetch(url)).arrayBuffer());
}

/** Waits until a room has exactly these payloads, apart from its threads. */
const has = (channel, payloads) =>
  until(async () => expect(await stored(channel, { related: 0 })).toMatchObject(payloads));

describe.each(fs.readdirSync(FIXTURES))("after an upgrade from %s", (release) => {
  test("the rooms, unsent messages and drafts are there without a network", async () => {
    const { phone } = await restore(release, "offline");
    phone.isOnline = false;
    await phone.start();
    await tap(/Draft: A draft/);
    for (const text of ["At ten", "With a photo", /^Thanks/]) await see(text);
    await screen.findByDisplayValue("At noon");
    await tap("Cancel");
    await screen.findByDisplayValue("A draft");
    await screen.findByLabelText("Remove dog.jpg");
  });

  test("messages, photos, replies, edits and deletions are sent once, without a tap", async () => {
    const { phone, channel, ben, firstMid } = await restore(release, "offline");
    await phone.start(() => null);
    const photo = { text: "With a photo", files: [{ name: "cat.jpg", type: "image/jpeg" }] };
    const thanks = { text: "Thanks @Ben", mentions: [{ id: ben, name: "Ben" }], quote: firstMid };
    const sent = [{ text: "Hello" }, { text: "In the garden" }, { text: "At ten" }, photo, thanks];
    await has(channel, sent);
    await until(async () => expect(await stored(channel, { about: firstMid })).toMatchObject([{ text: "In a thread" }]));
    expect(await download(channel, "With a photo")).toEqual(JPEG);

    await phone.show(<phone.package.Room channel={channel} />);
    await tap("Cancel");
    await screen.findByDisplayValue("A draft");
    await tap("Send");
    await has(channel, [...sent, { text: "A draft", files: [{ name: "dog.jpg" }] }]);
    expect(await download(channel, "A draft")).toEqual(JPEG);
    await until(() => expect(phone.files).toEqual([]));
    await tap("1 reply");
    await screen.findByDisplayValue("A draft in a thread");
  });

  test("a photo that was just uploaded is sent", async () => {
    const { phone, channel } = await restore(release, "uploaded");
    await phone.start(() => null);
    await has(channel, [{ text: "Hello" }, { text: "With a photo", files: [{ name: "cat.jpg" }] }]);
    expect(await download(channel, "With a photo")).toEqual(JPEG);
  });

  test("pushes stay on", async () => {
    const { phone } = await restore(release, "uploaded");
    phone.notifications.isAllowed = true;
    await phone.start(() => null);
    const push = phone.package.createPush(phone.client);
    await until(() => expect(push.state).toBe("on"));
    push.close();
  });

  test("a sign-out without a network still ends the pushes", async () => {
    const { phone, member } = await restore(release, "signed-out");
    expect(await site.devicesOf(member)).toHaveLength(1);
    phone.isExpired = true;
    await phone.start(() => null);
    await until(async () => expect(await site.devicesOf(member)).toEqual([]));
  });
});
