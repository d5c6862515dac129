import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { addFrame, ORIGIN, plain, setUp, signedIn } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

const entryPoints = [fileURLToPath(new URL("../src/toolbar/view.ts", import.meta.url))];
const { outputFiles } = await build({ entryPoints, bundle: true, format: "esm", write: false });
const { callLabel, controls, hint } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

test("only child frames from the page's or the server's origin are served, without secrets", async (t) => {
  const { server, page } = await setUp(t);
  await page.initial();
  for (const frame of [addFrame(page, "http://other.test"), addFrame(page, "null"), addFrame(page, ORIGIN, {})]) {
    frame.invoke("hangup");
    await page.flush();
    assert.deepEqual([frame.messages, server.received("hangup")], [[], []]);
  }
  for (const origin of [ORIGIN, `http://${server.host}`]) {
    const frame = addFrame(page, origin);
    frame.invoke("destroy");
    frame.invoke("reconnect");
    const { op, reply } = await until(() => frame.messages.find((message) => message.reply));
    assert.deepEqual([op, reply.statusCode], ["reconnect", "00000"]);
    assert.ok(frame.messages.every(({ target }) => target === origin));
    assert.doesNotMatch(JSON.stringify(frame.messages), /secret/);
  }
});

const WATCHED = ["dialForm", "answer", "bridge", "transfer", "consultCancel", "conference", "disposition"];
const SEQUENCES = {
  "inbound call": ["ringing/2/ringing answer", "answered/2/ringing bridge", "answered/2/connected transfer disposition", "completed/2/idle dialForm disposition"],
  "failed transfer": ["answered/1/connected transfer", "ringing/3/connected", "failed/3/connected transfer"],
  consultation: ["answered/1/connected transfer", "ringing/5/connected consultCancel", "answered/5/connected consultCancel conference", "completed/5/connected transfer"],
  "attended transfer received": ["ringing/4/ringing answer", "answered/4/connected", "answered/3/connected transfer", "completed/3/idle dialForm"],
};
for (const [name, steps] of Object.entries(SEQUENCES)) {
  test(`controls follow the events: ${name}`, async (t) => {
    const { server, page, kit } = await setUp(t);
    await page.initial();
    await kit.login({ phoneType: 3 });
    const { messages } = addFrame(page, ORIGIN);
    for (const step of steps) {
      const [event, ...expected] = step.split(" ");
      server.event("call", callEvent(...event.split("/"), { dispositions: event.includes("/2/") ? ["Resolved"] : [] }));
      await page.flush();
      const shown = controls(messages.at(-1).snapshot, "");
      assert.deepEqual(WATCHED.filter((id) => shown[id]), expected, step);
    }
  });
}

test("a WebPhone that has called a flow has a keypad", () => {
  const call = callEvent("initiated", "1", "ringing", { canControl: "0" });
  const shown = (phoneType) => Boolean(controls({ state: { workStatus: "ready", phoneType, call } }, "").keypad);
  assert.deepEqual([shown("3"), shown("2")], [true, false]);
});

/** Returns a function that sends events and resolves to the toolbar's snapshot. */
function watch({ server, page }) {
  const { messages } = addFrame(page, ORIGIN);
  return async (...events) => {
    for (const [name, data] of events) server.event(name, data);
    await page.flush();
    return messages.findLast(({ snapshot }) => snapshot).snapshot;
  };
}
const lines = ({ state, audio }) => hint(state, (key) => key, audio).map((line) => Object.values(line).join(": "));
const isAbout = (time, seconds) => Math.abs(time - Date.now() - seconds * 1000) < 30_000;

test("a new page shows the wrap-up, last call and disposition, without a call event", async (t) => {
  const { server, page } = await setUp(t);
  const lastCall = JSON.stringify(callEvent("completed", "2", "idle", { userNumber: "139", userNumberShown: "139", dispositions: ["Solved"] }));
  const history = { statusSeconds: "100", wrapUpSeconds: "200", lastCall, lastDisposition: "Solved" };
  server.auth = { phoneType: "2", workStatus: "2", pauseCause: "wrapup", ...history };
  const { data } = await page.initial();
  const snapshot = await watch({ server, page })();
  const { state } = snapshot;
  assert.ok(isAbout(state.statusSince, -100) && isAbout(state.wrapupUntil, 200));
  assert.ok(controls(snapshot, "").redial && controls(snapshot, "").disposition);
  assert.deepEqual([state.lastDisposition, lines(snapshot)], ["Solved", ["lastCall · 139 · completed"]]);
  assert.deepEqual([page.log, plain(data)], [["connected", "auth_succ", "00000"], { ...plain(data), ...history }]);
});

test("a replayed status event does not restart its timer", async (t) => {
  const { server, page } = await setUp(t);
  await page.initial();
  const show = watch({ server, page });
  Object.assign(server, { seq: 1, auth: { statusSeconds: "100" } });
  await page.reconnect();
  server.event("status", { eventName: "pause", workStatus: "pause", pauseCause: "meal", phoneType: "2" }, 1);
  assert.ok(isAbout((await show()).state.statusSince, -100));
});

