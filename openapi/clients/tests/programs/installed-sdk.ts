// Puts an agent on duty with the installed SDK. The arguments are methods that it must have.
import assert from "node:assert/strict";
import { Yunling, type AgentEventCallback, type NoticeRequest } from "yunling";

const client = new Yunling();
const methods = process.argv.slice(2);
assert(methods.length > 0);
assert.deepEqual(methods.filter((name) => !(name in client)), []);

// The server generates the sid.
const { resource } = await client.createApplication({ name: "typescript" });
assert.equal(resource.document.sid, resource.key);
await client.deleteApplication(resource.key);

// The document publishes one type per field, but the SDK accepts all that the server does.
const notice: NoticeRequest = {
  appid: process.env.YUNLING_APPLICATION ?? "",
  to: 13800160010,
  times: "1",
  contents: [{ type: "number", content: 7 }],
};
assert.equal((await client.createVoiceNotice(notice)).statusCode, "0");

const agentNo: AgentEventCallback["agentNo"] = "7002";
await client.putQueue("typescript", { name: "typescript" });
await client.putAgent(agentNo, { number: agentNo, pstn_number: "13800160050", queues: { typescript: 1 } });
await client.performAgentAction(agentNo, { action: "login", phoneType: "2" });
await client.performAgentAction(agentNo, { action: "ready" });
const state = await client.getAgentState(agentNo);
console.log(...state.queues, state.activity);
