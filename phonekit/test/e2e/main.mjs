// The `webphone` suite: PhoneKit in Chromium and Firefox against the real server and the simulated carrier.
import { after, describe, it } from "node:test";
import "./turn.mjs";
import "./firefox.mjs";
import "./page.mjs";
import "./calls.mjs";
import "./transfers.mjs";
import "./failures.mjs";
import "./audio.mjs";
import "./toolbar.mjs";
import "./protocol.mjs";
import "./crm.mjs";
import "./rescue.mjs";
import { Platform } from "./support/platform.mjs";
import { scenarios, Tenant } from "./support/tenant.mjs";

// ICE servers apply to a whole node, so TURN tests have their own.
const [platform, turnPlatform] = [new Platform(), new Platform()];
const tests = scenarios.map((scenario, index) => {
  const { options } = scenario;
  return { ...scenario, tenant: new Tenant(options.hasTurn ? turnPlatform : platform, index, options) };
});
const tenants = tests.flatMap(({ tenant }) => [tenant, tenant.neighbour ?? []].flat());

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
await platform.start(tenants.filter((tenant) => tenant.platform === platform));
await turnPlatform.start(tenants.filter((tenant) => tenant.platform === turnPlatform), { hasTurn: true });
describe("webphone", () => {
  after(() => Promise.all([platform.stop(), turnPlatform.stop()]));
  describe("in parallel", { concurrency: true }, () => {
    group("waiting", 3);
    group("normal", 3);
  });
  // These measure a time limit or restart the server, so they run alone.
  group("timed", 1);
});
