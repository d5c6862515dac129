//! Calls whose node dies. Checkpoints pass through JSON, and the ACD starts empty.

use std::collections::BTreeSet;

use super::*;
use crate::Fault;
use crate::centre::acd::Acd;
use crate::centre::caller_list::CallerList;
use crate::conversation::{
    CallStatus, Checkpoint, LegOutcome, Restore, RestoredLeg, RestoredState,
};
use crate::records::call_cause::CallCause;

const SILENCE_MS: i64 = 7_000;

impl Rig {
    pub(super) fn crash(&mut self, is_rescue_on: bool) -> &mut Self {
        self.is_lagging = false;
        self.flush();
        let checkpoints = self.checkpoints();
        self.crash_with(checkpoints, is_rescue_on)
    }

    fn checkpoints(&self) -> Vec<Option<Checkpoint>> {
        let all: Vec<_> = self.calls.iter().map(|call| call.machine.checkpoint()).collect();
        serde_json::from_value(json!(all)).unwrap()
    }

    fn crash_with(
        &mut self,
        checkpoints: Vec<Option<Checkpoint>>,
        is_rescue_on: bool,
    ) -> &mut Self {
        let interrupted_at = self.now;
        self.now = self.now.plus_ms(SILENCE_MS);
        self.restart_acd();
        self.acd.suspend_offers(true);
        // The last caller's re-INVITE is answered first.
        for (call, checkpoint) in checkpoints.into_iter().enumerate().rev() {
            let Some(checkpoint) = checkpoint else { continue };
            let legs = self.stored_legs(call, interrupted_at);
            self.restore(call, Restore { checkpoint, legs, interrupted_at }, is_rescue_on);
        }
        self.acd.suspend_offers(false);
        self.flush();
        self
    }

    fn restart_acd(&mut self) {
        let agents = self.acd.agents();
        self.acd = Acd::default();
        self.acd.configure(&self.routing, self.now);
        self.to_dial.clear();
        for view in agents {
            self.acd.restore(&view.agent.number, view.sign_in, view.calls_today);
            self.acd.set_sip_registered(&view.agent.number, true);
            self.acd.set_page_attached(&view.agent.number, true, self.now);
        }
    }

    fn stored_legs(&self, call: usize, at: Micros) -> Vec<RestoredLeg> {
        let state = &self.calls[call];
        let legs = self.phones.iter().filter(|phone| phone.call == call).map(|phone| {
            let ended = state.machine.leg_outcome(phone.party);
            let info = state.outputs.iter().rev().find_map(|output| match output {
                Output::Centre(effect) => match &**effect {
                    Effect::NewLeg { party, info, .. } | Effect::LegChanged(party, info) => {
                        (*party == phone.party).then(|| info.clone())
                    }
                    _ => None,
                },
                _ => None,
            });
            RestoredLeg {
                state: ended.as_ref().map_or(RestoredState::Interrupted, |_| RestoredState::Ended),
                outcome: ended.unwrap_or(interrupted_outcome(phone.party, phone.was_answered, at)),
                info,
            }
        });
        legs.collect()
    }

    fn restore(&mut self, call: usize, mut restore: Restore, is_rescue_on: bool) {
        let id = self.calls[call].id.clone();
        self.create(id.clone(), Origin::Inbound(None));
        let machine = self.calls.pop().unwrap().machine;
        let call_back =
            self.calls[call].queue_visits.values().find(|visit| visit.exit == Some(Exit::CallBack));
        restore.catch_up(call_back.map(|visit| visit.entered_at.plus_ms(visit.wait_ms)));
        let kept = machine.parties_to_resume(&restore, self.now).unwrap_or_default();
        let mut agents = BTreeSet::new();
        for phone in self.phones.iter_mut().filter(|phone| phone.call == call && phone.is_live()) {
            (phone.playing, phone.audio_sources) = (None, Vec::new());
            agents.extend(phone.agent.clone());
            if is_rescue_on && kept.contains(&phone.party) {
                restore.legs[usize::from(phone.party.0)].state = RestoredState::Up;
            } else {
                phone.status = CallStatus::Completed;
            }
        }
        for agent in agents {
            self.acd.request(&id, AcdRequest::Occupy(agent), self.now);
        }
        let state = &mut self.calls[call];
        (state.machine, state.is_recording, state.is_queued) = (machine, false, false);
        state.timers.clear();
        self.input(call, Input::Restore(restore.into()));
    }
}

