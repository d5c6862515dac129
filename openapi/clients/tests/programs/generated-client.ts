// Places a notification and a click-to-call with the types from openapi-typescript.
// It omits `times`, `record` and `ringbackMode`, which have defaults.
import assert from "node:assert/strict";
import createClient from "openapi-fetch";
import type { paths } from "./api.mjs";

const [to, caller, callee] = process.argv.slice(2);
const { YUNLING_ACCOUNT: accountSid = "", YUNLING_APPLICATION: applicationSid = "" } = process.env;
const client = createClient<paths>({
  baseUrl: process.env.YUNLING_URL,
  headers: { Authorization: `Basic ${btoa(`${accountSid}:${process.env.YUNLING_TOKEN}`)}` },
});

const { data: sent } = await client.POST("/Accounts/{accountSid}/VoiceNotices", {
  params: { path: { accountSid } },
  body: { appid: applicationSid, to, contents: [{ type: "digits", content: "123" }], userdata: "订单 42" },
});
assert(sent?.statusCode === "0", JSON.stringify(sent));

const { data: started } = await client.POST("/Accounts/{accountSid}/Applications/{applicationSid}/ctc/Conversations", {
  params: { path: { accountSid, applicationSid } },
  body: { action: "click2call", caller, callee, maxDuration: 60 },
});
assert(started?.statusCode === "00000", JSON.stringify(started));
console.log(sent.callid, started.conversationSid);
