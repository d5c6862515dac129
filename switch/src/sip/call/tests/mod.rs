//! Tests of the call state machine against a scripted peer in simulated time. They cover races that
//! a real carrier cannot reproduce, and invariants that hold for any carrier.

#![expect(clippy::unwrap_used, reason = "tests")]

mod acknowledging;
mod challenges;
mod early;
mod phones;
mod properties;
mod refreshes;
mod resuming;

use std::time::Duration;

use yunling_switch_contract::{Codec, Credentials, IdentityHeader, LegId, Peer, Transport};

use super::*;
use crate::sip::ids::IdSource;
use crate::sip::invite::LocalEndpoint;

const SDP: &str = "v=0\r\no=- 1 1 IN IP4 10.0.0.1\r\ns=-\r\nc=IN IP4 10.0.0.1\r\nt=0 0\r\n\
    m=audio 4000 RTP/AVP 8\r\n";

/// A call under test, with its simulated time and all its outputs.
struct Rig {
    call: Call,
    now: Instant,
    out: Vec<Output>,
    trunk: Target,
}

fn peer(transport: Transport) -> Peer {
    Peer {
        credentials: Some(Credentials { username: "u".into(), password: "p".into() }),
        identity: IdentityHeader::None,
        ..Peer::new("t", "10.0.0.1", transport)
    }
}

impl Rig {
    fn dial(transport: Transport) -> Self {
        Self::with_peer(peer(transport))
    }

    fn with_peer(peer: Peer) -> Self {
        let transport = peer.transport;
        let local = LocalEndpoint {
            advertised: "10.0.0.9:5060".parse().unwrap(),
            transport,
            user_agent: "x".into(),
            is_websocket: false,
        };
        let ids = IdSource::new(&[3; 32]);
        let invite = Invite::new(&ids, &LegId::new("CA1"), 0, &peer, ("1", "2"), local);
        let trunk = Target { transport, address: "10.0.0.1:5060".parse().unwrap(), listener: 0 };
        let session = Session::new(1, "10.0.0.9:2000".parse().unwrap(), vec![Codec::Pcma]);
        let (now, mut out) = (Instant::now(), Vec::new());
        let servers = [[10, 0, 0, 1], [10, 0, 0, 2]].map(std::net::IpAddr::from).into();
        let authorizer = Authorizer::new(peer.credentials, servers, invite.ids.cnonce.clone());
        let timers = Timers::default();
        let call = Call::start(invite, trunk, authorizer, session, timers, now, &mut out);
        Self { call, now, out, trunk }
    }

    /// Returns the sent messages that start with this method.
    fn sent(&self, method: &str) -> Vec<String> {
        let has_prefix = |bytes: &Bytes| bytes.starts_with(method.as_bytes());
        self.out
            .iter()
            .filter_map(|output| match output {
                Output::Send(message) if has_prefix(&message.bytes) => {
                    Some(String::from_utf8(message.bytes.to_vec()).unwrap())
                }
                _ => None,
            })
            .collect()
    }

    fn answer_count(&self) -> usize {
        self.out.iter().filter(|output| matches!(output, Output::Answered { .. })).count()
    }

    fn terminations(&self) -> Vec<&Termination> {
        self.out
            .iter()
            .filter_map(|output| match output {
                Output::Ended(termination) => Some(termination),
                _ => None,
            })
            .collect()
    }

    /// Counts the sent messages that start with this prefix.
    fn count(&self, prefix: &str) -> usize {
        self.sent(prefix).len()
    }

    /// Delivers a response to the latest request with this method, if there is one.
    fn respond(&mut self, method: &str, status: u16, headers: &str, sdp: &str) {
        let text = self.response(method, status, headers, sdp);
        if let Some(text) = text {
            self.receive(&text);
        }
    }

