//! Early dialogs, reliable provisional responses and PRACK (RFC 3262, RFC 3311).

use yunling_switch_contract::ReliableProvisionals;

use super::*;

impl Rig {
    /// Delivers a reliable 183 in the early dialog with this To tag.
    fn receive_reliable_183(&mut self, tag: &str, rseq: u32, headers: &str, sdp: &str) {
        let headers = format!("Require: 100rel\r\nRSeq: {rseq}\r\n{headers}");
        let text = self.response("INVITE", 183, &headers, sdp).unwrap();
        self.receive(&text.replace(";tag=b\r\n", &format!(";tag={tag}\r\n")));
    }

    fn ringing_count(&self) -> usize {
        self.out.iter().filter(|output| matches!(output, Output::Ringing { .. })).count()
    }

    /// Returns the CSeq, RAck and To tag of each PRACK.
    fn pracks(&self) -> Vec<(u32, String, String)> {
        let read = |text: &String| {
            let prack = Message::parse(text);
            let tag = prack.to_tag().unwrap().to_owned();
            (prack.cseq(), prack.header("RAck").unwrap().to_owned(), tag)
        };
        self.sent("PRACK ").iter().map(read).collect()
    }
}

fn prack(cseq: u32, rack: &str, tag: &str) -> (u32, String, String) {
    (cseq, rack.to_owned(), tag.to_owned())
}

#[test]
fn reliable_responses_are_acknowledged_in_order_and_reported_once() {
    let mut rig = Rig::dial(Transport::Udp);
    let record_route = "Record-Route: <sip:10.0.0.7;lr>\r\n";
    rig.receive_reliable_183("b", 700, record_route, "");
    assert_eq!(rig.pracks(), [prack(2, "700 1 INVITE", "b")]);
    let first = rig.sent("PRACK ")[0].clone();
    assert!(first.starts_with("PRACK sip:b@10.0.0.1 SIP/2.0\r\n"), "{first}");
    assert!(first.contains("Route: <sip:10.0.0.7;lr>\r\n"), "{first}");
    // The PRACK was late, so the 183 is retransmitted. The PRACK is resent and nothing is reported
    // again.
    rig.receive_reliable_183("b", 700, record_route, "");
    assert_eq!(rig.sent("PRACK "), [first.clone(), first.clone()]);
    rig.respond("PRACK", 200, "", "");
    rig.receive_reliable_183("b", 700, record_route, "");
    assert_eq!(rig.count("PRACK "), 3, "a repeated provisional response gets another PRACK");
    // RSeq 701 is missing.
    rig.receive_reliable_183("b", 702, record_route, "");
    assert_eq!((rig.count("PRACK "), rig.ringing_count()), (3, 1));
    rig.receive_reliable_183("b", 701, record_route, "");
    rig.respond("PRACK", 200, "", "");
    rig.receive_reliable_183("b", 702, record_route, "");
    let last = rig.pracks().split_off(3);
    assert_eq!(last, [prack(3, "701 1 INVITE", "b"), prack(4, "702 1 INVITE", "b")]);
    assert_eq!(rig.ringing_count(), 3);
    // The dialog's CSeq continues after the answer. The ACK uses the INVITE's.
    rig.respond("INVITE", 200, "", SDP);
    assert!(rig.sent("ACK ")[0].contains("CSeq: 1 ACK"));
    rig.hang_up();
    assert!(rig.sent("BYE ")[0].contains("CSeq: 5 BYE"));
}

#[test]
fn a_prack_is_repeated_until_it_is_answered_and_ends_nothing_when_it_is_not() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 1, "", "");
    rig.advance(40_000);
    assert_eq!(rig.count("PRACK "), 11, "PRACK is retransmitted on timer E until timer F");
    assert_eq!(rig.terminations().len(), 0, "a PRACK timeout does not end the call");
    rig.respond("INVITE", 500, "", "");
    assert_eq!(rig.terminations()[0].sip_code, Some(500));
    assert!(rig.call.is_finished());

    let mut rig = Rig::dial(Transport::Tcp);
    rig.receive_reliable_183("b", 1, "", "");
    rig.advance(40_000);
    assert_eq!(rig.count("PRACK "), 1);
}

#[test]
fn a_prack_overtaken_by_the_2xx_is_still_retransmitted() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 1, "", "");
    rig.respond("INVITE", 200, "", SDP);
    rig.advance(600);
    assert_eq!(rig.count("PRACK "), 2);
    rig.respond("PRACK", 200, "", "");
    rig.advance(10_000);
    assert_eq!(rig.count("PRACK "), 2);
    assert_eq!(rig.answer_count(), 1);
}

