//! Blocked and VIP callers.

use super::*;
use crate::centre::caller_list::CallerList;

impl Rig {
    fn vip_call(&mut self, to: &str) -> &mut Self {
        self.screening.list = Some(CallerList::Vip);
        self.call(to)
    }
}

#[test]
fn a_blocked_caller_is_never_answered_or_routed() {
    for to in ["q", "a"] {
        let mut rig = Rig::queue(json!({}), json!({"a": {}}));
        rig.screening.refusal = Some(HangUpReason::Blocked);
        rig.call(to).rings("").exits(0, &[]);
        assert_eq!(rig.phones[0].hung_up, Some(HangUpReason::Blocked));
        let answer = Output::Centre(Box::new(Effect::Answer(Party::FIRST)));
        assert!(!rig.calls[0].outputs.contains(&answer));
    }
}

#[test]
fn vips_go_first_in_their_own_order_and_positions_follow() {
    let position = json!({"say": voice_prompt("{position}"), "after_s": 5});
    let mut rig = Rig::queue(json!({"announcements": [position]}), json!({"a": {}}));
    rig.op("a", "pause").call("q").vip_call("q").vip_call("q").after(5).hears("c0=3, c1=1, c2=2");
    rig.op("a", "ready").rings("a:1");
}

#[test]
fn a_vip_goes_first_among_queues_of_equal_priority() {
    for (priority, expected) in [(5, "a:1"), (6, "a:0")] {
        let agents = json!({"a": {"queues": {"q": 1, "r": 1}}});
        let mut rig = Rig::queue(json!({"priority": priority}), agents);
        rig.op("a", "pause").call("q").after(9).vip_call("r").op("a", "ready").rings(expected);
    }
}

#[test]
fn a_vip_goes_first_after_overflow_and_transfer() {
    for is_transferred in [false, true] {
        let queue = json!({"max_wait_s": 5, "when_late": {"queue": "r"}});
        let mut rig = Rig::queue(queue, json!({"a": {}, "b": {"queues": {"r": 1}}}));
        rig.op("b", "pause").call("r").after(60).vip_call("q");
        if is_transferred {
            rig.answer("a").op("a", "transfer queue=r");
        }
        rig.after(6).op("b", "ready").rings("b:1");
    }
}

#[test]
fn a_vips_call_back_goes_first() {
    let queue = json!({"call_back": {"after_s": 0, "say": voice_prompt("offer"), "key": "1"}});
    let mut rig = Rig::queue(queue, json!({"a": {}}));
    rig.op("a", "pause").call("q").after(9).vip_call("q").press("c1", "1").after(5);
    rig.op("a", "ready").rings("c2:2").answer("c2").rings("a:2");
}

#[test]
fn a_flow_branches_on_the_list_and_cannot_outrank_a_vip() {
    let steps = json!({
        "start": {"choose": {"by": "caller_list", "cases": {"vip": "greet"}, "otherwise": "urgent"}},
        "greet": {"play": {"say": voice_prompt("dear"), "next": "wait"}},
        "wait": {"queue": {"queue": "q", "priority": 1}},
        "urgent": {"queue": {"queue": "q", "priority": 10}},
    });
    let mut rig = Rig::new(
        json!({"flows": {"f": {"steps": steps}}, "queues": {"q": {}}, "agents": {"a": {}}}),
    );
    rig.op("a", "pause").call("f").vip_call("f").hears("c0=RingbackTone, c1=dear");
    rig.after(3).op("a", "ready").rings("a:1");
}
