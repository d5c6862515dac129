// An application has a wrong URL. The alert leads to the callback, and bulk resend delivers it to the
// corrected URL. Test events show the response of each URL.
import { createServer } from "node:http";

export default async ({ account, application, api, open, signIn, until, picture }) => {
  const paths = [];
  const customer = createServer((request, answer) => {
    paths.push(request.url);
    answer.writeHead(request.url === "/right" ? 200 : 503, { "retry-after": "600" }).end("from the CRM");
  });
  await new Promise((listening) => customer.listen(0, "127.0.0.1", listening));
  const setPath = async (path) => {
    const resource = `/api/v1/applications/${application}`;
    const notice_url = `http://127.0.0.1:${customer.address().port}${path}`;
    await api(resource, { method: "PUT", body: { ...(await api(resource)).document, notice_url } });
  };
  await setPath("/wrong");
  const notice = { appid: application, to: "13800100013", contents: [{ type: "digits", content: "1" }] };
  await api(`/Accounts/${account}/VoiceNotices`, { method: "POST", body: notice });
  await until("the alert", async () => (await api("/api/v1/overview")).callbacks.failing.length);

  const page = await open();
  await signIn(page);
  await page.getByRole("link", { name: "查看失败的回调" }).click();
  await page.getByRole("row", { name: /等待重试.*\/wrong/ }).waitFor();
  const test = async (outcome, status) => {
    await page.getByRole("button", { name: "发送测试事件" }).click();
    const dialog = page.getByRole("dialog", { name: "发送测试事件" });
    await dialog.getByRole("button", { name: "发送", exact: true }).click();
    for (const text of [outcome, status, "from the CRM"]) await dialog.getByText(text, { exact: true }).waitFor();
    await picture(page, `test-event-${status}`);
    await dialog.getByRole("button", { name: "关闭" }).click();
  };
  await test("被拒绝", "503");
  await setPath("/right");
  await test("已送达", "200");
  paths.length = 0;
  await page.getByRole("button", { name: "批量重发" }).click();
  await picture(page, "callbacks-resend");
  await page.getByRole("dialog").getByRole("button", { name: "重新发送" }).click();
  await page.getByText("1 个回调正在重新发送").waitFor();
  await until("the callback", () => paths.includes("/right"));

  // `yunling dev` allows only loopback, so the receiver's port at 0.0.0.0 is blocked.
  await page.goto(`/applications/${application}`);
  await page.getByLabel("通知结果回调地址").fill(`http://0.0.0.0:${customer.address().port}/right`);
  await page.getByRole("button", { name: "预览并保存" }).click();
  await page.getByRole("dialog").getByText("0.0.0.0 不是公网地址，回调将被拦截").waitFor();
  await picture(page, "callback-url-warning");
  customer.close();
};
