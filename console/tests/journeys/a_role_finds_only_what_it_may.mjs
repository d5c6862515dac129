// An analyst looks at campaigns and settings and finds no way to change them; what is not for an analyst
// says so, in the page and in the API. An agent makes calls, and sees nothing else. An admin makes no owners.
import assert from "node:assert/strict";

export default async ({ url, owner, application, open, signIn, picture }) => {
  const ask = async (path, body, token) => {
    const headers = { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) };
    const answer = await fetch(url + path, { method: "POST", headers, body: JSON.stringify(body) });
    return { status: answer.status, ...(await answer.json()) };
  };
  const { accessToken } = await ask("/api/v1/sessions", owner);
  const join = async ({ email, password }, role) => {
    const invitation = await ask("/api/v1/invitations", { email, role }, accessToken);
    const token = new URL(invitation.url).hash.replace("#token=", "");
    return ask("/api/v1/invitations/accept", { token, password });
  };
  const analyst = { email: "analyst@example.com", password: "a long enough password" };
  const inside = await join(analyst, "analyst");
  const refused = await ask("/api/v1/campaigns", { name: "x", appid: "1", contents: [] }, inside.accessToken);
  assert.equal(refused.status, 403, "the API itself refuses");

  const page = await open();
  await signIn(page, analyst);
  await page.getByRole("link", { name: "外呼任务" }).first().click();
  await page.getByText("还没有外呼任务").waitFor();
  assert.equal(await page.getByRole("link", { name: "新建任务" }).count(), 0);
  await page.getByRole("link", { name: "应用", exact: true }).click();
  await page.locator("a.row").first().click();
  await page.getByLabel("名称").waitFor();
  assert.ok(await page.getByLabel("名称").isDisabled());
  assert.equal(await page.getByRole("button", { name: "预览并保存" }).count(), 0);
  await picture(page, "analyst-settings");
  assert.equal(await page.getByRole("link", { name: "用户", exact: true }).count(), 0);
  await page.goto("/keys");
  await page.getByText("您的角色无权访问此页面").waitFor();

  const agent = { email: "agent@example.com", password: "a long enough password" };
  const atDesk = await join(agent, "agent");
  assert.equal((await ask("/api/v1/conversations/CV1/hang-up", {}, atDesk.accessToken)).status, 403, "an agent ends no other call");
  const desk = await open();
  await signIn(desk, agent);
  await desk.getByRole("heading", { name: "试一试" }).waitFor();
  assert.deepEqual(await desk.getByRole("tab").allInnerTexts(), ["点击呼叫"]);
  await desk.getByLabel("应用").fill(application);
  await desk.getByLabel("主叫号码").fill("13800100050");
  await desk.getByLabel("被叫号码").fill("13800100051");
  await desk.getByRole("button", { name: "拨打" }).click();
  await desk.getByText("已拨出").waitFor();
  await picture(desk, "agent-try-it");
  await desk.getByRole("button", { name: "结束通话" }).click();
  await desk.getByText("通话已结束").waitFor();
  // The application's number is typed once.
  await desk.reload();
  assert.equal(await desk.getByLabel("应用").inputValue(), application);

  const admin = { email: "deputy@example.com", password: "a long enough password" };
  await join(admin, "admin");
  const office = await open();
  await signIn(office, admin);
  await office.getByRole("link", { name: "用户", exact: true }).click();
  const above = office.locator("tr", { hasText: owner.email });
  await above.waitFor();
  assert.equal(await above.getByRole("button").count(), 0, "nor changes one");
  await office.getByRole("button", { name: "邀请" }).click();
  const roles = office.getByRole("dialog").getByLabel("角色").locator("option");
  await roles.first().waitFor({ state: "attached" });
  assert.deepEqual(await roles.allTextContents(), ["管理员", "分析员", "班长", "坐席"]);
  assert.equal(await office.getByRole("dialog").getByLabel("角色").inputValue(), "analyst");
};
