// Calls with several agents: the events that each gets, and who hears whom.
import assert from "node:assert/strict";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";

const [CONNECTED, IDLE] = [{ callState: "connected" }, { callState: "idle" }];
const twoAgents = async (t) => [await t.signIn("1001"), await t.signIn("1002")];

async function consult(a, b) {
  await a.ok("consult", { agentNo: b.name });
  await b.answers(4, { coAgentNo: a.name });
  await a.gets("call", "up/5", { ...CONNECTED, coAgentNo: b.name });
}

scenario("a transfer to an agent, flow, queue or number keeps the call's data", async (t) => {
  const [a, b] = await twoAgents(t);
  const { conversationSid } = await t.callOut(a, { userData: "vip" });
  const kept = { conversationSid, callType: "4", userNumber: t.customer.number, userData: "vip" };
  await a.ok("transfer", { agentNo: 1002 });
  await b.answers(3, { ...kept, coAgentNo: "1001" });
  await a.gets("call", "up/3 completed/1", IDLE);
  await hears([a], [b, t.customer], [t.customer, b]);
  for (const [from, to, target] of [[b, a, { flow: "to-sales" }], [a, b, { queue: "support" }]]) {
    await from.ok("transfer", target);
    await from.gets("call", "completed/3", IDLE);
    await to.answers(3, kept);
    await hearEachOther(to, t.customer);
  }
  await b.ok("transfer", { number: t.outside.number });
  await t.outside.answer();
  await b.gets("call", "up/3 completed/3", IDLE);
  await hearEachOther(t.outside, t.customer);
  await Promise.all([a.uses(), b.uses()]);
});

scenario("a failed transfer returns the customer to the agent, or to the queue if the agent left", async (t) => {
  const [a, b] = await twoAgents(t);
  await t.callIn(a);
  await a.fails("22015", "transfer", { agentNo: "1003" });
  for (const hasLeft of [false, true]) {
    await a.ok("transfer", { agentNo: "1002" });
    await b.rings(3);
    await a.rings(3, CONNECTED);
    if (hasLeft) await a.ok("hangup");
    await b.ok("hangup");
    await b.gets("call", "failed/3", IDLE);
    await a.gets("call", hasLeft ? "completed/2" : "failed/3", hasLeft ? IDLE : CONNECTED);
    if (hasLeft) await a.answers(3);
    await hearEachOther(a, t.customer);
  }
});

scenario("a consultation is private, and ends when any party leaves it", async (t) => {
  const [a, b] = await twoAgents(t);
  await t.callIn(a);
  for (const end of [() => a.ok("consultCancel"), () => b.ok("hangup")]) {
    await consult(a, b);
    await hears([a, b], [b, a], [t.customer, MUSIC]);
    await end();
    await a.gets("call", "completed/5", CONNECTED);
    await b.gets("call", "completed/4", IDLE);
    await hearEachOther(a, t.customer);
  }
  await consult(a, b);
  await t.customer.hangUp();
  await a.gets("call", "completed/5 completed/2", IDLE);
  await b.gets("call", "completed/4", IDLE);
  await Promise.all([a.uses(), b.uses()]);
});

scenario("consultComplete and hangup complete an attended transfer", async (t) => {
  const [a, b] = await twoAgents(t);
  await t.callIn(a);
  for (const [from, to, op, subtype] of [[a, b, "consultComplete", 2], [b, a, "hangup", 3]]) {
    await consult(from, to);
    await from.ok(op);
    await from.gets("call", `completed/5 completed/${subtype}`, IDLE);
    await to.gets("call", "answered/3", CONNECTED);
    await hears([from], [to, t.customer], [t.customer, to]);
  }
  await t.customer.hangUp();
  await a.gets("call", "completed/3", IDLE);
});

scenario("a conference connects all three, and continues when either agent leaves", async (t) => {
  const [a, b] = await twoAgents(t);
  await t.callIn(a);
  for (const [leaves, stays] of [[b, a], [a, b]]) {
    await consult(a, b);
    await a.ok("conference");
    await hearEachOther(a, b, t.customer);
    await leaves.ok("hangup");
    await a.gets("call", "completed/5");
    await leaves.gets("call", leaves === a ? "completed/2" : "completed/4", IDLE);
    await hearEachOther(stays, t.customer);
  }
  await b.ok("hangup");
  await b.gets("call", "completed/4", IDLE);
  await t.customer.isHungUp();
});

scenario("the agent who stays in a conference gets call control on the toolbar", async (t) => {
  const [a, b] = [await t.signIn("1001"), await t.signIn("1002", { html: SCRIPT_TAGS + IFRAME })];
  await t.callIn(a);
  await consult(a, b);
  await a.ok("conference");
  assert.equal(await b.toolbar("holdCall").isVisible(), false);
  await a.ok("hangup");
  await a.gets("call", "completed/5 completed/2", IDLE);
  await b.toolbar("holdCall").click();
  await hears([b], [t.customer, MUSIC]);
});

scenario("a colleague's call is answered on the toolbar", async (t) => {
  const [a, b] = [await t.signIn("1001"), await t.signIn("1002", { html: SCRIPT_TAGS + IFRAME })];
  await a.ok("callOut", { userNumber: "1002" });
  await b.rings(2, { coAgentNo: "1001", userNumber: "1001" });
  await b.toolbar("answer").click();
  await b.gets("call", "answered/2");
  await a.gets("call", "up/1", { canControl: "0" });
  await hearEachOther(a, b);
});

scenario("a consultation that is refused fails, and retrieves the customer", async (t) => {
  const a = await t.signIn("1001");
  await t.callIn(a);
  await a.ok("consult", { number: t.outside.number });
  await a.rings(5, CONNECTED);
  await t.outside.order({ refuse: { code: 486 } });
  await a.gets("call", "failed/5", { callState: "connected", failedCause: "failed" });
  await hearEachOther(a, t.customer);
});

scenario("after a reload, the toolbar tells a conference from a private consultation", async (t) => {
  const a = await t.signIn("1001", { html: SCRIPT_TAGS + IFRAME });
  await t.callIn(a);
  for (const isConference of [true, false]) {
    await a.ok("consult", { number: t.outside.number });
    await t.outside.answer();
    await a.gets("call", "up/5");
    if (isConference) await a.ok("conference");
    await a.page.reload();
    await a.ok("initial");
    await a.gets("call", "answered/2 answered/5", { isResumed: "1" });
    await hearEachOther(a, t.outside, ...(isConference ? [t.customer] : []));
    await a.shows("hint", isConference ? "三方通话" : "咨询中");
    await a.toolbar("consultCancel").click();
    await a.gets("call", "completed/5");
  }
});

scenario("a supervisor monitors, whispers and barges in", { hasRoles: true }, async (t) => {
  const [a, supervisor, { customer }] = [await t.signIn("1001"), await t.signIn("1003"), t];
  const { conversationSid } = await t.callIn(a);
  await supervisor.ok("monitor", { agentNo: "1001" });
  await hears([supervisor, a, customer], [a, customer], [customer, a]);
  await supervisor.ok("whisper", { agentNo: "1001" });
  await hears([supervisor, a, customer], [a, customer, supervisor], [customer, a]);
  await supervisor.ok("barge", { agentNo: "1001" });
  await hearEachOther(supervisor, a, customer);
  await supervisor.ok("hangup");
  await supervisor.gets("supervise", "monitor/ringing monitor/connected whisper/connected barge/connected barge/ended", { conversationSid, coAgentNo: "1001" });
  await hearEachOther(a, customer);
  await supervisor.uses();
});
