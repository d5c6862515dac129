// Names the call that an operation is meant for, so that it cannot land on the next one.
import type { Params } from "./protocol.js";

const CALL_OPERATIONS = [
  "answer", "hangup", "bridge", "holdCall", "retrieveCall", "mute", "unmute", "transfer", "consult",
  "consultCancel", "consultComplete", "conference", "sendDtmf",
];
const STARTS_CALL = ["callOut", "monitor", "whisper", "barge"];
const REPEAT_MS = 1000;

export function isCallOperation(op: string): boolean {
  return CALL_OPERATIONS.includes(op);
}

/** Whether the page is handling the second click of a double click, or a held key. */
function isRepeatedInput(): boolean {
  const event = window.event as Partial<MouseEvent & KeyboardEvent> | undefined;
  return Boolean(event?.repeat) || (event?.type === "click" && Number(event.detail) > 1);
}

export class CallTarget {
  private last?: { conversationSid: unknown; at: number };

  /** Adds `conversationSid` to a call operation. `current` is the call that this page knows of. */
  address(op: string, params: Params, current: string | undefined, now: number): Params {
    if (STARTS_CALL.includes(op)) this.last = undefined;
    if (!isCallOperation(op)) return params;
    const recent = this.last && now - this.last.at < REPEAT_MS ? this.last.conversationSid : undefined;
    // Without a current call, only a second `hangup` could do harm: the server may be offering the next one.
    const isRepeat = isRepeatedInput() || (op === "hangup" && !current);
    const conversationSid = params.conversationSid ?? (isRepeat ? (recent ?? current) : current);
    if (!conversationSid) return params;
    if (conversationSid === current) this.last = { conversationSid, at: now };
    return { ...params, conversationSid };
  }
}
