// The page's side of a rescue: its node dies or freezes during a call, and another takes over.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addFrame, ORIGIN, signedIn, talking } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

const takeOver = (server) => Object.assign(server, { seq: 0, auth: { stream: "s2", isReplayed: "0", workStatus: "1" } });

test("a frozen server is left after 7 s, but only during a call and not during an operation", async (t) => {
  for (const [name, start, op, isLeft] of [
    ["a pending read", talking, "queueStatus", true],
    ["a pending operation", talking, "listCaller", false],
    ["no call", signedIn, "queueStatus", false],
  ]) {
    const { server, page, kit } = await start(t);
    server.replies = { ping: null, [op]: null };
    kit[op]();
    await page.advance(3000);
    await page.advance(4000);
    assert.equal(page.log.includes("disconnected"), isLeft, name);
  }
});

test("a quiet server that replies keeps the connection", async (t) => {
  const { server, page } = await talking(t);
  for (let round = 1; round <= 3; round++) {
    await page.advance(4000);
    await page.flush();
    assert.equal(server.received("ping").length, round);
  }
  assert.ok(!page.log.includes("disconnected"));
});

test("a new home replaces the session and the SIP socket, although neither has closed", async (t) => {
  const { server, page } = await talking(t);
  const { sip } = takeOver(server);
  await page.reconnect();
  assert.deepEqual(await until(() => server.received("attach")[1]), { hasAudio: "0" });
  assert.deepEqual([server.sip === sip, page.peer.isClosed, page.microphones.size], [false, true, 0]);
  // The new INVITE overtakes the old call's last event.
  server.invite({ auto: true });
  await server.response(200);
  server.event("call", callEvent("completed", "1", "idle"));
  await page.flush();
  await page.advance(1000);
  assert.deepEqual([page.log.at(-1), page.microphones.size], ["completed", 1]);
});

test("both sockets give up a handshake with a frozen node after 1 s", async (t) => {
  const { server, page } = await talking(t);
  takeOver(server).frozenPaths = new Set(["/cti", "/sip"]);
  server.cti.terminate();
  await until(() => page.log.includes("disconnected"));
  await page.advance(250);
  for (const path of ["/cti", "/sip"]) {
    await until(() => !server.frozenPaths.has(path));
    await page.advance(1000);
    await page.advance(500);
  }
  await until(() => server.received("attach")[1]);
});

test("during a call, the page tries to connect every second", async (t) => {
  const { server, page } = await talking(t);
  server.isDown = true;
  await page.reconnect();
  for (let failures = 2; failures <= 10; failures++) {
    await page.advance(1000);
    await until(() => page.log.filter((entry) => entry === "connect_fail").length === failures);
  }
});

test("an end that both nodes report is delivered once", async (t) => {
  const { server, page } = await talking(t);
  server.event("call", callEvent("completed", "1", "idle"));
  await page.flush();
  takeOver(server);
  await page.reconnect();
  server.event("call", callEvent("completed", "1", "idle"));
  server.event("call", callEvent("failed", "2", "idle"));
  await page.flush();
  assert.deepEqual(page.log.slice(3), ["failed"]);
});

test("a saved note and disposition stay with the rescued call", async (t) => {
  const { server, page, kit } = await talking(t);
  await kit.note({ conversationSid: "CV1", note: "order 8731" });
  await kit.disposition({ disposition: "Solved" });
  takeOver(server);
  await page.reconnect();
  server.event("call", callEvent("completed", "1", "idle"));
  server.event("call", callEvent("initiated", "2", "ringing"));
  await page.flush();
  const { note, disposition } = addFrame(page, ORIGIN).messages.at(-1).snapshot.state;
  assert.deepEqual([note, disposition], ["order 8731", "Solved"]);
});
