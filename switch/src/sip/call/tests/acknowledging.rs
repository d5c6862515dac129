//! The ACK for a 2xx is sent once the answer is stored, or after a short delay.

use super::*;

const ACK_DELAY: Duration = Duration::from_millis(200);

/// Returns an answered call whose ACK is held.
fn answered() -> Rig {
    let mut rig = Rig::dial(Transport::Udp);
    rig.call.timers.ack_delay = ACK_DELAY;
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!((rig.answer_count(), rig.count("ACK ")), (1, 0));
    rig
}

#[test]
fn the_ack_is_sent_once_on_the_first_trigger() {
    let cases: [(&str, fn(&mut Rig)); 6] = [
        ("the answer is stored", |rig| rig.call.acknowledge(&mut rig.out)),
        ("the ACK timer expires", |rig| rig.advance(200)),
        ("the peer repeats its answer", |rig| rig.respond("INVITE", 200, "", SDP)),
        ("we hang up", Rig::hang_up),
        ("the peer hangs up", |rig| rig.receive_request("BYE", 1, "", "")),
        ("the peer sends an in-dialog request", |rig| rig.receive_request("INFO", 1, "", "")),
    ];
    for (name, case) in cases {
        let mut rig = answered();
        rig.advance(199);
        assert_eq!(rig.count("ACK "), 0, "{name}");
        case(&mut rig);
        assert_eq!(rig.count("ACK "), 1, "{name}");
        rig.call.acknowledge(&mut rig.out);
        rig.advance(1_000);
        assert_eq!(rig.count("ACK "), 1, "{name}: again");
    }
}

#[test]
fn the_ack_is_sent_before_the_bye() {
    let mut rig = answered();
    rig.hang_up();
    let first = |prefix: &str| {
        rig.out.iter().position(|output| {
            matches!(output, Output::Send(sent) if sent.bytes.starts_with(prefix.as_bytes()))
        })
    };
    assert!(first("ACK ").unwrap() < first("BYE ").unwrap());
}

#[test]
fn an_unusable_answer_is_acknowledged_at_once() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.call.timers.ack_delay = ACK_DELAY;
    rig.respond("INVITE", 200, "", "");
    assert_eq!((rig.answer_count(), rig.count("ACK "), rig.count("BYE ")), (0, 1, 1));
}
