// Messages and addresses of docs/reference/cti.md.
import { Failure } from "./errors.js";
import type { Events, Flag, InitialData, Reply } from "./types.js";

export const OPERATIONS = [
  "login", "logout", "ready", "pause", "callOut", "answer", "hangup", "bridge", "holdCall", "retrieveCall",
  "mute", "unmute", "transfer", "consult", "consultCancel", "consultComplete", "conference",
  "monitor", "whisper", "barge", "sendDtmf", "disposition", "note", "swap", "transferCancel",
  "extendWrapUp", "endWrapUp", "pickup", "listCaller", "forceLogout", "forceHangup",
] as const;
export const READS = ["directory", "queueStatus", "history", "customerHistory"] as const;
export const SERVER_EVENTS = [
  "status", "call", "hold", "mute", "conference", "control", "supervise", "parties", "disposition", "note", "wrapUp", "record",
] as const;
/** JSON text that pages receive parsed. `variables`, `parties` and `lastCall` are published as text. */
const JSON_FIELDS = ["pauseReasons", "agents", "queues", "today", "calls", "notes", "record", "call"];

type Name = (typeof SERVER_EVENTS)[number];
export type Params = Record<string, unknown>;
export type ServerEvent = { [N in Name]: { name: N; data: Events[N] & { isResumed?: Flag } } }[Name];
export type Message =
  | { type: "ping" }
  | { type: "reply"; id: number; reply: Reply }
  | { type: "event"; seq: number; event: ServerEvent };

export interface AuthData extends InitialData {
  iceServers: RTCIceServer[];
  resumeToken: string;
  stream: string;
  seq: string;
  isReplayed: Flag;
}

/** The reply to `ping`. Older servers omit `iceServers`. */
export type Renewal = Partial<Pick<AuthData, "resumeToken" | "sipPwd" | "iceServers">>;

export function isRecord(value: unknown): value is Params {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function parseJson(text = ""): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function parseFields(data: Params): Params {
  const parse = (name: string, value: unknown): unknown => (JSON_FIELDS.includes(name) && typeof value === "string" ? parseJson(value) : value);
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, parse(name, value)]));
}

/** Ignores unknown messages, so an old copy of PhoneKit works with a newer server. */
export function parseMessage(text: string): Message | undefined {
  const value = parseJson(text);
  if (!isRecord(value)) return undefined;
  const { type, id, seq, name, statusCode, statusMsg = "", data } = value;
  if (type === "ping") return { type };
  if (type === "reply" && typeof id === "number" && typeof statusCode === "string") {
    return { type, id, reply: { statusCode, statusMsg, data: isRecord(data) ? parseFields(data) : {} } as Reply };
  }
  if (type === "event" && typeof seq === "number" && isRecord(data) && SERVER_EVENTS.includes(name as Name)) {
    return { type, seq, event: { name, data: parseFields(data) } as ServerEvent };
  }
  return undefined;
}

/** The server's HTTP base URL. Keeps a reverse proxy's path prefix. */
export function serverUrl(address: string, pageProtocol: string): URL {
  const scheme = pageProtocol === "https:" ? "https://" : "http://";
  const text = address.trim().replace(/^\/\//, "");
  try {
    const url = new URL(text.includes("://") ? text.replace(/^ws/i, "http") : scheme + text);
    if (/^https?:$/.test(url.protocol) && !text.startsWith("/")) {
      return new URL(url.origin + url.pathname.replace(/(\/cti)?\/*$/, "/"));
    }
  } catch {
    // Reported below.
  }
  throw new Failure("parameter", "url (http(s)://, ws(s)://, host:port)");
}