    /// Builds a response to the latest request with this method.
    fn response(&self, method: &str, status: u16, headers: &str, sdp: &str) -> Option<String> {
        let request = self.sent(&format!("{method} ")).pop()?;
        let mut text = format!("SIP/2.0 {status} x\r\n");
        for line in request.lines().take_while(|line| !line.is_empty()) {
            let name = line.split(':').next().unwrap();
            if ["Via", "From", "Call-ID", "CSeq"].contains(&name) {
                text += &format!("{line}\r\n");
            } else if name == "To" {
                let tag = if line.contains(";tag=") || status == 100 { "" } else { ";tag=b" };
                text += &format!("{line}{tag}\r\n");
            }
        }
        text += &format!("Contact: <sip:b@10.0.0.1>\r\n{headers}\r\n{sdp}");
        Some(text)
    }

    /// Delivers an in-dialog request from the peer.
    fn receive_request(&mut self, method: &str, cseq: u32, headers: &str, body: &str) {
        let ids = &self.call.invite.ids;
        let text = format!(
            "{method} sip:2@10.0.0.9 SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1;branch=z9hG4bK{cseq}{method}\r\n\
             From: <sip:1@10.0.0.1>;tag=b\r\nTo: <sip:2@10.0.0.9>;tag={}\r\nCall-ID: {}\r\n\
             CSeq: {cseq} {method}\r\n{headers}\r\n{body}",
            ids.tag, ids.call_id
        );
        self.receive(&text);
    }

    fn receive(&mut self, text: &str) {
        self.call.on_message(&Message::parse(text), self.trunk, self.now, &mut self.out);
    }

    /// Delivers a message from an address outside the trunk.
    fn receive_from_unknown_peer(&mut self, text: &str) {
        self.receive_from("10.6.6.6:5060", text);
    }

    fn receive_from(&mut self, address: &str, text: &str) {
        let source = Target { address: address.parse().unwrap(), ..self.trunk };
        self.call.on_message(&Message::parse(text), source, self.now, &mut self.out);
    }

    fn hang_up(&mut self) {
        self.call.on_hang_up(HangUpReason::Requested, self.now, &mut self.out);
    }

    /// Simulates a reconnection from another local port.
    fn reconnect(&mut self) {
        let advertised = "10.0.0.9:6000".parse().unwrap();
        let local = LocalEndpoint { advertised, ..self.call.invite.local.clone() };
        self.call.on_reconnected(local, self.now, &mut self.out);
    }

    /// Advances the time, firing each timer at its deadline.
    fn advance(&mut self, ms: u64) {
        let until = self.now + Duration::from_millis(ms);
        while let Some(at) = self.call.deadline().filter(|at| *at <= until) {
            self.now = self.now.max(at);
            self.call.on_timer(self.now, &mut self.out);
        }
        self.now = until;
    }
}

#[test]
fn an_invite_is_repeated_until_timer_b() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.advance(32_000);
    assert_eq!(rig.sent("INVITE").len(), 7);
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::NoReply)]);
    assert!(rig.call.is_finished());

    let mut rig = Rig::dial(Transport::Tcp);
    rig.advance(32_000);
    assert_eq!((rig.sent("INVITE").len(), rig.terminations().len()), (1, 1));
}

#[test]
fn a_ringing_call_has_no_sip_timeout() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 180, "", "");
    rig.advance(600_000);
    assert_eq!((rig.sent("INVITE").len(), rig.terminations().len()), (1, 0));
}

#[test]
fn a_held_cancel_is_sent_on_the_first_provisional_response() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.hang_up();
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::Cancelled)]);
    assert_eq!(rig.sent("CANCEL").len(), 0, "RFC 3261 §9.1");
    rig.advance(10_000);
    assert_eq!(rig.sent("INVITE").len(), 1, "the INVITE is no longer retransmitted");
    rig.respond("INVITE", 100, "", "");
    assert_eq!(rig.sent("CANCEL").len(), 1);
    rig.respond("CANCEL", 200, "", "");
    rig.respond("INVITE", 487, "", "");
    assert_eq!(rig.sent("ACK").len(), 1);
    assert!(rig.call.is_finished());
}

#[test]
fn a_hang_up_between_challenge_and_first_reply_holds_the_cancel() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 401, "WWW-Authenticate: Digest realm=r, nonce=n\r\n", "");
    assert_eq!(rig.sent("INVITE").len(), 2);
    rig.hang_up();
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::Cancelled)]);
    rig.respond("INVITE", 180, "", "");
    assert!(rig.sent("CANCEL")[0].contains("CSeq: 2 CANCEL"));
}

