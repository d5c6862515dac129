import type { CallHistory, Colleague, CustomerHistory, Directory, PastCall, PauseReason, QueueStatus } from "./lists.js";

export type Lang = "zh" | "en";
export type Flag = "0" | "1" | "";
/** 1: SIP phone. 2: PSTN phone. 3: WebPhone. */
export type PhoneType = "1" | "2" | "3";
type Scalar = string | number;

export interface Reply<Data = Record<string, string>> {
  /** `00000` on success. */
  statusCode: string;
  statusMsg: string;
  /** Empty on failure. */
  data: Partial<Data>;
}
export type Callback<Data = Record<string, string>> = (reply: Reply<Data>) => void;

export interface InitialParams {
  /** The server: an http(s) or ws(s) URL, or `host:port`. */
  url: string;
  appSid: string;
  agentNo: Scalar;
  pwd?: Scalar;
  /** A browser token minted with `agentNo`. Replaces `pwd`. */
  token?: string;
  encryptNumber?: boolean | "true" | "false";
  /** Defaults to the page's language, else `zh`. */
  lang?: Lang;
  /** Shows each `alert` in the tab's title and as a desktop notification. Defaults to true if the page has a toolbar. */
  alerts?: boolean;
  /** Makes the toolbar's shortcuts work in the whole page. */
  shortcuts?: boolean;
  onStatusEvent?: (event: StatusEvent) => void;
  onCallEvent?: (event: CallEvent) => void;
  onConnEvent?: (event: ConnEvent) => void;
}

export interface InitialData {
  phoneType: PhoneType | "";
  /** 0: signed out. 1: ready. 2: not ready. */
  workStatus: "0" | "1" | "2";
  pstnNumber: string;
  sipNumber: string;
  sipPwd: string;
  wsAddr: string;
  agentName: string;
  pauseCause: string;
  isSupervisor: Flag;
  /** Seconds since the current pause, readiness or wrap-up began. Older servers omit this and the next three. */
  statusSeconds?: string;
  /** Seconds of wrap-up left. */
  wrapUpSeconds?: string;
  /** The final `CallEvent` of the last call, as JSON text. */
  lastCall?: string;
  lastDisposition?: string;
  lastNote?: string;
  /** Seconds that `extendWrapUp` can still add. */
  extendableSeconds?: string;
  /** Empty if the account has none of its own. */
  pauseReasons?: PauseReason[];
}

export type ConnEvent = "connected" | "disconnected" | "connect_fail" | "auth_fail" | "auth_succ";

export interface StatusEvent {
  eventName: "login" | "logout" | "pause" | "ready" | "autoReady" | "completed";
  appSid: string;
  agentNo: string;
  workStatus: "ready" | "pause" | "";
  pauseCause: string;
  /** Seconds, when `pauseCause` is `wrapup`. */
  wrapupTime: string;
  /** Seconds that `extendWrapUp` can add, when `pauseCause` is `wrapup`. */
  extendableSeconds?: string;
  /** `forced` if a supervisor signed the agent out. */
  logoutCause?: "forced" | "";
  readyCause: string;
  timestamp: string;
  phoneType: PhoneType | "";
}

