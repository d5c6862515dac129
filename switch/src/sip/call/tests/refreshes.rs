//! Session timers (RFC 4028) with their real values, in simulated time.

use yunling_switch_contract::{Refresher, SessionTimer};

use super::*;

const WITH_UPDATE: &str = "Allow: INVITE, ACK, UPDATE\r\n";

fn with_timer(session_timer: SessionTimer) -> Rig {
    Rig::with_peer(Peer { session_timer, ..peer(Transport::Udp) })
}

/// Returns a call that was answered with these headers.
fn answered(headers: &str) -> Rig {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, headers, SDP);
    assert_eq!(rig.answer_count(), 1);
    rig
}

impl Rig {
    fn expiry_text(&self) -> Option<&str> {
        let ended = self.terminations();
        let expired = ended.first().filter(|t| t.kind == TerminationKind::SessionExpired)?;
        Some(&expired.text)
    }

    fn assert_ends_with_bye(&mut self) {
        assert_eq!(self.count("BYE "), 1);
        assert!(self.sent("BYE ")[0].contains("Reason: Q.850;cause=102"));
        self.respond("BYE", 200, "", "");
        assert!(self.call.is_finished());
    }
}

#[test]
fn an_invite_requests_a_session_timer() {
    let rig = Rig::dial(Transport::Udp);
    let invite = &rig.sent("INVITE ")[0];
    for header in ["Supported: timer, 100rel", "Session-Expires: 1800", "Min-SE: 90"] {
        assert!(invite.contains(&format!("{header}\r\n")), "{invite}");
    }
    let rig = with_timer(SessionTimer::Off);
    let invite = &rig.sent("INVITE ")[0];
    for absent in ["timer", "Session-Expires", "Min-SE"] {
        assert!(!invite.contains(absent), "{invite}");
    }
}

#[test]
fn a_422_raises_the_interval_and_preserves_credentials() {
    let refresher = Some(Refresher::Peer);
    let mut rig = with_timer(SessionTimer::Offered { interval_s: 120, min_s: 90, refresher });
    rig.respond("INVITE", 401, "WWW-Authenticate: Digest realm=r, nonce=n, qop=auth\r\n", "");
    rig.respond("INVITE", 422, "Min-SE: 300\r\n", "");
    let invite = rig.sent("INVITE ").pop().unwrap();
    for header in ["CSeq: 3 INVITE", "Session-Expires: 300;refresher=uas", "Min-SE: 300"] {
        assert!(invite.contains(&format!("{header}\r\n")), "{invite}");
    }
    assert!(invite.contains("nonce=\"n\"") && invite.contains("nc=00000002"), "{invite}");
    rig.respond("INVITE", 422, "Min-SE: 400\r\n", "");
    rig.respond("INVITE", 422, "Min-SE: 500\r\n", "");
    assert_eq!(rig.count("INVITE "), 4, "the interval is raised at most twice");
    assert_eq!(rig.count("ACK "), 4);
    let ended = rig.terminations()[0];
    assert_eq!((ended.kind, ended.sip_code), (TerminationKind::Rejected, Some(422)));
    assert!(ended.text.starts_with("the trunk rejects every session interval as too small"));
}

#[test]
fn refreshes_by_update_if_the_peer_supports_it() {
    let mut rig = answered(&format!("{WITH_UPDATE}Session-Expires: 600;refresher=uac\r\n"));
    rig.advance(299_999);
    assert_eq!(rig.count("UPDATE "), 0);
    rig.advance(1);
    let update = rig.sent("UPDATE ").pop().unwrap();
    for header in [
        "CSeq: 2 UPDATE",
        "Session-Expires: 600;refresher=uac",
        "Min-SE: 90",
        "Supported: timer, 100rel",
        "Contact: <sip:2@10.0.0.9:5060>",
        "Content-Length: 0",
    ] {
        assert!(update.contains(&format!("{header}\r\n")), "{update}");
    }
    rig.respond("UPDATE", 200, "Session-Expires: 600;refresher=uac\r\n", "");
    rig.advance(300_000);
    assert!(rig.sent("UPDATE ").pop().unwrap().contains("CSeq: 3 UPDATE"));
    // The peer becomes the refresher, and then dies.
    rig.respond("UPDATE", 200, "Session-Expires: 600;refresher=uas\r\n", "");
    rig.advance(567_999);
    assert_eq!((rig.count("UPDATE "), rig.count("BYE ")), (2, 0));
    rig.advance(1);
    rig.assert_ends_with_bye();
    assert_eq!(rig.expiry_text(), Some("the peer did not refresh the session in time"));
}

