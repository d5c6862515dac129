import assert from "node:assert/strict";
import { after, test } from "node:test";
import { EARLIER_NOTE, launch, openToolbar } from "./browser.mjs";
import { until } from "./server.mjs";

const browser = await launch();
after(() => browser.close());
const sent = (server, op, index = 0) => until(() => server.received(op)[index]);

test("a draft survives the next ring, a failed save and a reload, and stays with its call", async (t) => {
  const { server, page, control, shows, isFocused, press, call } = await openToolbar(t, browser, { params: { shortcuts: true } });
  const lastCall = JSON.stringify(call("completed/2/idle", 1));
  await shows("hint", "13800100051");
  await page.locator("input").press("Alt+n");
  await isFocused("noteText");
  await page.keyboard.type("one ");
  call("ringing/2/ringing", 2);
  call("answered/2/connected", 2);
  await shows("callState", "On a call");
  await shows("noteSubject", "13800100051 · Earlier call");
  await page.keyboard.type("two");
  server.replies.note = { statusCode: "50000" };
  await press("Control+Enter");
  await shows("notice", "Note not saved");
  await control("latestCall").click();
  await shows("noteSubject", "13800100052");
  assert.equal(await control("noteText").inputValue(), "");

  delete server.replies.note;
  server.auth.lastCall = lastCall;
  await page.reload();
  await control("notes.unsaved").click();
  await press("Control+Enter");
  await shows("noteStatus", /^Saved/);
  // Closing the editor saves too, and an empty text removes the note.
  await press("Control+a", "Delete", "Escape");
  await until(() => page.evaluate(() => localStorage.length === 0).then((isEmpty) => isEmpty && server.received("note")[2]));
  assert.deepEqual(server.received("note"), ["one two", "one two", ""].map((note) => ({ conversationSid: "CV1", note })));
});

test("at 320 px, an agent sees the caller, and transfers by keyboard with an input method", async (t) => {
  const { server, page, control, shows, isFocused, press, call } = await openToolbar(t, browser, { width: 320 });
  call("ringing/2/ringing", 1);
  await shows("hint", EARLIER_NOTE);
  await shows("hint", /00:35.*4008001234/);
  await control("vipMark").waitFor();
  assert.equal(await page.title(), "【Incoming call】CRM");
  call("answered/2/connected", 1);
  await control("holdCall").waitFor();
  // The page has not asked for shortcuts.
  await page.locator("input").press("Alt+0");
  await control("holdCall").press("Alt+4");
  await isFocused("target");
  await shows("targets", /1004 销售二席 Meal.*销售 Queue · Waiting 3/);
  await press("Enter", "ArrowDown");
  for (const key of [{ key: "Enter" }, { key: "Escape" }, { code: "Digit0", altKey: true }]) {
    await control("target").dispatchEvent("keydown", { ...key, isComposing: true });
  }
  await control("target").fill("１００４");
  server.replies.transfer = { statusCode: "22015", data: { errorCause: "paused" } };
  await press("Enter");
  await shows("notice", "That agent is paused");
  assert.deepEqual([server.received("transfer"), server.received("hangup")], [[{ conversationSid: "CV1", agentNo: "1004", ifAvailable: "1" }], []]);

  delete server.replies.transfer;
  await control("target").fill("139 0010 0010");
  await shows("targets", "13900100010 Phone number");
  await press("Enter");
  assert.equal((await sent(server, "transfer", 1)).number, "13900100010");
  call("ringing/3/connected", 1);
  await isFocused("transferCancel");
  await press("Enter");
  await sent(server, "transferCancel");
  call("failed/3/connected", 1, { failReason: "busy" });
  await shows("notice", "Busy");
  server.event("hold", { isHeld: "1", heldSeconds: "120" });
  await shows("holdTimer", "02:");
});

test("the history edits an earlier call, and a supervisor acts on the call that was listed", async (t) => {
  const auth = { isSupervisor: "1", pauseReasons: JSON.stringify([{ name: "mail", title: "处理工单" }]) };
  const { server, page, control, shows, press } = await openToolbar(t, browser, { height: 500, auth });
  await shows("queues", "Waiting 3 · 01:20");
  await control("status").selectOption({ label: "处理工单" });
  assert.deepEqual(await sent(server, "pause"), { pauseCause: "mail" });
  await shows("calls", "已报价");
  await control("calls").press("ArrowDown");
  await press("Enter", "End");
  await page.keyboard.insertText("，等回复");
  await press("Tab", "ArrowDown", "Enter");
  await control("missedOnly").check();
  assert.deepEqual(await sent(server, "note"), { conversationSid: "CV8", note: "已报价，等回复" });
  assert.deepEqual(await sent(server, "disposition"), { conversationSid: "CV8", disposition: "已成交" });
  await control("calls").getByText("Missed").click();
  await control("callBack").click();
  assert.equal((await sent(server, "callOut")).userNumber, "13900100077");

  await control("supervise").click();
  await control("targets").getByText("1003").click();
  await control("forceHangup").click();
  server.colleagues.reverse()[2].conversationSid = "CV10";
  await shows("targets", /^1005/);
  await shows('targets [aria-selected="true"]', "1003");
  await control("confirm").click();
  assert.deepEqual(await sent(server, "forceHangup"), { agentNo: "1003", conversationSid: "CV9" });
});

test("an answered caller stops counting as waiting before the next poll", async (t) => {
  const { server, control, shows, call } = await openToolbar(t, browser);
  const setClock = (time) => control("queues").evaluate((_, fixed) => { Date.now = () => fixed; }, time);
  const now = Date.now();
  await shows("queues", "Waiting 3");
  await setClock(now);
  call("answered/2/connected", 1);
  await shows("callState", "On a call");
  server.reads.queueStatus = () => ({ waiting: "2", longestWaitSeconds: "5", queues: [] });
  await setClock(now + 1000);
  await shows("queues", "Waiting 2");
  assert.equal(server.received("auth").length, 1, "refreshed only by a reconnection");
});

test("an agent keeps typing a note while the call is rescued, and is told why it rings again", async (t) => {
  const { server, page, control, shows, isFocused, press, call } = await openToolbar(t, browser);
  call("answered/2/connected", 1);
  await control("holdCall").press("Alt+n");
  await isFocused("noteText");
  await page.keyboard.type("one ");
  Object.assign(server.auth, { stream: "s2", isReplayed: "0" });
  server.cti.terminate();
  await control("dialForm").waitFor();
  await page.keyboard.type("two ");
  call("completed/2/idle", 1, { isRescued: "1" });
  await shows("hint", "Interrupted");
  // Without `isRescued`, this would be the agent's own phone during `callOut`.
  call("ringing/2/ringing", 1, { isRescued: "1", callType: "4" });
  await shows("notice", "Answer to continue");
  call("answered/2/connected", 1, { isRescued: "1" });
  await shows("notice", "restored");
  await page.keyboard.type("three");
  await press("Control+Enter");
  assert.deepEqual(await sent(server, "note"), { conversationSid: "CV1", note: "one two three" });
});
