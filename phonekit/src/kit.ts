import { Agent } from "./agent.js";
import { Alerts } from "./alerts.js";
import { REPLY_MS } from "./connection.js";
import { Failure, failureReply, success, within } from "./errors.js";
import { isRecord, OPERATIONS, READS, SERVER_EVENTS, type Params, type ServerEvent } from "./protocol.js";
import { ToolbarHost } from "./toolbar/host.js";
import type { Events, InitialParams, Lang, PhoneKitApi, Reply } from "./types.js";
import { chooseDevices, listDevices } from "./webphone/devices.js";

const TOOLBAR_FUNCTIONS: string[] = [...OPERATIONS, ...READS, "getDevices", "setDevices", "testSound", "allowNotifications"];
/** Not initialized, invalid parameter. */
const MISUSE_CODES = ["90001", "90002"];
const PUBLISHED_HANDLERS: Partial<Record<keyof Events, keyof InitialParams>> = {
  call: "onCallEvent",
  status: "onStatusEvent",
  conn: "onConnEvent",
};

/** An exception in the page's handler must not interrupt call handling. */
function notify(handler: unknown, value: unknown): void {
  try {
    if (typeof handler === "function") handler(value);
  } catch (error) {
    console.error("PhoneKit: a handler threw an exception", error);
  }
}

function isSameAgent(one: InitialParams, other: InitialParams): boolean {
  return (["url", "appSid", "agentNo"] as const).every((field) => String(one[field]) === String(other[field]));
}

/** Matches DOM events from any frame, and the wrappers of React and jQuery. */
function isEvent(value: unknown): boolean {
  return isRecord(value) && typeof value.preventDefault === "function";
}

function language(wanted: unknown): Lang {
  return /^zh/i.test(String(wanted || globalThis.document?.documentElement.lang || "zh")) ? "zh" : "en";
}

/** Touches no browser API until it is used, so server-side rendering can import it. */
export function createPhoneKit(scriptUrl?: string): PhoneKitApi {
  const handlers = new Map([...SERVER_EVENTS, "conn", "warning", "alert"].map((name) => [name, new Set<unknown>()]));
  const alerts = new Alerts((event) => emit("alert", event));
  let agent: Agent | undefined;
  let started: Promise<Reply<object>> | undefined;
  let toolbars: ToolbarHost | undefined;
  let page: string | undefined;

  function emit(name: keyof Events, event: unknown): void {
    toolbars?.forward({ name, data: event } as ServerEvent);
    const published = PUBLISHED_HANDLERS[name];
    for (const handler of [published && agent?.params[published], ...(handlers.get(name) ?? [])]) notify(handler, event);
  }

  function changed(): void {
    const snapshot = agent?.snapshot();
    toolbars?.publish();
    alerts.update(snapshot?.state, snapshot?.lang ?? "zh", String(agent?.params.alerts ?? toolbars?.hasServed) === "true");
  }

  async function initial(params: InitialParams): Promise<Reply<object>> {
    if (!page) window.addEventListener("pagehide", () => alerts.hide());
    page ??= crypto.getRandomValues(new Uint32Array(4)).join("-");
    toolbars ??= new ToolbarHost(() => agent, fromToolbar);
    const next = new Agent(params, { page, scriptUrl, lang: language(params.lang), emit, changed });
    agent?.destroy();
    agent = next;
    const reply = await (started = next.start());
    // React's StrictMode runs `initial`, `destroy` and `initial` in a row. The first shares the second's outcome.
    return agent && agent !== next && isSameAgent(agent.params, params) ? started : reply;
  }

  function fromToolbar(op: string, params: unknown): Promise<Reply<object>> | undefined {
    agent?.phone.speaker.unblock();
    if (op === "reconnect") return invoke("initial", agent?.params);
    if (op === "draft" && isRecord(params)) {
      agent?.drafts.set(String(params.conversationSid), typeof params.note === "string" ? params.note : undefined);
      changed();
      return Promise.resolve(success());
    }
    return TOOLBAR_FUNCTIONS.includes(op) ? invoke(op, params) : undefined;
  }

  async function perform(op: string, params: unknown): Promise<Reply<object>> {
    if (!isRecord(params)) throw new Failure("parameter", "params (object)");
    switch (op) {
      case "initial":
      case "init":
        return initial({ ...params } as unknown as InitialParams);
      case "destroy":
        agent?.destroy();
        agent = undefined;
        changed();
        return success();
      case "allowNotifications":
        // The prompt can stay open for longer than a reply may take.
        void globalThis.Notification?.requestPermission().then(changed);
        return success();
      case "getDevices":
        return success(await listDevices());
      case "setDevices":
        await chooseDevices(params);
        await agent?.phone.applyDevices();
        return success();
      default:
        if (!agent) throw new Failure("notInitialized");
        return agent.perform(op, scalars(params));
    }
  }

  async function invoke(op: string, first?: unknown, second?: unknown): Promise<Reply<object>> {
    const [params, callback] = typeof first === "function" ? [{}, first] : [first ?? {}, second];
    const lang = language((isRecord(params) && params.lang) || agent?.params.lang);
    // `button.onclick = PhoneKit.hangup` passes the click event.
    const work = perform(op, isEvent(params) ? {} : params);
    const reply = await within(REPLY_MS, work).catch((error: unknown) => failureReply(error, lang));
    // A programming error would otherwise go unnoticed.
    if (!callback && MISUSE_CODES.includes(reply.statusCode)) console.warn(`PhoneKit.${op}: ${reply.statusMsg} (${reply.statusCode})`);
    notify(callback, reply);
    return reply;
  }

  const functions = [...TOOLBAR_FUNCTIONS, "initial", "init", "destroy"].map((op) => [op, invoke.bind(undefined, op)]);
  return {
    ...(Object.fromEntries(functions) as Omit<PhoneKitApi, "on" | "off">),
    on(name, handler) {
      const set = handlers.get(name);
      if (!set) throw new TypeError(`PhoneKit.on: name must be one of ${[...handlers.keys()].join(", ")}`);
      if (typeof handler !== "function") throw new TypeError("PhoneKit.on: handler must be a function");
      set.add(handler);
    },
    off(name, handler) {
      handlers.get(name)?.delete(handler);
    },
  };
}

/** Drops absent parameters and rejects values that the protocol cannot carry. An empty note removes the note. */
function scalars(params: Params): Params {
  const entries = Object.entries(params).filter(([name, value]) => value != null && (value !== "" || name === "note"));
  for (const [name, value] of entries) {
    if (!["string", "number", "boolean"].includes(typeof value)) throw new Failure("parameter", `${name} (string, number)`);
  }
  return Object.fromEntries(entries);
}
