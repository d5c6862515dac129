//! Tests of ending orphaned calls, against a scripted peer in simulated time.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::time::Duration;

use yunling_switch_contract::{Credentials, DialogState, IdentityHeader, LegId, Peer, Transport};

use super::*;
use crate::sip::ids::IdSource;
use crate::sip::invite::LocalEndpoint;

struct Orphan {
    cleanup: OrphanCleanup,
    now: Instant,
    out: Vec<Output>,
    trunk: Target,
}

fn local() -> LocalEndpoint {
    LocalEndpoint {
        advertised: "10.0.0.9:5060".parse().unwrap(),
        transport: Transport::Udp,
        user_agent: "x".into(),
        is_websocket: false,
    }
}

fn trunk() -> Target {
    let address = "10.0.0.1:5060".parse().unwrap();
    Target { transport: Transport::Udp, address, listener: 0 }
}

impl Orphan {
    fn invited(has_password: bool) -> Self {
        let credentials = Credentials { username: "u".into(), password: "p".into() };
        let credentials = has_password.then_some(credentials);
        let peer = Peer {
            credentials: credentials.clone(),
            identity: IdentityHeader::None,
            ..Peer::new("t", "10.0.0.1", Transport::Udp)
        };
        let ids = IdSource::new(&[3; 32]);
        let invite = Invite::new(&ids, &LegId::new("CA1"), 0, &peer, ("1", "2"), local());
        let (now, mut out, trunk) = (Instant::now(), Vec::new(), trunk());
        let timers = Timers::default();
        let servers = [trunk.address.ip()].into();
        let authorizer = Authorizer::new(credentials, servers, invite.ids.cnonce.clone());
        let cleanup =
            OrphanCleanup::cancel_invite(invite, trunk, authorizer, timers, now, &mut out);
        Self { cleanup, now, out, trunk }
    }

    fn answered() -> Self {
        let state = DialogState {
            call_id: "c".into(),
            local_tag: "l".into(),
            remote_tag: "r".into(),
            local_uri: "sip:2@10.0.0.9".into(),
            remote_uri: "sip:1@10.0.0.1".into(),
            remote_target: "sip:b@10.0.0.1".into(),
            routes: vec![],
            origin: None,
            session: None,
            local_cseq: 4,
        };
        let ids = IdSource::new(&[3; 32]).restored(&LegId::new("CA1"), &state);
        let (now, mut out, trunk) = (Instant::now(), Vec::new(), trunk());
        let dialog = Dialog::restored(state, ids, local(), trunk, 0);
        let authorizer = Authorizer::new(None, Default::default(), String::new());
        let timers = Timers::default();
        let cleanup = OrphanCleanup::end_dialog(dialog, trunk, authorizer, timers, now, &mut out);
        Self { cleanup, now, out, trunk }
    }

    fn sent(&self, method: &str) -> Vec<String> {
        self.out
            .iter()
            .filter_map(|output| match output {
                Output::Send(message) if message.bytes.starts_with(method.as_bytes()) => {
                    Some(String::from_utf8(message.bytes.to_vec()).unwrap())
                }
                _ => None,
            })
            .collect()
    }

    /// Responds to our request, or to the INVITE with the same branch.
    fn respond(&mut self, request: &str, method: &str, status: u16) {
        let mut text = format!("SIP/2.0 {status} x\r\n");
        for line in request.lines().take_while(|line| !line.is_empty()) {
            match line.split(':').next().unwrap() {
                "CSeq" => {
                    let number = line.split_whitespace().nth(1).unwrap();
                    text += &format!("CSeq: {number} {method}\r\n");
                }
                "To" if !line.contains(";tag=") => text += &format!("{line};tag=r\r\n"),
                "Via" | "From" | "To" | "Call-ID" => text += &format!("{line}\r\n"),
                _ => {}
            }
        }
        text += "Contact: <sip:b@10.0.0.1>\r\n\r\n";
        let message = Message::parse(&text);
        self.cleanup.on_message(&message, self.trunk, self.now, &mut self.out);
    }