pub(in crate::conversation) fn interrupted_outcome(
    party: Party,
    is_answered: bool,
    at: Micros,
) -> LegOutcome {
    LegOutcome {
        party,
        started_at: at,
        ring_at: None,
        answered_at: is_answered.then_some(at),
        ended_at: at,
        cause: if is_answered { CallCause::Completed } else { CallCause::Failed },
        fault: Fault::Platform,
        termination: Termination::new(EndKind::LocalBye),
        attempts: 1,
        hung_up: Some(HangUpReason::PlatformFault),
        crossed_answer: false,
    }
}

#[test]
fn waiting_callers_keep_their_order_and_their_wait() {
    let mut rig = Rig::queue(json!({"music": "tune", "max_waiting": 3}), json!({"a": {}}));
    rig.op("a", "pause").call("q").after(1).call("q").after(1).call("q").after(1);
    rig.crash(true).hears("c0=tune, c1=tune, c2=tune");
    assert_eq!(rig.acd.queues(rig.now)[0].longest_wait_ms, 3_000 + SILENCE_MS);
    for call in 0..3 {
        rig.op("a", "ready").after(1).rings(&format!("a:{call}")).answer("a").bye("a");
        rig.exits(call, &[Exit::Answered]);
    }
}

#[test]
fn maximum_wait_counts_from_before_the_crash() {
    let mut rig = Rig::queue(json!({"max_wait_s": 20}), json!({}));
    rig.call("q").after(10).crash(true).after(2).exits(0, &[]);
    rig.after(1).exits(0, &[Exit::TimedOut]);
}

#[test]
fn talking_or_held_customer_returns_to_the_same_agent() {
    for is_held in [false, true] {
        let mut rig = Rig::talking(json!({"wrap_up_s": 30}));
        rig.op("b", "pause").call("q").after(4);
        if is_held {
            rig.op("a", "holdCall").received("a", "Hold(true)");
        }
        rig.after(6).crash(true).hears("c0=Apology, a=ended").rings("");
        rig.after(1).rings("a:0").answer("a").hears("c0=a, a=c0");
        rig.received("a", "completed/2 up/2");
        assert!(rig.calls[0].is_recording);
        rig.after(5).bye("c0").ended(3).exits(0, &[Exit::Answered]);
        let visit = &rig.calls[0].queue_visits[&0];
        let expected = if is_held { (9_000, 6_000) } else { (15_000, 0) };
        assert_eq!((visit.talk_ms, visit.hold_ms), expected);
        assert_eq!(rig.acd.agent("a").unwrap().calls_today, 1);
    }
}

#[test]
fn customer_whose_agent_is_lost_goes_ahead_of_vips_in_a_full_queue() {
    for is_reachable in [true, false] {
        let mut rig = Rig::talking(json!({"max_waiting": 1}));
        rig.screening.list = Some(CallerList::Vip);
        rig.op("b", "pause").call("q").crash(true);
        rig.acd.set_sip_registered("a", is_reachable);
        match is_reachable {
            true => rig.after(1).reject("a", 486),
            false => rig.after(2).hears("c0=RingbackTone").after(11),
        };
        rig.op("b", "ready").rings("b:0").answer("b").hears("c0=b").exits(0, &[Exit::Answered]);
    }
}

#[test]
fn agent_is_rung_once_their_phone_is_back_even_after_a_second_crash() {
    let mut rig = Rig::talking(json!({}));
    rig.op("b", "pause").call("q").crash(true).crash(true).hears("c0=Apology");
    rig.acd.set_sip_registered("a", false);
    rig.after(5).rings("").acd.set_sip_registered("a", true);
    rig.after(1).rings("a:0").crash(true).after(1).rings("a:0").answer("a").hears("c0=a");
}