#[test]
fn a_prack_may_be_challenged() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 9, "", "");
    let challenge = "Proxy-Authenticate: Digest realm=r, nonce=n\r\n";
    rig.respond("PRACK", 407, challenge, "");
    let pracks = rig.sent("PRACK ");
    assert_eq!(rig.pracks()[1], prack(3, "9 1 INVITE", "b"));
    assert!(pracks[1].contains("Proxy-Authorization: Digest"), "{}", pracks[1]);
    rig.respond("PRACK", 407, challenge, "");
    rig.advance(40_000);
    assert_eq!(rig.count("PRACK "), 2, "no retry after the credentials are rejected");
}

#[test]
fn each_early_dialog_has_its_own_sequence_numbers() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 5, "", "");
    rig.receive_reliable_183("c", 90, "", "");
    rig.receive_reliable_183("c", 91, "", "");
    rig.receive_reliable_183("b", 6, "", "");
    let expected = [
        prack(2, "5 1 INVITE", "b"),
        prack(2, "90 1 INVITE", "c"),
        prack(3, "91 1 INVITE", "c"),
        prack(3, "6 1 INVITE", "b"),
    ];
    assert_eq!(rig.pracks(), expected);
    let vias: std::collections::HashSet<String> = rig
        .sent("PRACK ")
        .iter()
        .map(|text| Message::parse(text).branch().unwrap().to_owned())
        .collect();
    assert_eq!(vias.len(), 4);
    for number in 0..100 {
        rig.receive_reliable_183(&format!("d{number}"), 1, "", "");
    }
    assert_eq!(rig.count("PRACK "), 18, "at most 16 early dialogs get a PRACK");
}

#[test]
fn sdp_in_a_reliable_183_applies_unless_later_sdp_replaces_it() {
    let other_sdp = SDP.replace("4000", "4002");
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 1, "", SDP);
    rig.respond("PRACK", 200, "", "");
    rig.respond("INVITE", 200, "", "");
    let answered_port = |rig: &Rig| {
        rig.out.iter().find_map(|output| match output {
            Output::Answered { negotiated, .. } => Some(negotiated.remote.port()),
            _ => None,
        })
    };
    assert_eq!(answered_port(&rig), Some(4_000));
    // Repeating the first SDP in the 200 does not undo an UPDATE.
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 1, "", SDP);
    rig.receive_request("UPDATE", 1, "Content-Type: application/sdp\r\n", &other_sdp);
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!(answered_port(&rig), Some(4_002));
    // SDP in the 200 that differs from the 183's is used, because the peer now listens there.
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_reliable_183("b", 1, "", SDP);
    rig.respond("INVITE", 200, "", &other_sdp);
    assert_eq!(answered_port(&rig), Some(4_002));
    // The same applies after an unreliable 183, or another early dialog's answer.
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 183, "", SDP);
    rig.receive_reliable_183("c", 1, "", SDP);
    rig.respond("INVITE", 200, "", &other_sdp);
    assert_eq!(answered_port(&rig), Some(4_002));
}

#[test]
fn an_early_update_is_accepted_once_our_offer_is_answered() {
    let other_sdp = SDP.replace("4000", "4002");
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 183, "", SDP);
    rig.receive_request("UPDATE", 1, "", &other_sdp);
    assert_eq!(rig.count("SIP/2.0 491"), 1, "RFC 3311 §5.2");
    rig.receive_request("UPDATE", 2, "", "");
    assert_eq!(rig.count("SIP/2.0 200"), 1, "an UPDATE without an offer is accepted");
    rig.receive_reliable_183("b", 1, "", SDP);
    rig.receive_request("UPDATE", 3, "", &other_sdp);
    let answer = rig.sent("SIP/2.0 200").pop().unwrap();
    assert!(answer.contains("o=- 1 2 IN") && answer.contains("a=sendrecv"), "{answer}");
    rig.receive_request("UPDATE", 3, "", &other_sdp);
    assert_eq!(rig.sent("SIP/2.0 200")[1..], [answer.clone(), answer]);
    rig.receive_request("UPDATE", 4, "", "v=0\r\nm=audio 1 RTP/AVP 18\r\n");
    assert_eq!(rig.count("SIP/2.0 488"), 1);
    rig.receive_request("UPDATE", 4, "X: y\r\n", "");
    rig.respond("INVITE", 200, "", SDP);
    let answered = rig.out.iter().find_map(|output| match output {
        Output::Answered { negotiated, .. } => Some(negotiated.remote.port()),
        _ => None,
    });
    assert_eq!(answered, Some(4_002), "the answer uses the last negotiated SDP");
    // The peer's CSeq also continues.
    rig.receive_request("UPDATE", 2, "Y: z\r\n", "");
    assert_eq!(rig.count("SIP/2.0 500"), 1);
}

