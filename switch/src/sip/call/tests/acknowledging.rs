//! The ACK for a 2xx is sent once the answer is stored, or after a short delay.

use super::*;

const ACK_DELAY: Duration = Duration::from_millis(200);

/// Returns an answered call whose ACK is held.
fn answered() -> Line {
    let mut line = Line::dial(Transport::Udp);
    line.call.timers.ack_delay = ACK_DELAY;
    line.respond("INVITE", 200, "", SDP);
    assert_eq!((line.answers(), line.count("ACK ")), (1, 0));
    line
}

#[test]
fn the_ack_is_sent_once_on_the_first_trigger() {
    let cases: [(&str, fn(&mut Line)); 6] = [
        ("the answer is stored", |line| line.call.acknowledge(&mut line.out)),
        ("nobody says so", |line| line.advance(200)),
        ("the peer repeats its answer", |line| line.respond("INVITE", 200, "", SDP)),
        ("we hang up", Line::hang_up),
        ("the peer hangs up", |line| line.receive_request("BYE", 1, "", "")),
        ("the peer goes on", |line| line.receive_request("INFO", 1, "", "")),
    ];
    for (name, case) in cases {
        let mut line = answered();
        line.advance(199);
        assert_eq!(line.count("ACK "), 0, "{name}");
        case(&mut line);
        assert_eq!(line.count("ACK "), 1, "{name}");
        line.call.acknowledge(&mut line.out);
        line.advance(1_000);
        assert_eq!(line.count("ACK "), 1, "{name}: again");
    }
}

#[test]
fn no_bye_goes_before_its_ack() {
    let mut line = answered();
    line.hang_up();
    let first = |prefix: &str| {
        line.out.iter().position(|output| {
            matches!(output, Output::Send(sent) if sent.bytes.starts_with(prefix.as_bytes()))
        })
    };
    assert!(first("ACK ").unwrap() < first("BYE ").unwrap());
}

#[test]
fn an_unusable_answer_is_acknowledged_at_once() {
    let mut line = Line::dial(Transport::Udp);
    line.call.timers.ack_delay = ACK_DELAY;
    line.respond("INVITE", 200, "", "");
    assert_eq!((line.answers(), line.count("ACK "), line.count("BYE ")), (0, 1, 1));
}
