// The audit log and the request log show who did what by name, and filter by the same names.
import assert from "node:assert/strict";

export default async ({ api, open, signIn, until, picture, axe, operator }) => {
  const { key } = await api("/api/v1/api-keys", { method: "POST", body: { label: "工单系统", scopes: ["settings:write"] } });
  const queue = { name: "queue-7f", title: "售后服务", max_wait_s: 60 };
  await api("/api/v1/queues/queue-7f", { method: "PUT", body: queue });
  await api("/api/v1/queues/queue-7f", { method: "PUT", body: { ...queue, max_wait_s: 90 }, headers: { authorization: `Bearer ${key}` } });
  await api("/api/v1/queues/queue-7f", { method: "DELETE" });

  const page = await open();
  await signIn(page);
  await page.goto("/audit");
  const rows = page.locator("main tbody tr");
  const expectRows = (count) => until(`${count} rows`, async () => (await rows.count()) === count);
  const search = async (label, text) => {
    await page.getByLabel(label).fill(text);
    await page.getByLabel(label).press("Enter");
  };
  await rows.filter({ hasText: /账号令牌.*删除队列.*售后服务/ }).waitFor();
  assert.doesNotMatch(await page.locator("main table").innerText(), /resource\.|credential|tok_|key_|queue-7f|[{}]/);
  await axe(page, "audit log");
  await picture(page, "audit-log");

  await search("对象名称", "售后服务");
  await expectRows(3);
  await search("操作人", "账号令牌");
  await expectRows(2);
  await search("操作人", "工单系统（API 密钥）");
  await expectRows(1);
  await page.getByRole("button", { name: "修改队列" }).click();
  await page.getByRole("dialog").getByRole("row", { name: /最长等待时间.*60.*90/ }).waitFor();
  await axe(page, "audit entry");
  await picture(page, "audit-entry");

  // A link's prefix survives a change of another filter.
  await page.goto("/audit?action=resource");
  await search("对象名称", "售后服务");
  await expectRows(3);
  assert.equal(new URL(page.url()).searchParams.get("action"), "resource");
  await page.locator("select[name=action]").selectOption({ label: "删除配置" });
  await expectRows(1);

  await until("the requests are logged", async () => (await api("/api/v1/requests?method=PUT")).requests.length === 2);
  await page.goto("/requests?method=PUT");
  await rows.filter({ hasText: /创建或更新队列.*成功.*工单系统（API 密钥）/ }).waitFor();
  await picture(page, "request-log");

  // An operator is in no account, so names come from the entry's.
  const platform = await open();
  await signIn(platform, operator);
  await platform.goto("/platform-audit?object=inbound_number/");
  await platform.getByRole("button", { name: "新建呼入号码" }).click();
  await platform.getByRole("dialog").getByText("客服热线").last().waitFor();
};
