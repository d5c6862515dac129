// A Chinese user makes mistakes. Each error is explained in Chinese, without HTTP internals.
import assert from "node:assert/strict";
import { downloadXlsx } from "../xlsx.mjs";

// Two English words in a row. Identifiers, lists of them and commands do not match.
const ENGLISH = /(?<![\w./-])(?!yunling )[A-Za-z][a-z]+ [a-z]{2,}(?![\w./-])|If-(None-)?Match|\/api\/v1/;

export default async ({ go, api, application, open, owner, signIn, reveal, picture }) => {
  const page = await open({ refusals: [400, 401, 409, 412, 422] });
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const field = (name) => page.locator(`[name="${name}"]`);
  const file = (name, text) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
  const shows = async (name, message) => {
    await reveal(page.getByText(message).first());
    await picture(page, `error-${name}`);
    assert.equal(ENGLISH.exec(await page.locator("body").innerText())?.[0], undefined, name);
  };

  await page.goto("/");
  await field("email").fill(owner.email);
  await field("password").fill("not-the-password");
  await page.locator("button[type=submit]").click();
  await shows("password", /密码.*(错误|不正确)/);
  await signIn(page);

  await go(page, "试一试");
  const dial = async (number) => {
    await page.getByLabel("被叫号码").fill(number);
    await button("拨打").click();
  };
  await dial("1380010");
  await shows("number", "不是有效的电话号码");
  await api("/api/v1/do-not-call", { method: "POST", body: { number: "13800100007" } });
  await dial("13800100007");
  await shows("refused-call", /号码在.*免打扰名单/);
  await dial("13800100013");
  await page.locator(".story").getByText("完成：未接通").waitFor();
  await shows("failed-call", "空号");
  await page.getByRole("tab", { name: "点击呼叫" }).click();
  await page.getByLabel("主叫号码").fill("13800100050");
  await dial("110");
  await shows("refused-click", "紧急号码");

  await page.goto(`/applications/${application}`);
  await field("notice_url").fill("ftp://crm.example.com/notice");
  await button("预览并保存").click();
  await shows("url", "应为以 http:// 或 https:// 开头的地址");

  await page.goto("/media");
  await button("上传").click();
  await page.getByLabel("选择语音文件").setInputFiles(file("hello.wav", "%PDF-1.7\n".repeat(20)));
  await shows("upload", "不支持此文件（PDF 文档）");

  await page.goto("/queues/~new");
  await field("title").fill((await api("/api/v1/queues/support")).document.title ?? "support");
  await button("新建").click();
  await shows("duplicate", "该名称已被使用");
  await field("title").fill("投诉");
  await page.getByText("高级设置").click();
  await field("name").fill("support");
  await button("新建").click();
  await shows("duplicate-identifier", "“support”已被使用");
  await field("name").fill("");
  await button("添加", page.getByRole("group", { name: "排队播报" })).click();
  await button("新建").click();
  await shows("missing-field", /^排队播报 1：请填写“提示音”$/);

  await page.goto("/agents/1003");
  await field("phone").selectOption("普通电话");
  await field("pstn_number").fill("");
  await button("预览并保存").click();
  await shows("dependent-field", /^使用普通电话需要设置电话号码$/);

  await page.goto("/queues/support");
  await page.getByRole("tab", { name: "YAML" }).click();
  const yaml = await page.getByLabel("文件").inputValue();
  for (const [name, line, message] of [
    ["yaml-syntax", "name: [support", "缺少逗号或 ]"],
    ["yaml-field", "nmae: support", "未知字段 `nmae`"],
    ["yaml-type", "name: [support]", "类型错误"],
  ]) {
    await page.getByLabel("文件").fill(yaml.replace("name: support", line));
    await button("预览并保存").click();
    await shows(name, message);
  }

  await page.goto("/flows/hotline");
  await page.locator(".node", { hasText: "主菜单" }).click();
  await field("steps.menu.menu.times").fill("99");
  await shows("flow", /应为 1 到 \d+ 的整数/);

  const contents = [{ type: "money", content: "{amount}" }];
  const campaign = await api("/api/v1/campaigns", { method: "POST", body: { name: "催缴", appid: application, contents } });
  await page.goto(`/campaigns/${campaign.progress.campaignId}`);
  const list = "号码,amount\n13800100001,12\n13800100007,3\n1380010,4\n13800100002,十二\n13800100003,\n";
  await page.getByLabel("号码表", { exact: true }).setInputFiles(file("list.csv", list));
  await shows("rows", "应为以元为单位");
  await button("上传").click();
  await shows("dry-run", "号码在该账号的免打扰名单中");
  const { sheets } = await downloadXlsx(button("下载导入失败的行"));
  const rejected = Object.values(sheets)[0].join("\n");
  assert.match(rejected, /1380010,4,不是有效的电话号码.*\n13800100002,十二,.*应为以元为单位/);
  assert.doesNotMatch(rejected, ENGLISH);
};
