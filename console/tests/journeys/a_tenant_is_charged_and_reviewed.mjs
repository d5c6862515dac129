// An operator sets a tariff and tops up. The tenant's campaign runs out of money, pauses and resumes, and its
// statement matches the call records. The operator then plays and approves one of the tenant's files.
import assert from "node:assert/strict";
import { columns, downloadXlsx } from "../xlsx.mjs";

const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

const setTariff = async (page, { axe, go, picture }) => {
  await go(page, "资费");
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByLabel("名称").fill("标准资费");
  await press(page, "新建");
  await press(page, "导入费率");
  const buffer = Buffer.from("号码前缀,单价,接通费\n138,0.1,0.000001\n*,0.5,0\n");
  await page.getByLabel("费率表").setInputFiles({ name: "rates.csv", mimeType: "text/csv", buffer });
  await page.getByRole("region", { name: "导入预览" }).getByText("¥0.000001").waitFor();
  await axe(page, "rate import");
  await press(page, "导入");
  await press(page.getByRole("row", { name: "+86138" }), "编辑");
  await page.getByLabel("单价").fill("0.12");
  await press(page, "保存");
  await page.getByRole("cell", { name: "¥0.12" }).waitFor();
  await picture(page, "billing-tariff");
};

export default async (world) => {
  const { account, application, api, axe, go, open, signIn, picture } = world;
  const [operator, tenant] = [await open({ refusals: [502] }), await open()];
  await Promise.all([signIn(operator, world.operator), signIn(tenant)]);
  await tenant.getByRole("heading", { name: "概览" }).waitFor();
  assert.equal(await tenant.getByRole("link", { name: /费用中心|审核状态/, includeHidden: true }).count(), 0);
  await setTariff(operator, world);
  await operator.goto(`/accounts/${account}`);
  await press(operator.getByRole("group", { name: "计费", exact: true }), "添加");
  await operator.locator("[name='billing.tariff']").selectOption("标准资费");
  await operator.getByLabel("内容审核").check();
  await press(operator, "预览并保存");
  await press(operator, "保存");
  await operator.getByRole("link", { name: "余额与流水" }).waitFor();

  // The first response is lost. The retry, after a reload, must not pay again.
  const topUp = async (amount) => {
    await press(operator, "充值");
    await operator.getByLabel("金额").fill(amount);
    await operator.getByRole("button", { name: "确认充值" }).dblclick();
  };
  await go(operator, "账号余额");
  await operator.route("**/top-ups", (route) => route.fetch().then(() => route.fulfill({ status: 502 })));
  await topUp("0.25");
  await operator.getByText("上次提交未收到结果").waitFor();
  await axe(operator, "top-up");
  await operator.unrouteAll({ behavior: "wait" });
  await operator.reload();
  await topUp("0.25");
  await operator.getByText("本次未重复入账").first().waitFor();
  assert.equal((await api("/api/v1/billing/balance")).amount, "0.25");

  const body = { name: "缴费提醒", appid: application, times: 1, contents: [{ type: "digits", content: "1" }] };
  const { progress } = await api("/api/v1/campaigns", { method: "POST", body });
  await tenant.goto(`/campaigns/${progress.campaignId}`);
  await press(tenant, "粘贴号码");
  await tenant.getByLabel("号码表", { exact: true }).fill("13800100000\n13800200000\n13800300000");
  await press(tenant, "上传");
  await press(tenant, "开始呼叫");
  await tenant.getByRole("dialog").getByText("预估费用：¥0.360003").waitFor();
  await tenant.getByRole("dialog").getByText("可用金额可能不够").waitFor();
  await picture(tenant, "billing-estimate");
  await press(tenant.getByRole("dialog"), "开始呼叫");
  await tenant.getByText("余额不足，充值后自动继续").waitFor({ timeout: 60_000 });
  await tenant.reload();
  await tenant.getByRole("note").getByRole("link", { name: "查看余额" }).waitFor();
  await picture(tenant, "billing-paused");
  assert.equal((await api("/api/v1/billing/balance")).amount, "0.009998");
  await operator.goto(`/balances/${account}`);
  await topUp("1000");
  await tenant.locator(".summary").getByText("已完成").waitFor({ timeout: 60_000 });

  await go(tenant, "费用中心");
  await tenant.getByRole("cell", { name: "¥999.889997" }).waitFor();
  await axe(tenant, "ledger");
  await picture(tenant, "billing-ledger");
  await tenant.getByRole("link", { name: "查看通话" }).first().click();
  await tenant.locator(".summary").getByText("¥0.120001").waitFor();

  // The calls may fall on both sides of a month's end.
  const { zone } = await api("/api/v1/billing/statement");
  const { entries } = await api("/api/v1/billing/ledger?kind=charge");
  const lines = [];
  for (const month of new Set(entries.map(({ at }) => new Date(at).toLocaleDateString("sv-SE", { timeZone: zone }).slice(0, 7)))) {
    await tenant.goto(`/billing?tab=statement&month=${month}`);
    const { sheets } = await downloadXlsx(tenant.getByRole("button", { name: "下载账单" }));
    lines.push(...columns(sheets["通话明细"], "通话 ID", "费用（元）").map(String));
  }
  const { cdrs } = await api("/api/v1/cdrs");
  assert.equal(cdrs.length, 3);
  assert.deepEqual(lines.sort(), cdrs.map((cdr) => `${cdr.conversationSid},${cdr.totalCharge}`).sort());

  const file = (page) => page.getByRole("row", { name: "prompt1.wav" });
  await go(tenant, "语音文件");
  await file(tenant).getByText("待审核").waitFor();
  await go(operator, "内容审核");
  await press(file(operator), "试听");
  await operator.waitForFunction(() => document.querySelector("td audio")?.duration > 0.3);
  await axe(operator, "review queue");
  await picture(operator, "review-queue");
  await press(file(operator), "通过");
  await file(operator).waitFor({ state: "detached" });
  await go(tenant, "审核状态");
  await file(tenant).getByText("已通过").waitFor();
};