export interface CallEvent {
  eventName: "initiated" | "ringing" | "answered" | "completed" | "failed";
  appSid: string;
  agentNo: string;
  agentNumber: string;
  conversationSid: string;
  callSid: string;
  failedCause: "failed" | "no-answer" | "canceled" | "time-out" | "";
  /** On `failed`: `agent` if the agent's own phone failed, `other` if the called party did. */
  failedSide?: "agent" | "other" | "";
  /** On `failed`: what the carrier announced, if it was recognised. */
  announcement?: "switched_off" | "nonexistent" | "out_of_credit" | "busy" | "unreachable" | "call_reminder" | "restricted" | "voicemail" | "";
  /** On `failed`: the cause, in more detail than `failedCause`. More values may be added. */
  failReason?:
    | "busy" | "no_answer" | "declined" | "unallocated" | "switched_off" | "suspended" | "unreachable" | "signed_out"
    | "no_route" | "no_channel" | "blocked" | "no_audio" | "answered_elsewhere" | "cancelled" | "error" | "";
  /** `1` if a supervisor ended the call. */
  isForced?: Flag;
  completedCause: "time-limit" | "";
  /** 1: inbound. 2: back-end outbound. 3: dialled on the phone. 4: click-to-dial. */
  callType: "1" | "2" | "3" | "4";
  /** 1: to the customer. 2: to the agent. 3: transfer. 4: consulted. 5: consulting. */
  callSubtype: "1" | "2" | "3" | "4" | "5";
  callState: "idle" | "ringing" | "connected";
  /** With `encryptNumber`, an opaque token that `callOut` accepts. */
  userNumber: string;
  /** The number to display. Masked with `encryptNumber`. */
  userNumberShown: string;
  /** 1: landline. 2: mobile. */
  userNumberType: "1" | "2" | "";
  userArea: string;
  isBridged: Flag;
  coAgentNo: string;
  userData: string;
  timestamp: string;
  queue: string;
  /** The queue's display name, or else its name. Older servers omit it. */
  queueTitle?: string;
  /** The number that an inbound customer dialled. */
  dialledNumber?: string;
  /** The customer's total time in queues. Empty if the call was never queued. */
  waitSeconds?: string;
  isVip?: Flag;
  dispositions: string[];
  /** What the flow collected, as JSON text. */
  variables: string;
  isHeld: Flag;
  /** `0` if the call cannot be held or transferred: a click-to-dial, or a call to a colleague. */
  canControl: Flag;
  /** `1` when the event is repeated for a page that joins during the call. */
  isResumed: Flag;
  /** `1` once another node, or a restarted one, has taken the conversation over. */
  isRescued?: Flag;
  connectedSeconds: string;
}

export interface SuperviseEvent {
  mode: "monitor" | "whisper" | "barge";
  state: "ringing" | "connected" | "ended";
  coAgentNo: string;
  conversationSid: string;
}

/** Someone in the call other than this agent. */
export interface Party {
  kind: "customer" | "agent" | "number";
  agentNo?: string;
  agentName?: string;
  /** An outside number. The customer's is in the call event. */
  number?: string;
  /** `talking`: this agent and the party hear each other. */
  state: "ringing" | "talking" | "held";
  /** `1` if the customer hears the party. */
  isWithCustomer: Flag;
}

export interface WarningEvent {
  name: "network" | "media" | "microphone" | "registration" | "autoplay" | "eventsLost" | "noAudio" | "playback";
  message: string;
  /** `0` when the condition has cleared. */
  isActive: Flag;
}

/** A ringing call, an automatic pause or a forced sign-out. */
export interface AlertEvent {
  name: "incoming" | "paused" | "signedOut";
  title: string;
  message: string;
  /** `0` when the condition has cleared. */
  isActive: Flag;
}

export interface RecordEvent {
  conversationSid: string;
  /** The CDR, as `GET /api/v1/cdrs/{id}` returns it, without `recordingUrl`. */
  record: Record<string, unknown>;
  /** The call's entry in `history`. */
  call: PastCall;
}

export interface Events {
  call: CallEvent;
  status: StatusEvent;
  conn: ConnEvent;
  hold: { isHeld: Flag; heldSeconds?: string };
  mute: { isMuted: Flag };
  conference: { conversationSid: string };
  /** The other agent has left the conference, so this one controls the call. */
  control: { conversationSid: string };
  supervise: SuperviseEvent;
  /** Sent once a call has had a third party. `parties` is a list of `Party` as JSON text, the customer first. */
  parties: { conversationSid: string; parties: string; heldSeconds?: string };
  disposition: { conversationSid: string; disposition: string };
  note: { conversationSid: string; note: string };
  /** The wrap-up was extended. */
  wrapUp: { wrapUpSeconds: string; extendableSeconds: string };
  /** The whole conversation has ended and is stored. Not repeated after a reconnection. */
  record: RecordEvent;
  alert: AlertEvent;
  warning: WarningEvent;
}

export interface Device {
  id: string;
  label: string;
}
/** Device IDs. `""` selects the system default. */
export interface DeviceChoice {
  microphone: string;
  speaker: string;
}
export interface Devices extends DeviceChoice {
  microphones: Device[];
  speakers: Device[];
}

