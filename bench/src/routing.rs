//! Times the ACD's routing decisions, without I/O.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, from_value, json};
use yunling_domain::centre::acd::{
    Acd, AcdEvent, AcdRequest, Effect, QueueTicket, Release, SignIn,
};
use yunling_domain::centre::{self, Name, PhoneType, Strategy};
use yunling_domain::{ApplicationId, ConversationId, Micros};

use crate::control;
use crate::latency::Latencies;

const QUEUE: &str = "support";
const APPLICATION: &str = "11111111111111111111111111111111";
const STRATEGIES: [Strategy; 5] = [
    Strategy::LongestIdle,
    Strategy::RoundRobin,
    Strategy::FewestCalls,
    Strategy::BestSkilled,
    Strategy::RingAll,
];

/// Arguments of `routing`. It prints `routed` and exits.
#[derive(clap::Args)]
pub(crate) struct Routing {
    /// Agents in the queue
    #[arg(long)]
    agents: u32,
    /// Waiting callers
    #[arg(long)]
    callers: usize,
    /// Decisions to time for each strategy and scenario
    #[arg(long)]
    decisions: u32,
}

impl Routing {
    pub(crate) fn run(self) -> Result<()> {
        let mut strategies = Vec::new();
        for strategy in STRATEGIES {
            let (busy, free) = (self.time_all_busy(strategy)?, self.time_all_free(strategy)?);
            strategies.push(json!({ "strategy": strategy, "all_busy": busy, "all_free": free }));
        }
        control::emit(&json!({ "at": "routed", "strategies": strategies }));
        Ok(())
    }

    /// An agent finishes a call and gets the next caller.
    fn time_all_busy(&self, strategy: Strategy) -> Result<Value> {
        let mut centre = Centre::new(strategy, self.agents)?;
        for _ in 0..self.agents {
            centre.enqueue("product");
            centre.answer()?;
        }
        self.time(centre, "product", |centre| {
            let elapsed = centre.hang_up()?;
            centre.answer()?;
            centre.enqueue("product");
            Ok(elapsed)
        })
    }

    /// No agent has the skill that the waiting callers need, so a new caller is found behind all
    /// of them, and the strategy ranks every agent.
    fn time_all_free(&self, strategy: Strategy) -> Result<Value> {
        self.time(Centre::new(strategy, self.agents)?, "rare", |centre| {
            let elapsed = centre.enqueue("product");
            centre.answer()?;
            centre.hang_up()?;
            Ok(elapsed)
        })
    }

    fn time(
        &self,
        mut centre: Centre,
        waiting_skill: &str,
        decide: fn(&mut Centre) -> Result<Duration>,
    ) -> Result<Value> {
        for _ in 0..self.callers {
            centre.enqueue(waiting_skill);
        }
        let mut latencies = Latencies::default();
        for _ in 0..self.decisions {
            latencies.add(decide(&mut centre)?);
        }
        let waiting = centre.acd.queues(centre.now)[0].waiting;
        ensure!(waiting == self.callers, "{waiting} of {} callers are waiting", self.callers);
        Ok(latencies.summary())
    }
}

#[derive(Default)]
struct Centre {
    acd: Acd,
    now: Micros,
    offer: Option<(ConversationId, Vec<Name>)>,
    talking: VecDeque<(ConversationId, Name)>,
}

impl Centre {
    fn new(strategy: Strategy, agents: u32) -> Result<Self> {
        let mut routing = centre::Routing::default();
        let queue = json!({ "name": QUEUE, "strategy": strategy });
        routing.queues.insert(QUEUE.into(), from_value(queue)?);
        for index in 0..agents {
            let number = (1_000 + index).to_string();
            let skills = json!({ "product": 1 + index % 10 });
            let agent = json!({ "number": number, "queues": { QUEUE: 1 }, "skills": skills });
            routing.agents.insert(number.into(), from_value(agent)?);
        }
        let (mut centre, routing) = (Self::default(), Arc::new(routing));
        centre.acd.configure(&routing, centre.now);
        for number in routing.agents.keys() {
            let application = ApplicationId::new(APPLICATION);
            let sign_in = SignIn {
                application,
                phone: PhoneType::Browser,
                pause: None,
                auto_paused_at: None,
            };
            centre.acd.restore(number, Some(sign_in), 0);
            centre.acd.set_page_attached(number, true, centre.now);
        }
        Ok(centre)
    }

    /// Times one request. Each step advances the clock by a second, which outlasts the delay of an
    /// offer.
    fn step(&mut self, id: &ConversationId, request: AcdRequest) -> Duration {
        self.now = self.now.plus_ms(1_000);
        let started = Instant::now();
        self.acd.request(id, request, self.now);
        let effects = self.acd.evaluate(self.now);
        let elapsed = started.elapsed();
        for effect in effects {
            if let Effect::Notify(id, AcdEvent::Offer { decision, .. }) = effect {
                self.offer = Some((id, decision.agents));
            }
        }
        elapsed
    }

    fn enqueue(&mut self, skill: &str) -> Duration {
        let mut ticket = QueueTicket::new(QUEUE.into(), ApplicationId::new(APPLICATION), self.now);
        ticket.skills.insert(skill.into(), 1);
        self.step(
            &ConversationId::new(format!("CV{:030}", self.now.0)),
            AcdRequest::Enqueue(ticket),
        )
    }

    fn answer(&mut self) -> Result<()> {
        let (id, mut agents) = self.offer.take().context("the ACD made no offer")?;
        let agent = agents.pop().context("the offer has no agent")?;
        self.acd.request(&id, AcdRequest::Leave { is_answered: true }, self.now);
        self.acd.request(&id, AcdRequest::Bridged(Arc::clone(&agent)), self.now);
        for other in agents {
            self.acd.request(&id, AcdRequest::Release(other, Release::Withdrawn), self.now);
        }
        self.talking.push_back((id, agent));
        Ok(())
    }

    fn hang_up(&mut self) -> Result<Duration> {
        let (id, agent) = self.talking.pop_front().context("no call is in progress")?;
        let elapsed =
            self.step(&id, AcdRequest::Release(agent, Release::Talked { queue_visit: None }));
        self.step(&id, AcdRequest::Ended);
        Ok(elapsed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_timed_step_routes_a_call() -> Result<()> {
        let routing = Routing { agents: 4, callers: 3, decisions: 10 };
        for strategy in STRATEGIES {
            assert_eq!(routing.time_all_busy(strategy)?["count"], 10);
            assert_eq!(routing.time_all_free(strategy)?["count"], 10);
        }
        Ok(())
    }
}
