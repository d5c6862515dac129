// An application has a wrong URL. The alert leads to the callback, and bulk resend delivers it to the
// corrected URL.
import { createServer } from "node:http";

export default async ({ account, application, api, open, signIn, until, picture }) => {
  const paths = [];
  const customer = createServer((request, answer) => {
    paths.push(request.url);
    answer.writeHead(request.url === "/right" ? 200 : 503, { "retry-after": "600" }).end();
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
  await setPath("/right");
  await page.getByRole("button", { name: "批量重发" }).click();
  await picture(page, "callbacks-resend");
  await page.getByRole("dialog").getByRole("button", { name: "重新发送" }).click();
  await page.getByText("1 个回调正在重新发送").waitFor();
  await until("the callback", () => paths.includes("/right"));
  customer.close();
};
