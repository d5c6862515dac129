// Forms and drop-down lists that work by keyboard and in a sandbox.
import { element, isComposing } from "../dom.js";
import { model, t } from "./model.js";

export interface Choice {
  id: string;
  label: string;
  /** Shown as the value, but not offered. */
  isHidden?: boolean;
}

/** Never submits the form, which a sandboxed frame may not do. Enter in a field presses the first button. */
export function onSubmit(id: string, action: () => void): void {
  const form = element<HTMLFormElement>(id);
  const buttons = [...form.querySelectorAll("button")];
  const submit = (button?: HTMLButtonElement): void => {
    if (button && !button.classList.contains("disabled") && form.reportValidity()) action();
  };
  for (const button of buttons) Object.assign(button, { type: "button", onclick: () => submit(button) });
  form.onsubmit = (event) => event.preventDefault();
  form.onkeydown = (event) => {
    if (event.key !== "Enter" || isComposing(event) || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    submit(buttons[0]);
  };
}

/** Arrow keys and letters change a closed list at once. Such a value is unconfirmed until Enter, or until the focus leaves. */
export function onChoice(id: string, action: (value: string) => void): void {
  const select = element<HTMLSelectElement>(id);
  let isInKeyEvent = false;
  const choose = (): void => {
    model.unconfirmed = "";
    action(select.value);
    model.changed();
  };
  const pressed = (event: KeyboardEvent): void => {
    isInKeyEvent = event.key !== "Enter" && event.key !== "Tab";
    setTimeout(() => (isInKeyEvent = false));
    if (event.key !== "Enter" || model.unconfirmed !== id) return;
    event.preventDefault();
    choose();
  };
  select.onkeydown = pressed;
  select.addEventListener("keypress", pressed);
  select.onchange = () => {
    if (!isInKeyEvent) return choose();
    model.unconfirmed = id;
    model.changed();
  };
  // Deferred, because rendering can cause the blur.
  select.onblur = () => queueMicrotask(() => model.unconfirmed === id && choose());
}

export function setOptions(id: string, choices: Choice[], selected = ""): void {
  const select = element<HTMLSelectElement>(id);
  const value = model.unconfirmed === id ? select.value : selected;
  const key = JSON.stringify(choices);
  // Replacing the options would close an open list.
  if (select.dataset.options !== key) {
    select.dataset.options = key;
    select.replaceChildren(...choices.map((choice) => Object.assign(new Option(choice.label, choice.id), { hidden: Boolean(choice.isHidden) })));
  }
  const known = choices.some((choice) => choice.id === value) ? value : "";
  if (select.value !== known) select.value = known;
  select.classList.toggle("unconfirmed", model.unconfirmed === id);
}

/** An earlier call can have a disposition that is no longer offered. */
export function setDispositions(id: string, offered: string[] = [], selected = ""): void {
  setOptions(id, [...new Set(["", ...offered, selected])].map((name) => ({ id: name, label: name || t("disposition") })), selected);
}
