// Microphones and speakers that come and go, and a ringtone that cannot be downloaded.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fire, HEADSET, setUp, signedIn, talking } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

const BUILT_IN = { kind: "audioinput", deviceId: "built-in", groupId: "board", label: "Built-in" };
const reports = (server) => server.received("microphone").map(({ isAvailable }) => isAvailable).join(" ");
const inUse = (page) => [...page.microphones].map((track) => track.getSettings().deviceId).join(" ");
const busy = () => Promise.reject({ name: "NotReadableError" });

function setPermission(page, state) {
  page.permission.state = state;
  fire(page.permission, "change");
}

const LOSSES = {
  unplugged: [(page) => page.plug(), (page) => page.plug(HEADSET)],
  "no longer allowed": [(page) => setPermission(page, "denied"), (page) => setPermission(page, "granted")],
};
for (const [name, [lose, restore]] of Object.entries(LOSSES)) {
  test(`an idle agent and the server learn at once that the microphone is ${name}, and that it is back`, async (t) => {
    const { server, page } = await signedIn(t);
    lose(page);
    await until(() => reports(server) === "0");
    assert.deepEqual(page.warnings, ["microphone 1"]);
    restore(page);
    await until(() => reports(server) === "0 1");
    assert.deepEqual([page.warnings, inUse(page)], [["microphone 1", "microphone 0"], ""]);
  });
}

test("a page without a microphone says so before each attach, even to a server that refuses it", async (t) => {
  const { server, page } = await setUp(t);
  Object.assign(server, { auth: { workStatus: "1" }, replies: { microphone: { statusCode: "12002" } } });
  page.devices = [];
  await page.initial();
  await until(() => server.received("attach")[0]);
  await page.reconnect();
  await until(() => server.received("attach")[1]);
  assert.equal(server.requests.map(({ op }) => op).join(" "), "auth microphone attach auth microphone attach");
  assert.deepEqual([reports(server), page.warnings], ["0 0", ["microphone 1"]]);
});

test("a call gets its audio back with the only microphone", async (t) => {
  const { server, page } = await talking(t);
  page.plug();
  await until(() => reports(server) === "0");
  page.plug(HEADSET);
  await until(() => page.peer.track.readyState === "live");
  assert.deepEqual([page.warnings, inUse(page)], [["microphone 1", "microphone 0"], "headset"]);
});

test("a call moves to another microphone and speaker without a warning, and back", async (t) => {
  const { page, kit } = await talking(t);
  const earpiece = { ...HEADSET, kind: "audiooutput", deviceId: "earpiece" };
  page.plug(HEADSET, BUILT_IN, earpiece);
  await kit.setDevices({ speaker: "earpiece" });
  for (const [devices, speaker] of [[[BUILT_IN], ""], [[HEADSET, BUILT_IN, earpiece], "earpiece"]]) {
    page.plug(...devices);
    await until(() => page.peer.track.getSettings() === devices[0] && page.audio.sinkId === speaker);
    assert.equal(inUse(page), devices[0].deviceId);
  }
  assert.deepEqual(page.warnings, []);
});

test("a failed automatic answer rings, and a heartbeat finds the microphone free again", async (t) => {
  const { server, page, kit } = await signedIn(t);
  page.prompt = busy;
  server.invite({ auto: true });
  await until(() => page.audio?.loop && reports(server) === "0");
  page.prompt = undefined;
  server.cti.send('{"type": "ping"}');
  await until(() => reports(server) === "0 1");
  assert.equal((await kit.answer()).statusCode, "00000");
  await server.response(200);
});

test("a hidden tab that must wait for the microphone rings, and stays available", async (t) => {
  const { server, page, kit } = await signedIn(t);
  page.window.document.hidden = true;
  page.prompt = () => new Promise(() => undefined);
  server.invite({ auto: true });
  await server.response(180);
  await page.advance(1000);
  assert.equal(page.audio?.loop, true);
  await page.advance(7000);
  assert.deepEqual([page.audio.paused, page.warnings, reports(server)], [false, [], ""]);
  page.prompt = undefined;
  await kit.answer();
  await server.response(200);
});

test("a callOut whose microphone fails does not ring, and ready tries the microphone again", async (t) => {
  const { server, page, kit } = await signedIn(t);
  page.prompt = busy;
  await kit.callOut({ userNumber: "13800138000" });
  server.invite({ auto: true });
  await server.response(480);
  assert.equal(page.audio, undefined);
  page.prompt = undefined;
  await kit.ready();
  assert.deepEqual([reports(server), server.requests.at(-1).op], ["0 1", "ready"]);
});

test("a call that moves to a page without a microphone resumes when one is plugged in", async (t) => {
  const { server, page } = await signedIn(t);
  server.event("call", callEvent("answered", "2", "connected", { isResumed: "1" }));
  page.plug();
  server.invite({ auto: true });
  await until(() => page.audio?.loop);
  page.plug(HEADSET);
  await server.response(200);
});

for (const ringtone of ["blocked", "slow"]) {
  test(`a ringtone file that is ${ringtone} is replaced by a synthesized one`, async (t) => {
    const { server, page } = await signedIn(t);
    page.ringtone = ringtone;
    server.invite();
    await server.response(180);
    if (ringtone === "slow") await page.advance(1500);
    await until(() => page.audio.srcObject && !page.audio.paused);
    assert.ok(page.synthesizer.samples.some((sample) => sample > 0.2));
    server.sendSip("CANCEL");
    await until(() => page.synthesizer.state === "closed");
    assert.deepEqual(page.warnings, []);
  });
}

test("a call that cannot ring raises a warning", async (t) => {
  const { server, page } = await signedIn(t);
  Object.assign(page, { ringtone: "blocked", isAutoplayBlocked: true });
  server.invite();
  await until(() => page.synthesizer);
  await page.advance(1000);
  page.isAutoplayBlocked = false;
  page.fire("click");
  await until(() => page.warnings.length === 2);
  delete page.window.AudioContext;
  server.invite();
  await until(() => page.warnings.length === 3);
  assert.deepEqual(page.warnings, ["autoplay 1", "autoplay 0", "playback 1"]);
});
