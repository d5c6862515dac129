// The sample CRM page of `yunling dev`. It uses the demo account at YUNLING_URL, not the test's own.
import assert from "node:assert/strict";
import { AgentPage } from "./support/agents.mjs";
import { installProbe } from "./support/probe.mjs";
import { scenario } from "./support/tenant.mjs";
import { RATE, TONES } from "./support/tones.mjs";
import { until } from "./support/wait.mjs";

scenario("the sample CRM signs in, answers a simulated customer and shows the screen pop", async (t) => {
  assert.ok(process.env.YUNLING_URL, "set YUNLING_URL, or run `cargo xtask test webphone`");
  const page = await t.platform.context.newPage();
  const a = new AgentPage(page, { agentNo: "1001" });
  t.agents.push(a);
  const logs = (text) => page.locator("#events summary", { hasText: text }).first().waitFor();
  const detail = (name) => page.locator(`#details dt:text-is("${name}") + dd`).textContent();
  try {
    await page.addInitScript(installProbe, { hz: TONES[1001], rate: RATE });
    await page.goto(`${process.env.YUNLING_URL}/dev/crm?lang=en`);
    // The page signs in by itself.
    await logs("onStatusEvent login");
    assert.ok(await page.locator("#noCall").isVisible());

    const [response] = await Promise.all([page.waitForResponse("**/dev/call-in"), page.locator("#callIn").click()]);
    assert.equal(response.status(), 200);
    await a.toolbar("answer").click();
    await logs("onCallEvent answered/2");
    await a.shows("callState", "On a call");
    await until("the customer's audio", () => page.evaluate(() => window.probe.samples().some((sample) => sample > 0.05)));

    await page.locator("#screenPop.active").waitFor();
    assert.ok(await page.locator("#noCall").isHidden());
    assert.equal(await detail("Number"), "13800100051");
    assert.equal(await detail("Queue"), "sales");
    assert.match(await detail("Conversation"), /^CV\w+$/);

    await a.toolbar("hangup").click();
    await page.locator("#screenPop:not(.active)").waitFor();
    assert.equal(await page.locator("#error").textContent(), "");
  } finally {
    await page.close();
  }
});
