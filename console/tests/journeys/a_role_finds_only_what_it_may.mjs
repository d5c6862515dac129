// An analyst looks at campaigns and settings and finds no way to change them; what is not for an analyst
// says so, in the page and in the API. An agent makes calls, and sees nothing else. An admin makes no owners.
import assert from "node:assert/strict";

export default async ({ url, owner, application, go, open, signIn, picture }) => {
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
  await go(page, "外呼任务");
  await page.getByText("还没有外呼任务").waitFor();
  assert.equal(await page.getByRole("link", { name: "新建任务" }).count(), 0);
  await go(page, "应用");
  await page.locator("a.row").first().click();
  await page.getByLabel("名称").waitFor();
  assert.ok(await page.getByLabel("名称").isDisabled());
  assert.equal(await page.getByRole("button", { name: "预览并保存" }).count(), 0);
  await picture(page, "analyst-settings");
  assert.equal(await page.getByRole("link", { name: "用户", exact: true, includeHidden: true }).count(), 0);
  await page.goto("/keys");
  await page.getByText("您的角色无权访问此页面").waitFor();

  const agent = { email: "agent@example.com", password: "a long enough password" };
  const atDesk = await join(agent, "agent");
  assert.equal((await ask("/api/v1/conversations/CV1/hang-up", {}, atDesk.accessToken)).status, 403, "an agent ends no other call");
  // This user has no linked agent, so the desk gets no phone.
  const desk = await open({ refusals: [404] });
  await signIn(desk, agent);
  await desk.getByRole("heading", { name: "工作台", level: 1 }).waitFor();
  assert.deepEqual(await desk.locator("aside nav a").allTextContents(), ["工作台"]);
  await desk.goto("/try");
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

  const supervisor = { email: "supervisor@example.com", password: "a long enough password" };
  await join(supervisor, "supervisor");
  const floor = await open();
  await signIn(floor, supervisor);
  await floor.getByRole("heading", { name: "今日队列", level: 1 }).waitFor();
  assert.deepEqual(await floor.locator("aside nav h2").allTextContents(), ["通话", "呼叫中心", "热线设置", "外呼"]);
  await picture(floor, "supervisor-home");
  // A collapsed group stays collapsed.
  await floor.getByRole("button", { name: "呼叫中心", expanded: true }).click();
  await floor.reload();
  await floor.getByRole("button", { name: "呼叫中心", expanded: false }).waitFor();
  // The address follows the page, also after the back and forward buttons.
  await go(floor, "录音");
  await go(floor, "话单");
  await floor.goBack();
  await floor.getByRole("heading", { name: "录音", level: 1 }).waitFor();
  await floor.goForward();
  await floor.getByRole("heading", { name: "话单", level: 1 }).waitFor();
  await go(floor, "录音");
  await floor.waitForURL(/\/recordings$/);

  const admin = { email: "deputy@example.com", password: "a long enough password" };
  await join(admin, "admin");
  const office = await open();
  await signIn(office, admin);
  await go(office, "用户");
  const above = office.locator("tr", { hasText: owner.email });
  await above.waitFor();
  assert.equal(await above.getByRole("button").count(), 0, "nor changes one");
  await office.getByRole("button", { name: "邀请" }).click();
  const roles = office.getByRole("dialog").getByLabel("角色").locator("option");
  await roles.first().waitFor({ state: "attached" });
  assert.deepEqual(await roles.allTextContents(), ["管理员", "分析员", "班长", "坐席"]);
  assert.equal(await office.getByRole("dialog").getByLabel("角色").inputValue(), "analyst");
};
