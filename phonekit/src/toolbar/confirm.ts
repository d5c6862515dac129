// Asks before an action that affects someone else. A sandboxed frame may not call `window.confirm`.
import { element, show } from "../dom.js";
import { model } from "./model.js";

let opener: HTMLElement | undefined;

export function confirmAction(question: string, action: () => void): void {
  opener = document.activeElement as HTMLElement;
  show("question", question);
  element("confirmation").hidden = false;
  element("cancel").onclick = closeConfirmation;
  element("confirm").onclick = () => closeConfirmation() && action();
  model.changed();
  element("cancel").focus();
}

/** Returns whether a question was open. */
export function closeConfirmation(): boolean {
  const dialog = element("confirmation");
  if (dialog.hidden) return false;
  if (document.hasFocus() && dialog.contains(document.activeElement)) opener?.focus();
  dialog.hidden = true;
  return true;
}
