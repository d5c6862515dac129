// Somebody opens the console for the first time, mistypes, signs in, comes back, signs out.
import assert from "node:assert/strict";

export default async ({ url, owner, account, application, axe, open, signIn, picture }) => {
  const page = await open({ refusals: [401] });
  let compressed = 0;
  page.on("response", async (answer) => {
    // Later ones come from the browser's cache.
    if (!compressed && answer.url().endsWith(".wasm")) compressed = (await answer.request().sizes()).responseBodySize;
  });
  const answer = await page.goto("/");
  const policy = answer.headers()["content-security-policy"];
  assert.match(policy, /default-src 'none'.*script-src 'self' 'wasm-unsafe-eval';.*frame-ancestors 'none'/);
  assert.doesNotMatch(policy, /unsafe-inline|https?:/);
  assert.equal(answer.headers()["x-content-type-options"], "nosniff");

  await page.getByRole("heading", { name: "登录云铃" }).waitFor();
  assert.ok(compressed > 0 && compressed < 1_000_000, `${compressed} bytes of wasm`);

  await page.getByLabel("邮箱").fill(owner.email);
  await page.getByLabel("密码").fill("not this");
  await page.getByRole("button", { name: "登录" }).click();
  await page.getByRole("alert").waitFor();
  await picture(page, "sign-in-refused");
  await axe(page, "sign-in");
  await page.getByLabel("密码").fill(owner.password);
  await page.getByRole("button", { name: "登录" }).click();
  await page.getByRole("heading", { name: "概览" }).waitFor();

  const credentials = () => page.locator(".credentials code").allInnerTexts();
  assert.deepEqual(await credentials(), [url, account]);

  // The session goes on without a word, and nothing of it can be read by a script.
  await page.reload();
  await page.getByRole("heading", { name: "概览" }).waitFor();
  const kept = await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie]));
  assert.doesNotMatch(kept, /eyJ|Bearer|yunling_refresh/);

  // How long until there is something to read. The quickest of some: the machine may be busy.
  const times = [];
  for (let n = 0; n < 5; n++) {
    await page.reload();
    times.push(await (await page.waitForFunction(() => document.querySelector(".figures, .empty, nav a") && performance.now())).jsonValue());
  }
  console.log(`the page is there after ${Math.round(Math.min(...times))} ms, with ${compressed} bytes of wasm`);

  await page.goto(`/applications/${application}`);
  await page.locator(".credentials").waitFor();
  assert.deepEqual(await credentials(), [url, account, application]);

  await page.getByRole("button", { name: "退出" }).click();
  await page.getByRole("heading", { name: "登录云铃" }).waitFor();
  await page.reload();
  await page.getByRole("heading", { name: "登录云铃" }).waitFor();

  const english = await open({ lang: "en-GB" });
  await signIn(english);
  assert.equal(new URL(english.url()).origin, url);
  await english.getByRole("heading", { name: "Overview" }).waitFor();
  await english.getByRole("button", { name: "中文" }).click();
  await english.getByRole("heading", { name: "概览" }).waitFor();
};
