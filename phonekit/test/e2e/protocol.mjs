// docs/reference/cti.md over a bare WebSocket, with agents on PSTN phones.
import assert from "node:assert/strict";
import { assertFields } from "./support/agents.mjs";
import { scenario } from "./support/tenant.mjs";
import { hearEachOther } from "./support/tones.mjs";
import { eventually } from "./support/wait.mjs";

const MODES = ["monitor", "whisper", "barge"];
const act = (t, action, params) => t.api("agent-states/1001/actions", { action, ...params });

async function signIn(t, agentNo) {
  const agent = await t.socket(agentNo);
  agent.auth = await agent.ok("auth");
  await agent.ok("login", { phoneType: 2 });
  await agent.gets("status", "login");
  return agent;
}

async function callIn(t, agent) {
  await t.customer.dial(t.hotline);
  await t.mobiles[0].answer();
  return agent.gets("call", "up/2");
}

scenario("CTI resumes without losing events, up to the last 128", async (t) => {
  const a = await signIn(t, "1001");
  const { stream, resumeToken } = a.auth;
  async function resumeAfter(missed) {
    a.socket.terminate();
    await missed();
    await a.open();
    return a.ok("auth", { token: "", resumeToken, stream, after: a.seqs.at(-1) });
  }
  const pauses = (count) => async () => {
    for (let index = 0; index < count; index++) await act(t, "pause", { pauseCause: String(index) });
  };

  assertFields(await resumeAfter(() => t.customer.dial(t.hotline).then(() => t.mobiles[0].answer())), { isReplayed: "1" });
  await a.gets("call", "up/2");
  assertFields(await resumeAfter(pauses(128)), { isReplayed: "1" });
  await a.gets("status", Array(128).fill("pause").join(" "), { pauseCause: "127" });
  assert.deepEqual(a.seqs, Array.from({ length: 132 }, (_, index) => index + 1));
  assertFields(await resumeAfter(pauses(129)), { isReplayed: "0", workStatus: "2", pauseCause: "128", seq: "261" });
  await a.gets("call", "answered/2", { isResumed: "1" });
});

scenario("REST actions control a call, and agent_url receives every event", { hasCallbacks: true }, async (t) => {
  const a = await signIn(t, "1001");
  const { conversationSid } = await act(t, "callOut", { userNumber: t.customer.number });
  await t.mobiles[0].answer();
  await t.customer.answer();
  await a.gets("call", "up/2° up/1", { conversationSid });
  for (const action of ["holdCall", "mute", "hangup"]) await act(t, action);
  await a.gets("call", "completed/1");
  const expected = a.log.map(({ kind, event }, index) => ({ ...event, type: `cti.${kind}`, accountSid: t.sid, stream: a.auth.stream, seq: String(index + 1) }));
  await eventually(() => {
    const bySeq = Object.fromEntries(t.platform.callbacks.filter(({ accountSid }) => accountSid === t.sid).map((body) => [body.seq, body]));
    assert.deepEqual(Object.values(bySeq), expected);
  });
});

scenario("an agent cannot see or control another tenant's call", { neighbour: { hasRoles: true } }, async (t) => {
  const [a, namesake, supervisor] = [await signIn(t, "1001"), await signIn(t.neighbour, "1001"), await signIn(t.neighbour, "1003")];
  const { conversationSid } = await callIn(t, a);
  const target = { conversationSid, appSid: t.appSid, accountSid: t.sid, agentNo: "1001" };
  for (const op of ["hangup", "holdCall", "mute", "transfer"]) await namesake.fails("22012", op, target);
  for (const mode of MODES) await supervisor.fails("22015", mode, target);
  assert.equal((await t.neighbour.fetch("agent-states/1001/actions", { action: "hangup" })).status, 409);
  assert.ok(!JSON.stringify(await t.neighbour.api("wallboard")).includes(conversationSid));

  for (const credential of [{}, { resumeToken: namesake.auth.resumeToken }]) {
    const socket = await t.neighbour.socket("1001");
    await socket.fails("10009", "auth", { appSid: t.appSid, ...credential });
    await socket.isClosed();
  }
  const resumed = await t.neighbour.socket("1001");
  assertFields(await resumed.ok("auth", { stream: a.auth.stream, after: 0 }), { isReplayed: "0" });

  const encrypted = await t.socket("1001");
  await encrypted.ok("auth", { encryptNumber: true });
  const { userNumber } = await encrypted.gets("call", "answered/2");
  await namesake.fails("12005", "callOut", { userNumber });

  await hearEachOther(t.mobiles[0], t.customer);
  for (const agent of t.neighbour.agents) agent.checkInvariants();
});

