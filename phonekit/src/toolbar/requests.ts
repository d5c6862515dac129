// The frame's side of the exchange with the host page.
import { SUCCESS } from "../errors.js";
import type { Params } from "../protocol.js";
import { currentConversation } from "../state.js";
import { isCallOperation } from "../target.js";
import type { Reply } from "../types.js";
import type { ToHost, ToToolbar } from "./messages.js";
import { model, showNotice, t } from "./model.js";
import { isTextKey } from "./text.js";

const pending = new Map<number, { op: string; done(reply: Reply<object>): void }>();
// A reloaded frame can still receive the replies to its predecessor.
let nextId = Date.now();
let hostOrigin: string | undefined;

export function isPending(op: string): boolean {
  return [...pending.values()].some((request) => request.op === op);
}

/** Sends a background request. `done` gets no data if it failed. The frame is drawn afterwards. */
export function request<Data extends object>(op: string, params: Params, done?: (data: Data | undefined, reply: Reply<Data>) => void): void {
  if (!hostOrigin) return;
  const id = nextId++;
  pending.set(id, { op, done: (reply) => done?.(reply.statusCode === SUCCESS ? (reply.data as Data) : undefined, reply) });
  parent.postMessage({ phoneKit: "invoke", id, op, params } satisfies ToHost, hostOrigin);
}

/** Sends the user's action, and shows its failure. */
export function invoke(op: string, params: Params = {}, succeeded?: (data: Params) => void): void {
  // The call on screen, which can be older than the host's.
  const call = isCallOperation(op) && { conversationSid: currentConversation(model.snapshot?.state) };
  request<Params>(op, { ...call, ...params }, (data, reply) => (data ? succeeded?.(data) : showNotice(explain(reply))));
  model.notice = undefined;
  model.changed();
}

export function explain({ statusCode, statusMsg, data }: Reply<{ errorCause?: unknown }>): string {
  const cause = `target.${data.errorCause}`;
  return `${isTextKey(cause) ? t(cause) : statusMsg} (${statusCode})`;
}

/** The greeting carries no data. The host answers it once `initial` has been called. */
export function greet(): void {
  parent.postMessage({ phoneKit: "hello" } satisfies ToHost, hostOrigin ?? "*");
}

export function listen(receive: (message: ToToolbar) => void): void {
  window.addEventListener("message", ({ source, origin, data }: MessageEvent<ToToolbar | null>) => {
    if (source !== parent || origin === "null" || origin !== (hostOrigin ?? origin) || !data?.phoneKit) return;
    hostOrigin = origin;
    if (data.phoneKit === "reply") {
      // An older host returns no ID.
      const [id = 0, sent] = [...pending].find(([id, { op }]) => op === data.op && id === (data.id ?? id)) ?? [];
      pending.delete(id);
      sent?.done(data.reply);
    } else receive(data);
    model.changed();
  });
}
