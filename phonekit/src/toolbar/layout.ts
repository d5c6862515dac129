// Where panels open: beside the bar, over it in a narrow frame, or below it in a tall one.
import { element, isVisible } from "../dom.js";
import { model } from "./model.js";

const WIDE_PX = 700;
const TALL_PX = 400;
/** The bar's width is not the frame's, and older browsers have no container queries. */
const BAR_WIDTHS = [1040, 880, 720, 520, 460, 360];
/** The section that each button opens. The keypad and the menu open in the footer. */
const SECTIONS: Record<string, string> = {
  notes: "notesPanel", history: "historyPanel", queues: "queuesPanel", devices: "devicesPanel",
  directory: "targetForm", transfer: "targetForm", consult: "targetForm", supervise: "targetForm",
};

export const isTall = (): boolean => innerHeight >= TALL_PX;

/** A tall frame is never empty, and a wide one has the notes beside another panel. */
function openSections(): (string | undefined)[] {
  const chosen = SECTIONS[model.panel];
  if (!isTall() || !model.snapshot?.state || !model.snapshot.drafts) return [chosen];
  if (innerWidth < WIDE_PX) return [chosen ?? "notesPanel"];
  return ["notesPanel", chosen && chosen !== "notesPanel" ? chosen : "historyPanel"];
}

export function drawLayout(): void {
  const open = openSections();
  for (const section of document.querySelectorAll("section")) {
    section.hidden = !open.includes(section.id);
    section.classList.toggle("closable", section.id === SECTIONS[model.panel] && !(isTall() && section.id === "notesPanel"));
  }
  document.body.dataset.layout = isTall() ? "below" : !open[0] ? "" : innerWidth < WIDE_PX ? "over" : "beside";
  document.body.classList.toggle("menu", model.panel === "more");
  const width = element("bar").offsetWidth;
  for (const limit of BAR_WIDTHS) document.body.classList.toggle(`max${limit}`, width <= limit);
}

export function openPanel(panel: string): void {
  model.panel = panel;
  model.unconfirmed = "";
  model.notice = undefined;
  model.changed();
  const section = SECTIONS[panel];
  const selectors = section ? [`#${section} [data-focus]`, `#${section} button`] : panel === "more" ? ["#tools button"] : [];
  selectors.flatMap((selector) => [...document.querySelectorAll<HTMLElement>(selector)]).find(isVisible)?.focus();
}
