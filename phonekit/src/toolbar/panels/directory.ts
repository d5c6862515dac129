// One searchable list serves calling, transferring, consulting and supervising.
import { element, show } from "../../dom.js";
import type { Directory } from "../../lists.js";
import type { AgentState } from "../../state.js";
import { confirmAction } from "../confirm.js";
import { Listbox } from "../listbox.js";
import { model, t } from "../model.js";
import { Query } from "../query.js";
import { invoke, isPending } from "../requests.js";
import { actions, targets, type Target } from "./targets.js";

const REFRESH_MS = 3000;
const search = element<HTMLInputElement>("target");
const talkingOnly = element<HTMLInputElement>("talkingOnly");
const query = new Query<Directory>("directory", REFRESH_MS);
const list = new Listbox<Target>("targets", search, enter);
let shownPanel = "";
let text = "";
let isLoading = false;
/** Enter was pressed before the results arrived. */
let isEnterWaiting = false;

const operation = (): string => (model.panel === "directory" ? "callOut" : model.panel);

function enter(): void {
  isEnterWaiting = isLoading;
  const button = element(model.panel === "supervise" ? "monitor" : "targetSubmit");
  if (!isLoading && !button.classList.contains("disabled")) act(button.id);
}

function act(button: string): void {
  if (!list.chosen) return;
  const { kind, value, label, colleague } = list.chosen;
  const { panel } = model;
  if (button === "targetSubmit") {
    const params = { [panel === "directory" ? "userNumber" : kind]: value, ifAvailable: "1" };
    return invoke(operation(), params, () => model.panel === panel && (model.panel = ""));
  }
  // The call that the list showed, which may end while the question is open.
  const conversationSid = button === "forceLogout" ? undefined : colleague?.conversationSid;
  const send = (): void => invoke(button, { agentNo: value, conversationSid }, () => query.refresh());
  if (button.startsWith("force")) confirmAction(`${label}\n${t(`ask.${button}`)}`, send);
  else send();
}

function searchChanged(): void {
  // An input method can produce full-width digits.
  text = search.value.replace(/[０-９＋]/g, (digit) => digit.normalize("NFKC")).trim();
  list.key = undefined;
  isEnterWaiting = false;
}

export function bindDirectory(): void {
  for (const name of ["input", "compositionend"]) {
    search.addEventListener(name, (event) => {
      if ((event as InputEvent).isComposing) return;
      searchChanged();
      model.changed();
    });
  }
  talkingOnly.onchange = () => model.changed();
  for (const button of element("targetActions").querySelectorAll("button")) button.onclick = () => act(button.id);
}

export function pollDirectory(): void {
  if (!element("targetForm").hidden) query.poll();
}

export function drawDirectory(state: AgentState): void {
  const { panel } = model;
  if (panel !== shownPanel) {
    shownPanel = panel;
    search.value = "";
    talkingOnly.checked = false;
    query.data = undefined;
    query.refresh();
    searchChanged();
  }
  if (element("targetForm").hidden) return;
  const directory = query.get({ q: text, activity: talkingOnly.checked ? "talking" : "" });
  isLoading = !directory && !query.error && Boolean(model.snapshot?.drafts);
  const rows = isLoading ? [] : targets(panel, text, directory, state, t);
  if (text) list.key ??= rows[0]?.key;
  list.draw(rows);
  const isCut = directory && (Number(directory.agentCount) > directory.agents.length || Number(directory.queueCount) > directory.queues.length);
  // Available agents come first, so a long list may lack the ones to supervise.
  element("talkingFilter").hidden = panel !== "supervise" || !(isCut || talkingOnly.checked);
  show("targetStatus", query.error || t(isLoading ? "loading" : rows.length === 0 ? "noMatch" : isCut ? "searchForMore" : ""));

  element("targetForm").dataset.name = panel;
  show("targetSubmit", t(operation()));
  for (const [id, applies] of Object.entries(actions(list.chosen, panel, state))) {
    const button = element(id);
    button.hidden = id === "pickup" ? !applies || panel !== "directory" : (id === "targetSubmit") === (panel === "supervise");
    if (!applies || isPending(operation())) button.classList.add("disabled");
  }
  if (isEnterWaiting && !isLoading) {
    isEnterWaiting = false;
    // The agent has not seen the list, so a partial match is not enough.
    if (list.chosen?.value === text) queueMicrotask(enter);
  }
}
