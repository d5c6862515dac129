import assert from "node:assert/strict";
import { test } from "node:test";
import { runInContext } from "node:vm";
import { plain, setUp } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

test("initial reports its events, then the published fields", async (t) => {
  const { server, page } = await setUp(t);
  const { data } = await page.initial({ encryptNumber: "true" });
  assert.deepEqual(page.log, ["connected", "auth_succ", "00000"]);
  assert.deepEqual(Object.keys(data).slice(0, 6), ["phoneType", "workStatus", "pstnNumber", "sipNumber", "sipPwd", "wsAddr"]);
  const { page: id, ...auth } = server.received("auth")[0];
  assert.match(id, /^[\w-]{8,64}$/);
  assert.deepEqual(auth, { appSid: "app", agentNo: 1001, pwd: "agent-secret", encryptNumber: true, records: "1", lang: "en" });
});

test("url takes every documented form", async (t) => {
  const { server, page } = await setUp(t);
  for (const url of ["HOST", " http://HOST/ ", "ws://HOST/cti", "http://HOST/voice"]) await page.initial({ url: url.replace("HOST", server.host) });
  assert.deepEqual(server.requests.map(({ url }) => url), ["/cti", "/cti", "/cti", "/voice/cti"]);
});

for (const statusCode of ["10009", "10006"]) {
  test(`${statusCode} is reported and never retried`, async (t) => {
    const { server, page } = await setUp(t);
    await page.initial();
    server.replies.auth = { statusCode };
    await page.reconnect();
    await page.advance(60_000);
    await page.advance(60_000);
    assert.deepEqual(page.log.splice(0), ["disconnected", "connected", "auth_fail", "disconnected"]);
    await page.initial();
    assert.deepEqual(page.log, ["connected", "auth_fail", "disconnected", statusCode]);
  });
}

test("an unreachable server fails initial", async (t) => {
  const { server, page, kit } = await setUp(t);
  server.isDown = true;
  await page.initial();
  await kit.ready(page.record);
  assert.deepEqual(page.log, ["connect_fail", "90003", "90004"]);
});

test("bad input names the field and leaves the connection working", async (t) => {
  const { server, page, kit } = await setUp(t);
  assert.equal((await kit.ready()).statusCode, "90001");
  await page.initial();
  assert.match((await page.initial({ pwd: "", lang: "zh" })).statusMsg, /^参数.*pwd/);
  assert.match((await page.initial({ url: `ftp://${server.host}` })).statusMsg, /url/);
  assert.match((await kit.callOut({ userData: {} })).statusMsg, /userData/);
  assert.equal((await kit.callOut("13800138000")).statusCode, "90002");
  assert.equal((await kit.callOut({ userData: "字".repeat(3000) })).statusCode, "90002");
  assert.throws(() => kit.on("calls", page.record), /one of/);
  assert.equal((await kit.ready()).statusCode, "00000");
  assert.equal(server.requests.length, 2);
});

test("every function sends its operation and returns the server's reply", async (t) => {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  const actions = "logout ready pause answer hangup bridge holdCall retrieveCall mute unmute consultCancel consultComplete conference".split(" ");
  for (const op of [...actions, ..."login callOut transfer consult monitor whisper barge sendDtmf disposition".split(" ")]) {
    server.replies[op] = { statusCode: "40001", statusMsg: op, data: {} };
    const [args, seen] = [actions.includes(op) ? [] : [{ agentNo: 7 }], []];
    seen.push(await kit[op](...args, (reply) => seen.push(reply)));
    assert.deepEqual(plain(seen), [server.replies[op], server.replies[op]]);
    assert.deepEqual(server.received(op), [args[0] ?? {}]);
  }
});

test("callbacks precede events, and a throwing handler affects no other", async (t) => {
  const { page, kit } = await setUp(t);
  await page.initial({ onStatusEvent: assert.fail });
  kit.on("status", page.record);
  await kit.login({ phoneType: 2 }, page.record);
  await page.flush();
  kit.off("status", page.record);
  await kit.pause();
  await page.flush();
  assert.deepEqual(page.log.slice(3), ["00000", "login"]);
  assert.equal(page.errors.length, 2);
});

test("a silent server times out requests, then the connection", async (t) => {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  server.replies.ready = null;
  kit.ready(page.record);
  await page.advance(9999);
  await page.advance(3000);
  assert.deepEqual(page.log.slice(3), ["90005", "disconnected"]);
});

