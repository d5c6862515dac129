// Stops a repeated click or key from pressing the button that has replaced its target.
import { isVisible } from "../dom.js";

const SETTLE_MS = 400;
/** Buttons that have just appeared, moved or changed their meaning. */
const settling = new Map<HTMLButtonElement, ReturnType<typeof setTimeout>>();
let shownCall: string | undefined;

/** Repeating a key of the keypad is normal. */
const isKey = (button: Element): boolean => button.parentElement?.id === "keys";

/** Opening a panel or a page of a list affects no call. */
const isHarmless = (button: Element): boolean => isKey(button) || button.matches("nav button, .close, #newer, #older");

function identity(button: HTMLButtonElement): string {
  if (!isVisible(button)) return "";
  const call = button.dataset.op && shownCall;
  return [Math.round(button.getBoundingClientRect().x), button.dataset.label, call].join();
}

function mark(button: HTMLButtonElement): void {
  button.setAttribute("aria-disabled", String(settling.has(button) || button.classList.contains("disabled")));
}

/** Runs `change`, then briefly disables the buttons that it affected. `call` is the conversation that it shows. */
export function guarding(call: string | undefined, change: () => void): void {
  const before = new Map([...document.querySelectorAll("button")].map((button) => [button, identity(button)]));
  shownCall = call;
  change();
  for (const [button, previous] of before) {
    if (!isHarmless(button) && identity(button) !== previous) {
      clearTimeout(settling.get(button));
      settling.set(button, setTimeout(() => {
        settling.delete(button);
        mark(button);
      }, SETTLE_MS));
    }
    mark(button);
  }
}

export function ignoreRepeats(): void {
  const ignore = (event: Event): void => {
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  window.addEventListener("keydown", (event) => event.repeat && event.key === "Enter" && ignore(event), true);
  window.addEventListener("click", (event) => {
    const button = (event.target as Element).closest("button");
    // `detail` follows the system's double-click time, which can exceed SETTLE_MS.
    if (button && (button.getAttribute("aria-disabled") === "true" || (event.detail > 1 && !isKey(button)))) ignore(event);
  }, true);
}