#[test]
fn silence_after_a_challenge_ends_as_no_reply() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 401, "WWW-Authenticate: Digest realm=r, nonce=n\r\n", "");
    rig.call.on_hang_up(HangUpReason::NoReply, rig.now, &mut rig.out);
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::NoReply)]);
}

#[test]
fn ringing_after_our_cancel_is_reported_until_the_leg_ends() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 100, "", "");
    rig.call.on_hang_up(HangUpReason::NoReply, rig.now, &mut rig.out);
    rig.respond("INVITE", 180, "", "");
    assert_eq!(rig.out.last(), Some(&Output::Ringing { code: 180, early_media: false }));
    rig.advance(4_000);
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::Cancelled)]);
    rig.respond("INVITE", 180, "", "");
    let ringing = |output: &&Output| matches!(output, Output::Ringing { .. });
    assert_eq!(rig.out.iter().filter(ringing).count(), 1, "no Ringing after the call ends");
}

#[test]
fn an_unanswered_cancel_is_reported_after_the_teardown_timeout_and_continues() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 180, "", "");
    rig.hang_up();
    rig.advance(3_999);
    assert_eq!(rig.terminations().len(), 0);
    rig.advance(1);
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::Cancelled)]);
    // A very late 200 must not leave the callee in a dead call.
    rig.advance(10_000);
    rig.respond("INVITE", 200, "", SDP);
    assert_eq!((rig.sent("ACK").len(), rig.sent("BYE").len()), (1, 1));
    rig.respond("BYE", 200, "", "");
    assert!(rig.call.is_finished());
    assert_eq!(rig.terminations().len(), 1);
}

#[test]
fn a_strict_router_gets_its_own_uri_in_the_request_line() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "Record-Route: <sip:c;lr>, <sip:strict>\r\n", SDP);
    let ack = &rig.sent("ACK")[0];
    assert!(ack.starts_with("ACK sip:strict SIP/2.0\r\n"), "{ack}");
    assert!(ack.contains("Route: <sip:c;lr>\r\nRoute: <sip:b@10.0.0.1>\r\n"), "{ack}");
}

#[test]
fn both_sides_hang_up_at_once() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    rig.hang_up();
    rig.receive_request("BYE", 1, "", "");
    assert_eq!(rig.sent("SIP/2.0 200").len(), 1);
    assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::LocalBye)]);
    // The 200 for the peer's BYE was lost.
    let cache = rig.call.into_retransmit_cache();
    let bye = Message::parse(
        "BYE sip:2@10.0.0.9 SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1;branch=z9hG4bK1BYE\r\n\
         From: <sip:1@10.0.0.1>;tag=b\r\nTo: <sip:2@10.0.0.9>\r\nCall-ID: c\r\nCSeq: 1 BYE\r\n\r\n",
    );
    assert!(matches!(cache.on_message(&bye), LateAction::ResendToSource(_)));
}

#[test]
fn an_answer_to_a_re_invite_is_repeated_until_its_acknowledgement() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    rig.receive_request("INVITE", 5, "", "");
    rig.advance(1_600);
    assert_eq!(rig.sent("SIP/2.0 200").len(), 3);
    // The same request again, then its ACK with the answer to our offer.
    rig.receive_request("INVITE", 5, "", "");
    assert_eq!(rig.sent("SIP/2.0 200").len(), 4);
    rig.receive_request("ACK", 5, "", SDP);
    assert!(matches!(rig.out.last(), Some(Output::MediaChanged(_))));
    rig.advance(60_000);
    assert_eq!(rig.sent("SIP/2.0 200").len(), 4);
}

