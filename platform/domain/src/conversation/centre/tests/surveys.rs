//! The satisfaction survey.

use super::*;
use crate::records::survey::SurveyObject;

/// `q` has the survey `f`, in which key 2 leads back to `q`. `s` serves `r`, which has none.
fn centre(phone: &str) -> Rig {
    let keys = json!({"1": "good", "2": "bad"});
    let question = json!([{"type": "phrase", "content": "question"}]);
    Rig::new(json!({
        "queues": {"q": {"survey": "f"}, "r": {}},
        "agents": {"a": {"phone": phone}, "b": {}, "s": {"queues": {"r": 1}}},
        "flows": {"f": {"steps": {
            "start": {"menu": {"say": question, "keys": keys, "otherwise": "end"}},
            "good": {"rate": {"score": 5, "label": "满意", "next": "end"}},
            "bad": {"rate": {"score": 1, "next": "complain"}},
            "complain": {"queue": {"queue": "q"}},
            "end": {"hang_up": {"say": voice_prompt("thanks")}},
        }}},
    }))
}

fn talking() -> Rig {
    let mut rig = centre("sip");
    rig.call("q").answer("a");
    rig
}

impl Rig {
    /// Asserts the status, score, label, agent and queue of call 0's survey.
    #[track_caller]
    fn surveyed(&mut self, expected: &str) -> &mut Self {
        let survey = self.calls[0].machine.survey();
        let SurveyObject { status, score, label, agent_no, queue } =
            survey.as_deref().map(SurveyObject::from).unwrap_or_default();
        let mut fields = vec![status, score, label, agent_no, queue];
        fields.retain(|field| !field.is_empty());
        assert_eq!(fields.join(" "), expected);
        self
    }

    fn survey_s(&self) -> i64 {
        self.calls[0].machine.survey().unwrap().excluded_s(self.now)
    }
}

#[test]
fn the_agent_is_free_at_once_and_a_hang_up_after_the_key_keeps_the_score() {
    for phone in ["sip", "pstn", "browser"] {
        let mut rig = centre(phone);
        rig.call("q").answer("a").after(10).bye("a");
        rig.hears("c0=question, a=ended").has_activity("a", Activity::Ready);
        assert!(!rig.calls[0].is_recording);
        rig.after(3).press("c0", "1").hears("c0=thanks").bye("c0");
        rig.ended(4).surveyed("rated 5 满意 a q");
        assert_eq!((rig.calls[0].queue_visits[&0].talk_ms, rig.survey_s()), (10_000, 3));
    }
}

#[test]
fn no_input_differs_from_not_offered() {
    talking().op("a", "hangup").after(60).ended(4).surveyed("no_input a q");
    talking().bye("a").press("c0", "9").bye("c0").ended(4).surveyed("no_input a q");
    talking().bye("c0").ended(3).surveyed("not_offered a q");
    talking().lose_media("a").ended(4).surveyed("not_offered a q");
}

#[test]
fn other_queues_unanswered_calls_and_internal_callers_have_no_survey() {
    centre("sip").call("r").answer("s").bye("s").ended(4).surveyed("");
    talking().op("a", "transfer queue=r").answer("s").bye("s").ended(4).surveyed("");
    centre("sip").call("q").bye("c0").surveyed("");
    centre("sip").keypad("s", "q").answer("a").bye("a").hears("s=ended").surveyed("");
    centre("sip").keypad("s", "f").press("s", "1").surveyed("");
    talking().second_line("a", "f").press("line", "1").surveyed("not_offered a q");
}

#[test]
fn the_last_agent_of_a_transfer_or_conference_is_rated() {
    let mut rig = talking();
    rig.op("a", "transfer agentNo=b").answer("b").hears("c0=b");
    rig.bye("b").hears("c0=question").surveyed("no_input b q");
    for (first, last) in [("a", "b"), ("b", "a")] {
        let mut rig = talking();
        rig.op("a", "consult agentNo=b").answer("b").op("a", "conference");
        rig.bye(first).hears(&format!("c0={last}"));
        rig.bye(last).hears("c0=question").surveyed(&format!("no_input {last} q"));
    }
}

#[test]
fn a_held_customer_and_one_whom_the_queue_dialled_are_asked() {
    talking().op("a", "holdCall").op("a", "hangup").hears("c0=question");
    let mut rig = centre("sip");
    rig.add_outbound_customer().answer("c0").answer("a").bye("a").hears("c0=question");
}

#[test]
fn a_survey_that_leads_to_another_agent_is_not_repeated() {
    for (leaver, bye_type) in [("b", 4), ("c0", 3)] {
        let mut rig = talking();
        rig.after(1).bye("a").after(2).press("c0", "2").answer("b").after(30);
        rig.bye(leaver).ended(bye_type).surveyed("rated 1 a q");
        assert_eq!(rig.survey_s(), 2);
    }
}

#[test]
fn a_direct_call_can_be_transferred_to_a_survey() {
    let mut rig = centre("sip");
    rig.call("a").answer("a").op("a", "transfer flow=f").surveyed("no_input a");
    rig.press("c0", "1").surveyed("rated 5 满意 a");
    centre("sip").call("f").press("c0", "1").surveyed("rated 5 满意");
}
