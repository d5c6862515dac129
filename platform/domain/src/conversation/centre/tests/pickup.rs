//! Pickup and feature codes.

use super::*;
use crate::centre::acd::Pickup;

const NOTHING: Result<(), Refused> = Err(Refused::TargetUnavailable);

impl Rig {
    pub(super) fn pick_up(&mut self, pickup: &Pickup) -> Result<(), Refused> {
        for id in self.acd.pickup_candidates(pickup)? {
            let call = self.calls.iter().position(|call| call.id == id).unwrap();
            self.input(call, Input::Centre(Message::Pickup(pickup.clone()).into()));
            if self.replies.pop() == Some(Ok(())) {
                return Ok(());
            }
        }
        NOTHING
    }

    /// Dials the pickup code, followed by `colleague`, which may be empty.
    pub(super) fn try_pickup_code(&mut self, picker: &str, colleague: &str) -> Result<(), Refused> {
        let colleague = (!colleague.is_empty()).then(|| colleague.into());
        self.pick_up(&Pickup { picker: picker.into(), colleague, is_dialled_from_phone: true })
    }

    #[track_caller]
    fn pickup_code(&mut self, picker: &str, colleague: &str) -> &mut Self {
        assert_eq!(self.try_pickup_code(picker, colleague), Ok(()));
        self
    }
}

#[test]
fn a_queue_call_goes_to_the_picker_and_the_colleague_stays_ready() {
    let mut rig = Rig::offered(json!({"music": "music", "wrap_up_s": 9}));
    rig.pickup_code("s", "a").rings("").hears("c0=music, s=PickedUp, a=ended");
    rig.after(1).hears("c0=s, s=c0").received("s", "up/2").received("b", "");
    rig.received("a", "initiated/2 failed/2:canceled").has_activity("a", Activity::Ready);
    assert_eq!(rig.phone("a").hung_up, Some(HangUpReason::AnsweredElsewhere));
    rig.after(5).bye("c0").exits(0, &[Exit::Answered]).has_activity("s", Activity::WrapUp);
    let visit = &rig.calls[0].queue_visits[&0];
    assert_eq!((visit.agent.as_deref(), &*visit.agent_times[0].agent), (Some("s"), "s"));
    assert_eq!(["a", "s"].map(|agent| rig.acd.agent(agent).unwrap().calls_today), [0, 1]);
}

#[test]
fn direct_internal_transferred_and_consulted_calls_can_be_picked_up() {
    let office = || Rig::queue(json!({}), json!({"a": {}, "b": {}, "s": {}}));
    office().call("a").pickup_code("s", "a").after(1).hears("c0=s, s=c0, a=ended");
    office().keypad("b", "a").pickup_code("s", "a").after(1).hears("b=s, s=b, a=ended");

    let mut rig = Rig::talking(json!({}));
    rig.refer("a", Some(CallControl::Transfer(destination_named("b")))).pickup_code("s", "b");
    rig.hears("c0=s, s=c0, a=ended, b=ended").received("s", "up/3");
    rig.emitted(Effect::ReferResult(Party(1), 200));

    let mut rig = Rig::talking(json!({}));
    rig.op("a", "consult agentNo=b").pickup_code("s", "b").hears("c0=HoldMusic, a=s, s=a");
    rig.op("a", "consultComplete").hears("c0=s, s=c0");
}

#[test]
fn without_a_colleague_the_oldest_call_of_the_pickers_queues_is_taken() {
    let other_queue = json!({"queues": {"r": 1}});
    let mut rig =
        Rig::queue(json!({}), json!({"a": {}, "b": {}, "p": {}, "s": {}, "x": other_queue}));
    rig.op("p", "pause").op("s", "logout").call("r").after(1);
    assert_eq!(rig.try_pickup_code("p", ""), NOTHING);
    rig.call("q").after(1).call("q").pickup_code("p", "").pickup_code("s", "");
    rig.after(1).hears("c1=p, c2=s").rings("x:0").bye("c1").bye("c2");
    rig.has_activity("p", Activity::Paused).has_activity("s", Activity::SignedOff);
}

