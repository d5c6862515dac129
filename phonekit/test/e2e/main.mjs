// The `webphone` suite: PhoneKit in Chromium against the real server and the simulated carrier.
import { after, describe, it } from "node:test";
import "./page.mjs";
import "./calls.mjs";
import "./transfers.mjs";
import "./failures.mjs";
import "./protocol.mjs";
import "./crm.mjs";
import { Platform } from "./support/platform.mjs";
import { scenarios, Tenant } from "./support/tenant.mjs";

const platform = new Platform();
const tests = scenarios.map((scenario, index) => ({ ...scenario, tenant: new Tenant(platform, index, scenario.options) }));

function define({ name, run, tenant }) {
  it(name, { timeout: 240_000 }, async () => {
    try {
      await Promise.all(tenant.handsets.map((handset) => handset.switchOn()));
      await run(tenant);
      for (const agent of tenant.agents) agent.checkInvariants();
    } catch (error) {
      error.stack += tenant.agents.map((agent) => `\n${agent.history()}`).join("");
      throw error;
    } finally {
      await tenant.close();
    }
  });
}

const group = (name, concurrency) =>
  describe(name, { concurrency }, () => tests.filter(({ options }) => (options.group ?? "normal") === name).forEach(define));

// Not in a `before` hook, whose error the reporter would not show.
await platform.start(tests.flatMap(({ tenant }) => [tenant, tenant.neighbour ?? []].flat()));
describe("webphone", () => {
  after(() => platform.stop());
  describe("in parallel", { concurrency: true }, () => {
    group("waiting", 3);
    group("normal", 3);
  });
  // These measure a time limit, so they run alone.
  group("timed", 1);
});
