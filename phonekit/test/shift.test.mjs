// The SDK's lists, records, drafts and alerts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addFrame, ORIGIN, plain, setUp } from "./page.mjs";
import { callEvent, encode } from "./server.mjs";

test("lists and records arrive parsed, and a record is no duplicate of the event before it", async (t) => {
  const { server, page, kit } = await setUp(t);
  const [call, records] = [{ conversationSid: "CV1", agents: "1001", note: "[1]" }, []];
  kit.on("record", (event) => records.push(plain(event)));
  await page.initial();
  server.reads.history = () => ({ calls: [call], nextCursor: "7" });
  server.event("call", callEvent("completed", "2", "idle"));
  server.event("record", encode({ call, record: { result: "0" } }), server.seq);
  assert.deepEqual(plain((await kit.history()).data), { calls: [call], nextCursor: "7" });
  assert.deepEqual([server.received("auth")[0].records, records], ["1", [{ call, record: { result: "0" } }]]);
});

test("without storage, a draft lasts until exactly its text is saved", async (t) => {
  const { page, kit } = await setUp(t);
  await page.initial();
  const frame = addFrame(page, ORIGIN);
  const drafts = () => frame.messages.findLast(({ snapshot }) => snapshot).snapshot.drafts;
  frame.invoke("draft", { conversationSid: "CV1", note: "ab" });
  await kit.note({ conversationSid: "CV1", note: "a" });
  await kit.note({ conversationSid: "CV2", note: "ab" });
  assert.deepEqual(drafts(), { CV1: "ab" });
  await kit.note({ conversationSid: "CV1", note: "ab" });
  assert.deepEqual(drafts(), {});
});

for (const alerts of [true, undefined]) {
  test(`a page without a toolbar shows alerts only on request: ${alerts}`, async (t) => {
    const { server, page, kit } = await setUp(t);
    const [open, events, { document }] = [new Set(), [], page.context];
    document.hasFocus = () => false;
    page.context.Notification = class {
      static permission = "granted";
      constructor(_, { body }) {
        open.add(body);
        this.close = () => open.delete(body);
      }
    };
    kit.on("alert", ({ name, isActive }) => events.push(name + isActive));
    await page.initial({ alerts });
    const steps = [
      ["call", callEvent("ringing", "2", "ringing", { userNumber: "token", userNumberShown: "138****0051" }), "【Incoming call】CRM", "138****0051"],
      ["call", callEvent("failed", "2", "idle"), "CRM"],
      ["status", { phoneType: "1", workStatus: "pause", pauseCause: "missed" }, "【Paused automatically】CRM", "A call was missed"],
      ["status", { workStatus: "pause", pauseCause: "meal" }, "CRM"],
    ];
    for (const [name, data, ...shown] of steps) {
      server.event(name, data);
      await page.flush();
      assert.deepEqual([document.title, ...open], alerts ? shown : ["CRM"]);
    }
    assert.deepEqual(events, ["incoming1", "incoming0", "paused1", "paused0"]);
  });
}