#[test]
fn a_race_has_one_winner() {
    let mut rig = Rig::offered(json!({}));
    rig.is_lagging = true;
    rig.pickup_code("s", "a").answer("a");
    for colleague in ["a", "s", ""] {
        assert_eq!(rig.try_pickup_code("b", colleague), NOTHING, "{colleague}");
    }
    rig.is_lagging = false;
    rig.after(2).hears("c0=s, a=ended").received("b", "");

    let mut rig = Rig::offered(json!({"agent_hears": voice_prompt("sales")}));
    assert_eq!(rig.answer("a").try_pickup_code("s", "a"), NOTHING);
    rig.after(1).hears("c0=a");

    Rig::offered(json!({"strategy": "ring_all"})).op("s", "pickup agentNo=b").rings("s:0");
}

#[test]
fn the_operation_calls_the_pickers_own_phone() {
    for (picker, is_automatic) in [
        (json!({"phone": "browser"}), true),
        (json!({"auto_answer": true}), true),
        (json!({}), false),
        (json!({"phone": "pstn"}), false),
    ] {
        let mut rig = Rig::queue(json!({}), json!({"a": {}, "s": picker}));
        rig.call("q").op("s", "pickup agentNo=a").rings("s:0");
        let target = &rig.phone("s").target;
        assert_eq!(matches!(target, Target::Phone { auto_answer: true, .. }), is_automatic);
        rig.answer("s").after(60).hears("c0=s, s=c0").received("s", "up/2");
    }
}

#[test]
fn a_caller_whose_picker_hangs_up_at_once_keeps_waiting() {
    let mut rig = Rig::offered(json!({"music": "music"}));
    rig.pickup_code("s", "a").bye("s").hears("c0=music").rings("b:0").exits(0, &[]);
}

#[test]
fn a_refused_pickup_changes_nothing() {
    let agents = json!({"a": {}, "b": {}, "s": {}, "x": {"applications": ["other"]}});
    let mut rig = Rig::queue(json!({}), agents);
    rig.call("q").op("b", &format!("callOut userNumber={OUTSIDE}"));
    for (picker, colleague) in [("x", "a"), ("s", "b"), ("s", "s"), ("s", "x"), ("s", "unknown")] {
        assert_eq!(rig.try_pickup_code(picker, colleague), NOTHING, "{picker} {colleague}");
    }
    assert_eq!(rig.try_pickup_code("b", "a"), Err(Refused::InCall));
    rig.acd.set_sip_registered("s", false);
    assert_eq!(rig.try_op("s", "pickup"), Err(Refused::NoPhone));
    assert_eq!(rig.op("s", "logout").try_op("s", "pickup"), Err(Refused::SignedOff));
    rig.rings("a:0 b:1").received("x", "");
}

#[test]
fn a_phone_is_not_rung_while_it_calls_a_code() {
    let mut rig = Rig::queue(json!({}), json!({"a": {}}));
    rig.op("a", "logout").call("q");
    assert_eq!([(); 3].map(|()| rig.acd.start_code_call("a")), [true, true, false]);
    rig.acd.end_code_call("a", rig.now);
    rig.op("a", "login").after(2).rings("").has_activity("a", Activity::Ready);
    rig.acd.end_code_call("a", rig.now);
    rig.after(1).rings("a:0");
}

#[test]
fn a_desk_phone_stays_signed_in_for_a_shift_without_a_page() {
    let mut rig = Rig::queue(json!({}), json!({"a": {"phone": "browser"}}));
    rig.acd.set_page_attached("a", false, rig.now);
    rig.op("a", "login phoneType=1").after(60).set_time("2026-09-29T02:00").after(60);
    rig.received("a", "login").call("q").rings("a:0");
}