    fn advance(&mut self, ms: u64) {
        let until = self.now + Duration::from_millis(ms);
        while self.cleanup.deadline() <= until && !self.cleanup.is_finished(self.now) {
            self.now = self.now.max(self.cleanup.deadline());
            self.cleanup.on_timer(self.now, &mut self.out);
        }
        self.now = until;
    }

    /// Returns the reported outcome, and asserts that there is at most one.
    fn outcome(&self) -> Option<&OrphanOutcome> {
        let outcomes: Vec<&OrphanOutcome> = self
            .out
            .iter()
            .filter_map(|output| match output {
                Output::OrphanEnded(outcome) => Some(outcome),
                Output::Send(_) | Output::ChallengeFromUnknownHost(_) => None,
            })
            .collect();
        assert!(outcomes.len() <= 1, "{outcomes:?}");
        outcomes.first().copied()
    }
}

#[test]
fn a_cancelled_orphan_was_never_answered() {
    let mut orphan = Orphan::invited(false);
    let cancel = orphan.sent("CANCEL")[0].clone();
    orphan.respond(&cancel, "CANCEL", 200);
    orphan.respond(&cancel, "INVITE", 487);
    assert!(
        matches!(orphan.outcome(), Some(OrphanOutcome::NeverAnswered(t)) if t.sip_code == Some(487))
    );
    orphan.respond(&cancel, "INVITE", 487);
    assert_eq!(orphan.sent("ACK").len(), 2, "each 487 is acknowledged");
    orphan.advance(40_000);
    assert!(orphan.cleanup.is_finished(orphan.now) && orphan.outcome().is_some());
}

#[test]
fn a_late_answer_is_ended_even_after_the_report() {
    let mut orphan = Orphan::invited(false);
    let cancel = orphan.sent("CANCEL")[0].clone();
    orphan.respond(&cancel, "CANCEL", 481);
    assert_eq!(orphan.outcome(), None, "a late answer is still possible");
    orphan.advance(6_000);
    assert!(matches!(orphan.outcome(), Some(OrphanOutcome::Unknown(t)) if t.sip_code == Some(481)));
    orphan.respond(&cancel, "INVITE", 200);
    orphan.respond(&cancel, "INVITE", 200);
    assert_eq!((orphan.sent("ACK").len(), orphan.sent("BYE").len()), (2, 1));
}

#[test]
fn a_call_counts_as_answered_even_if_its_bye_is_lost() {
    let mut orphan = Orphan::invited(false);
    let cancel = orphan.sent("CANCEL")[0].clone();
    orphan.respond(&cancel, "INVITE", 200);
    assert_eq!(orphan.outcome(), None);
    orphan.advance(6_000);
    assert!(matches!(orphan.outcome(), Some(OrphanOutcome::Ended(_))));
    assert!(orphan.sent("BYE").len() > 1);
}

#[test]
fn a_challenged_orphan_that_was_not_repeated_never_rang() {
    let mut orphan = Orphan::invited(true);
    let cancels = orphan.sent("CANCEL");
    orphan.respond(&cancels[0], "INVITE", 401);
    for cancel in &cancels[1..] {
        assert_eq!(orphan.outcome(), None, "a later INVITE may ring");
        orphan.respond(cancel, "CANCEL", 481);
    }
    for cancel in &orphan.sent("CANCEL")[cancels.len()..] {
        assert_eq!(orphan.outcome(), None, "an INVITE retried after a 422 may ring");
        orphan.respond(cancel, "CANCEL", 481);
    }
    assert!(matches!(orphan.outcome(), Some(OrphanOutcome::NeverAnswered(_))));
}

