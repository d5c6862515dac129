// Thirty agents are imported and assigned to queues. One signs in by number and takes a queue's call.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { agentList, workbook } from "../agent_list.mjs";
import { readXlsx } from "../xlsx.mjs";

export default async ({ api, axe, go, open, signIn, until, picture }) => {
  const sales = "售前咨询";
  await api("/api/v1/queues/sales", { method: "PUT", body: { ...(await api("/api/v1/queues/sales")).document, title: sales } });
  await api("/api/v1/queues/vip", { method: "PUT", body: { name: "vip", title: "贵宾专线" } });
  const page = await open();
  const dialog = page.getByRole("dialog");
  const press = (name, within = page) => within.getByRole("button", { name, exact: true }).click();
  const row = (name) => page.getByRole("row", { name });
  const download = async (name) => {
    const [file] = await Promise.all([page.waitForEvent("download"), press(name)]);
    return Object.values(readXlsx(readFileSync(await file.path())))[0];
  };
  await signIn(page);
  await go(page, "坐席");
  await press("导入坐席");
  const [header] = await download("下载模板");
  await dialog.getByLabel("坐席名单").setInputFiles(workbook([header, [3001, "坐席01", "贵宾专线:2", "粤语:8"], [3002, "坐席02", "贵宾"]]));
  await row("贵宾专线（第 2 梯队）").getByText("粤语（8 级）").waitFor();
  await dialog.getByText('本账号中不存在队列 "贵宾"').waitFor();
  assert.equal(await dialog.getByText("不导入的列").count(), 0, "every column of the template is read");
  await picture(page, "agent-import");
  await dialog.getByLabel("坐席名单").setInputFiles(agentList([sales, "贵宾专线"]));
  await row("3030").waitFor();
  await press("导入");
  await dialog.getByText("已导入 30 名坐席").waitFor();
  await axe(page, "the initial passwords");
  await picture(page, "agent-passwords");
  const passwords = await download("下载密码表");
  assert.equal(passwords.length, 31);
  await press("完成");

  await page.getByLabel("查找坐席").fill("坐席1");
  await page.keyboard.press("Enter");
  await page.getByText("共 10 名坐席").waitFor();
  await page.getByLabel("全选").check();
  await picture(page, "agents");
  await press("批量修改");
  await dialog.getByLabel("队列", { exact: true }).selectOption({ label: "贵宾专线" });
  await press("保存");
  await row("3011").getByText("贵宾专线").waitFor();

  await page.goto("/queues/vip?tab=members");
  await page.getByText("共 20 名坐席").waitFor();
  await press("移出", row("3002"));
  await page.getByText("共 19 名坐席").waitFor();
  await press("添加成员");
  await dialog.getByLabel("选择 3003").check();
  await dialog.getByLabel("梯队").selectOption("2");
  await press("添加");
  await page.getByText("共 20 名坐席").waitFor();
  assert.deepEqual((await api("/api/v1/agents/3003")).document.queues, { sales: 1, vip: 2 });
  await picture(page, "queue-members");

  const desk = await open();
  const [number, , password] = passwords[1];
  await signIn(desk, { email: number, password });
  await desk.getByRole("heading", { name: "工作台" }).waitFor();
  const bar = desk.frameLocator(".phone-bar");
  await bar.locator("#login").click();
  await until("the agent is ready", async () => (await api("/api/v1/agent-states/3001")).activity === "ready");
  await api("/dev/call-in", { method: "POST", body: { from: "13800100077", keys: "1" } });
  await bar.getByText(`队列 ${sales}`).waitFor();
  await bar.locator("#answer").click();
  await desk.getByRole("row", { name: "通话中" }).getByText(sales).waitFor();
  await bar.locator("#transfer").click();
  await bar.locator("#targetType").selectOption("queue");
  assert.ok((await bar.locator("#targets option").allTextContents()).includes("贵宾专线"));
  await bar.locator("#target").fill("贵宾专线");
  await picture(desk, "agent-desk");
  await bar.locator("#targetSubmit").click();
  await until("the call is transferred", async () => (await api("/api/v1/wallboard")).queues.find(({ name }) => name === "vip").waiting === 1);
  assert.doesNotMatch(await desk.locator("body").innerText(), /agent\.invalid/);
};