/// RFC 3261 §14.2: a peer that never sends the ACK is considered gone.
#[test]
fn a_re_invite_that_is_never_acknowledged_ends_the_call() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    rig.receive_request("INVITE", 5, "", SDP);
    rig.advance(31_999);
    assert_eq!((rig.sent("BYE ").len(), rig.terminations().len()), (0, 0));
    rig.advance(1);
    assert!(rig.sent("BYE ")[0].contains("Reason: Q.850;cause=102"));
    rig.respond("BYE", 200, "", "");
    assert_eq!(rig.terminations()[0].kind, TerminationKind::LocalBye);
    assert_eq!(
        rig.terminations()[0].text,
        "the peer never acknowledged our answer to its re-INVITE"
    );
    assert!(rig.call.is_finished());
}

/// RFC 3261 §17.2.3: a proxy treats a request with a known branch as a retransmission.
#[test]
fn requests_to_different_forks_have_different_branches() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    let other = rig.sent("INVITE ")[0].replace("INVITE sip:1@10.0.0.1 SIP/2.0", "SIP/2.0 200 OK");
    rig.receive(&other.replace("To: <sip:1@10.0.0.1>", "To: <sip:1@10.0.0.1>;tag=other"));
    rig.hang_up();
    for method in ["ACK ", "BYE "] {
        let sent = rig.sent(method);
        assert_eq!(sent.len(), 2, "{method}");
        let via = |request: &str| Message::parse(request).branch().unwrap().to_owned();
        assert_ne!(via(&sent[0]), via(&sent[1]), "{method}");
    }
}

#[test]
fn requests_of_another_dialog_are_refused() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.receive_request("INFO", 1, "", "");
    rig.receive_request("UPDATE", 2, "", "");
    rig.receive_request("PRACK", 3, "RAck: 1 1 INVITE\r\n", "");
    rig.respond("INVITE", 200, "", SDP);
    let call_id = rig.call.invite.ids.call_id.clone();
    rig.receive(&format!(
        "BYE sip:2@10.0.0.9 SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1;branch=z9hG4bKx\r\n\
         From: <sip:1@10.0.0.1>;tag=stranger\r\nTo: <sip:2@10.0.0.9>;tag=t\r\n\
         Call-ID: {call_id}\r\nCSeq: 9 BYE\r\n\r\n"
    ));
    assert_eq!(rig.sent("SIP/2.0 481").len(), 4);
    assert_eq!(rig.terminations().len(), 0);
}

#[test]
fn only_a_failed_first_send_ends_the_call() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.call.on_send_failed(Purpose::Invite, "no route", rig.now, &mut rig.out);
    assert_eq!(rig.terminations()[0].kind, TerminationKind::Unreachable);
    assert!(rig.call.is_finished());

    let mut rig = Rig::dial(Transport::Udp);
    rig.advance(600);
    rig.call.on_send_failed(Purpose::Invite, "no route", rig.now, &mut rig.out);
    assert_eq!(rig.terminations().len(), 0);
}

/// RFC 3261 §8.2.2.3. A BYE ends the call whatever it requires.
#[test]
fn unsupported_required_options_are_listed() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    rig.receive_request("INVITE", 1, "Require: precondition, timer\r\n", SDP);
    let refusal = rig.sent("SIP/2.0 420").pop().unwrap();
    assert!(refusal.contains("Unsupported: precondition\r\n"), "{refusal}");
    rig.receive_request("BYE", 2, "Require: precondition\r\n", "");
    assert_eq!(rig.terminations()[0].kind, TerminationKind::RemoteBye);
}

/// Until the last INVITE has a response, another trunk may be tried. Afterwards, a phone may be
/// ringing.
#[test]
fn a_lost_connection_is_classified_by_earlier_responses() {
    let challenge = "WWW-Authenticate: Digest realm=r, nonce=n\r\n";
    let rows = [
        (None, TerminationKind::Unreachable),
        (Some((100, "")), TerminationKind::ConnectionLost),
        (Some((180, "")), TerminationKind::ConnectionLost),
        (Some((401, challenge)), TerminationKind::Unreachable),
    ];
    for (reply, expected) in rows {
        let mut rig = Rig::dial(Transport::Tcp);
        if let Some((status, headers)) = reply {
            rig.respond("INVITE", status, headers, "");
        }
        rig.call.on_connection_lost(rig.now, &mut rig.out);
        let mut termination = Termination::new(expected);
        termination.text = "the connection was lost".to_owned();
        assert_eq!(rig.terminations(), [&termination], "{reply:?}");
        rig.advance(40_000);
        assert!(rig.call.is_finished(), "{reply:?}");
    }
}

