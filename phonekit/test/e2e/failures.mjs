// The browser rows of "Known failures of similar products" in docs/spec/CONTACT-CENTRE.md.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { assertFields } from "./support/agents.mjs";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";
import { until } from "./support/wait.mjs";

const WAITING = { group: "waiting" };
const IN_CALL = { microphones: 1, playing: ["call"], connections: 1 };

scenario("a reload restores audio within 3 s of initial", { group: "timed" }, async (t) => {
  const a = await t.signIn();
  const { callSid } = await t.callIn(a);
  await hearEachOther(a, t.customer);
  await a.page.reload();
  const start = Date.now();
  await a.ok("initial");
  await until("audio", () => a.page.evaluate(() => window.probe.samples().some((sample) => sample > 0.05)));
  assert.ok(Date.now() - start < 3000, `audio took ${Date.now() - start} ms`);
  await a.gets("call", "answered/2", { isResumed: "1", callSid });
  await hearEachOther(a, t.customer);
});

scenario("ringing, hold and mute survive a reload", async (t) => {
  const a = await t.signIn("1001", { html: SCRIPT_TAGS + IFRAME });
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.page.reload();
  await a.ok("initial");
  await a.gets("call", "ringing/2", { isResumed: "1" });
  await a.uses({ playing: ["ringtone"] });
  await a.ok("answer");
  await a.gets("call", "answered/2");
  await a.ok("holdCall");
  await a.ok("mute");
  await a.page.reload();
  assertFields(await a.ok("initial"), { workStatus: "1", phoneType: "3" });
  await a.gets("call", "answered/2", { isResumed: "1", isHeld: "1" });
  await a.uses(IN_CALL);
  await hears([a], [t.customer, MUSIC]);
  await a.toolbar("retrieveCall").click();
  await hears([a, t.customer], [t.customer]);
  await a.toolbar("unmute").click();
  await hearEachOther(a, t.customer);
});

scenario("a call has audio after ringing for 40 s, and after 40 s on hold", WAITING, async (t) => {
  const a = await t.signIn();
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await sleep(40_000);
  await a.ok("answer");
  await a.gets("call", "answered/2");
  await hearEachOther(a, t.customer);
  await a.ok("holdCall");
  // Longer than ICE consent and the server's media timeout, which are both 30 s.
  await sleep(40_000);
  await a.ok("retrieveCall");
  await hearEachOther(a, t.customer);
  assert.equal(await a.page.evaluate(() => window.probe.peers.length), 1);
});

scenario("a call survives a network change, and an outage of 20 s", WAITING, async (t) => {
  const relay = await t.relay();
  const a = await t.signIn("1001", { params: { url: relay.url } });
  await t.callIn(a);
  await hearEachOther(a, t.customer);
  for (const outageMs of [0, 20_000]) {
    relay.cut();
    await Promise.all([sleep(outageMs), hears([a], [t.customer])]);
    relay.restore();
    await hearEachOther(a, t.customer);
    await a.uses(IN_CALL);
  }
  await a.ok("hangup");
  await a.gets("call", "completed/2");
  await a.uses();
});

scenario("a call that ends during an outage releases the microphone, and the next call has audio", async (t) => {
  const relay = await t.relay();
  const a = await t.signIn("1001", { params: { url: relay.url } });
  await t.callIn(a);
  await a.uses(IN_CALL);
  relay.reset();
  await t.customer.hangUp();
  await a.uses();
  relay.restore();
  await a.gets("call", "completed/2");
  await t.callOut(a);
  await hearEachOther(a, t.customer);
});

scenario("a frozen tab is paused within 30 s, and takes calls after waking", WAITING, async (t) => {
  const a = await t.signIn();
  // Sends `ready` at the earliest moment, before the WebPhone has attached again.
  await a.page.evaluate(() => window.PhoneKit.on("status", ({ pauseCause }) => pauseCause && window.PhoneKit.ready()));
  const devTools = await a.page.context().newCDPSession(a.page);
  await devTools.send("Debugger.enable");
  await devTools.send("Debugger.pause");
  const frozenAt = Date.now();
  const { since } = await until("the pause", async () => {
    const state = await sleep(500).then(() => t.api("agent-states/1001"));
    return state.pauseCause === "unreachable" && state;
  });
  assert.ok(Date.parse(since) - frozenAt <= 30_000, `paused after ${Date.parse(since) - frozenAt} ms`);
  await devTools.send("Debugger.disable");
  await a.gets("conn", "disconnected connected auth_succ");
  await a.gets("status", "pause", { pauseCause: "unreachable" });
  await a.gets("status", "ready");
  await t.callIn(a);
  await hearEachOther(a, t.customer);
});

scenario("a call is kept for 30 s after its only tab closes", WAITING, async (t) => {
  const a = await t.signIn();
  await t.callIn(a);
  await hearEachOther(a, t.customer);
  const closedAt = Date.now();
  await a.page.close();
  await t.customer.isHungUp();
  assert.ok(Date.now() - closedAt > 29_000, `ended after ${Date.now() - closedAt} ms`);
});

scenario("one tab rings, the tab that answers has the audio, and it moves when that tab closes", async (t) => {
  const first = await t.signIn();
  const second = await t.open();
  await second.ok("initial");
  await second.ok("login", { phoneType: 3 });
  await t.customer.dial(t.hotline);
  await second.uses({ playing: ["ringtone"] });
  await first.uses();
  await first.answers(2);
  await second.gets("call", "up/2");
  await hearEachOther(first, t.customer);
  await second.uses();
  await first.page.close();
  await hearEachOther(second, t.customer);
  await second.ok("hangup");
  await second.gets("call", "completed/2");
});

scenario("set-up does not wait for an unreachable STUN server", async (t) => {
  const a = await t.signIn();
  await a.page.evaluate(() => {
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (text) {
      const [peer] = window.probe.peers;
      if (text.includes("m=audio")) window.atAnswer ??= [peer.iceGatheringState, ...peer.getConfiguration().iceServers[0].urls];
      send.call(this, text);
    };
  });
  await t.callOut(a);
  await hearEachOther(a, t.customer);
  assert.deepEqual(await a.page.evaluate(() => window.atAnswer), ["gathering", `stun:127.0.0.1:${t.platform.silentStun.address().port}`]);
});

scenario("WebPhone login fails with the reason while the microphone is denied", async (t) => {
  const a = await t.open("1001", { permissions: [] });
  await a.ok("initial");
  assert.match(await a.fails("90007", "login", { phoneType: 3 }), /麦克风/);
  assertFields(await t.api("agent-states/1001"), { isSignedIn: false });
  await a.page.context().grantPermissions(["microphone"]);
  await a.ok("login", { phoneType: 3 });
  await a.gets("status", "login");
  await a.uses();
});

scenario("the ringtone stops and the microphone is released when a call ends, even while being answered", async (t) => {
  const a = await t.signIn();
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.uses({ playing: ["ringtone"] });
  await t.customer.hangUp();
  await a.gets("call", "failed/2", { failedCause: "canceled", callState: "idle" });
  await a.uses();

  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.page.evaluate(() => void (window.probe.microphoneDelay = new Promise((resolve) => (window.finishOpening = resolve))));
  const answering = a.invoke("answer");
  await a.uses({ microphones: 1, playing: ["ringtone"] });
  await t.customer.hangUp();
  await a.gets("call", "failed/2");
  await a.uses({ microphones: 1 });
  await a.page.evaluate(() => window.finishOpening());
  assertFields(await answering, { statusCode: "90010" });
  await a.uses();
});
