// What all parts of the toolbar frame share. Each panel holds its own data.
import type { Snapshot } from "./messages.js";
import { translate } from "./text.js";

const NOTICE_MS = 8000;

interface Model {
  snapshot?: Snapshot;
  /** The ID of the button whose panel is open, or `""`. */
  panel: string;
  notice?: { text: string; tone: "error" | "success" };
  digits: string;
  /** The ID of the list whose value was changed with the keyboard and is not confirmed yet, or `""`. */
  unconfirmed: string;
  /** Draws the frame. */
  changed(): void;
}

export const model: Model = { panel: "", digits: "", unconfirmed: "", changed: () => undefined };
let noticeTimer: ReturnType<typeof setTimeout> | undefined;

export const t = (key: string): string => translate(document.documentElement.lang === "en" ? "en" : "zh", key);

export function showNotice(text: string, tone: "error" | "success" = "error"): void {
  model.notice = { text, tone };
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => {
    model.notice = undefined;
    model.changed();
  }, NOTICE_MS);
}
