// The server's public URL ends in /voice. No request or link of the console, the docs or dial.js leaves it.
import assert from "node:assert/strict";

export default async ({ owner, account, application, go, open, until }) => {
  const page = await open({ refusals: [401, 404] });
  const paths = [];
  page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  const noteLinks = async () =>
    paths.push(...(await page.locator('a[href^="/"]').evaluateAll((links) => links.map((link) => link.pathname))));

  await page.goto("/voice/");
  await page.locator("[name=email]").fill(owner.email);
  await page.locator("[name=password]").fill(owner.password);
  await page.locator("button[type=submit]").click();
  await page.getByRole("heading", { name: "概览" }).waitFor();
  await noteLinks();

  await go(page, "话单");
  await page.waitForURL(/\/voice\/calls/);
  // The session survives a reload only if the cookie's path has the prefix.
  await page.reload();
  await page.locator('aside a[href="/voice/calls"][aria-current=page]').waitFor();
  await noteLinks();

  await page.goto("/voice/docs/guides");
  await noteLinks();
  await page.evaluate(
    (dataset) =>
      new Promise((loaded) => {
        const script = Object.assign(document.createElement("script"), { src: "/voice/dial.js", onload: loaded });
        Object.assign(script.dataset, dataset);
        // The guides' policy forbids requests, so the script's first one is captured instead.
        window.fetch = (url) => new Promise(() => (window.dialled = new URL(url).pathname));
        document.body.append(script);
        document.querySelector("h1").dataset.dial = "13800100051";
      }),
    { account, application, token: "token" },
  );
  await page.locator("h1").click();
  const dialled = await until("the click's request", () => page.evaluate(() => window.dialled));
  assert.equal(dialled, `/voice/Accounts/${account}/Applications/${application}/ctc/Conversations`);

  const outside = paths.filter((path) => !path.startsWith("/voice/") && path !== "/favicon.ico");
  assert.deepEqual(outside, []);
};
