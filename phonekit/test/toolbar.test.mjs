import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { ORIGIN, plain, setUp } from "./page.mjs";
import { callEvent, until } from "./server.mjs";

const entryPoints = [fileURLToPath(new URL("../src/toolbar/view.ts", import.meta.url))];
const { outputFiles } = await build({ entryPoints, bundle: true, format: "esm", write: false });
const { controls } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

function addFrame(page, origin, parent = page.window) {
  const messages = [];
  const source = { parent, postMessage: (message, target) => messages.push({ ...plain(message), target }) };
  page.fire("message", { source, origin, data: { phoneKit: "hello" } });
  return { messages, invoke: (op) => page.fire("message", { source, origin, data: { phoneKit: "invoke", op } }) };
}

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
