//! Times the current hold in an agent's call, so that a reloaded page continues its timer.

use yunling_domain::Micros;
use yunling_domain::conversation::centre::{AgentEvent, PartyKind, PartyState, PartyView};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Customer,
    Consulted,
}

#[derive(Debug, Default)]
pub(super) struct HoldTimer {
    /// The side that is waiting, and since when.
    waiting: Option<(Side, Micros)>,
}

impl HoldTimer {
    /// A consultation continues the time of the customer's hold. A swap restarts it.
    pub(super) fn observe(&mut self, event: &AgentEvent, now: Micros) {
        let side = match event {
            AgentEvent::Hold(on) => on.then_some(Side::Customer),
            AgentEvent::Parties(parties) => waiting_side(parties),
            _ => return,
        };
        if side != self.waiting.map(|(side, _)| side) {
            self.waiting = side.map(|side| (side, now));
        }
    }

    /// Adds `heldSeconds` to the events that have it.
    pub(super) fn add_to(&self, name: &str, data: &mut serde_json::Value, now: Micros) {
        let waiting = match name {
            "hold" if data["isHeld"] == "0" => None,
            "hold" | "parties" => self.waiting,
            _ => return,
        };
        let held_ms = waiting.map_or(0, |(_, since)| now.ms_since(since).max(0));
        data["heldSeconds"] = (held_ms / 1_000).to_string().into();
    }
}

fn waiting_side(parties: &[PartyView]) -> Option<Side> {
    if !parties.iter().any(|party| party.is_with_customer) {
        return Some(Side::Customer);
    }
    let mut others = parties.iter().filter(|party| party.kind != PartyKind::Customer);
    others.any(|party| party.state == PartyState::Held).then_some(Side::Consulted)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parties(customer: PartyState, colleague: PartyState) -> AgentEvent {
        let is_with_customer = customer == PartyState::Talking;
        AgentEvent::Parties(vec![
            PartyView { kind: PartyKind::Customer, state: customer, is_with_customer },
            PartyView {
                kind: PartyKind::Agent("1002".into()),
                state: colleague,
                is_with_customer: false,
            },
        ])
    }

    #[test]
    fn the_timer_follows_the_party_who_waits() {
        use PartyState::{Held, Ringing, Talking};
        let (mut timer, mut now) = (HoldTimer::default(), Micros(0));
        for (event, ten_seconds_later) in [
            (AgentEvent::Hold(true), "10"),
            (parties(Held, Ringing), "20"),
            (parties(Held, Talking), "30"),
            (parties(Talking, Held), "10"),
            (AgentEvent::Mute(true), "20"),
            (parties(Held, Talking), "10"),
            (parties(Talking, Talking), "0"),
        ] {
            timer.observe(&event, now);
            now = now.plus_ms(10_000);
            let mut data = serde_json::json!({});
            timer.add_to("parties", &mut data, now);
            assert_eq!(data["heldSeconds"], ten_seconds_later, "{event:?}");
        }
    }
}
