import assert from "node:assert/strict";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";

scenario("Firefox takes a queue call, holds it and transfers it on the toolbar", async (t) => {
  const a = await t.signIn("1001", { html: SCRIPT_TAGS + IFRAME, isFirefox: true });
  // Some ESR builds have no mock audio device, so the usual Web Audio tap would never start.
  a.record = async () => JSON.parse(await a.page.evaluate(async () => JSON.stringify(await globalThis.probe.record())));
  const frame = await a.page.$("#pbFrame");
  const toolbar = await frame.contentFrame();
  // Puppeteer's own click in a frame needs BiDi's `context` locator, which some ESR builds lack.
  const click = async (id) => {
    const button = await toolbar.waitForSelector(`#${id}[aria-disabled="false"]`, { visible: true });
    const box = await button.evaluate((element) => element.getBoundingClientRect().toJSON());
    await frame.click({ offset: { x: box.x + box.width / 2, y: box.y + box.height / 2 } });
  };
  const { keyboard } = a.page;
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.uses({ playing: ["ringtone"] });
  await click("answer");
  await a.gets("call", "answered/2");
  await hearEachOther(a, t.customer);
  await click("holdCall");
  await hears([a], [t.customer, MUSIC]);
  assert.equal(await toolbar.evaluate(() => document.activeElement.id), "retrieveCall");
  await keyboard.press("Enter");
  await hearEachOther(a, t.customer);

  await click("transfer");
  await keyboard.type(`${t.outside.number}\n`);
  await t.outside.answer();
  await a.gets("call", "up/3 completed/2", { callState: "idle" });
  await hearEachOther(t.outside, t.customer);
  await a.uses();

  // Browsers differ in when a list reports a change.
  await toolbar.focus("#status");
  for (const key of ["ArrowDown", "ArrowDown", "ArrowDown", "Enter"]) await keyboard.press(key);
  await a.gets("status", "pause", { pauseCause: "meal" });
});
