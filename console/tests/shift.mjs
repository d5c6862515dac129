// A short shift on the demo's hotline, played through the simulated carrier in about 15 seconds:
//
//   await staffHotline(world);             // 销售咨询 with 1002 (销售一号), 售后服务 with 1003 (售后一号)
//   const ids = await playShift(world);    // the conversation of each of CALLERS

/** The inbound calls. Queues record those that they answer. */
export const CALLERS = {
  sales: "13800106101", // answered by 1002
  support: "13800106202", // answered by 1003
  transferred: "13800106303", // answered by 1002, and transferred through 售后服务 to 1003
  leftMenu: "13800106450",
  leftQueue: "13800106550", // waits in 销售咨询 for more than 5 seconds
  voicemail: "13800106610", // is busy when called back
};

/** The outbound calls. */
export const CALLEES = {
  agentCall: "13800107150", // placed by 1003
  queueCall: "13800107250", // connected to 1002 by 销售咨询
  busy: "13800107310", // a click-to-call whose caller answers
};

/** Changes a resource that a demo file manages. */
export async function changeResource({ api }, path, changes, headers = {}) {
  const { document } = await api(`/api/v1/${path}/detach`, { method: "POST", headers });
  await api(`/api/v1/${path}`, { method: "PUT", headers: { ...headers, "if-match": "*" }, body: { ...document, ...changes } });
}

/** Performs agents' operations, and waits for their states. */
export function agents({ api, until }) {
  return {
    act: (agent, action, params) => api(`/api/v1/agent-states/${agent}/actions`, { method: "POST", body: { action, ...params } }),
    is: (agent, activity) => until(`${agent} is ${activity}`, async () => (await api(`/api/v1/agent-states/${agent}`)).activity === activity),
  };
}

export async function staffHotline(world) {
  // "Today" must not end during the test.
  const { accessToken } = await world.api("/api/v1/sessions", { method: "POST", body: world.operator });
  const zone = new Date().getUTCHours() === 15 ? "Asia/Tokyo" : "Asia/Shanghai";
  await changeResource(world, `accounts/${world.account}`, { zone }, { authorization: `Bearer ${accessToken}` });
  // The shift opens with more calls at once than the demo's trunk is sure to admit.
  await changeResource(world, "trunk-documents/carrier-a", { max_cps: 500 }, { authorization: `Bearer ${accessToken}` });
  for (const [queue, title, agent, name] of [["sales", "销售咨询", "1002", "销售一号"], ["support", "售后服务", "1003", "售后一号"]]) {
    await changeResource(world, `queues/${queue}`, { title, record: true, wrap_up_s: 0 });
    await changeResource(world, `agents/${agent}`, { name, queues: { [queue]: 1 } });
    await agents(world).act(agent, "login");
  }
}

/** `whileQueued` runs while both agents talk, and `transferred` waits for 1002. */
export async function playShift(world, whileQueued = async () => {}) {
  const { api, until, account, application } = world;
  const { act, is } = agents(world);
  const post = (path, body) => api(path, { method: "POST", body });
  const ids = {};
  const callIn = async (name, keys, seconds) => {
    ids[name] = (await post("/dev/call-in", { from: CALLERS[name], keys, seconds })).conversationSid;
  };
  const records = async () => (await api("/api/v1/cdrs")).cdrs.map((record) => record.conversationSid);
  const talks = (agent, id) => until(`${agent} talks in ${id}`, async () => {
    const state = await api(`/api/v1/agent-states/${agent}`);
    return state.activity === "talking" && state.conversationId === id;
  });
  const hangUp = async (agent) => {
    await act(agent, "hangup");
    await is(agent, "ready");
  };
  const earlier = (await records()).length;

  await callIn("sales", "1");
  await callIn("support", "2");
  await callIn("voicemail", "3", 10);
  await callIn("leftMenu", "", 2);
  await post(`/v1/Accounts/${account}/Applications/${application}/ctc/Conversations`, { action: "click2call", caller: "13800100050", callee: CALLEES.busy });
  await talks("1002", ids.sales);
  await talks("1003", ids.support);
  await callIn("leftQueue", "1", 8);
  await callIn("transferred", "1");
  await whileQueued(ids);

  await hangUp("1003");
  await talks("1003", (await act("1003", "callOut", { userNumber: CALLEES.agentCall })).conversationSid);
  await until("the caller has left the queue", async () => (await records()).includes(ids.leftQueue));
  await hangUp("1003");

  await act("1002", "disposition", { disposition: "已成交" });
  await act("1002", "hangup");
  await talks("1002", ids.transferred);
  await act("1002", "transfer", { queue: "support" });
  await talks("1002", (await post("/api/v1/queue-calls", { appSid: application, queue: "sales", to: CALLEES.queueCall })).conversationSid);
  await talks("1003", ids.transferred);
  await hangUp("1003");
  await hangUp("1002");
  await until("every call has its record", async () => (await records()).length === earlier + 9);
  await until("the message is stored", async () => (await api("/api/v1/voicemails")).unheard > 0);
  return ids;
}
