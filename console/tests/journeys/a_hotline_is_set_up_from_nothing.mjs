// The guide takes an empty account to a called hotline with hours, a two-level menu, two queues,
// voicemail and 30 agents, in at most eight saved forms. The server has no speech provider.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { agentList } from "../agent_list.mjs";

const NUMBER = "01080009000";
const AUDIO = readFileSync(new URL("../../../platform/assets/packs/zh/phrases/leave-message.wav", import.meta.url));

export default async ({ api, operator, open, signIn, go, axe, picture }) => {
  const { accessToken } = await api("/api/v1/sessions", { method: "POST", body: operator });
  const headers = { authorization: `Bearer ${accessToken}` };
  const create = (path, body) => api(`/api/v1/${path}`, { method: "POST", body, headers });
  const documents = async (path) => (await api(`/api/v1/${path}?limit=100`, { headers })).resources.map((one) => one.document);
  // It is about noon in the account's zone, whenever this runs.
  const offset = new Date().getUTCHours() - 12;
  const account = (await create("accounts", { name: "示例家电", zone: `Etc/GMT${offset < 0 ? "" : "+"}${offset}` })).resource.key;
  headers["yunling-account"] = account;
  const invitation = new URL((await create("invitations", { email: "manager@example.com", role: "admin" })).url);

  const page = await open();
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const group = (name) => page.getByRole("group", { name, exact: true });
  const reaches = (name) => page.getByRole("heading", { name, exact: true, level: 2 }).waitFor();
  let savedForms = 0;
  const save = async (shot, label = "保存并继续") => {
    await axe(page, shot);
    await picture(page, `hotline-${shot}`);
    await button(label).dblclick();
    savedForms += 1;
  };
  await page.goto(invitation.pathname + invitation.hash);
  await page.getByLabel("姓名").fill("客服经理");
  await page.getByLabel("密码").fill("a long enough password");
  await button("继续").click();
  await go(page, "开通热线");

  await page.getByText("号码只能由平台运营方分配").waitFor();
  await page.getByLabel("热线名称").fill("示例家电客服");
  await button("两级菜单").click();
  await button("添加下级选项").click();
  await group("按 2-3").getByLabel("选项名称").fill("以旧换新");
  await group("按 2-3").getByLabel("队列", { exact: true }).fill("售前咨询");
  await page.reload();
  await page.getByText("将新建队列：售前咨询、售后服务。").waitFor();
  await save("menu");

  await reaches("工作时间");
  for (const day of ["周六", "周日"]) await page.getByLabel(day).check();
  await save("hours");

  // The guide goes no further while one prompt would be silent.
  await page.getByText("平台未启用语音合成").waitFor();
  const files = ["主菜单", "售后服务菜单", "坐席忙留言", "下班留言"].map((name) => ({ name: `${name}.wav`, mimeType: "audio/wav", buffer: AUDIO }));
  await page.getByLabel("选择语音文件").setInputFiles(files);
  await button("试听", group("下班留言")).waitFor();
  savedForms += 1;
  await button("保存并继续").click();
  await page.reload();
  await reaches("提示音");
  assert.ok(await page.locator(".guide-steps button", { hasText: "语音导航" }).isDisabled());
  await group("客户留言").getByLabel("声音").selectOption("坐席忙留言.wav");
  await save("audio");

  await page.getByLabel("坐席名单", { exact: true }).setInputFiles(agentList(["售前咨询", "售后服务"]));
  await page.getByRole("region", { name: "导入预览" }).getByText("坐席01").waitFor();
  await save("agents", "导入");
  await page.getByText("已导入 30 名坐席").waitFor({ timeout: 60_000 });
  await button("下载密码表").click();
  await button("完成").click();

  await page.locator(".node", { hasText: "售后服务菜单" }).waitFor();
  await save("flow", "发布并继续");

  await page.getByText("只有平台运营方能接入线路和分配号码").waitFor();
  await picture(page, "hotline-no-number");
  const office = await open();
  await signIn(office, operator);
  await office.goto(`/accounts/${account}`);
  await button("进入", office).click();
  await office.locator(".elsewhere").waitFor();
  await office.goto("/inbound-numbers/~new");
  await office.locator(".sheet [name=number]").fill(NUMBER);
  await office.locator(".sheet [name=application]").selectOption((await documents("applications"))[0].sid);
  await button("新建", office).click();
  await office.getByRole("heading", { name: NUMBER }).waitFor();
  savedForms += 1;
  await office.close();
  await button("已分配，重新检查").click();
  await page.getByLabel("客户拨打的号码").waitFor();
  await save("number");

  // The submenu's default is the other queue, so both keys must arrive.
  await page.getByText("等待来电").waitFor();
  await page.getByLabel("演示环境").selectOption({ label: "以旧换新" });
  await button("模拟来电").click();
  await page.getByText("热线已开通").waitFor({ timeout: 60_000 });
  for (const fact of ["售前咨询", "排队放弃"]) await page.locator("dd").getByText(fact).waitFor();
  await axe(page, "test call");
  await picture(page, "hotline-called");
  await page.getByRole("link", { name: "查看通话过程" }).click();
  await page.locator("main", { hasText: /是否工作时间.*主菜单.*售后服务菜单.*转售前咨询/s }).waitFor();

  assert.ok(savedForms <= 8, `${savedForms} saved forms`);
  for (const [path, count] of Object.entries({ applications: 1, schedules: 1, queues: 2, flows: 1, agents: 30 })) {
    assert.equal((await documents(path)).length, count, path);
  }
  const [{ name: flow }] = await documents("flows");
  const midnight = new Date(Date.now() + 12 * 3_600_000).toISOString();
  for (const call of [{ at: midnight }, { inputs: [{ keys: "22" }] }, { inputs: [{ keys: "21" }, { fail: "late" }] }]) {
    assert.equal((await create("flow-simulations", { flow, ...call })).state, "voicemail");
  }
};
