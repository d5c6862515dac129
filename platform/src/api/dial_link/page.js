// Shows the progress of the call that dial.js places from a link's page.

/** @type {(zh: string, en: string) => string} */
const t = (zh, en) => (document.documentElement.lang === "zh" ? zh : en);

/** @type {[RegExp, string][]} The states of a call in progress, whether streamed or polled. */
const PROGRESS = [
  [/^(calling|waiting|calling_caller|(dialling|ringing) 0)$/, t("正在呼叫您的电话…", "Calling your phone…")],
  [/^(calling_callee|answered 0|(dialling|ringing) 1)$/, t("正在呼叫对方…", "Calling the other party…")],
  [/^(connected|adding|under_way|ending|(dialling|ringing|answered) \d+)$/, t("通话中", "In a call")],
];

const button = /** @type {HTMLButtonElement} */ (document.querySelector("button"));
const statusLine = /** @type {HTMLElement} */ (document.querySelector("[role=status]"));

/** @type {Record<number, string>} */
const errorTitles = JSON.parse(document.getElementById("errors")?.textContent ?? "{}");

/** @type {(state: string, code?: string) => string} */
function describeEnd(state, code) {
  if (state === "ended") return button.dataset.text ?? t("通话已结束", "The call has ended");
  if (state === "failed") return t("无法连接服务器，请重试。", "Cannot reach the server. Try again.");
  return t("未能呼叫：", "The call was not placed: ") + (errorTitles[Number(code)] ?? state);
}

button.addEventListener("yunling", (event) => {
  const { state, code } = /** @type {CustomEvent<{ state: string, code?: string }>} */ (event).detail;
  const progress = PROGRESS.find(([states]) => states.test(state))?.[1];
  statusLine.textContent = progress ?? describeEnd(state, code);
  button.textContent = progress ? t("挂断", "Hang up") : t("再次呼叫", "Call again");
  button.classList.toggle("in-call", Boolean(progress));
});

// The second half of a double click, or a held key, would undo the first press.
button.addEventListener("click", (event) => event.detail > 1 && event.stopPropagation());
button.addEventListener("keydown", (event) => event.repeat && event.preventDefault());
