// Kills the shared server, so main.mjs imports this file last.
import assert from "node:assert/strict";
import { assertFields } from "./support/agents.mjs";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther } from "./support/tones.mjs";
import { eventually, until } from "./support/wait.mjs";

scenario("a call and its note survive kill -9 of the server", { group: "timed", hasCallbacks: true }, async (t) => {
  const relay = await t.relay();
  const a = await t.signIn("1001", { html: SCRIPT_TAGS + IFRAME, params: { url: relay.url } });
  const { conversationSid, callSid } = await t.callIn(a);
  await hearEachOther(a, t.customer);
  await a.ok("note", { conversationSid, note: "saved" });
  await a.toolbar("notes").click();
  await a.toolbar("noteText").fill("saved, half");

  // The page returns only after the new process has ended the agent's leg.
  await t.platform.killServer();
  relay.reset();
  t.platform.runServer();
  const callbacks = () => t.platform.callbacks.filter((event) => event.conversationSid === conversationSid);
  const { stream } = await until("the last event", () => callbacks().find(({ eventName }) => eventName === "completed"));
  relay.restore();
  await a.gets("call", "completed/2", { conversationSid, callSid, callState: "idle" });
  await a.shows("notice", "请接听以继续");
  await a.answers(2, { conversationSid, isRescued: "1" });
  await hearEachOther(a, t.customer);
  await a.uses({ microphones: 1, playing: ["call"], connections: 1 });
  assertFields(await t.api("agent-states/1001"), { activity: "talking" });
  assert.notEqual(stream, callbacks()[0].stream);
  await until("the restored note", () => callbacks().some((event) => event.stream === stream && event.note === "saved"));

  await a.page.keyboard.type(" typed");
  await a.toolbar("hangup").click();
  await a.gets("call", "completed/2");
  await t.customer.isHungUp();
  await eventually(async () => {
    const { calls } = await a.ok("history");
    assert.deepEqual(calls.map((call) => [call.conversationSid, call.isAnswered, call.note]), [[conversationSid, "1", "saved, half typed"]]);
  });
});