/** Also works as an event handler. */
type Action<Data = Record<string, string>> = (callback?: Callback<Data> | { preventDefault(): void }) => Promise<Reply<Data>>;
type Operation<Params, Data = Record<string, string>> = (params: Params, callback?: Callback<Data>) => Promise<Reply<Data>>;
/** Fails with 22012 unless `conversationSid` is the current call. It defaults to the call that the page knows of. */
type CallOperation<Params = object> = Operation<Params & { conversationSid?: string }>;
type CallAction = CallOperation & Action;
type Read<Params, Data> = Operation<Params, Data> & Action<Data>;
/** With `1`, a colleague who is paused is not rung. `data.errorCause` says why a target is unavailable. */
type IfAvailable = { ifAvailable?: Flag };

/** Each function calls its callback once, within 10 s, and resolves to the same reply. */
export interface PhoneKitApi {
  /** Connects and authenticates, replacing any earlier connection. */
  initial: Operation<InitialParams, InitialData>;
  init: Operation<InitialParams, InitialData>;
  /** Closes this page's sockets and audio. The agent stays signed in, and a caller hears silence. */
  destroy: Action;
  /** `workStatus` is 1 (ready, the default) or 2 (not ready). */
  login: Operation<{ phoneType: PhoneType | 1 | 2 | 3; workStatus?: "1" | "2" | 1 | 2 }>;
  logout: Action;
  ready: Action;
  pause: Action & Operation<{ pauseCause?: string; description?: string }>;
  callOut: Operation<{ userNumber: Scalar; userData?: Scalar } & IfAvailable, { conversationSid: string }>;
  answer: CallAction;
  /** Ends, rejects or cancels a call, or stops supervising. */
  hangup: CallAction;
  /** Connects the caller to a SIP phone that answered automatically. */
  bridge: CallAction;
  holdCall: CallAction;
  retrieveCall: CallAction;
  mute: CallAction;
  unmute: CallAction;
  transfer: CallOperation<({ agentNo: Scalar } & IfAvailable) | { number: Scalar } | { queue: string } | { flow: string }>;
  /** Takes the customer back while a transfer rings. */
  transferCancel: CallAction;
  consult: CallOperation<({ agentNo: Scalar } & IfAvailable) | { number: Scalar }>;
  /** Changes between the customer and the consulted party, and holds the other. */
  swap: CallAction;
  consultCancel: CallAction;
  consultComplete: CallAction;
  conference: CallAction;
  monitor: Operation<{ agentNo: Scalar }>;
  whisper: Operation<{ agentNo: Scalar }>;
  barge: Operation<{ agentNo: Scalar }>;
  sendDtmf: CallOperation<{ digits: Scalar }>;
  /** Records the outcome of `conversationSid`, or else of the latest answered call. */
  disposition: Operation<{ disposition: string; conversationSid?: string }>;
  /** Replaces the agent's note on a call: at most 1,000 characters, or `""` to remove it. */
  note: Operation<{ note: string; conversationSid?: string }>;
  /** `seconds` defaults to 30. */
  extendWrapUp: Action & Operation<{ seconds?: Scalar }>;
  endWrapUp: Action;
  /** Takes the call that rings a colleague, or else the one that has rung longest in the agent's queues. */
  pickup: Action & Operation<{ agentNo?: Scalar; conversationSid?: string }>;
  /** Adds a call's customer to a list. `vip` requires a supervisor. */
  listCaller: Operation<{ list: "vip" | "blocked"; conversationSid?: string; remark?: string }>;
  forceLogout: Operation<{ agentNo: Scalar }>;
  /** `conversationSid` is the other agent's call, from `directory`. */
  forceHangup: Operation<{ agentNo: Scalar; conversationSid?: string }>;
  /** `q` is part of a number or name. */
  directory: Read<{ q?: string; activity?: Colleague["activity"]; limit?: Scalar; offset?: Scalar }, Directory>;
  queueStatus: Action<QueueStatus>;
  history: Read<{ cursor?: string; limit?: Scalar; missed?: Flag }, CallHistory>;
  /** For the ringing, current or last call. */
  customerHistory: Read<{ conversationSid?: string }, CustomerHistory>;
  /** Rings the speaker, then measures the microphone for 3 s. `level` is its peak, from 0 to 100. */
  testSound: Action<{ level: string }>;
  /** Asks for permission to show desktop notifications. Call it from a click. */
  allowNotifications: Action;
  getDevices: Action<Devices>;
  setDevices: Operation<Partial<DeviceChoice>>;
  on<Name extends keyof Events>(name: Name, handler: (event: Events[Name]) => void): void;
  off<Name extends keyof Events>(name: Name, handler: (event: Events[Name]) => void): void;
}
