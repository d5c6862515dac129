//! Where the customer of a live contact-centre or click-to-call conversation is.

use yunling_domain::centre::Routing;

use super::leg::Leg;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallPosition {
    /// `dialing`, `ivr`, `waiting`, `ringing` or `talking`.
    pub stage: &'static str,
    /// The queue's display name.
    pub queue: Option<String>,
    /// The display names of the agents who have the call, or else of those being rung.
    pub agents: Vec<String>,
}

impl CallPosition {
    /// Returns `None` for a notification. `is_waiting` means that a queue visit is open.
    pub(super) fn new(legs: &[Leg], is_waiting: bool, routing: &Routing) -> Option<Self> {
        let first = legs.first()?;
        if first.role.is_none() {
            // A click-to-call talks only once its callee has answered.
            let stage = match legs.get(1).unwrap_or(first).state {
                "answered" if legs.len() > 1 => "talking",
                "ringing" => "ringing",
                _ => "dialing",
            };
            return (first.party == "caller").then_some(Self {
                stage,
                queue: None,
                agents: Vec::new(),
            });
        }
        let live_as = |role: &str| -> Vec<&Leg> {
            let has_role = |leg: &&Leg| leg.role.as_deref() == Some(role);
            legs.iter().filter(has_role).filter(|leg| leg.state != "ended").collect()
        };
        let (mut handlers, offered) = (live_as("handler"), live_as("offered"));
        let customer = legs.iter().find(|leg| leg.role.as_deref() == Some("customer"));
        // An agent who calls a colleague, a queue or a flow takes the customer's place.
        let customer = customer.or_else(|| (!handlers.is_empty()).then(|| handlers.remove(0)));
        let is_customer_up = customer.is_some_and(|leg| leg.answered_at.is_some());
        let stage = if is_customer_up && !handlers.is_empty() {
            "talking"
        } else if is_waiting {
            "waiting"
        } else if !offered.is_empty() || customer.is_some_and(|leg| leg.state == "ringing") {
            "ringing"
        } else if is_customer_up {
            "ivr"
        } else {
            "dialing"
        };
        let agents = if handlers.is_empty() { offered } else { handlers };
        let agents = agents.into_iter().filter_map(|leg| leg.agent.as_deref());
        let queue = customer.and_then(|leg| leg.queue.as_deref());
        Some(Self {
            stage,
            queue: queue.map(|queue| routing.queue_label(queue).to_owned()),
            agents: agents.map(|agent| routing.agent_label(agent)).collect(),
        })
    }
}
