import type { Lang, Reply } from "./types.js";

export const SUCCESS = "00000";

const FAILURES = {
  notInitialized: ["90001", "请先调用 PhoneKit.initial", "Call PhoneKit.initial first"],
  parameter: ["90002", "参数缺失或无效", "A parameter is missing or invalid"],
  unreachable: ["90003", "无法连接服务器", "Cannot connect to the server"],
  disconnected: ["90004", "与服务器的连接已断开", "Not connected to the server"],
  timeout: ["90005", "请求超时", "The request timed out"],
  unsupported: ["90006", "网页电话需要支持 WebRTC 的浏览器，且页面须通过 https 或 localhost 访问", "WebPhone needs WebRTC and an https or localhost page"],
  microphoneDenied: ["90007", "未获得麦克风权限，请在浏览器中允许后重试", "Allow microphone access in the browser, then try again"],
  microphoneUnavailable: ["90008", "未找到麦克风，或麦克风被占用", "The microphone is missing or in use"],
  registration: ["90009", "网页电话注册失败", "WebPhone could not register"],
  notRinging: ["90010", "来电已接听或已结束", "The call is no longer ringing"],
  overloaded: ["90011", "等待响应的请求过多", "Too many requests are pending"],
  browser: ["90012", "浏览器无法完成此操作", "The browser could not complete the operation"],
  repeated: ["90013", "已忽略重复点击", "A repeated click was ignored"],
  inCall: ["90014", "通话期间无法测试声音", "Sound cannot be tested during a call"],
} as const;

export const WARNINGS = {
  network: { zh: "网络质量差，通话可能断续", en: "Poor network quality. Audio may break up" },
  media: { zh: "语音中断，正在恢复", en: "Audio was interrupted. Reconnecting" },
  microphone: { zh: "麦克风不可用，请检查设备和权限", en: "Microphone unavailable. Check the device and permission" },
  noAudio: { zh: "语音无法连通服务器，请检查网络或防火墙", en: "Audio cannot reach the server. Check the network or firewall" },
  playback: { zh: "无法播放声音，请检查扬声器", en: "Sound cannot be played. Check the speaker" },
  registration: { zh: "网页电话未注册，正在重试", en: "WebPhone is not registered. Retrying" },
  autoplay: { zh: "浏览器已阻止播放声音，请点击页面", en: "The browser blocked sound. Click the page to enable it" },
  eventsLost: { zh: "连接已恢复，断线期间的事件可能丢失", en: "Reconnected. Some events may have been missed" },
};

/** A failure detected in the browser. `message` holds the detail, if any. */
export class Failure extends Error {
  constructor(readonly kind: keyof typeof FAILURES, detail = "") {
    super(detail);
  }
}

export function success(data: object = {}): Reply<object> {
  return { statusCode: SUCCESS, statusMsg: "success", data };
}

export function failureReply(error: unknown, lang: Lang): Reply<object> {
  const { kind, message } = error instanceof Failure ? error : new Failure("browser", String(error));
  const [statusCode, zh, en] = FAILURES[kind];
  return { statusCode, statusMsg: { zh, en }[lang] + (message && `: ${message}`), data: {} };
}

/** Rejects with `failure` unless `work` settles within `ms`. */
export function within<T>(ms: number, work: Promise<T>, failure = new Failure("timeout")): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(failure), ms);
    void work.then(resolve, reject).then(() => clearTimeout(timer));
  });
}
