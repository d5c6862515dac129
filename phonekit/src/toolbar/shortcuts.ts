import { isComposing } from "../dom.js";

/**
 * Alt and a key press the first of these buttons that applies. The keys avoid Ctrl and Shift, which switch
 * input methods, Alt+A (WeChat's screenshot), and the browser's Alt+D, Alt+E and Alt+F.
 */
export const SHORTCUTS = new Map([
  ["1", ["answer", "bridge"]],
  ["2", ["holdCall", "retrieveCall"]],
  ["3", ["mute", "unmute"]],
  ["4", ["transfer", "consultComplete"]],
  ["5", ["consult", "consultCancel", "transferCancel"]],
  ["6", ["swap"]],
  ["0", ["hangup"]],
  ["N", ["notes"]],
  ["K", ["directory"]],
  ["L", ["history"]],
  ["R", ["endWrapUp"]],
]);

/** `handle` returns whether it used the key. */
export function onShortcut(handle: (key: string) => boolean): void {
  window.addEventListener("keydown", (event) => {
    if (!event.altKey || event.ctrlKey || event.shiftKey || event.metaKey || event.repeat || isComposing(event)) return;
    // `key` depends on the layout and the input method.
    const key = event.code.replace(/^(Digit|Key)/, "");
    if (SHORTCUTS.has(key) && handle(key)) event.preventDefault();
  });
}
