// Audio that cannot connect, and microphones that fail.
import assert from "node:assert/strict";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";

const html = SCRIPT_TAGS + IFRAME;
const plug = (agent, isPlugged) => agent.page.evaluate((isPlugged) => window.probe.plug(isPlugged), isPlugged);

scenario("while UDP is blocked the caller keeps waiting, and the agent is paused and told", async (t) => {
  const relay = await t.relay();
  const params = { url: relay.url, lang: "en" };
  const a = await t.signIn("1001", { html, params });
  relay.blocksUdp = true;
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.ok("answer");
  await Promise.all([a.shows("callState", "Connecting audio"), hears([t.customer, MUSIC])]);
  await a.gets("call", "failed/2", { callState: "idle", failedSide: "agent" });
  await a.gets("status", "pause", { pauseCause: "no_audio" });
  await a.gets("warning", "noAudio/1");
  await a.uses();
  await a.reload(params);
  await a.gets("warning", "noAudio/1");
  await a.shows("notice", "Audio cannot reach the server");
  relay.blocksUdp = false;
  await a.toolbar("status").selectOption("ready");
  await a.gets("status", "ready");
  await a.gets("warning", "noAudio/0");
  await a.answers(2);
  await hearEachOther(a, t.customer);
});

scenario("an agent without a microphone gets no call, and audio returns with the device", async (t) => {
  const a = await t.signIn();
  await plug(a, false);
  await a.gets("status", "pause", { pauseCause: "no_microphone" });
  await a.fails("22014", "ready");
  await a.fails("22014", "callOut", { userNumber: t.outside.number });
  await t.customer.dial(t.hotline);
  await t.customer.reaches("answered");
  await plug(a, true);
  await a.gets("status", "ready");
  await a.answers(2);
  await hearEachOther(a, t.customer);
  await a.gets("warning", "microphone/1 microphone/0");

  await plug(a, false);
  await hears([a, t.customer], [t.customer]);
  await plug(a, true);
  await hearEachOther(a, t.customer);
  await a.uses({ microphones: 1, playing: ["call"], connections: 1 });
  assert.deepEqual(a.events("warning").filter(({ name }) => name === "microphone").map(({ isActive }) => isActive), ["1", "0", "1", "0"]);
});

scenario("a failed automatic answer rings, and a failed callOut names the agent's side", { agent: { auto_answer: true } }, async (t) => {
  const a = await t.signIn("1001", { html, params: { lang: "en" } });
  const setBusy = (isBusy) => a.page.evaluate((isBusy) => void (window.probe.isMicrophoneBusy = isBusy), isBusy);
  await setBusy(true);
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.uses({ playing: ["ringtone"] });
  await setBusy(false);
  await a.toolbar("answer").click();
  await a.gets("call", "answered/2");
  await hearEachOther(a, t.customer);
  await a.ok("hangup");
  await a.gets("call", "completed/2");

  await setBusy(true);
  await a.ok("callOut", { userNumber: t.outside.number });
  await a.gets("call", "failed/1", { failedSide: "agent" });
  await a.gets("status", "pause", { pauseCause: "no_microphone" });
  await a.shows("hint", "Your phone did not connect");
  assert.deepEqual(t.outside.events("invite"), []);
});
