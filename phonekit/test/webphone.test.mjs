import assert from "node:assert/strict";
import { test } from "node:test";
import { ORIGIN, plain, setUp, signedIn, talking } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

test("login registers and attaches first, and logout closes the SIP socket", async (t) => {
  const { server, page, kit } = await signedIn(t);
  assert.deepEqual(server.requests.slice(0, 3).map(({ op }) => op), ["auth", "attach", "login"]);
  assert.deepEqual([server.registrations, page.microphones.size], [1, 0]);
  await kit.logout();
  await until(() => server.sip.readyState === server.sip.CLOSED);
});

test("login fails with the reason when the WebPhone cannot work", async (t) => {
  const { server, page, kit } = await setUp(t);
  const login = async () => (await kit.login({ phoneType: "3" })).statusCode;
  await page.initial();
  server.sipPwd = "another";
  assert.equal(await login(), "90009");
  page.prompt = () => Promise.reject({ name: "NotAllowedError" });
  assert.equal(await login(), "90007");
  page.prompt = () => Promise.reject({ name: "NotFoundError" });
  assert.equal(await login(), "90008");
  delete page.window.navigator.mediaDevices;
  assert.equal(await login(), "90006");
  assert.deepEqual(server.received("login"), []);
});

test("a call rings, is answered without STUN or full ICE gathering, and ends", async (t) => {
  const { server, page, kit } = await signedIn(t);
  server.invite();
  await server.response(180);
  const ringtone = page.audio;
  assert.equal(ringtone.src, `${ORIGIN}/PhoneKit/res/ringtone.wav`);
  await kit.answer();
  await server.response(200);
  assert.deepEqual(plain(page.peer.config), { iceServers: [] });
  assert.deepEqual([ringtone.paused, page.audio.paused, page.microphones.size], [true, false, 1]);
  server.sendSip("BYE");
  await until(() => page.audio.paused && page.microphones.size === 0);
});

test("a call cancelled while being answered releases the microphone", async (t) => {
  const { server, page, kit } = await signedIn(t);
  server.invite();
  await server.response(180);
  page.prompt = () => server.response(487);
  const answer = kit.answer();
  server.sendSip("CANCEL");
  assert.deepEqual([(await answer).statusCode, page.audio.paused, page.microphones.size], ["90010", true, 0]);
});

const FAULTS = {
  "ICE failure": ({ page }) => page.peer.become("failed"),
  "lasting ICE disconnection": ({ page }) => (page.peer.become("disconnected"), page.advance(2000)),
  "SIP socket loss": ({ server }) => server.sip.terminate(),
};
for (const [name, fault] of Object.entries(FAULTS)) {
  test(`${name} asks for a new call and sends no BYE`, async (t) => {
    const { server, page } = await talking(t);
    await fault({ server, page });
    await until(() => page.peer.isClosed);
    await page.advance(1000);
    assert.deepEqual(await until(() => server.received("attach")[1]), { hasAudio: "0" });
    server.invite({ auto: true });
    await server.response(200);
    assert.equal(page.microphones.size, 1);
    assert.ok(!server.sipMessages.some((text) => text.startsWith("BYE")));
  });
}

test("a CTI break keeps the audio and renews the SIP password", async (t) => {
  const { server, page } = await talking(t);
  server.sipPwd = "renewed";
  await page.reconnect();
  assert.deepEqual(await until(() => server.received("attach")[1]), { hasAudio: "1" });
  assert.deepEqual([server.registrations, page.peer.isClosed], [2, undefined]);
});

test("a reloaded page attaches before dialling and uses the server's ICE servers", async (t) => {
  const { server, page, kit } = await setUp(t);
  server.auth = { workStatus: "1", iceServers: [{ urls: `turn:${server.host}` }] };
  await page.initial();
  await kit.callOut({ userNumber: "13800138000" });
  assert.deepEqual(server.requests.map(({ op }) => op), ["auth", "attach", "callOut"]);
  server.invite({ auto: true });
  await server.response(200);
  assert.deepEqual(plain(page.peer.config.iceServers), server.auth.iceServers);
});

const turn = (username) => [{ urls: ["turn:turn.test"], username, credential: "password" }];

async function heartbeat({ server, page }, iceServers) {
  server.ping = { iceServers };
  const count = server.received("ping").length;
  server.cti.send('{"type": "ping"}');
  await until(() => server.received("ping").length > count);
  await page.flush();
}

