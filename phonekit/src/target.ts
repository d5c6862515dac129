// Names the call that an operation is meant for, so that it cannot land on the next one, and refuses repeated input.
import { Failure } from "./errors.js";
import type { Params } from "./protocol.js";

const CALL_OPERATIONS = [
  "answer", "hangup", "bridge", "holdCall", "retrieveCall", "mute", "unmute", "transfer", "consult",
  "consultCancel", "consultComplete", "conference", "sendDtmf", "swap", "transferCancel",
];
const STARTS_CALL = ["callOut", "pickup", "monitor", "whisper", "barge"];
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
  private last?: { op: string; conversationSid?: string; at: number };

  /** Adds `conversationSid` to a call operation. `current` is the call that this page knows of. */
  address(op: string, params: Params, current: string | undefined, now: number): Params {
    if (!isCallOperation(op) && !STARTS_CALL.includes(op)) return params;
    const recent = this.last && now - this.last.at < REPEAT_MS ? this.last : undefined;
    // With no current call, a second `hangup` could reach one that the server is just offering.
    const isRepeat = recent && (isRepeatedInput() || (op === "hangup" && recent.op === op && !current));
    if (isRepeat) {
      recent.at = now;
      // A second swap would undo the first.
      if (recent.op !== op || op === "swap") throw new Failure("repeated");
    } else this.last = { op, conversationSid: current, at: now };
    const conversationSid = params.conversationSid ?? (isRepeat ? recent.conversationSid : current);
    return isCallOperation(op) && conversationSid ? { ...params, conversationSid } : params;
  }
}