#[test]
fn refreshes_by_unchanged_re_invite_without_update_support() {
    // The peer does not mention timers, so we refresh.
    let mut rig = answered("Allow: INVITE, ACK\r\n");
    let offer = rig.sent("INVITE ")[0].split("\r\n\r\n").nth(1).unwrap().to_owned();
    rig.advance(900_000);
    let reinvite = rig.sent("INVITE ").pop().unwrap();
    assert!(reinvite.contains("CSeq: 2 INVITE") && reinvite.contains(";tag=b"), "{reinvite}");
    assert!(reinvite.contains("Session-Expires: 1800;refresher=uac\r\n"), "{reinvite}");
    assert!(reinvite.ends_with(&offer), "{reinvite}");
    rig.respond("INVITE", 100, "", "");
    rig.advance(5_000);
    assert_eq!(rig.count("INVITE "), 2, "100 Trying stops retransmission");
    let before = rig.out.len();
    rig.respond("INVITE", 200, "", SDP);
    let ack = rig.sent("ACK ").pop().unwrap();
    assert!(ack.contains("CSeq: 2 ACK"), "{ack}");
    let is_event = |output: &Output| !matches!(output, Output::Send(_));
    assert!(!rig.out[before..].iter().any(is_event), "an unchanged session produces no event");
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!(
        rig.sent("ACK ")[1..],
        [ack.clone(), ack.clone()],
        "a repeated 200 gets the same ACK"
    );
    rig.advance(900_000);
    assert!(rig.sent("INVITE ").pop().unwrap().contains("CSeq: 3 INVITE"));
    // An answer that changes the media address is applied.
    rig.respond("INVITE", 200, "", &SDP.replace("4000", "4002"));
    assert!(matches!(rig.out.last(), Some(Output::MediaChanged(a)) if a.remote.port() == 4_002));
    rig.hang_up();
    rig.respond("BYE", 200, "", "");
    assert!(rig.call.is_finished());
    // A late retransmission of the 2xx still gets its ACK.
    let cache = rig.call.into_retransmit_cache();
    let late = Message::parse(
        "SIP/2.0 200 x\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:2@h>;tag=x\r\n\
         To: <sip:1@h>;tag=b\r\nCall-ID: c\r\nCSeq: 3 INVITE\r\n\r\n",
    );
    assert!(matches!(cache.on_message(&late), LateAction::Resend(..)));
}

#[test]
fn a_held_call_stays_held_when_it_is_refreshed() {
    let mut rig = answered("");
    rig.receive_request("INVITE", 1, "", &format!("{SDP}a=sendonly\r\n"));
    let answer = rig.sent("SIP/2.0 200").pop().unwrap();
    rig.receive_request("ACK", 1, "", "");
    rig.advance(900_000);
    let reinvite = rig.sent("INVITE ").pop().unwrap();
    let body = |text: &str| text.split("\r\n\r\n").nth(1).unwrap().to_owned();
    assert_eq!(body(&reinvite), body(&answer));
    assert!(reinvite.contains("a=recvonly"), "{reinvite}");
}

/// Each row has the response to a refresh and the timing of the retry.
#[test]
fn a_failed_refresh_is_retried_while_the_session_lasts() {
    let rows = [
        ("422", "Min-SE: 2000\r\n", 0, 0),
        ("401", "WWW-Authenticate: Digest realm=r, nonce=n\r\n", 0, 0),
        ("491", "", 2_099, 2_000),
        ("500", "Retry-After: 7\r\n", 6_999, 1),
        ("500", "Retry-After: 0\r\n", 999, 1),
        ("503", "", 449_999, 1),
        ("500", "Retry-After: 3600\r\n", 449_999, 1),
    ];
    for (status, headers, no_response_ms, then_ms) in rows {
        let mut rig = answered(WITH_UPDATE);
        rig.advance(900_000);
        rig.respond("UPDATE", status.parse().unwrap(), headers, "");
        if then_ms > 0 {
            rig.advance(no_response_ms);
            assert_eq!(rig.count("UPDATE "), 1, "{status} {headers}");
            rig.advance(then_ms);
        }
        let updates = rig.sent("UPDATE ");
        assert_eq!(updates.len(), 2, "{status} {headers}");
        assert!(updates[1].contains("CSeq: 3 UPDATE"), "{}", updates[1]);
        if status == "422" {
            assert!(updates[1].contains("Session-Expires: 2000;refresher=uac\r\nMin-SE: 2000\r\n"));
        }
        rig.respond("UPDATE", 200, "", "");
        rig.advance(899_000);
        assert_eq!((rig.count("UPDATE "), rig.terminations().len()), (2, 0), "{status}");
    }
}