scenario("supervision requires the role and is audited", { hasRoles: true }, async (t) => {
  const [a, colleague, supervisor] = [await signIn(t, "1001"), await signIn(t, "1002"), await signIn(t, "1003")];
  assert.deepEqual([a, colleague, supervisor].map(({ auth }) => auth.isSupervisor), ["0", "0", "1"]);
  const { conversationSid } = await callIn(t, a);
  for (const mode of MODES) {
    await a.fails("10004", mode, { agentNo: "1002" });
    await colleague.fails("10004", mode, { agentNo: "1001" });
    await supervisor.ok(mode, { agentNo: "1001" });
  }
  await t.mobiles[2].answer();
  await hearEachOther(t.mobiles[0], t.mobiles[2], t.customer);
  assert.deepEqual(t.mobiles[1].events("invite"), []);
  const entries = (await t.api("audit")).entries.filter(({ action }) => MODES.includes(action.replace("agent.", "")));
  assert.deepEqual(
    entries.reverse().map(({ who, action, object, detail }) => [who, action, object, detail.conversationId]),
    MODES.map((mode) => ["agent 1003", `agent.${mode}`, "agent/1001", conversationSid]),
  );

  await colleague.fails("10004", "forceHangup", { agentNo: "1001" });
  await supervisor.fails("22012", "forceHangup", { agentNo: "1001", conversationSid: "CV0" });
  await supervisor.ok("hangup");
  await supervisor.ok("forceHangup", { agentNo: "1001", conversationSid });
  await a.gets("call", "completed/2", { isForced: "1", dialledNumber: t.hotline });
  await t.customer.isHungUp();
  const forced = (await t.api("audit?action=agent.forceHangup")).entries;
  assert.deepEqual(forced.map(({ who, object, detail }) => [who, object, detail.conversationId]), [["agent 1003", "agent/1001", conversationSid]]);
});

scenario("malformed CTI messages get an error and change nothing", async (t) => {
  const a = await signIn(t, "1001");
  await callIn(t, a);
  const before = [await t.api("agent-states/1001"), a.log.length];
  for (const [frame, statusCode, id = null] of [
    ["", "11001"],
    ["null", "11001"],
    ['[{"id": 1, "op": "hangup"}]', "11001"],
    ['{"id": 1, "op": "hangup"', "11001"],
    ['{"a":'.repeat(1000), "11001"],
    [Buffer.from([0xff, 0]), "11001"],
    [JSON.stringify({ id: 1, op: "hangup", padding: "x".repeat(8192) }), "11002"],
    ['{"op": "hangup"}', "12002"],
    ['{"id": "1", "op": "hangup"}', "12002"],
    ['{"id": 7}', "12002", 7],
    ['{"id": 7, "op": "hangup", "params": []}', "12002", 7],
  ]) {
    assertFields(await a.send(frame), { statusCode, id });
  }
  for (const [op, params, field] of [
    ["HANGUP", {}, "op"],
    ["auth", { agentNo: "1002" }, "op"],
    ["login", { phoneType: 4 }, "phoneType"],
    ["pause", { pauseCause: "长".repeat(65) }, "pauseCause"],
    ["pause", { pauseCause: "a\0" }, "pauseCause"],
    ["callOut", { userNumber: [] }, "userNumber"],
    ["transfer", {}, "agentNo"],
    ["transfer", { agentNo: "1002", queue: "support" }, "queue"],
    ["consult", { number: "1\r\n2" }, "number"],
    ["sendDtmf", { digits: "1x" }, "digits"],
    ["attach", { hasAudio: "maybe" }, "hasAudio"],
  ]) {
    assert.match(await a.fails("12002", op, params), new RegExp(`\\(${field}: `));
  }
  const anonymous = await t.socket("1001");
  await anonymous.fails("10001", "hangup", { appSid: t.appSid, agentNo: "1001" });
  await anonymous.isClosed();
  await hearEachOther(t.mobiles[0], t.customer);
  assert.deepEqual([await t.api("agent-states/1001"), a.log.length], before);
});
