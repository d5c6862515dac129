// The health page leads an operator to the missing calendar. Once it is set, a customer can follow it.
// The dates are not real arrangements.
import assert from "node:assert/strict";

const csv = (text) => ({ name: "table.csv", mimeType: "text/csv", buffer: Buffer.from(text) });

export default async ({ api, operator, open, signIn, go, axe, picture }) => {
  const year = (await api("/api/v1/national-calendar/coverage")).missingYear;
  const customer = await open();
  await signIn(customer);
  await customer.goto("/schedules/~new");
  await customer.getByText("暂时无法开启此项").waitFor();
  assert(await customer.getByLabel("遵循法定节假日").isDisabled());

  const page = await open({ refusals: [400] });
  const click = (name, within = page) => within.getByRole("button", { name, exact: true }).click();
  const dialog = page.getByRole("dialog");
  await signIn(page, operator);
  await page.getByRole("link", { name: `尚未设置 ${year} 年的法定节假日` }).click();
  const section = page.getByRole("region", { name: `${year + 1} 年` });
  await click("填写日期", section);
  const last = section.getByRole("group").last();
  await last.getByLabel("开始日期").fill(`${year + 1}-10-01`);
  await last.getByLabel("结束日期").fill(`${year + 1}-10-07`);
  await click("添加调休上班日");
  await section.getByRole("group").nth(7).getByLabel("开始日期").fill(`${year + 1}-10-03`);
  await click("保存");
  await last.getByText(`${year + 1}-10-03 已设为放假`).waitFor();
  await axe(page, "the year's form");
  await picture(page, "calendar-form");
  await last.getByLabel("开始日期").fill(`${year + 1}-10-09`);
  await click("保存");
  await section.getByRole("row", { name: /国庆节 放假 .* 7$/ }).waitFor();

  await click("导入节假日");
  await dialog.getByLabel("节假日表").setInputFiles(csv(`节日;日期\n劳动节;${year}/5/1\n中秋节;待定`));
  await dialog.getByRole("row", { name: /^3 .*待定/ }).waitFor();
  await picture(page, "calendar-import");
  await click("导入", dialog);
  await page.getByRole("cell", { name: "劳动节" }).first().waitFor();
  await page.getByText("已导入，但有 1 行因错误被跳过").first().waitFor();

  await customer.reload();
  await customer.getByText(`法定节假日已设置到 ${year + 1} 年底`).waitFor();
  await customer.getByLabel("遵循法定节假日").check();

  await go(page, "号码归属地");
  await click("导入号段");
  await dialog.getByLabel("号段表").setInputFiles(csv("号段,区号\n1380571,21"));
  await dialog.getByRole("cell", { name: "上海市" }).waitFor();
  await click("导入", dialog);
  await page.getByText("自定义号段共 1 个").waitFor();
  await page.getByLabel("查询手机号或号段").fill("13805710001");
  await page.keyboard.press("Enter");
  await page.getByText(/021 上海市.*自定义号段/).waitFor();
  await click("删除");
  await click("删除", dialog);
  await page.getByText("0571 浙江省杭州市（来自内置号段表）").waitFor();

  // Problems come before warnings.
  const trunk = { enabled: true, load: { calls: 0, cps: 0 } };
  const trunks = [{ ...trunk, name: "a", state: "up", draining: true }, { ...trunk, name: "b", state: "down" }];
  await page.route("**/api/v1/trunks", (route) => route.fulfill({ json: { trunks } }));
  await go(page, "运行状况");
  await page.getByText(`至 ${year + 1} 年底`).waitFor();
  const findings = await page.getByRole("list", { name: "需要处理" }).innerText();
  assert.match(findings, /“b”已中断.*“a”已停止新呼叫/s);
  assert.doesNotMatch(findings, /节假日/);
};
