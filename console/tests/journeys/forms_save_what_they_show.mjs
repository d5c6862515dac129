// Rows of lists and maps are added, removed and renamed. The API must then hold what the form showed.
import assert from "node:assert/strict";
import { fill, leaves, repeated, shown } from "../sheet.mjs";

// Previews, live validation and new skills are not the form's own request.
const isSubmission = (answer) => answer.request().method() !== "GET" && !/preview$|flow-validations|\/skills\//.test(answer.url());
const submitButton = (page) => page.locator(".form button[type=submit], .flow-tools .main");
const values = (inputs) => inputs.evaluateAll((all) => all.map((input) => input.value));
const add = (group) => group.getByRole("button", { name: "添加" }).first().click();
const removeFirst = (group) => group.getByRole("button", { name: "移除" }).first().click();

export default async (world) => {
  await byHand(world);
  await everyForm(world);
};

const byHand = async ({ api, go, open, signIn, picture }) => {
  const page = await open();
  await signIn(page);
  const group = (name) => page.getByRole("group", { name, exact: true });
  const field = (name) => page.locator(`[name="${name}"]`);
  const submit = async () => {
    const sent = page.waitForResponse(isSubmission);
    await submitButton(page).click();
    const answer = await sent;
    assert.ok(answer.ok(), await answer.text());
    return answer.json();
  };

  await go(page, "外呼任务");
  await page.getByRole("link", { name: "新建任务" }).first().click();
  await field("name").fill("rows");
  await field("appid").selectOption({ index: 1 });
  await add(group("播报内容"));
  const rows = [["digits", "111", "09:00", "12:00"], ["money", "222", "18:00", "20:00"]];
  for (const [n, [type, content, from, to]] of rows.entries()) {
    await field(`contents[${n}].type`).selectOption(type);
    await field(`contents[${n}].content`).fill(content);
    await add(group("呼叫时段"));
    await field(`windows[${n}].from`).fill(from);
    await field(`windows[${n}].to`).fill(to);
    await group("星期").nth(n).getByRole("checkbox").nth(n).check();
  }
  await removeFirst(group("播报内容"));
  await removeFirst(group("呼叫时段"));
  const names = ["contents[0].type", "contents[0].content", "windows[0].from", "windows[0].to"];
  assert.deepEqual(await Promise.all(names.map((name) => field(name).inputValue())), rows[1]);
  const ticks = await group("星期").getByRole("checkbox").evaluateAll((all) => all.map((box) => box.checked));
  assert.deepEqual(ticks.slice(0, 2), [false, true]);
  const { definition } = await submit();
  assert.deepEqual(definition.contents.map(({ type, content }) => [type, content]), [["money", "222"]]);
  assert.deepEqual(definition.windows, [{ days: ["tue"], from: "18:00", to: "20:00" }]);

  await page.goto("/agents/~new");
  await field("number").fill("2001");
  const [skills, levels] = [group("技能").locator(".row-key :is(select, input)"), group("技能").getByLabel("熟练度")];
  for (const [n, [name, level]] of [["support", "2"], ["sales", "3"], ["sales", "7"]].entries()) {
    await add(group("技能"));
    assert.deepEqual([await skills.nth(n).inputValue(), await levels.nth(n).inputValue()], ["", "1"]);
    await skills.nth(n).selectOption("新建技能…");
    await page.getByPlaceholder("新技能的名称").fill(name);
    await levels.nth(n).fill(level);
  }
  await page.getByText("名称重复").first().waitFor();
  assert.equal(await page.locator(".form").evaluate((form) => form.checkValidity()), false);
  await picture(page, "form-duplicate-row");
  await skills.nth(2).fill("billing");
  await page.keyboard.press("Tab");
  await page.keyboard.type("7");
  await levels.nth(1).fill("");
  await removeFirst(group("技能"));
  assert.deepEqual(await values(group("技能").locator("select, input")), ["sales", "", "billing", "7"]);
  await levels.first().fill("3");
  await submit();
  assert.deepEqual((await api("/api/v1/agents/2001")).document.skills, { billing: 7, sales: 3 });

  await page.goto("/flows/~new?tab=form");
  await field("title").fill("rows");
  for (const [step, title, kind] of [["step-1", "菜单", "menu"], ["step-2", "再见", "hang_up"]]) {
    await add(group("步骤"));
    await field(`steps.${step}.title`).fill(title);
    await field(`steps.${step}`).selectOption(kind);
  }
  const part = (name) => page.locator(`[data-field="steps.step-1.menu.${name}"]`);
  if (!(await part("say").getByRole("listitem").count())) await add(part("say"));
  await field("steps.step-1.menu.say[0].type").selectOption("digits");
  await field("steps.step-1.menu.say[0].content").fill("1");
  await field("steps.step-1.menu.otherwise").selectOption("再见");
  await add(part("keys"));
  await part("keys").getByLabel("转到").selectOption("再见");
  await part("keys").getByLabel("按键").selectOption("1");
  await field("steps.step-1.title").fill("主菜单");
  await field("start").selectOption("主菜单");
  assert.deepEqual(await values(group("步骤").locator("[name$=title]")), ["主菜单", "再见"]);
  await picture(page, "form-flow");
  await submit();
  assert.deepEqual((await api("/api/v1/flows/rows")).document.steps, {
    "step-1": { title: "主菜单", menu: { say: [{ type: "digits", content: "1" }], keys: { 1: "step-2" }, otherwise: "step-2" } },
    "step-2": { title: "再见", hang_up: {} },
  });
};

