// Keeps the keyboard focus in the toolbar when the focused control disappears.
import { element, isVisible } from "../dom.js";

const SUCCESSORS: Record<string, string> = { holdCall: "retrieveCall", retrieveCall: "holdCall", mute: "unmute", unmute: "mute", extendWrapUp: "endWrapUp" };
/** Hang up is a call's last resort. */
const FALLBACKS = ["answer", "bridge", "consultCancel", "transferCancel", "retrieveCall", "holdCall", "mute", "unmute", "hangup", "disposition", "number", "login", "reconnect"];

/** The control that had the focus and has no successor yet, as while reconnecting. */
let orphan: Element | undefined;

export function keepingFocus(change: () => void): void {
  const focused = document.activeElement === document.body ? orphan : document.activeElement;
  const opener = focused?.closest("footer, section, #tools") && document.querySelector('button[aria-expanded="true"]');
  // Focusing a control would take the keyboard from the host page.
  const hasFocus = document.hasFocus();
  change();
  orphan = undefined;
  if (!hasFocus || !focused || isVisible(focused)) return;
  const successor = [opener?.id, opener?.closest("#tools") && "more", SUCCESSORS[focused.id], ...FALLBACKS].find((id) => id && isVisible(element(id)));
  if (successor) element(successor).focus();
  else orphan = focused;
}
