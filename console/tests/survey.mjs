import { changeResource } from "./shift.mjs";

/** Gives a queue a survey in which key 1 scores 5, 非常满意. */
export async function addSurvey(world, queue) {
  const say = (content) => [{ type: "phrase", content }];
  const steps = {
    question: { menu: { say: say("survey-menu"), keys: { 1: "best" }, otherwise: "thanks" } },
    best: { rate: { score: 5, label: "非常满意", next: "thanks" } },
    thanks: { hang_up: { say: say("survey-thanks") } },
  };
  await world.api("/api/v1/flows/survey", { method: "PUT", body: { name: "survey", start: "question", steps } });
  await changeResource(world, `queues/${queue}`, { survey: "survey" });
}