const SAY = [{ type: "digits", content: "1" }, { type: "voice", content: "prompt1.wav" }];
const SHORT = [{ type: "number", content: "2" }];
const [MORNING, EVENING] = [{ from: "09:00", to: "12:00" }, { from: "18:00", to: "20:00" }];
const WEEK = [{ days: ["mon"], ...MORNING }, { days: ["tue", "wed"], ...EVENING }];

// Each list and map of each form. The schemas say which there are, so a new one fails until it is added here.
const everyForm = async ({ url, api, application, go, operator, open, signIn, picture }) => {
  const page = await open();
  await signIn(page, operator);
  const { schemas } = (await api("/openapi.json")).components;
  const exercised = [];
  // Without a reload, which takes longer than filling in the form.
  const visit = async (path) => {
    const title = await page.title();
    await page.evaluate((path) => {
      history.pushState(null, "", path);
      dispatchEvent(new PopStateEvent("popstate"));
    }, path);
    await page.waitForFunction((title) => document.title !== title && document.querySelector(".sheet"), title);
    for (const rare of await page.locator(".rare:not([open]) summary").all()) await rare.click();
  };
  const submit = async (schema, wanted, read, confirm = async () => {}) => {
    exercised.push(...(await fill(page, schemas, schema, wanted)));
    const ours = (pairs) => Object.fromEntries(pairs.filter(([name]) => name.split(/[.[]/)[0] in wanted));
    const onScreen = ours(await shown(page));
    assert.deepEqual(onScreen, Object.fromEntries(leaves(wanted)), `${schema} on the screen`);
    await picture(page, `form-${schema}`);
    const sent = page.waitForResponse(isSubmission);
    await submitButton(page).click();
    await confirm();
    const answer = await sent;
    const body = await answer.json();
    assert.ok(answer.ok() && (body.statusCode ?? "0") === "0", JSON.stringify(body));
    assert.deepEqual(ours(leaves(read(body, answer.request()))), onScreen, `${schema} as saved`);
    await page.locator(".unsaved").waitFor({ state: "detached" });
    return body;
  };
  const create = async (path, schema, wanted) => {
    await visit(`/${path}/~new?tab=form`);
    await showsDefaults(page, schemas[schema]);
    return (await submit(schema, wanted, (body) => body.resource.document)).resource;
  };

  const carrier = page.waitForResponse("**/api/v1/trunk-documents/carrier-a");
  await page.goto("/trunk-documents/carrier-a");
  const { uri } = (await (await carrier).json()).document;
  await page.locator(".sheet").waitFor();
  const trunk = await create("trunk-documents", "TrunkDocument", {
    name: "rows", title: "多行", uri, enabled: false, number_format: { prefix: "9" }, session_timer: { interval_s: 600, min_s: 120 },
    accept_from: ["198.51.100.0/24", "203.0.113.0/24"], media_from: ["198.51.100.0/25", "203.0.113.0/25"], codecs: ["pcmu"],
  });
  assert.equal(trunk.document.enabled, false);
  const trunks = ["rows", "carrier-a"];
  await create("routes", "RouteDocument", { prefix: "+86139", trunks });
  await create("tariffs", "TariffDocument", {
    name: "rows", title: "多行",
    rates: [{ prefix: "*", price: "0.10", increment_s: 6 }, { prefix: "+86139", direction: "inbound", price: "0.000001", increment_s: 1, effective_from: "2031-10-01" }],
  });
  await go(page, "账号管理");
  await page.getByRole("row").filter({ hasText: "正常" }).getByRole("button", { name: "进入" }).click();
  await page.getByRole("heading", { name: "概览" }).waitFor();

  const origins = ["https://a.example.com", "https://b.example.com"];
  const applications = [(await create("applications", "ApplicationDocument", { name: "rows", origins, dispositions: ["已联系", "未接通"] })).key, application];
  await create("caller-ids", "CallerIdDocument", { number: "01080001009", applications, trunks });
  const numbers = ["01080001009", "01080001001"];
  await create("caller-id-pools", "CallerIdPoolDocument", { name: "rows", title: "多行", numbers, sticky: true });
  await create("schedules", "ScheduleDocument", {
    name: "rows", title: "多行", hours: WEEK, special_days: [{ from: "2031-10-01", hours: [MORNING, EVENING] }, { from: "2031-10-08" }],
  });
  const skills = { billing: 7, support: 3 };
  await create("queues", "QueueDocument", {
    name: "rows", title: "多行", application, skills, welcome: SAY, announcements: [{ after_s: 10, say: SAY }, { after_s: 40, say: SHORT }],
    agent_hears: SAY, call_back: { after_s: 60, key: "1", say: SAY }, dispositions: ["成交", "再联系"],
    exit_keys: { 2: { queue: "support" }, 3: { number: "13800100002" } },
  });
  await create("agents", "AgentDocument", { number: "2002", queues: { support: 1, rows: 2 }, skills, applications, when_unanswered: { queue: "rows" } });
  await create("inbound-numbers", "InboundNumberDocument", { number: "01080002009", application, to: { queue: "rows" }, trunks });
  // `fill` adds and removes step-1.
  const [hello, menu, code, bot, sort, ask, wait, mail, bye] = Array.from({ length: 9 }, (_, n) => `step-${n + 2}`);
  await create("flows", "FlowDocument", {
    name: "every-step", title: "全部步骤", application,
    steps: {
      [hello]: { play: { say: SAY, next: menu }, title: "hello" },
      [menu]: { menu: { say: SHORT, keys: { 1: code, 2: wait }, wrong_key: SHORT, otherwise: bye }, title: "menu" },
      [code]: { collect: { say: SHORT, keep_as: "code", next: sort, otherwise: bot }, title: "code" },
      [bot]: { stream: { url: `${url.replace("http", "ws")}/bot`, parameters: { lang: "zh", line: "1" }, next: [wait, mail], otherwise: bye }, title: "bot" },
      [sort]: { choose: { by: "code", cases: { "1*": ask, "2*": wait }, otherwise: bye }, title: "sort" },
      [ask]: { ask: { url: `${url}/dev/inbox/ask`, next: [wait, mail], otherwise: bye }, title: "ask" },
      [wait]: { queue: { queue: "rows", skills }, title: "wait" },
      [mail]: { voicemail: { say: SHORT }, title: "mail" },
      [bye]: { hang_up: { say: SHORT }, title: "bye" },
    },
    start: hello,
  });

  await visit("/campaigns/~new");
  await submit("NewCampaign", {
    name: "every row", appid: application, contents: SAY.map((item) => ({ ...item, lang: "zh" })), windows: WEEK,
    holidays: ["2031-10-01", "2031-10-02"], callerIds: { numbers },
    retries: [{ on: "busy", afterMin: [10, 60] }, { on: "no_answer", afterMin: [30], otherCallerId: true }],
    announcementRetries: [{ on: "nonexistent" }, { on: "switched_off", afterMin: [120, 240], otherCallerId: true }],
    zones: [{ prefix: "+86991", zone: "Asia/Urumqi" }, { prefix: "+852", zone: "Asia/Hong_Kong" }],
  }, (body) => body.definition);

  // A notification has no stored document to read, so the accepted request stands in for it.
  const accepted = (_, request) => request.postDataJSON();
  const variables = { amount: "12.50", name: "张三" };
  await visit("/try");
  await page.getByLabel("被叫号码").fill("13800100013");
  await page.locator("[name=appid]").selectOption(application);
  await submit("NoticeRequest", { contents: SAY, variables }, accepted);
  await visit("/batches/~new");
  await page.getByRole("button", { name: "粘贴号码" }).click();
  await page.getByLabel("号码表").fill("13800100013");
  await page.getByRole("region", { name: "导入预览" }).waitFor();
  const confirm = () => page.getByRole("dialog").getByRole("button", { name: "开始呼叫" }).click();
  await submit("BatchNoticeRequest", { appid: application, contents: SAY, variables }, accepted, confirm);

  const forms = Object.keys(schemas).filter((name) => name.endsWith("Document") && schemas[name.replace("Document", "Resource")]);
  assert.ok(forms.length >= 13, forms.join());
  const all = [...forms, "NewCampaign", "NoticeRequest", "BatchNoticeRequest"].flatMap(($ref) => repeated(schemas, { $ref }));
  assert.deepEqual(all.filter((name) => !exercised.includes(name)), []);
  assert.ok(all.includes("MenuStepDocument.keys"), "nested maps are counted");
};

/** An empty form shows each number and flag whose default the API reference gives. */
const showsDefaults = async (page, schema) => {
  for (const [name, { description = "" }] of Object.entries(schema.properties)) {
    const [, value] = description.match(/Default: (\d+|true|false)[.,]/) ?? [];
    if (!value) continue;
    const shown = await page.locator(`[name=${name}]`).evaluate((one) => (one.role === "switch" ? String(one.checked) : one.placeholder));
    assert.equal(shown.replace("默认：", ""), value, name);
  }
};