#[test]
fn a_refresh_that_never_succeeds_ends_with_the_session() {
    for (status, headers, max_updates) in
        [(503, "", 20), (500, "Retry-After: 0\r\n", 901), (491, "", 900)]
    {
        let mut rig = answered(WITH_UPDATE);
        rig.advance(900_000);
        while rig.count("BYE ") == 0 {
            // Every refresh is rejected immediately.
            let sent_updates = rig.count("UPDATE ");
            rig.respond("UPDATE", status, headers, "");
            assert_eq!(
                rig.count("UPDATE "),
                sent_updates,
                "a refresh is not immediately followed by another"
            );
            rig.advance(500);
        }
        assert!((3..max_updates).contains(&rig.count("UPDATE ")), "{}", rig.count("UPDATE "));
        rig.assert_ends_with_bye();
        assert_eq!(rig.expiry_text(), Some("the session refresh timed out"));
    }
}

#[test]
fn a_peer_that_no_longer_knows_the_call_ends_it() {
    for status in [408, 481] {
        let mut rig = answered(WITH_UPDATE);
        rig.advance(900_000);
        rig.respond("UPDATE", status, "", "");
        rig.assert_ends_with_bye();
        assert_eq!(rig.terminations()[0].sip_code, Some(status));
        let text = "the peer did not recognise the call at the session refresh";
        assert_eq!(rig.expiry_text(), Some(text));
    }
    let mut rig = answered("");
    rig.advance(900_000);
    rig.advance(32_000);
    assert_eq!(rig.count("INVITE "), 1 + 7);
    rig.assert_ends_with_bye();
    assert_eq!(rig.expiry_text(), Some("the session refresh got no response"));
}

#[test]
fn a_rejected_update_falls_back_to_re_invite() {
    for status in [405, 501] {
        let mut rig = answered(WITH_UPDATE);
        rig.advance(900_000);
        rig.respond("UPDATE", status, "", "");
        rig.advance(1);
        assert!(rig.sent("INVITE ").pop().unwrap().contains("CSeq: 3 INVITE"));
        rig.respond("INVITE", 200, "", SDP);
        rig.advance(900_000);
        assert_eq!((rig.count("UPDATE "), rig.count("INVITE ")), (1, 3));
    }
}

#[test]
fn a_re_invite_that_is_refused_is_acknowledged_in_its_own_transaction() {
    let mut rig = answered("");
    rig.advance(900_000);
    let reinvite = Message::parse(&rig.sent("INVITE ").pop().unwrap());
    rig.respond("INVITE", 491, "", "");
    rig.respond("INVITE", 491, "", "");
    let acks = rig.sent("ACK ");
    assert_eq!(acks.len(), 3);
    assert_eq!(acks[1], acks[2]);
    let ack = Message::parse(&acks[1]);
    assert_eq!((ack.branch(), ack.cseq()), (reinvite.branch(), 2));
    let late = rig.response("INVITE", 491, "", "").unwrap();
    rig.advance(4_100);
    assert!(rig.sent("INVITE ").pop().unwrap().contains("CSeq: 3 INVITE"));
    // The ACK was lost again. Then we hang up during the next re-INVITE, whose response is still
    // acknowledged.
    rig.receive(&late);
    assert_eq!(rig.sent("ACK ").pop().as_ref(), Some(&acks[1]));
    rig.hang_up();
    rig.respond("INVITE", 487, "", "");
    assert_eq!(rig.count("ACK "), 5);
    rig.respond("BYE", 200, "", "");
    assert!(rig.call.is_finished());
}

#[test]
fn only_crossing_offers_are_rejected() {
    let mut rig = answered("");
    rig.advance(900_000);
    assert_eq!(rig.count("INVITE "), 2);
    rig.receive_request("INVITE", 1, "", SDP);
    rig.receive_request("UPDATE", 2, "", SDP);
    assert_eq!(rig.count("SIP/2.0 491"), 2, "our re-INVITE is pending (RFC 3261 §14.2)");
    rig.receive_request("UPDATE", 3, "", "");
    assert_eq!(rig.count("SIP/2.0 200"), 1, "an UPDATE without an offer is accepted");
    rig.respond("INVITE", 200, "", SDP);
    rig.receive_request("INVITE", 4, "", SDP);
    assert_eq!(rig.count("SIP/2.0 200"), 2);
}

