// The note editor. Its text always belongs to the call that it shows, and every request names that call.
import { element, isComposing, show } from "../../dom.js";
import type { PastCall } from "../../lists.js";
import type { AgentState } from "../../state.js";
import type { CallEvent } from "../../types.js";
import { confirmAction } from "../confirm.js";
import { dateTime, join } from "../format.js";
import { onChoice, setDispositions } from "../forms.js";
import { openPanel } from "../layout.js";
import { model, showNotice, t } from "../model.js";
import { explain, invoke, isPending, request } from "../requests.js";
import { drawCustomer } from "./customer.js";

type Subject = Pick<PastCall, "conversationSid" | "userNumberShown"> & Partial<PastCall> & Pick<CallEvent, "isVip">;

/** An agent who has just entered the editor is about to write. */
const STARTING_MS = 10_000;
const editor = element<HTMLTextAreaElement>("noteText");
let shown: Subject | undefined;
/** A call that stays in the editor although it is not the latest. */
let pinned: Subject | undefined;
/** The agent has typed since the last attempt to save. */
let isEdited = false;
let enteredAt = 0;

const hasFocus = (): boolean => document.hasFocus() && element("noteForm").contains(document.activeElement);
const hasDraft = (): boolean => model.snapshot?.drafts?.[shown?.conversationSid ?? ""] !== undefined;

function latest({ call, lastCall, note, lastNote, disposition, lastDisposition }: AgentState): Subject | undefined {
  if (call) return { ...call, note, disposition };
  return lastCall && { ...lastCall, note: lastNote, disposition: lastDisposition };
}

function save(): void {
  if (!shown) return;
  const { conversationSid, userNumberShown } = shown;
  const change = { conversationSid, note: editor.value };
  isEdited = false;
  enteredAt = 0;
  request("note", change, (data, reply) => (data ? noteChanged(change) : showNotice(join(t("saveFailed"), userNumberShown, explain(reply)))));
}

export function saveNow(): void {
  model.notice = undefined;
  if (isEdited || hasDraft()) save();
  model.changed();
}

export function noteChanged(change: Partial<PastCall>): void {
  if (pinned && pinned.conversationSid === change.conversationSid) pinned = { ...pinned, ...change };
}

export function editNote(call: PastCall): void {
  pinned = call;
  openPanel("notes");
}

export function showLatestCall(): void {
  pinned = undefined;
}

/** A new call does not take the editor from an agent who is in the middle of a note. Returns whether that is so. */
export function keepEditing(): boolean {
  pinned = hasFocus() && (isEdited || hasDraft() || Date.now() - enteredAt < STARTING_MS) ? shown : undefined;
  return Boolean(pinned);
}

export function bindNotes(): void {
  editor.onfocus = () => (enteredAt = Date.now());
  editor.oninput = () => {
    isEdited = true;
    request("draft", { conversationSid: shown?.conversationSid, note: editor.value });
  };
  editor.onkeydown = (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey) && !isComposing(event)) saveNow();
  };
  element("noteForm").addEventListener("focusout", ({ relatedTarget }) => {
    if (isEdited && !element("noteForm").contains(relatedTarget as Node | null)) save();
  });
  element("saveNote").onclick = saveNow;
  element("discardNote").onclick = () => {
    isEdited = false;
    request("draft", { conversationSid: shown?.conversationSid });
  };
  element("latestCall").onclick = () => {
    showLatestCall();
    openPanel("notes");
  };
  onChoice("noteDisposition", (disposition) => disposition && invoke("disposition", { disposition, conversationSid: shown?.conversationSid }));
  for (const list of ["vip", "blocked"]) {
    element(list).onclick = () => {
      const { conversationSid, userNumberShown } = shown ?? {};
      const question = t(model.snapshot?.state?.isSupervisor ? `ask.${list}` : "ask.blockedForDay");
      const listed = (): void => showNotice(join(userNumberShown, t(`listed.${list}`)), "success");
      confirmAction(`${userNumberShown}\n${question}`, () => invoke("listCaller", { list, conversationSid }, listed));
    };
  }
}

export function drawNotes(state: AgentState): void {
  const isClosed = element("notesPanel").hidden;
  const current = latest(state);
  if (isClosed) pinned = undefined;
  const next = pinned && pinned.conversationSid !== current?.conversationSid ? pinned : current;
  const isAnother = next?.conversationSid !== shown?.conversationSid;
  if (isEdited && (isAnother || isClosed)) save();
  if (isAnother && model.unconfirmed === "noteDisposition") model.unconfirmed = "";
  shown = next;

  const drafts = model.snapshot?.drafts ?? {};
  const text = drafts[shown?.conversationSid ?? ""] ?? shown?.note ?? "";
  // While a request is pending, the host's copy is behind the editor.
  if (editor.value !== text && (isAnother || !(isPending("draft") || isPending("note")))) editor.value = text;
  element("notes").classList.toggle("unsaved", (current?.conversationSid ?? "") in drafts);
  element("history").classList.toggle("unsaved", Object.keys(drafts).some((sid) => sid !== current?.conversationSid));

  const isEarlier = shown?.conversationSid !== current?.conversationSid;
  const when = isEarlier ? dateTime(shown?.startTime) || t("earlierCall") : t(state.call ? "currentCall" : "lastCall");
  show("noteSubject", shown ? join(shown.userNumberShown || t("withheld"), when) : t("notes"));
  show("noteStatus", t(hasDraft() ? "unsaved" : shown?.note ? "saved" : ""));
  show("noteLength", editor.value.length > editor.maxLength * 0.8 ? `${editor.value.length}/${editor.maxLength}` : "");
  element("notesPanel").classList.toggle("earlier", isEarlier);
  const canList = shown?.userNumber && shown.isInternal !== "1";
  const parts = {
    noteForm: shown, noCall: !shown, latestCall: isEarlier && current, noteDisposition: shown?.dispositions?.length,
    blocked: canList && (state.isSupervisor || shown?.isVip !== "1"), vip: canList && state.isSupervisor && shown?.isVip !== "1",
  };
  for (const [id, isShown] of Object.entries(parts)) element(id).hidden = !isShown;
  if (!hasDraft()) element("discardNote").classList.add("disabled");
  setDispositions("noteDisposition", shown?.dispositions, shown?.disposition);
  drawCustomer(isEarlier ? undefined : (state.call ?? state.lastCall), shown?.notes);
}