/// If a proxy and the server each challenged and each nonce went stale, any of five INVITEs may be
/// ringing.
#[test]
fn every_invite_that_can_have_been_sent_is_cancelled() {
    for pending in 0..5 {
        let mut orphan = Orphan::invited(true);
        let cancels = orphan.sent("CANCEL");
        assert_eq!(cancels.len(), 5);
        for (index, cancel) in cancels.iter().enumerate() {
            orphan.respond(cancel, "CANCEL", if index == pending { 200 } else { 481 });
        }
        assert_eq!(orphan.outcome(), None);
        orphan.respond(&cancels[pending], "INVITE", 487);
        assert!(matches!(orphan.outcome(), Some(OrphanOutcome::NeverAnswered(_))), "{pending}");
    }
    assert_eq!(Orphan::invited(false).sent("CANCEL").len(), 1, "one CANCEL without credentials");
}

/// After a 422, the earlier process retried its INVITE, and the retry is ringing. The peer may
/// retransmit the 422 or have forgotten the first INVITE.
#[test]
fn an_invite_retried_after_422_is_cancelled_too() {
    for forgotten in [false, true] {
        let mut orphan = Orphan::invited(false);
        let cancel = orphan.sent("CANCEL")[0].clone();
        if forgotten {
            orphan.respond(&cancel, "CANCEL", 481);
        } else {
            orphan.respond(&cancel, "INVITE", 422);
        }
        let cancels = orphan.sent("CANCEL");
        assert_eq!(cancels.len(), 3, "the session interval is raised at most twice");
        assert!(cancels[1].contains("CSeq: 2 CANCEL"));
        assert_eq!(orphan.outcome(), None);
        orphan.respond(&cancels[1], "INVITE", 487);
        assert!(matches!(orphan.outcome(), Some(OrphanOutcome::NeverAnswered(_))));
    }
}

/// An unknown peer gets no password digest, even if it knows the call's identifiers.
#[test]
fn a_foreign_challenge_is_dropped() {
    let mut orphan = Orphan::invited(true);
    let cancel = orphan.sent("CANCEL")[0].clone();
    orphan.respond(&cancel, "INVITE", 200);
    let trunk = orphan.trunk;
    orphan.trunk.address = "10.6.6.6:5060".parse().unwrap();
    let bye = orphan.sent("BYE")[0].clone();
    orphan.respond(&bye, "BYE", 401);
    assert_eq!((orphan.sent("BYE").len(), orphan.outcome()), (1, None));
    assert!(matches!(orphan.out.last(), Some(Output::ChallengeFromUnknownHost(_))));
    orphan.trunk = trunk;
    orphan.respond(&bye, "BYE", 200);
    assert!(matches!(orphan.outcome(), Some(OrphanOutcome::Ended(_))));
}

#[test]
fn without_a_response_the_outcome_is_unknown() {
    let mut orphan = Orphan::invited(false);
    orphan.advance(4_999);
    assert_eq!(orphan.outcome(), None);
    orphan.advance(1);
    assert!(matches!(orphan.outcome(), Some(OrphanOutcome::Unknown(_))));
    assert!(orphan.sent("CANCEL").len() > 2);
}

/// Each row has the response to the BYE and the expected outcome.
#[test]
fn a_stored_dialog_is_ended() {
    type OutcomeCheck = fn(&OrphanOutcome) -> bool;
    let rows: [(u16, OutcomeCheck); 3] = [
        (200, |outcome| matches!(outcome, OrphanOutcome::Ended(_))),
        (481, |outcome| matches!(outcome, OrphanOutcome::Unknown(t) if t.sip_code == Some(481))),
        (500, |outcome| matches!(outcome, OrphanOutcome::Unknown(_))),
    ];
    for (status, expected) in rows {
        let mut orphan = Orphan::answered();
        let bye = orphan.sent("BYE")[0].clone();
        // Far ahead of the stored CSeq, because refreshes may have used those in between.
        assert!(bye.contains("CSeq: 20005 BYE") && bye.contains(";tag=r"), "{bye}");
        orphan.respond(&bye, "BYE", status);
        assert!(orphan.outcome().is_some_and(expected), "{status}: {:?}", orphan.outcome());
    }
}
