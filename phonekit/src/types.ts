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
  dispositions: string[];
  /** What the flow collected, as JSON text. */
  variables: string;
  isHeld: Flag;
  /** `0` if the call cannot be held or transferred: a click-to-dial, or a call to a colleague. */
  canControl: Flag;
  /** `1` when the event is repeated for a page that joins during the call. */
  isResumed: Flag;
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

export interface Events {
  call: CallEvent;
  status: StatusEvent;
  conn: ConnEvent;
  hold: { isHeld: Flag };
  mute: { isMuted: Flag };
  conference: { conversationSid: string };
  /** The other agent has left the conference, so this one controls the call. */
  control: { conversationSid: string };
  supervise: SuperviseEvent;
  /** Sent once a call has had a third party. `parties` is a list of `Party` as JSON text, the customer first. */
  parties: { conversationSid: string; parties: string };
  disposition: { conversationSid: string; disposition: string };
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
  callOut: Operation<{ userNumber: Scalar; userData?: Scalar }, { conversationSid: string }>;
  answer: CallAction;
  /** Ends, rejects or cancels a call, or stops supervising. */
  hangup: CallAction;
  /** Connects the caller to a SIP phone that answered automatically. */
  bridge: CallAction;
  holdCall: CallAction;
  retrieveCall: CallAction;
  mute: CallAction;
  unmute: CallAction;
  transfer: CallOperation<{ agentNo: Scalar } | { number: Scalar } | { queue: string } | { flow: string }>;
  consult: CallOperation<{ agentNo: Scalar } | { number: Scalar }>;
  consultCancel: CallAction;
  consultComplete: CallAction;
  conference: CallAction;
  monitor: Operation<{ agentNo: Scalar }>;
  whisper: Operation<{ agentNo: Scalar }>;
  barge: Operation<{ agentNo: Scalar }>;
  sendDtmf: CallOperation<{ digits: Scalar }>;
  /** Records the outcome of `conversationSid`, or else of the latest answered call. */
  disposition: Operation<{ disposition: string; conversationSid?: string }>;
  getDevices: Action<Devices>;
  setDevices: Operation<Partial<DeviceChoice>>;
  on<Name extends keyof Events>(name: Name, handler: (event: Events[Name]) => void): void;
  off<Name extends keyof Events>(name: Name, handler: (event: Events[Name]) => void): void;
}