test("a break resumes with the renewed token and delivers missed events once", async (t) => {
  const { server, page } = await setUp(t);
  await page.initial();
  server.event("call", callEvent("initiated", "2", "ringing"));
  server.cti.send('{"type":"ping"}');
  await until(() => server.received("ping").length);
  await page.flush();
  Object.assign(server, { isDown: true, seq: 2 });
  await page.reconnect();
  server.isDown = false;
  page.fire("online");
  await until(() => page.log.includes("auth_succ"));
  for (const seq of [1, 2, 2]) server.event("call", callEvent("ringing", "2", "ringing"), seq);
  await page.flush();
  assert.deepEqual(page.log, ["disconnected", "connect_fail", "connected", "auth_succ", "ringing"]);
  const [first, { page: id, pwd, resumeToken, stream, after }] = server.received("auth");
  assert.deepEqual([id, pwd, resumeToken, stream, after], [first.page, undefined, "renewed-secret", "s1", 1]);
});

test("a new stream resets the sequence and repeats the call", async (t) => {
  const { server, page } = await setUp(t);
  server.seq = 50;
  await page.initial();
  Object.assign(server, { seq: 3, auth: { stream: "s2", isReplayed: "0" } });
  await page.reconnect();
  server.event("call", callEvent("answered", "2", "connected", { isResumed: "1" }), 3);
  server.event("call", callEvent("completed", "2", "idle"));
  await page.flush();
  assert.deepEqual([...page.log.slice(3), ...page.warnings], ["answered", "completed", "eventsLost 1"]);
});

test("truncated and mistyped messages are ignored", async (t) => {
  const { server, page } = await setUp(t);
  await page.initial();
  const valid = { type: "event", seq: 1, name: "status", data: { eventName: "ready" } };
  const text = JSON.stringify(valid);
  for (let length = 0; length < text.length; length++) server.cti.send(text.slice(0, length));
  for (const value of [null, [], true, "constructor"]) {
    server.cti.send(JSON.stringify(value));
    for (const key in valid) server.cti.send(JSON.stringify({ ...valid, [key]: value }));
  }
  assert.equal((await page.flush()).statusCode, "00000");
  assert.deepEqual(page.log.slice(3), []);
});

test("call operations name the current call, unless the caller names one", async (t) => {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  server.event("call", callEvent("answered", "2", "connected"));
  await page.flush();
  for (const op of "answer hangup bridge holdCall retrieveCall mute transfer consult consultCancel consultComplete conference sendDtmf".split(" ")) {
    await kit[op]();
    await kit[op]({ conversationSid: "CV0" });
    assert.deepEqual(server.received(op), [{ conversationSid: "CV1" }, { conversationSid: "CV0" }], op);
  }
  await kit.disposition({ disposition: "Solved" });
  assert.deepEqual(server.received("disposition"), [{ disposition: "Solved" }]);
});

test("repeated input reaches neither the next call nor another operation", async (t) => {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  runInContext("Date.now = () => 0", page.context);
  const hangup = async (event, input) => {
    server.event("call", event);
    await kit.ready();
    page.window.event = input;
    await kit.hangup();
    return server.received("hangup").at(-1).conversationSid;
  };
  const next = callEvent("ringing", "2", "ringing", { conversationSid: "CV2" });
  assert.equal(await hangup(callEvent("answered", "2", "connected"), { type: "click", detail: 1 }), "CV1");
  assert.equal(await hangup(callEvent("completed", "2", "idle")), "CV1");
  assert.equal(await hangup(next, { type: "click", detail: 2 }), "CV1");
  assert.equal(await hangup(next, { type: "keydown", repeat: true }), "CV1");
  assert.equal(await hangup(next, { type: "click", detail: 1 }), "CV2");
  page.window.event = { type: "click", detail: 2 };
  for (const op of ["answer", "callOut"]) assert.deepEqual([(await kit[op]()).statusCode, server.received(op)], ["90013", []]);
});

test("a framework's event counts as no parameters, and misuse without a callback is logged", async (t) => {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  const reply = await kit.hangup({ type: "click", nativeEvent: new Event("click"), target: {}, preventDefault() {} });
  assert.deepEqual([reply.statusCode, server.received("hangup"), page.notices], ["00000", [{}], []]);
  await kit.callOut("13800138000", page.record);
  await kit.callOut("13800138000");
  assert.match(page.notices.join("\n"), /^PhoneKit.callOut: .*\(90002\)$/);
});

test("initial, destroy and initial in a row both succeed, on one connection", async (t) => {
  const { server, page, kit } = await setUp(t);
  const codes = async (...replies) => (await Promise.all(replies)).map(({ statusCode }) => statusCode).join(" ");
  assert.equal(await codes(page.initial(), kit.destroy(), page.initial()), "00000 00000 00000");
  assert.equal(server.received("auth").length, 1);
  assert.equal(await codes(page.initial(), page.initial({ agentNo: 1002 })), "90004 00000");
  assert.equal(await codes(page.initial(), kit.destroy()), "90004 00000");
});
