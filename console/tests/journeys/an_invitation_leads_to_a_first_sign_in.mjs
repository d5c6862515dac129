// An invited analyst chooses a password, is in, and finds only what the role may see; signs out elsewhere
// from here; and loses the name again.
import assert from "node:assert/strict";

export default async ({ url, owner, go, open, signIn, picture }) => {
  const signedIn = await fetch(`${url}/api/v1/sessions`, {
    method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(owner),
  });
  const { accessToken } = await signedIn.json();
  const invited = await fetch(`${url}/api/v1/invitations`, {
    method: "POST", headers: { authorization: `Bearer ${accessToken}`, "content-type": "application/json" },
    body: JSON.stringify({ email: "mei@example.com", role: "analyst" }),
  });
  const invitation = await invited.json();
  assert.equal(invited.status, 201, JSON.stringify(invitation));

  const page = await open({ refusals: [400, 422] });
  const link = new URL(invitation.url);
  await page.goto(link.pathname + link.hash);
  await page.getByRole("heading", { name: "欢迎使用云铃" }).waitFor();
  await picture(page, "welcome");
  await page.getByLabel("姓名").fill("韩梅梅");
  await page.getByLabel("密码").fill("12345678");
  await page.getByRole("button", { name: "继续" }).click();
  await page.getByRole("alert").waitFor();
  await page.getByLabel("密码").fill("a long enough password");
  await page.getByRole("button", { name: "继续" }).click();
  await page.getByRole("heading", { name: "概览" }).waitFor();
  await page.getByRole("link", { name: "韩梅梅" }).waitFor();
  assert.equal(await page.getByRole("link", { name: /试一试|发起测试呼叫/, includeHidden: true }).count(), 0, "an analyst makes no calls");
  await go(page, "话单");

  // Whoever types the address is told why there is nothing.
  await page.goto("/try");
  await page.getByText("您的角色无权访问此页面").waitFor();

  // The link works once.
  const late = await open({ refusals: [400, 401, 404, 410, 422] });
  await late.goto(link.pathname + link.hash);
  await late.getByRole("alert").waitFor();
  await signIn(late, { email: "mei@example.com", password: "a long enough password" });

  await page.goto("/me");
  const elsewhere = page.locator("td").getByRole("button", { name: "退出" });
  await elsewhere.click();
  await elsewhere.waitFor({ state: "detached" });

  const office = await open();
  await signIn(office);
  await go(office, "用户");
  const mei = office.locator("tr", { hasText: "mei@example.com" });
  await mei.getByText("韩梅梅").waitFor();
  await mei.getByRole("button", { name: "编辑" }).click();
  await office.getByRole("dialog").getByLabel("姓名").fill("");
  await office.getByRole("dialog").getByRole("button", { name: "保存" }).click();
  await mei.getByText("韩梅梅").waitFor({ state: "detached" });
};
