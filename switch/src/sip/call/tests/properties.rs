//! Property tests with arbitrary sequences of carrier, network and platform actions.

use proptest::prelude::*;

use super::*;

/// An action of the carrier, the network or the platform.
#[derive(Debug, Clone)]
enum Action {
    Provisional(u16),
    /// A reliable 183 with this RSeq.
    Reliable(u32),
    /// A 200 with these headers.
    Answer(&'static str),
    AnswerWithoutSdp,
    Fail(u16),
    /// A response to this method.
    Reply(&'static str, u16),
    /// A request with these headers.
    Request(&'static str, u32, &'static str),
    UnknownPeerReply(&'static str, u16),
    HangUp,
    LoseConnection {
        reconnects: bool,
    },
    FailToSend,
    Advance(u64),
}

const CHALLENGE: &str = "WWW-Authenticate: Digest realm=r, nonce=n\r\n\
    Proxy-Authenticate: Digest realm=p, nonce=m, qop=auth\r\nMin-SE: 2000\r\nRetry-After: 3\r\n";

fn action() -> impl Strategy<Value = Action> {
    let methods =
        || prop::sample::select(vec!["BYE", "INVITE", "ACK", "INFO", "UPDATE", "CANCEL", "PRACK"]);
    let timer_headers = || {
        prop::sample::select(vec![
            "",
            "Allow: UPDATE\r\n",
            "Supported: timer\r\nSession-Expires: 90;refresher=uac\r\n",
            "Supported: timer\r\nSession-Expires: 100;refresher=uas\r\nAllow: UPDATE\r\n",
            "Require: timer\r\nSession-Expires: 5\r\n",
            "Require: unknown\r\n",
        ])
    };
    let our_methods = || prop::sample::select(vec!["CANCEL", "BYE", "PRACK", "UPDATE", "INVITE"]);
    let statuses =
        || prop::sample::select(vec![100, 200, 401, 405, 407, 408, 422, 481, 488, 491, 500]);
    prop_oneof![
        3 => prop::sample::select(vec![100, 180, 183]).prop_map(Action::Provisional),
        2 => (1_u32..4).prop_map(Action::Reliable),
        3 => timer_headers().prop_map(Action::Answer),
        1 => Just(Action::AnswerWithoutSdp),
        2 => prop::sample::select(vec![302, 401, 407, 422, 486, 487, 503, 603]).prop_map(Action::Fail),
        4 => (our_methods(), statuses()).prop_map(|(method, status)| Action::Reply(method, status)),
        3 => (methods(), 1_u32..6, timer_headers()).prop_map(|(m, cseq, headers)| Action::Request(m, cseq, headers)),
        1 => (our_methods(), statuses()).prop_map(|(method, status)| Action::UnknownPeerReply(method, status)),
        1 => Just(Action::HangUp),
        1 => any::<bool>().prop_map(|reconnects| Action::LoseConnection { reconnects }),
        1 => Just(Action::FailToSend),
        3 => (1_u64..20_000).prop_map(Action::Advance),
        2 => (20_000_u64..1_000_000).prop_map(Action::Advance),
    ]
}

impl Rig {
    fn apply(&mut self, action: &Action) {
        match *action {
            Action::Provisional(status) => self.respond("INVITE", status, "", ""),
            Action::Reliable(rseq) => {
                let headers = format!("Require: 100rel\r\nRSeq: {rseq}\r\n");
                self.respond("INVITE", 183, &headers, if rseq == 2 { SDP } else { "" });
            }
            Action::Answer(headers) => self.respond("INVITE", 200, headers, SDP),
            Action::AnswerWithoutSdp => self.respond("INVITE", 200, "", ""),
            Action::Fail(status) => self.respond("INVITE", status, CHALLENGE, ""),
            Action::Reply(method, status) => self.respond(method, status, CHALLENGE, ""),
            Action::Request(method, cseq, headers) => {
                self.receive_request(method, cseq, headers, "")
            }
            Action::UnknownPeerReply(method, status) => {
                if let Some(response) = self.response(method, status, CHALLENGE, "") {
                    self.receive_from_unknown_peer(&response);
                }
            }
            Action::HangUp => self.hang_up(),
            Action::LoseConnection { reconnects: true } if self.call.wants_reconnection() => {
                self.reconnect();
            }
            Action::LoseConnection { .. } => {
                self.call.on_connection_lost(self.now, &mut self.out);
            }
            Action::FailToSend => {
                for purpose in [
                    Purpose::Invite,
                    Purpose::Cancel,
                    Purpose::Bye,
                    Purpose::Refresh,
                    Purpose::BestEffort,
                ] {
                    self.call.on_send_failed(purpose, "x", self.now, &mut self.out);
                }
            }
            Action::Advance(ms) => self.advance(ms),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    /// Every call ends exactly once and is answered at most once, before its end. The answer is
    /// acknowledged, the peer is not left in an ended call, and the machine finishes.
    #[test]
    fn every_call_ends_once_and_cleanly(
        tcp in any::<bool>(),
        ack_delay_ms in prop::sample::select(vec![0, 200]),
        actions in prop::collection::vec(action(), 0..24),
    ) {
        let mut rig = Rig::dial(if tcp { Transport::Tcp } else { Transport::Udp });
        rig.call.timers.ack_delay = Duration::from_millis(ack_delay_ms);
        for action in &actions {
            rig.apply(action);
        }
        rig.hang_up();
        rig.advance(200_000);
        prop_assert!(rig.call.is_finished(), "the call never finished");
        prop_assert_eq!(rig.terminations().len(), 1);
        let position = |wanted: fn(&Output) -> bool| rig.out.iter().position(wanted);
        let ended = position(|output| matches!(output, Output::Ended(_))).unwrap();
        let is_event = |output: &Output| {
            !matches!(
                output,
                Output::Send(_)
                    | Output::StopMedia
                    | Output::Ended(_)
                    | Output::ChallengeFromUnknownHost(_)
            )
        };
        prop_assert!(!rig.out[ended..].iter().any(is_event), "an event followed the call's end");
        prop_assert!(rig.answer_count() <= 1);
        if let Some(answered) = position(|output| matches!(output, Output::Answered { .. })) {
            prop_assert!(answered < ended);
            let acks: Vec<usize> = (0..rig.out.len())
                .filter(|at| {
                    matches!(&rig.out[*at],
                        Output::Send(message) if message.bytes.starts_with(b"ACK "))
                })
                .collect();
            let is_acked_first = acks.iter().any(|ack| *ack < answered);
            prop_assert!(ack_delay_ms > 0 || is_acked_first, "the ACK precedes the Answered event");
            let bye_index = position(|output| {
                matches!(output, Output::Send(message) if message.bytes.starts_with(b"BYE "))
            });
            let before = bye_index.unwrap_or(rig.out.len());
            prop_assert!(acks.iter().any(|ack| *ack < before), "a BYE without an ACK before it");
            let peer_hung_up =
                rig.terminations().iter().any(|ended| ended.kind == TerminationKind::RemoteBye);
            prop_assert!(peer_hung_up || !rig.sent("BYE ").is_empty(), "an answered call had no BYE");
        }
        if rig.sent("BYE ").is_empty() {
            prop_assert!(rig.terminations()[0].kind != TerminationKind::LocalBye);
        }
    }

    /// After any negotiation and refreshes, a call whose peer disappears ends without a hang-up
    /// command.
    #[test]
    fn no_answered_call_outlives_a_dead_peer(
        tcp in any::<bool>(),
        answer in prop::sample::select(vec![
            "",
            "Allow: UPDATE\r\nSession-Expires: 90;refresher=uac\r\n",
            "Session-Expires: 90;refresher=uas\r\n",
        ]),
        actions in prop::collection::vec(action(), 0..24),
    ) {
        let mut rig = Rig::dial(if tcp { Transport::Tcp } else { Transport::Udp });
        rig.respond("INVITE", 200, answer, SDP);
        for action in &actions {
            rig.apply(action);
        }
        rig.advance(5_000_000);
        prop_assert_eq!(rig.answer_count(), 1);
        prop_assert_eq!(rig.terminations().len(), 1);
        prop_assert!(rig.call.is_finished());
    }
}
