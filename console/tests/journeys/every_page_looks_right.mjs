// Every page of the navigation, a customer's and an operator's, in both languages, both themes, on a desk and
// in a hand: nothing is cut off at the right, everything that can be used has a name. The pictures are for
// people to look at.
import assert from "node:assert/strict";
import { accessibilityFindings } from "../pages.mjs";

const VIEWS = [
  { name: "zh-light", lang: "zh-CN", theme: "light" },
  { name: "en-dark", lang: "en-GB", theme: "dark" },
  { name: "zh-phone", lang: "zh-CN", theme: "dark", width: 390, height: 844 },
  { name: "en-phone", lang: "en-GB", theme: "light", width: 390, height: 844 },
];

/** The same period as Playwright's `networkidle`, which fires only once per document. */
const IDLE_MS = 500;

/** Returns a function that goes to a path without a reload, and waits until the network is idle. */
const router = (page, until) => {
  const pending = new Set();
  let lastActive;
  page.on("request", (request) => pending.add(request));
  for (const event of ["requestfinished", "requestfailed"]) {
    page.on(event, (request) => {
      pending.delete(request);
      lastActive = Date.now();
    });
  }
  return async (path) => {
    const before = await page.evaluate((path) => {
      const text = document.querySelector("main").textContent;
      history.pushState(null, "", path);
      dispatchEvent(new PopStateEvent("popstate"));
      return text;
    }, path);
    await page.waitForFunction((text) => document.querySelector("main").textContent !== text, before);
    await page.locator("h1").waitFor();
    lastActive = Date.now();
    await until(`${path} has loaded`, () => !pending.size && Date.now() - lastActive >= IDLE_MS);
    assert.equal(new URL(page.url()).pathname, path.split("?")[0]);
  };
};

export default async ({ account, application, api, owner, operator, open, signIn, until, picture }) => {
  const notice = (to) => api(`/Accounts/${account}/VoiceNotices`, {
    method: "POST", body: { appid: application, to, finishkey: "1", contents: [{ type: "digits", content: "4826" }] },
  });
  const { requestid } = await notice("13800100001");
  for (const end of ["10", "13", "12", "00"]) await notice(`138001000${end}`);
  const talk = { action: "click2call", caller: "13800100050", callee: "13800100051", record: 2, maxDuration: 6 };
  const click = await api(`/v1/Accounts/${account}/Applications/${application}/ctc/Conversations`, { method: "POST", body: talk });
  await until("the calls are over", async () => (await api("/api/v1/cdrs")).cdrs.length === 6);

  const story = `/conversations/${click.conversationSid}`;
  const details = await open();
  await signIn(details);
  await details.goto(story);
  const fact = (name) => details.locator(`.summary dt:text-is("${name}") + dd`).innerText();
  assert.match(await fact("主叫"), /13800100050$/);
  assert.match(await fact("被叫"), /13800100051$/);
  assert.match(await fact("显示号码"), /^0108000\d{4}/);
  await details.locator(".summary dd", { hasText: /^demo$/i }).waitFor();
  await details.context().close();

  const stories = [`/conversations/${requestid}`, story, `${story}?tab=sip`, `${story}?tab=callbacks`, "/me", "/flows/hotline", "/batches/~new", "/message-templates/~new"];
  const forms = [
    ...["queues", "agents", "schedules", "flows", "campaigns"].map((kind) => `/${kind}/~new`),
    "/queues/sales", `/applications/${application}`, "/reports?tab=agents", "/reports?tab=inbound", "/flows/hotline?tab=form", "/flows/hotline?tab=yaml",
  ];
  const findings = [];
  const visit = async (view, who, others) => {
    const page = await open(view);
    await signIn(page, who);
    const links = await page.locator("aside nav a").evaluateAll((links) => links.map((link) => link.getAttribute("href")));
    assert.ok(links.length > 5, `${view.name} ${who.email}: ${links}`);
    let navigate;
    for (const path of [...links, ...others]) {
      if (navigate) {
        await navigate(path);
      } else {
        await page.goto(path);
        await page.locator("h1").waitFor();
        await page.waitForLoadState("networkidle");
        // Starting the console costs more than drawing a page, so only one view reloads for each.
        if (view !== VIEWS[0]) navigate = router(page, until);
      }
      await page.waitForFunction(() => !document.querySelector(".waiting"));
      const found = await page.evaluate(() => ({
        beyond: document.scrollingElement.scrollWidth - innerWidth,
        nameless: [...document.querySelectorAll("button, a, input:not([type=hidden]), select, textarea")]
          .filter((one) => one.checkVisibility() && !one.innerText && !one.ariaLabel && !one.labels?.length && !one.title)
          .map((one) => one.outerHTML.slice(0, 160)),
      }));
      assert.ok(found.beyond <= 0, `${view.name} ${path}: ${found.beyond} px are beyond the right edge`);
      assert.deepEqual(found.nameless, [], `${view.name} ${path}`);
      if (view === VIEWS[0]) findings.push(...(await accessibilityFindings(page)).map((finding) => `${path}: ${finding}`));
      const name = path.replace(/[?=]/g, "-").replace(/\/(RQ|CV)\w+/, "").replaceAll("/", "_").replace(/^_/, "") || "overview";
      await picture(page, `${view.name}-${name}${path.includes("RQ") ? "-notice" : ""}`);
    }
    await page.context().close();
  };
  // A view mostly waits for the network to be idle, so the views overlap.
  await Promise.all(VIEWS.map(async (view) => {
    await visit(view, owner, view === VIEWS[0] ? [...stories, ...forms] : stories);
    await visit(view, operator, ["/trunk-documents/~new", "/accounts/~new"]);
  }));
  assert.deepEqual(findings, [], "axe-core");
};