#[test]
fn an_invite_without_a_response_is_resent_over_a_new_connection() {
    let challenge = "WWW-Authenticate: Digest realm=r, nonce=n\r\n";
    for (reply, cseq) in [(None, 1), (Some(401), 2)] {
        let mut rig = Rig::dial(Transport::Tcp);
        if let Some(status) = reply {
            rig.respond("INVITE", status, challenge, "");
        }
        assert!(rig.call.wants_reconnection());
        rig.reconnect();
        assert!(!rig.call.wants_reconnection(), "at most one reconnection per INVITE");
        let sent = rig.sent("INVITE ");
        let [.., original, resent] = &sent[..] else { panic!("the INVITE was not resent") };
        let original = Message::parse(&original.replace("10.0.0.9:5060", "10.0.0.9:6000"));
        for name in ["Via", "From", "Call-ID", "CSeq", "Contact"] {
            assert_eq!(Message::parse(resent).header(name), original.header(name), "{name}");
        }
        assert!(resent.contains(&format!("CSeq: {cseq} INVITE")), "{resent}");
        assert_eq!(resent.contains("Authorization: Digest"), reply.is_some(), "{resent}");
        rig.respond("INVITE", 100, "", "");
        assert!(!rig.call.wants_reconnection(), "no reconnection after a provisional response");
        rig.respond("INVITE", 200, "", SDP);
        assert_eq!((rig.answer_count(), rig.terminations().len()), (1, 0));
    }
}

/// The BYE is resent once, and the call ends whatever happens next.
#[test]
fn a_bye_is_resent_once_after_connection_loss() {
    let rows: [fn(&mut Rig); 4] = [
        |rig| rig.respond("BYE", 200, "", ""),
        |rig| rig.respond("BYE", 481, "", ""),
        |rig| rig.call.on_connection_lost(rig.now, &mut rig.out),
        |rig| rig.call.on_send_failed(Purpose::Bye, "x", rig.now, &mut rig.out),
    ];
    for (row, next_event) in rows.into_iter().enumerate() {
        let mut rig = Rig::dial(Transport::Tcp);
        rig.respond("INVITE", 200, "", SDP);
        assert!(!rig.call.depends_on_connection(), "a call outlives its connection");
        rig.hang_up();
        assert!(rig.call.depends_on_connection());
        rig.call.on_connection_lost(rig.now, &mut rig.out);
        assert_eq!(rig.terminations().len(), 0, "{row}");
        next_event(&mut rig);
        let byes = rig.sent("BYE ");
        assert!(byes.len() == 2 && byes[0] == byes[1], "{row}: {byes:?}");
        assert_eq!(rig.terminations(), [&Termination::new(TerminationKind::LocalBye)], "{row}");
        assert!(rig.call.is_finished(), "{row}");
    }
}

/// A peer that knows our branch invents one To tag after another.
#[test]
fn forged_forks_cause_bounded_acks_and_byes() {
    let mut rig = Rig::dial(Transport::Udp);
    rig.respond("INVITE", 200, "", SDP);
    let answer = rig.response("INVITE", 200, "", SDP).unwrap();
    for number in 0..1_000 {
        rig.receive(&answer.replace(";tag=b\r\n", &format!(";tag=b{number}\r\n")));
        rig.receive(
            &answer.replace("200 x", "486 x").replace(";tag=b\r\n", &format!(";tag=c{number}\r\n")),
        );
    }
    assert!(rig.count("BYE ") <= MAX_ACKS, "{}", rig.count("BYE "));
    assert!(rig.call.acks.len() <= MAX_ACKS);
    let is_our_dialog = |bye: &String| bye.contains(";tag=b\r\n");
    assert!(!rig.sent("BYE ").iter().any(is_our_dialog), "the established dialog gets no BYE");
    rig.hang_up();
    rig.respond("BYE", 200, "", "");
    rig.advance(40_000);
    assert!(rig.call.is_finished());
}
