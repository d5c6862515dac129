// An owner makes a sub-account, works in it, is told so on every page, reads its times in its own zone, and
// finds the way back out.
import assert from "node:assert/strict";

export default async ({ go, open, signIn, picture }) => {
  const page = await open();
  await signIn(page);
  await go(page, "子账号");
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByLabel("名称").fill("分店");
  await page.getByLabel("时区").fill("Asia/Urumqi");
  await page.getByRole("button", { name: "新建" }).click();
  // Its token is shown this once.
  await page.getByRole("link", { name: "继续" }).click();
  await page.getByRole("heading", { name: "分店" }).waitFor();
  await page.getByRole("button", { name: "进入" }).click();

  const place = page.locator(".elsewhere");
  await place.getByText("分店").waitFor();
  await page.getByRole("heading", { name: "概览" }).waitFor();
  await picture(page, "sub-account");
  await go(page, "应用");
  await page.getByText("暂无数据").waitFor();

  await go(page, "用户");
  await page.getByRole("button", { name: "邀请" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("邮箱").fill("shop@example.com");
  await dialog.getByRole("button", { name: "邀请" }).click();
  await dialog.getByRole("button", { name: "复制" }).click();
  // Outside of the dialog the note would be dimmed and silent.
  await dialog.locator(".toasts li").waitFor();
  await page.keyboard.press("Escape");
  const [at, shown] = await page.locator("td time").first().evaluate((time) => [time.dateTime, time.title]);
  const there = new Date(Date.parse(at) + 6 * 3_600_000).toISOString();
  assert.equal(shown, there.slice(0, 19).replace("T", " "));

  // An agent can be linked to a user who has not yet accepted.
  await page.goto("/agents/~new");
  await page.getByLabel("坐席工号").fill("2001");
  await page.getByLabel("关联用户").selectOption("shop@example.com");
  await page.getByRole("button", { name: "新建" }).click();
  await page.getByRole("heading", { name: "2001" }).waitFor();

  await place.getByRole("button", { name: "离开" }).click();
  await page.getByRole("heading", { name: "子账号", level: 1 }).waitFor();
  assert.equal(await place.count(), 0);
  await go(page, "应用");
  await page.locator("a.row").first().waitFor();
};
