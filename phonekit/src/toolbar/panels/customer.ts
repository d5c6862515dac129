// What is known about the customer: the call's details, colleagues' notes and earlier calls.
import { create, element, setChildren } from "../../dom.js";
import type { AgentNote, CustomerHistory } from "../../lists.js";
import { isRecord, parseJson } from "../../protocol.js";
import type { AgentState } from "../../state.js";
import type { CallEvent } from "../../types.js";
import { agentLabel, dateTime, join } from "../format.js";
import { isTall } from "../layout.js";
import { model, t } from "../model.js";
import { Query } from "../query.js";
import { callFacts, pastOutcome, type Line } from "../view.js";

export const customerQuery = new Query<CustomerHistory>("customerHistory");

const hasText = ({ note, disposition }: AgentNote): boolean => Boolean(note || disposition);
const ofColleagues = (notes: AgentNote[] = []): AgentNote[] => notes.filter((note) => hasText(note) && note.agentNo !== model.snapshot?.agentNo);
const noteLine = (note: AgentNote): HTMLElement => create("p", "note", create("b", "", join(agentLabel(note), note.disposition)), " ", note.note);

/** The latest note on the customer, or else the latest call, for the footer. */
export function customerLine({ call, lastCall }: AgentState): Line | undefined {
  const history = customerQuery.get({ conversationSid: (call ?? lastCall)?.conversationSid });
  if (!call || !history) return undefined;
  const handover = ofColleagues(history.notes).pop();
  if (handover) return { text: join(agentLabel(handover), handover.disposition, handover.note) };
  const past = history.calls.find(({ notes }) => notes.some(({ note }) => note)) ?? history.calls[0];
  if (!past) return undefined;
  const notes = join(...past.notes.flatMap(({ disposition, note }) => [disposition, note]));
  return { text: join(dateTime(past.startTime), notes || pastOutcome(past, t)) };
}

/** In a frame of the published size, showing the flow's variables and the user data is left to the CRM. */
function details(call: CallEvent): string[] {
  const facts = join(call.userArea, callFacts(call, t));
  if (!isTall()) return [facts];
  const variables = parseJson(call.variables);
  const collected = Object.entries(isRecord(variables) ? variables : {}).map(([name, value]) => `${name}: ${value}`);
  return [facts, join(...collected), call.userData && `${t("userData")}: ${call.userData}`];
}

/** `call` is absent for a call from the history, of which only the `notes` are known. */
export function drawCustomer(call: CallEvent | undefined, notes?: AgentNote[]): void {
  const history = call && customerQuery.data;
  const missing = customerQuery.error ? "earlierCallsUnknown" : "loading";
  const status = t(!history ? missing : history.calls.length > 0 ? "earlierCalls" : "noEarlierCalls");
  setChildren(element("customer"), [
    ...(call ? details(call) : []).filter(Boolean).map((text) => create("p", "soft", text)),
    ...ofColleagues(history?.notes ?? notes).map(noteLine),
    ...(call ? [create("p", "caption", status)] : []),
    ...(history?.calls ?? []).map((past) => {
      const summary = create("p", "soft", join(dateTime(past.startTime), pastOutcome(past, t), past.queueTitle, past.agents));
      return create("div", "past", summary, ...past.notes.filter(hasText).map(noteLine));
    }),
  ]);
}
