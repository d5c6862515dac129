// usage: node run.mjs JOURNEY URL PICTURES
// One journey through the console in a browser of its own. It fails where the journey does, and where
// the page asks another host for anything, fails inside, or logs an error.
import { mkdirSync } from "node:fs";
import { chromium } from "playwright-core";
import { axe, go } from "./pages.mjs";

const [journey, url, pictures] = process.argv.slice(2);
const flags =
  "--no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync --use-fake-device-for-media-stream --use-fake-ui-for-media-stream";
// The headless shell is Chromium without its window and profile services, and needs half the CPU time.
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell", args: flags.split(" ") });
const faults = [];

const OWNER = { email: "admin@example.com", password: "change-me" };
const OPERATOR = { email: "operator@example.com", password: "change-me" };
const ACCOUNT = "abcdefghijklmnopqrstuvwxyz012345";
const TOKEN = "0123456789abcdef0123456789abcdef";

const world = {
  axe,
  go,
  url,
  owner: OWNER,
  operator: OPERATOR,
  account: ACCOUNT,
  application: "11111111111111111111111111111111",

  /** A page in a browser profile of its own. `refusals`: HTTP statuses that the journey provokes. */
  async open({ lang = "zh-CN", theme = "light", width = 1366, height = 768, refusals = [] } = {}) {
    const context = await browser.newContext({
      baseURL: url, locale: lang, colorScheme: theme, viewport: { width, height }, acceptDownloads: true,
      // Another zone than the account's: the console shows the account's.
      timezoneId: "America/New_York",
    });
    context.setDefaultTimeout(20_000);
    const page = await context.newPage();
    page.on("request", (request) => {
      const asked = new URL(request.url());
      if (asked.origin !== url && !["blob:", "data:"].includes(asked.protocol)) faults.push(`asked ${asked}`);
    });
    page.on("pageerror", (error) => faults.push(`failed inside: ${error.message}`));
    page.on("console", (line) => {
      const isMeant = refusals.some((status) => line.text().includes(`status of ${status}`));
      if (line.type() === "error" && !isMeant) faults.push(`logged: ${line.text()} (${line.location().url})`);
    });
    return page;
  },

  /** Signs in at the first page. */
  async signIn(page, { email, password } = OWNER) {
    await page.goto("/");
    await page.locator("[name=email]").fill(email);
    await page.locator("[name=password]").fill(password);
    await page.locator("button[type=submit]").click();
    await page.locator("aside").waitFor();
  },

  /** Asks the API as the account's own program does. */
  async api(path, { method = "GET", body, headers = {} } = {}) {
    const authorization = `Basic ${Buffer.from(`${ACCOUNT}:${TOKEN}`).toString("base64")}`;
    const answer = await fetch(url + path, {
      method, headers: { authorization, "content-type": "application/json", ...headers },
      body: body && JSON.stringify(body),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text && JSON.parse(text);
  },

  /** Waits until `look` gives something. */
  async until(what, look) {
    for (const end = Date.now() + 60_000; Date.now() < end; await new Promise((done) => setTimeout(done, 100))) {
      const found = await look();
      if (found) return found;
    }
    throw new Error(`it never came true: ${what}`);
  },

  /** Waits for an element and scrolls to it. A page that polls may replace it in between. */
  async reveal(locator) {
    await locator.waitFor();
    await locator.evaluate((element) => element.scrollIntoView({ block: "center" }));
  },

  async picture(page, name) {
    mkdirSync(pictures, { recursive: true });
    await page.screenshot({ path: `${pictures}/${name}.png`, animations: "disabled" });
  },
};

try {
  await (await import(`./journeys/${journey}.mjs`)).default(world);
} catch (error) {
  faults.push(error.stack);
  for (const context of browser.contexts()) {
    for (const page of context.pages()) await world.picture(page, `failed-${journey}`).catch(() => {});
  }
}
await browser.close();
for (const fault of new Set(faults)) console.error(fault);
process.exit(faults.length ? 1 : 0);