#[test]
fn our_re_invite_waits_until_the_peers_re_invite_is_acknowledged() {
    let mut rig = answered(WITH_UPDATE);
    rig.advance(900_000);
    rig.receive_request("INVITE", 1, "", SDP);
    rig.respond("UPDATE", 405, "", "");
    rig.advance(10_000);
    assert_eq!(rig.count("INVITE "), 1, "RFC 3261 §14.1");
    rig.receive_request("ACK", 1, "", "");
    rig.advance(1);
    assert_eq!(rig.count("INVITE "), 2);
}

#[test]
fn a_peer_that_refreshes_is_answered_and_one_that_stops_is_ended() {
    let mut rig = answered("Session-Expires: 600;refresher=uas\r\n");
    for cseq in 1..5 {
        rig.advance(500_000);
        let method = if cseq % 2 == 0 { "UPDATE" } else { "INVITE" };
        let sdp = if cseq % 2 == 0 { "" } else { SDP };
        let headers = "Supported: timer\r\nSession-Expires: 600;refresher=uac\r\n";
        rig.receive_request(method, cseq, headers, sdp);
        let ok = rig.sent("SIP/2.0 200").pop().unwrap();
        assert!(ok.contains("Session-Expires: 600;refresher=uac\r\nRequire: timer\r\n"), "{ok}");
        rig.receive_request("ACK", cseq, "", "");
    }
    assert_eq!((rig.count("UPDATE "), rig.count("INVITE "), rig.terminations().len()), (0, 1, 0));
    // A request with too small an interval is rejected and does not refresh the session.
    rig.receive_request("UPDATE", 9, "Supported: timer\r\nSession-Expires: 60\r\n", "");
    assert!(rig.sent("SIP/2.0 422").pop().unwrap().contains("Min-SE: 90\r\n"));
    rig.advance(568_000);
    rig.assert_ends_with_bye();
    assert!(rig.expiry_text().is_some());
}

#[test]
fn a_peer_may_leave_the_refreshing_to_us() {
    let mut rig = answered("Session-Expires: 600;refresher=uas\r\n");
    rig.receive_request(
        "UPDATE",
        1,
        "Supported: timer\r\nSession-Expires: 200;refresher=uas\r\n",
        "",
    );
    let ok = rig.sent("SIP/2.0 200").pop().unwrap();
    assert!(ok.contains("Session-Expires: 200;refresher=uas\r\n"), "{ok}");
    assert!(!ok.contains("Require:"), "{ok}");
    rig.advance(100_000);
    assert_eq!(rig.count("INVITE "), 2);
}

#[test]
fn a_disabled_timer_responds_and_never_ends_the_call() {
    let mut rig = with_timer(SessionTimer::Off);
    rig.respond("INVITE", 200, "Session-Expires: 90;refresher=uas\r\n", SDP);
    rig.receive_request(
        "UPDATE",
        1,
        "Supported: timer\r\nSession-Expires: 90;refresher=uac\r\n",
        "",
    );
    let ok = rig.sent("SIP/2.0 200").pop().unwrap();
    assert!(ok.contains("Session-Expires: 90;refresher=uac\r\nRequire: timer\r\n"), "{ok}");
    rig.receive_request("UPDATE", 2, "Require: timer\r\nSession-Expires: 90;refresher=uas\r\n", "");
    assert!(rig.sent("SIP/2.0 420").pop().unwrap().contains("Unsupported: timer\r\n"));
    rig.advance(10_000_000);
    assert_eq!((rig.count("INVITE "), rig.terminations().len()), (1, 0));
}

#[test]
fn a_refresh_that_cannot_be_sent_is_tried_again() {
    let mut rig = answered(WITH_UPDATE);
    rig.advance(900_000);
    rig.call.on_send_failed(Purpose::Refresh, "no route", rig.now, &mut rig.out);
    rig.advance(449_999);
    assert_eq!(rig.count("UPDATE "), 1);
    rig.advance(1);
    assert_eq!(rig.count("UPDATE "), 2);
    // A retransmission that fails is treated as a lost one.
    rig.advance(600);
    rig.call.on_send_failed(Purpose::Refresh, "no route", rig.now, &mut rig.out);
    rig.advance(1_000);
    assert_eq!((rig.count("UPDATE "), rig.terminations().len()), (4, 0));
}