#[test]
fn consultation_is_dropped_and_an_outside_number_is_dialled_again() {
    let mut rig = Rig::talking(json!({}));
    rig.op("a", "consult agentNo=b").answer("b").events.clear();
    rig.crash(true).received("b", "completed/4").received("a", "completed/5 completed/2");
    rig.after(1).rings("a:0").answer("a").hears("c0=a, b=ended");
    rig.op("a", "transfer number=13800100002").answer("outside");
    rig.crash(true).after(1).rings("outside:0").answer("outside").hears("c0=outside");
}

#[test]
fn customer_whom_an_agent_dialled_is_rescued_but_a_colleague_is_not() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}, "b": {}, "s": {}}));
    rig.keypad("a", CUSTOMER).answer("c0").keypad("b", "s").answer("s");
    rig.crash(true).after(1).rings("a:0").answer("a").hears("c0=a, b=ended, s=ended");
}

#[test]
fn flow_restarts_its_step_with_its_variables() {
    let collect = |name: &str, next: &str| {
        json!({"collect": {
            "say": voice_prompt(name), "keep_as": name, "min_digits": 2, "max_digits": 2,
            "next": next, "otherwise": "end",
        }})
    };
    let mut rig = Rig::new(json!({"flows": {"f": {"steps": {
        "start": collect("id", "pin"), "pin": collect("pin", "end"),
        "end": {"hang_up": {"say": voice_prompt("bye")}},
    }}}}));
    rig.call("f").press("c0", "421").crash(true).hears("c0=pin").press("c0", "78").hears("c0=bye");
    let variables = rig.calls[0].machine.variables().unwrap();
    assert_eq!([&variables["id"], &variables["pin"], &variables["caller"]], ["42", "78", CUSTOMER]);
}

#[test]
fn call_that_is_not_rescued_keeps_its_talk_time_and_ends_its_agents_calls() {
    let mut rig = Rig::talking(json!({"wrap_up_s": 30}));
    rig.call("q").after(6).events.clear();
    rig.crash(false).ended(4).received("b", "failed/2:failed").exits(1, &[Exit::Abandoned]);
    assert_eq!(rig.has_activity("a", Activity::WrapUp).last_events["a"].1.name, "completed");
    assert_eq!(rig.calls[0].queue_visits[&0].talk_ms, 6_000);
}

#[test]
fn agent_who_was_rung_after_the_checkpoint_gets_a_last_event() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    let checkpoints = rig.op("a", "pause").call("q").checkpoints();
    rig.op("a", "ready").rings("a:0").events.clear();
    rig.crash_with(checkpoints, true).received("a", "failed/2:failed");
    // The phone may still have the dead call.
    rig.after(31).rings("").after(2).rings("a:0");
}

#[test]
fn answer_or_call_back_after_the_checkpoint_still_counts() {
    let queue = json!({"call_back": {"after_s": 0, "say": voice_prompt("offer"), "key": "1"}});
    for is_rescue_on in [true, false] {
        let mut rig = Rig::queue(queue.clone(), json!({"a": {}}));
        let checkpoints = rig.call("q").call("q").after(2).checkpoints();
        rig.answer("a").press("c1", "1").events.clear();
        rig.crash_with(checkpoints, is_rescue_on).received("a", "completed/2");
        rig.exits(0, &[Exit::Answered]).exits(1, &[Exit::CallBack]);
        rig.hears(if is_rescue_on { "c0=Apology, c1=ended" } else { "c0=ended, c1=ended" });
    }
}

#[test]
fn suspended_acd_keeps_its_callers_and_then_resumes() {
    let mut rig = Rig::queue(json!({"music": "tune"}), json!({"a": {}}));
    rig.acd.suspend_offers(true);
    rig.call("q").add_outbound_customer().after(30).rings("").hears("c0=tune").received("a", "");
    rig.acd.suspend_offers(false);
    rig.after(1).rings("a:0");
}