test("each call uses the ICE servers of the latest reply that has any", async (t) => {
  const { server, page, kit } = await setUp(t);
  server.auth = { iceServers: turn("first") };
  await page.initial();
  await kit.login({ phoneType: 3 });
  const steps = [
    ["an older server's ping", () => heartbeat({ server, page }, undefined), turn("first")],
    ["a ping", () => heartbeat({ server, page }, turn("second")), turn("second")],
    ["an older server's ping after a newer one's", () => heartbeat({ server, page }, undefined), turn("second")],
    ["a ping with an empty list", () => heartbeat({ server, page }, []), []],
    ["a reconnection", () => page.reconnect(), turn("first")],
  ];
  for (const [name, step, expected] of steps) {
    await step();
    server.invite({ auto: true });
    await server.response(200);
    assert.deepEqual(plain(page.peer.config.iceServers), expected, name);
  }
});

test("a call uses ICE servers that were renewed while it rang", async (t) => {
  const { server, page, kit } = await signedIn(t);
  server.invite();
  await server.response(180);
  await heartbeat({ server, page }, turn("renewed"));
  await kit.answer();
  await server.response(200);
  assert.deepEqual(plain(page.peer.config.iceServers), turn("renewed"));
});

test("a new INVITE replaces the session, and the last event ends it without a BYE", async (t) => {
  const { server, page } = await talking(t);
  const first = page.peer;
  server.invite({ auto: true });
  await server.response(200);
  assert.deepEqual([first.isClosed, page.microphones.size], [true, 1]);
  server.event("call", callEvent("completed", "1", "idle"));
  await page.flush();
  await page.advance(1000);
  assert.deepEqual([page.peer.isClosed, page.microphones.size], [true, 0]);
});

test("the microphone can change during a call", async (t) => {
  const { page, kit } = await talking(t);
  assert.equal((await kit.setDevices({ microphone: "absent" })).statusCode, "90002");
  await kit.setDevices({ microphone: "headset" });
  assert.deepEqual([page.peer.track.device, page.microphones.size], ["headset", 1]);
});

test("sustained packet loss raises a warning that later clears", async (t) => {
  const { page } = await talking(t);
  const counts = [];
  for (const [index, packetsLost] of [20, 40, 40, 40].entries()) {
    page.stats = [{ type: "inbound-rtp", packetsLost, packetsReceived: 100 * (index + 1) }];
    await page.advance(2000);
    counts.push(page.warnings.length);
  }
  assert.deepEqual([counts, page.warnings], [[0, 1, 1, 2], ["network 1", "network 0"]]);
});

test("a pause for lack of audio raises a warning, also after a reload, until the status changes", async (t) => {
  const { server, page, kit } = await signedIn(t);
  server.event("status", { eventName: "pause", workStatus: "pause", pauseCause: "no_audio" });
  await page.flush();
  await kit.ready();
  await page.flush();
  assert.deepEqual(page.warnings.splice(0), ["noAudio 1", "noAudio 0"]);
  server.auth = { workStatus: "2", pauseCause: "no_audio" };
  await page.initial();
  assert.deepEqual(page.warnings, ["noAudio 1"]);
});

test("a moved call whose audio never connects raises a warning", async (t) => {
  const { page } = await talking(t);
  page.peer.become("connecting");
  await page.advance(7000);
  page.peer.become("connected");
  assert.deepEqual(page.warnings, ["media 1", "media 0"]);
});

test("a second answer does not restart audio that is still connecting", async (t) => {
  const { server, page, kit } = await signedIn(t);
  server.event("call", callEvent("ringing", "2", "ringing"));
  server.invite();
  await server.response(180);
  await page.flush();
  server.replies.answer = { statusCode: "22012" };
  const replies = [await kit.answer({ conversationSid: "CV0" }), await kit.answer(), await kit.answer()];
  assert.deepEqual(replies.map(({ statusCode }) => statusCode), ["22012", "00000", "90010"]);
  assert.deepEqual(server.received("answer"), [{ conversationSid: "CV0" }]);
});

test("a paused agent, whose status does not change, is warned when a callOut gets no audio", async (t) => {
  const { server, page, kit } = await signedIn(t);
  for (const [failedCause, warnings] of [["canceled", []], ["failed", ["noAudio 1"]]]) {
    await kit.callOut({ userNumber: "13800138000" });
    server.invite({ auto: true });
    await server.response(200);
    server.event("call", callEvent("failed", "1", "idle", { failedCause, failedSide: "agent" }));
    await page.flush();
    assert.deepEqual(page.warnings, warnings);
  }
  server.event("call", callEvent("initiated", "1", "ringing"));
  await page.flush();
  assert.deepEqual(page.warnings, ["noAudio 1", "noAudio 0"]);
});