test("a disposition shows on its own call only", async (t) => {
  const { server, page, kit } = await signedIn(t);
  const [show, seen] = [watch({ server, page }), []];
  kit.on("disposition", ({ disposition }) => seen.push(disposition));
  const call = (conversationSid, ...steps) => ["call", callEvent(...steps, { conversationSid })];
  const set = (conversationSid, disposition) => ["disposition", { conversationSid, disposition }];
  const shown = async (...events) => show(...events).then(({ state }) => (state.call ? state.disposition : state.lastDisposition));
  assert.equal(await shown(call("CV1", "answered", "2", "connected"), set("CV1", "Solved")), "Solved");
  assert.equal(await shown(call("CV1", "completed", "2", "idle")), "Solved");
  assert.equal(await shown(call("CV2", "answered", "1", "connected"), set("CV1", "Complaint")), undefined);
  assert.equal(await shown(call("CV2", "completed", "1", "idle")), undefined);
  await kit.disposition({ conversationSid: "CV1", disposition: "Other" });
  assert.equal(await shown(), undefined);
  await kit.disposition({ disposition: "Sold" });
  assert.deepEqual([await shown(), seen], ["Sold", ["Solved", "Complaint"]]);
});

test("the toolbar says who is held and whom the customer hears", async (t) => {
  const { server, page, kit } = await signedIn(t);
  const [show, seen] = [watch({ server, page }), []];
  kit.on("parties", ({ parties }) => seen.push(parties));
  const parties = (state, ...others) => ["parties", { conversationSid: "CV1", parties: JSON.stringify([{ kind: "customer", state }, ...others]) }];
  const li = (isWithCustomer, state = "talking") => ({ kind: "agent", agentNo: "1002", agentName: "Li", state, isWithCustomer });
  const outside = { kind: "number", number: "010", state: "ringing", isWithCustomer: "0" };
  const steps = [
    [["call", callEvent("answered", "4", "connected", { coAgentNo: "1002" })], "consulting", "agentNo 1002"],
    [parties("held", li("0")), "customerHeld", "1002 Li: partyConsulting"],
    [parties("talking", li("1")), "conference", "1002 Li: partyInConference"],
    [["parties", { conversationSid: "CV1", parties: "[{" }], "conference", "1002 Li: partyInConference"],
    [["parties", { conversationSid: "CV0", parties: "[]" }], "conference", "1002 Li: partyInConference"],
    [parties("held", li("1", "held"), outside), "customerHeld", "1002 Li: partyWithCustomer", "010: calling"],
    [parties("talking"), "connected", ""],
  ];
  for (const [event, ...expected] of steps) {
    const snapshot = await show(event);
    assert.deepEqual([callLabel(snapshot.state), ...lines(snapshot)], expected);
  }
  assert.deepEqual(seen, steps.slice(1).map(([[, data]]) => data.parties));
  // A server without the event.
  const events = [["completed", "4", "idle"], ["answered", "2", "connected"], ["answered", "5", "connected"]];
  assert.equal(callLabel((await show(...events.map((event) => ["call", callEvent(...event)]))).state), "customerHeld");
});

test("the toolbar says that audio is connecting, and which side of a callOut failed", async (t) => {
  const { server, page, kit } = await signedIn(t);
  const show = watch({ server, page });
  server.invite();
  await server.response(180);
  await show(["call", callEvent("ringing", "2", "ringing")]);
  await kit.answer();
  const { state, audio } = await show();
  assert.equal(callLabel(state, audio), "connectingAudio");
  for (const [failedSide, outcome] of [["agent", "ownPhoneFailed"], ["other", "no-answer"]]) {
    const failed = callEvent("failed", "1", "idle", { callType: "4", failedCause: "no-answer", failedSide });
    assert.deepEqual(lines(await show(["call", failed])), [`lastCall · ${outcome}`]);
  }
  const announced = callEvent("failed", "1", "idle", { callType: "4", failedCause: "no-answer", failedSide: "other", announcement: "switched_off" });
  assert.deepEqual(lines(await show(["call", announced])), ["lastCall · announced.switched_off"]);
  for (const [failReason, outcome] of [["busy", "fail.busy"], ["unallocated", "fail.unallocated"], ["not_yet_defined", "failed"]]) {
    const failed = callEvent("failed", "1", "idle", { callType: "4", failedCause: "failed", failReason });
    assert.deepEqual(lines(await show(["call", failed])), [`lastCall · ${outcome}`]);
  }
  const missed = callEvent("failed", "2", "idle", { callType: "1", failedCause: "no-answer", failedSide: "agent", announcement: "switched_off" });
  assert.deepEqual(lines(await show(["call", missed])), ["lastCall · no-answer"]);
});
