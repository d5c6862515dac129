//! Call routing during and after a media stream, and outbound calls that start in a flow.

use super::*;
use crate::Number;
use crate::centre::ivr::Reply;

/// A flow whose first step is a stream with `fields`.
fn rig(fields: Value) -> Rig {
    let mut stream =
        json!({"url": "wss://bot.test", "max_s": 60, "next": ["done", "echo"], "otherwise": "no"});
    stream.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let mut steps = json!({"start": {"stream": stream}});
    for (name, text) in [("done", "done"), ("no", "no"), ("echo", "{id}")] {
        steps[name] = json!({"hang_up": {"say": voice_prompt(text)}});
    }
    Rig::new(json!({"flows": {"f": {"steps": steps}}, "queues": {"q": {}}, "agents": {"a": {}}}))
}

fn streaming() -> Rig {
    let mut rig = rig(json!({}));
    rig.call("f");
    rig
}

impl Rig {
    fn hand_over(&mut self, body: &str) -> &mut Self {
        self.message("c0", |_| Message::StreamDone(Some(Reply::parse(body.as_bytes()).unwrap())))
    }

    fn break_stream(&mut self) -> &mut Self {
        self.message("c0", |_| Message::StreamDone(None))
    }

    fn join_stream(&mut self, otherwise: Option<&str>) -> &mut Self {
        self.message("c0", |_| Message::JoinStream {
            max_s: 60,
            otherwise: otherwise.map(destination_named),
        })
    }
}

#[test]
fn a_stream_holds_the_caller_until_it_chooses_a_step() {
    streaming().press("c0", "1").after(59).hears("c0=").hand_over("").hears("c0=done");
    streaming().hand_over(r#"{"next": "echo", "keep": {"id": 42}}"#).hears("c0=42");
}

#[test]
fn a_stream_hands_over_to_a_queue_with_data() {
    let mut rig = streaming();
    rig.hand_over(r#"{"to": {"queue": "q"}, "keep": {"id": 42}}"#).rings("a:0");
    assert_eq!(rig.calls[0].machine.variables().unwrap()["id"], "42");
    rig.answer("a").after(120).hears("c0=a, a=c0");
}

#[test]
fn a_failure_bad_choice_or_timeout_follows_otherwise() {
    streaming().break_stream().hears("c0=no");
    streaming().hand_over(r#"{"next": "start"}"#).hears("c0=no");
    streaming().hand_over(r#"{"to": {"queue": "missing"}}"#).hears("c0=no");
    streaming().after(60).emitted(Effect::StopStream).hears("c0=no");
}

#[test]
fn a_server_that_always_closes_cannot_loop_for_ever() {
    let mut rig = rig(json!({"next": ["start"]}));
    rig.call("f");
    for _ in 0..19 {
        rig.hand_over("");
    }
    rig.ended(2);
}

#[test]
fn a_listen_only_stream_has_no_time_limit() {
    let mut rig = rig(json!({"listen_only": true}));
    rig.call("f").after(61).hears("c0=").hand_over("").hears("c0=done");
}

#[test]
fn the_api_takes_a_caller_from_a_queue_or_an_agent() {
    let mut waiting = Rig::offered(json!({}));
    waiting.join_stream(None).rings("").hears("c0=").exits(0, &[Exit::Abandoned]);
    waiting.hand_over("").ended(2);

    let mut talking = Rig::talking(json!({}));
    talking.join_stream(Some("r")).hears("c0=").exits(0, &[Exit::Answered]);
    assert!(!talking.phone("a").is_live());
    talking.break_stream().hears("c0=overflow");
}

#[test]
fn an_outbound_call_starts_its_flow_at_the_answer() {
    let mut rig = rig(json!({}));
    let (id, customer) = (rig.next_id(), Number::parse_dialable(CUSTOMER).unwrap());
    rig.start(id, Origin::Flow { customer, flow: "f".into() }).rings("c0:0");
    rig.answer("c0").hand_over("").hears("c0=done").after(1).ended(4);
}

#[test]
fn a_call_that_reached_a_voice_agent_counts_as_connected() {
    streaming().bye("c0").ended(1);
    streaming().message("c0", |_| Message::StreamConnected).bye("c0").ended(3);
}
