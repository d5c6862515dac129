// Without a mouse: past the navigation, to the search, through a dialog and out again.
import assert from "node:assert/strict";

export default async ({ open, signIn }) => {
  const page = await open();
  await signIn(page);
  const focused = () => page.evaluate(() => document.activeElement.outerHTML.slice(0, 200));

  await page.goto("/calls");
  await page.getByRole("heading", { name: "话单", level: 1 }).waitFor();
  await page.keyboard.press("Tab");
  assert.match(await focused(), /跳到内容/);
  await page.keyboard.press("Enter");
  assert.match(await focused(), /<main/);
  await page.keyboard.press("/");
  assert.match(await focused(), /type="search"/);
  await page.keyboard.type("13800100001");
  await page.keyboard.press("Enter");
  await page.waitForURL(/number=13800100001/);

  const button = page.getByRole("button", { name: "导出" });
  await button.focus();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  assert.match(await focused(), /导出/, "the focus comes back to where it was");

  // A new page is announced by its heading.
  await page.getByRole("link", { name: "实时通话" }).focus();
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.activeElement.textContent === "实时通话" && document.activeElement.tagName === "H1");
};