#[test]
fn missing_100rel_support_is_reported_if_required() {
    let required = ReliableProvisionals::Required;
    let mut rig = Rig::with_peer(Peer { reliable: required, ..peer(Transport::Udp) });
    assert!(rig.sent("INVITE ")[0].contains("Require: 100rel\r\n"));
    rig.respond("INVITE", 420, "Unsupported: 100rel\r\n", "");
    let ended = rig.terminations()[0];
    assert_eq!((ended.kind, ended.sip_code), (TerminationKind::Rejected, Some(420)));
    assert_eq!(
        ended.text,
        "the trunk does not support reliable provisional responses, which its settings require"
    );
}

impl Rig {
    /// Returns the ports of the reported early media.
    fn early_media_ports(&self) -> Vec<u16> {
        self.out
            .iter()
            .filter_map(|output| match output {
                Output::EarlyMedia(negotiated) => Some(negotiated.remote.port()),
                _ => None,
            })
            .collect()
    }

    /// Delivers a 183 with SDP for this media port. It is reliable if `rseq` is set.
    fn receive_183_with_sdp(&mut self, tag: &str, rseq: Option<u32>, port: u16) {
        let sdp = SDP.replace("4000", &port.to_string());
        match rseq {
            Some(rseq) => self.receive_reliable_183(tag, rseq, "", &sdp),
            None => {
                let text = self.response("INVITE", 183, "", &sdp).unwrap();
                self.receive(&text.replace(";tag=b\r\n", &format!(";tag={tag}\r\n")));
            }
        }
    }
}

#[test]
fn early_media_follows_the_latest_sdp_until_the_answer() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 180, "", "");
    assert_eq!(rig.early_media_ports(), [0u16; 0]);
    rig.receive_183_with_sdp("b", None, 4000);
    rig.receive_183_with_sdp("b", None, 4000);
    assert_eq!(rig.early_media_ports(), [4000], "repeated SDP is reported once");
    rig.receive_183_with_sdp("c", None, 5000);
    rig.respond("INVITE", 180, "", "");
    assert_eq!(rig.early_media_ports(), [4000, 5000]);
    rig.receive_183_with_sdp("b", None, 4002);
    assert_eq!(rig.early_media_ports(), [4000, 5000, 4002]);
    rig.respond("INVITE", 200, "", "");
    let answered = rig.out.iter().find_map(|output| match output {
        Output::Answered { negotiated, .. } => Some(negotiated.remote.port()),
        _ => None,
    });
    assert_eq!(answered, Some(4002), "the SDP of the early dialog that answered is used");
}

#[test]
fn sdp_in_a_later_183_or_update_replaces_that_of_a_reliable_183() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_183_with_sdp("b", Some(1), 4000);
    rig.respond("PRACK", 200, "", "");
    rig.receive_183_with_sdp("b", None, 5000);
    assert_eq!(rig.early_media_ports(), [4000, 5000]);
    let sdp = SDP.replace("4000", "6000");
    rig.receive_request("UPDATE", 1, "Content-Type: application/sdp\r\n", &sdp);
    assert_eq!(rig.early_media_ports(), [4000, 5000, 6000]);
}

#[test]
fn no_early_media_after_our_cancel() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 180, "", "");
    rig.hang_up();
    rig.receive_183_with_sdp("b", None, 4000);
    assert_eq!(rig.early_media_ports(), [0u16; 0]);
}

#[test]
fn requests_in_an_early_dialog_get_responses_and_do_not_end_it() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 183, "", SDP);
    let isup = "Content-Type: application/isup\r\n";
    let rows = [
        ("INFO", "", "", 200),
        ("INFO", isup, "x", 415),
        ("OPTIONS", "", "", 200),
        ("UPDATE", "", "", 200),
        ("INVITE", "", "", 491),
        ("NOTIFY", "", "", 405),
        ("MESSAGE", "", "", 405),
        ("REFER", "", "", 405),
    ];
    for (cseq, (method, headers, body, status)) in (1..).zip(rows) {
        rig.receive_request(method, cseq, headers, body);
        let reply = rig.sent("SIP/2.0").pop().unwrap();
        assert!(reply.starts_with(&format!("SIP/2.0 {status} ")), "{reply}");
    }
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!(rig.answer_count(), 1);
}
