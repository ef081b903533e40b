// Lets the package of a release leave unfinished work on a phone, and writes its storage and its files to the folder
// FIXTURES. It runs as a test in the release's client/native/test, beside fixture.js.

import { screen } from "@testing-library/react-native";
import fs from "node:fs";
import { join } from "node:path";
import { Platform } from "react-native";
import { saveFixture, SUFFIX } from "./fixture.js";
import { JPEG } from "./lib/modules.jsx";
import { hold, Phone, say, see, tap, type, until } from "./lib/phone.jsx";

const write = Platform.OS === "ios" ? test : test.skip;

const hasStored = (phone, name, text) =>
  until(() => expect([...phone.storage].filter(([key]) => key.includes(name)).join()).toContain(text));

async function attach(phone, name) {
  phone.offer(name, JPEG);
  await tap("Attach files");
  await tap("Photos and videos");
  await screen.findByLabelText(`Remove ${name}`);
}

/** Starts a member's app in a room with Ben, and turns pushes on. Resolves to the phone, and more about it. */
async function start(name, ownTexts = []) {
  const [member, ben, channel] = [name + SUFFIX, `ben${SUFFIX}`, `chat:${name}${SUFFIX}`];
  for (const one of [member, ben]) await site.backend.setMembership(channel, one, { data: { title: "Launch" } });
  const mids = [await site.say(channel, ben, "Hello")];
  for (const text of ownTexts) mids.push(await site.say(channel, member, text));
  const phone = await new Phone(member).start();
  await tap(/Launch/);
  await see("Hello");
  const push = phone.package.createPush(phone.client);
  await push.turnOn();
  const [{ id }] = await site.devicesOf(member);
  const pushDevices = [{ id, request: { expo: { token: `ExponentPushToken[${phone.folder.slice(-6)}]` } } }];

  async function save(fixture, uploads) {
    push.close();
    await phone.kill();
    const documents = join(phone.folder, "documents");
    const paths = fs.readdirSync(documents, { recursive: true }).filter((path) => fs.statSync(join(documents, path)).isFile());
    const files = Object.fromEntries(paths.map((path) => [path, fs.readFileSync(join(documents, path), "base64")]));
    const device = { storage: Object.fromEntries(phone.storage), files };
    const gateway = { address: new URL(site.gateway).host, backend: site.backend, connect: (one) => site.connect(one) };
    const all = { member, channels: [channel], device, uploads, pushDevices };
    await saveFixture(`${process.env.FIXTURES}/${fixture}.json`, gateway, all);
  }
  return { phone, channel, mids, save };
}

write("one of each kind of work, written offline", async () => {
  const { phone, mids, save } = await start("ann", ["In the hall", "Delete me", "At ten"]);
  await hasStored(phone, "page", "At ten");
  await hasStored(phone, "inbox", "Launch");
  phone.setNetwork("NONE");
  await attach(phone, "cat.jpg");
  await say("With a photo");
  await hold("Hello");
  await tap("Reply in a thread");
  await say("In a thread", "Reply");
  await type("A draft in a thread", "Reply");
  await tap("Close the thread");
  await hold("Hello");
  await tap("Quote");
  await type("Thanks @b");
  await tap("Ben");
  await tap("Send");
  await hold("In the hall");
  await tap("Edit");
  await type("In the garden", "Edit the message");
  await tap("Save");
  await hold("Delete me");
  await tap("Delete");
  await see("Delete this message?");
  await tap("Delete");
  await attach(phone, "dog.jpg");
  await type("A draft");
  await hold("At ten");
  await tap("Edit");
  await type("At noon", "Edit the message");
  await hasStored(phone, "unsent", "In a thread");
  await hasStored(phone, "change ", mids[2]);
  await hasStored(phone, "drafts", '"A draft"');
  await hasStored(phone, "unfinished", "At noon");
  await save("offline");
});

write("the app ends right after an upload", async () => {
  const { phone, channel, save } = await start("cy");
  const upload = Promise.withResolvers();
  phone.beforeUpload = () => upload.promise;
  await attach(phone, "cat.jpg");
  await say("With a photo");
  await hasStored(phone, "unsent", "With a photo");
  await hasStored(phone, "unfinished", '"sent"');
  phone.afterWrite = (key) => key.includes("unfinished") && void phone.kill();
  upload.resolve();
  await until(() => expect(phone.client.status.phase).toBe("closed"));
  // The photo, and its preview.
  const ids = new Set([...phone.storage.values()].join().match(/\b[a-z2-7]{26}\b/g));
  await save("uploaded", [...ids].map((id) => ({ id, channel, name: "cat.jpg", base64: JPEG.toString("base64") })));
});

write("a sign-out without a network", async () => {
  const { phone, save } = await start("dee");
  const offline = jest.spyOn(globalThis, "fetch").mockRejectedValue(new TypeError("Network request failed"));
  await phone.client.signOut();
  await phone.kill();
  offline.mockRestore();
  await save("signed-out");
});
