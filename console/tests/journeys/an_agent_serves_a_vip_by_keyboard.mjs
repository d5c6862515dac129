// By keyboard alone, agent 1001 takes a VIP's call, reads the earlier note, consults a colleague, swaps,
// transfers and writes a note. The customer rates the call, and the report shows it.
import assert from "node:assert/strict";
import { agents, changeResource } from "../shift.mjs";
import { addSurvey } from "../survey.mjs";

const CUSTOMER = "13800100077";
const EARLIER_NOTE = "<b>订单 8731</b> 发票抬头有误，周五前重开";
const NOTE = "客户催发票，已转售后处理";

export default async (world) => {
  const { api, open, signIn, until, picture, axe } = world;
  const { act, is } = agents(world);
  const callIn = (keys) => api("/dev/call-in", { method: "POST", body: { from: CUSTOMER, keys } });
  const page = await open();
  const bar = page.frameLocator(".phone-bar");
  const { keyboard } = page;
  const shows = (id, hasText) => bar.locator(`#${id}`, { hasText }).waitFor();
  const isFocused = (id) => bar.locator(`#${id}:focus:not([aria-disabled="true"])`).waitFor();
  const navigate = (role, name) => page.locator("aside nav").getByRole(role, { name, exact: true }).press("Enter");
  const tabTo = async (id) => {
    await until(`Tab reaches ${id}`, () => keyboard.press("Tab").then(() => bar.locator(`#${id}:focus`).count()));
    await isFocused(id);
  };

  await changeResource(world, "queues/sales", { wrap_up_s: 120 });
  await addSurvey(world, "sales");
  await api("/api/v1/listed-callers", { method: "POST", body: { list: "vip", number: CUSTOMER } });
  await act("1002", "login", { workStatus: "2" });
  await act("1003", "login");
  await callIn("2");
  await signIn(page);
  await is("1003", "talking");
  await act("1003", "note", { note: EARLIER_NOTE });
  await act("1003", "hangup");
  await until("the first call is stored", async () => (await api("/api/v1/agent-states/1003/calls")).calls.length === 1);
  await act("1003", "ready");

  await navigate("link", "工作台");
  await shows("login");
  await tabTo("login");
  await keyboard.press("Enter");
  await is("1001", "ready");
  // The customer presses 1 every second: first for sales, and in the end for the best rating.
  const { conversationSid } = await callIn("1,".repeat(70));
  await shows("vipMark");
  await shows("hint", /队列 销售 · 等待 \d\d:\d\d · 拨打 01080001001/);
  await shows("customer", EARLIER_NOTE);
  assert.match(await page.title(), /^【来电】/);
  await picture(page, "desk-ringing");
  await keyboard.press("Alt+1");
  await shows("callState", "通话中");

  await keyboard.press("Alt+5");
  await isFocused("target");
  await keyboard.type("03");
  await shows('targets [aria-selected="true"]', /1003.*空闲/);
  await axe(page.frames()[1], "the desk's toolbar");
  await keyboard.press("Enter");
  await shows("hint", "1003 咨询中，客户听不到");
  await shows("callState", "客户保持中");
  await shows("swap");
  await keyboard.press("Alt+6");
  await shows("hint", "1003 保持中");
  await shows("callState", "通话中");
  await picture(page, "desk-swapped");
  await keyboard.press("Alt+4");

  await shows("endWrapUp");
  await keyboard.press("Alt+n");
  await isFocused("noteText");
  await keyboard.type(NOTE);
  for (const key of ["Control+Enter", "Tab", "ArrowDown", "ArrowDown", "Enter"]) await keyboard.press(key);
  await shows("noteStatus", "已保存");
  await keyboard.press("Alt+r");
  await is("1001", "ready");

  await act("1003", "hangup");
  await shows("calls", `待跟进 · ${NOTE}`);
  await picture(page, "desk-history");
  assert.ok(JSON.stringify(await api(`/api/v1/cdrs/${conversationSid}`)).includes(NOTE));
  await navigate("button", "呼叫中心");
  await navigate("link", "报表");
  await page.getByRole("button", { name: "近 7 天" }).press("Enter");
  await page.getByRole("tab", { name: "满意度" }).press("Enter");
  for (const name of ["1003", "销售"]) {
    const cell = (title) => page.getByRole("row", { name }).locator(`[data-title=${title}]`).innerText();
    assert.deepEqual([parseFloat(await cell("平均分")), parseFloat(await cell("参评率"))], [5, 100]);
  }
  await picture(page, "report-rating");
};
