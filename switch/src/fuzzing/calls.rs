//! Fuzzes whole calls with sequences of mutated messages and timer events.

use std::time::{Duration, Instant};

use yunling_fuzz::{Limits, Target};
use yunling_switch_contract::{
    Codec, Credentials, HangUpReason, IncomingId, LegId, Peer, Source, Transport,
};

use super::{SIP_DICTIONARY, assert_well_formed, read};
use crate::sdp::Session;
use crate::sip::authorizer::Authorizer;
use crate::sip::call::{Call, InviteServer, Output, Purpose};
use crate::sip::ids::IdSource;
use crate::sip::invite::{Invite, LocalEndpoint};
use crate::sip::stack::Target as Address;
use crate::sip::timers::Timers;

/// Separates the messages of an input.
const SEPARATOR: u8 = 0x1E;

/// Separators that also trigger an event: the next timer, a hang-up, a send failure or a lost
/// connection.
const FIRE_TIMER: u8 = 0x1F;
const HANG_UP: u8 = 0x1D;
const SEND_FAILED: u8 = 0x1C;
const CONNECTION_LOST: u8 = 0x01;

/// Every kind of message that can fail to be sent.
const PURPOSES: [Purpose; 5] =
    [Purpose::Invite, Purpose::Cancel, Purpose::Bye, Purpose::Refresh, Purpose::BestEffort];

/// A new variant breaks this match. Add it to `PURPOSES` too.
const _: () = {
    let mut at = 0;
    while at < PURPOSES.len() {
        let index = match PURPOSES[at] {
            Purpose::Invite => 0,
            Purpose::Cancel => 1,
            Purpose::Bye => 2,
            Purpose::Refresh => 3,
            Purpose::BestEffort => 4,
        };
        assert!(index == at);
        at += 1;
    }
};

const SDP: &str = "v=0\r\no=- 1 1 IN IP4 10.0.0.1\r\ns=-\r\nc=IN IP4 10.0.0.1\r\nt=0 0\r\n\
    m=audio 4000 RTP/AVP 8 101\r\na=rtpmap:101 telephone-event/8000\r\n";

/// The most timeouts that a call may need to end after a hang-up, as T1 doubles up to T2.
const MAX_TIMERS: usize = 200;

/// A call and its outputs.
struct FuzzedCall {
    call: Call,
    now: Instant,
    trunk: Address,
    out: Vec<Output>,
    ended: usize,
    sent: usize,
}

impl FuzzedCall {
    /// Rings and answers the INVITE at the start of the input.
    fn answer(input: &[u8]) -> Option<Self> {
        let invite = read(input.split(|byte| *byte == SEPARATOR).next()?)?.ok()?;
        let trunk = Address { transport: Transport::Udp, address: super::source(), listener: 0 };
        let (now, timers, mut out) = (Instant::now(), Timers::default(), Vec::new());
        let server = InviteServer::start(invite, trunk, "t".into(), timers, &mut out);
        let dialog = server.to_incoming(IncomingId(1), Source::Trunks(Vec::new()), now).dialog;
        let local = LocalEndpoint {
            advertised: trunk.address,
            transport: trunk.transport,
            user_agent: "x".into(),
            is_websocket: false,
        };
        let local_invite = Invite::inbound(
            IdSource::new(&[3; 32]).inbound(&LegId::new("CA1"), &dialog),
            &dialog,
            None,
            local,
        );
        let session = Session::new(1, trunk.address, vec![Codec::Pcma]);
        let mut call = Call::new(
            local_invite,
            trunk,
            Authorizer::new(None, [].into(), String::new()),
            session,
            timers,
        );
        call.accept(server, now, &mut out);
        call.ring(now, &mut out);
        call.answer(now, &mut out);
        Some(Self { call, now, trunk, out, ended: 0, sent: 0 })
    }

    fn dial() -> Self {
        let transport = Transport::Udp;
        let peer = Peer {
            credentials: Some(Credentials { username: "u".into(), password: "p".into() }),
            ..Peer::new("t", "10.0.0.1", transport)
        };
        let local = LocalEndpoint {
            advertised: "10.0.0.9:5060".parse().unwrap(),
            transport,
            user_agent: "x".into(),
            is_websocket: false,
        };
        let ids = IdSource::new(&[3; 32]);
        let invite = Invite::new(&ids, &LegId::new("CA1"), 0, &peer, ("1", "2"), local);
        let trunk = Address { transport, address: "10.0.0.1:5060".parse().unwrap(), listener: 0 };
        let session = Session::new(1, "10.0.0.9:2000".parse().unwrap(), vec![Codec::Pcma]);
        let (now, mut out) = (Instant::now(), Vec::new());
        let timers = Timers::default();
        let servers = [trunk.address.ip()].into();
        let authorizer = Authorizer::new(peer.credentials, servers, invite.ids.cnonce.clone());
        let call = Call::start(invite, trunk, authorizer, session, timers, now, &mut out);
        Self { call, now, trunk, out, ended: 0, sent: 0 }
    }

    /// The text of the INVITE.
    fn invite(&self) -> String {
        let invite = self.out.iter().find_map(|output| match output {
            Output::Send(outgoing) => Some(String::from_utf8(outgoing.bytes.to_vec()).unwrap()),
            _ => None,
        });
        invite.expect("a call begins with an INVITE")
    }

    /// Checks and clears the pending outputs.
    fn check_outputs(&mut self, max_bytes: usize) {
        assert!(self.out.len() <= 64, "one event produced {} outputs", self.out.len());
        for output in self.out.drain(..) {
            match output {
                Output::Send(outgoing) => {
                    self.sent += 1;
                    assert_well_formed(&outgoing.bytes);
                    assert!(outgoing.bytes.len() <= max_bytes, "{} bytes", outgoing.bytes.len());
                }
                Output::Ended(termination) => {
                    self.ended += 1;
                    assert!(termination.text.chars().count() <= 128);
                }
                _ => {}
            }
        }
        assert!(self.ended <= 1, "the call ended twice");
    }

    fn fire_timer(&mut self) {
        if let Some(deadline) = self.call.deadline() {
            self.now = self.now.max(deadline);
            self.call.on_timer(self.now, &mut self.out);
        }
    }

    /// Feeds a datagram to the call. Returns false if it does not parse.
    fn receive(&mut self, datagram: &[u8]) -> bool {
        let Some(Ok(message)) = read(datagram) else { return false };
        self.now += Duration::from_millis(10);
        self.call.on_message(&message, self.trunk, self.now, &mut self.out);
        true
    }
}

/// Typical message sequences, as seeds for mutation.
fn seeds() -> Vec<Vec<u8>> {
    let call = FuzzedCall::dial();
    let invite = call.invite();
    let header = |name: &str| {
        let prefix = format!("{name}: ");
        invite.lines().find(|line| line.starts_with(&prefix)).unwrap().to_owned()
    };
    let (via, from, to, call_id) = (header("Via"), header("From"), header("To"), header("Call-ID"));
    let reply = |line: &str, cseq: &str, headers: &str, body: &str| {
        format!(
            "SIP/2.0 {line}\r\n{via}\r\n{from}\r\n{to};tag=b\r\n{call_id}\r\nCSeq: {cseq}\r\n\
             Contact: <sip:b@10.0.0.1>\r\n{headers}\r\n{body}"
        )
    };
    let swap_from_to = |name: &str, value: &str| {
        value.replacen(name, if name == "From" { "To" } else { "From" }, 1)
    };
    let request = |method: &str, cseq: u32, headers: &str, body: &str| {
        format!(
            "{method} sip:2@10.0.0.9 SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.1;branch=z9hG4bK{cseq}{method}\r\n\
             {};tag=b\r\n{}\r\n{call_id}\r\nCSeq: {cseq} {method}\r\nContact: <sip:b@10.0.0.1>\r\n\
             {headers}\r\n{body}",
            swap_from_to("To", &to),
            swap_from_to("From", &from),
        )
    };
    let sdp = "Content-Type: application/sdp\r\n";
    let ok = reply(
        "200 OK",
        "1 INVITE",
        &format!("Record-Route: <sip:p1;lr>, <sip:p2;lr>\r\n{sdp}"),
        SDP,
    );
    let bye_ok = reply("200 OK", "2 BYE", "", "");
    let challenge =
        "WWW-Authenticate: Digest realm=\"a\", nonce=\"n\", qop=\"auth\", algorithm=SHA-256\r\n";
    let sequences: Vec<Vec<String>> = vec![
        vec![
            reply("100 Trying", "1 INVITE", "", ""),
            reply("180 Ringing", "1 INVITE", "", ""),
            ok.clone(),
            request("BYE", 1, "Reason: Q.850;cause=16\r\n", ""),
        ],
        vec![
            reply("183 Progress", "1 INVITE", &format!("Require: 100rel\r\nRSeq: 1\r\n{sdp}"), SDP),
            ok.clone(),
            "\u{1d}".into(),
            bye_ok.clone(),
        ],
        vec![
            reply("401 Unauthorized", "1 INVITE", challenge, ""),
            reply("407 Proxy", "2 INVITE", challenge, ""),
            ok.clone(),
        ],
        vec![
            ok.clone(),
            request("INVITE", 1, sdp, SDP),
            request("ACK", 1, "", ""),
            request(
                "INFO",
                2,
                "Content-Type: application/dtmf-relay\r\n",
                "Signal=5\r\nDuration=160\r\n",
            ),
            request("UPDATE", 3, "Session-Expires: 90;refresher=uac\r\n", ""),
            request("OPTIONS", 4, "", ""),
            request("BYE", 5, "", ""),
        ],
        vec![
            reply("180 Ringing", "1 INVITE", "", ""),
            "\u{1d}".into(),
            reply("200 OK", "1 CANCEL", "", ""),
            reply("487 Request Terminated", "1 INVITE", "", ""),
        ],
        vec![
            reply("200 OK", "1 INVITE", "Session-Expires: 90;refresher=uas\r\n", SDP),
            "\u{1f}\u{1f}".into(),
            bye_ok,
        ],
        vec![
            reply("486 Busy Here", "1 INVITE", "Reason: SIP;cause=486;text=\"x\"\r\n", ""),
            reply("503 x", "1 INVITE", "Retry-After: 9\r\n", ""),
        ],
        vec![reply("422 Session Interval Too Small", "1 INVITE", "Min-SE: 1800\r\n", ""), ok],
    ];
    sequences.into_iter().map(|messages| messages.join("\u{1e}").into_bytes()).collect()
}

#[test]
fn a_call_survives_any_peer_and_ends() {
    fuzz_call("sip_call", seeds(), |_| Some(FuzzedCall::dial()));
}

#[test]
fn an_inbound_call_survives_any_caller_and_ends() {
    let request = |method: &str, cseq: u32, headers: &str, body: &str| {
        let tag = if cseq > 1 || method == "ACK" { ";tag=t" } else { "" };
        format!(
            "{method} sip:%2B2@h SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK{cseq}\r\n\
             From: <sip:1@h>;tag=f\r\nTo: <sip:2@h>{tag}\r\nCall-ID: c\r\n\
             CSeq: {cseq} {method}\r\nContact: <sip:1@h>\r\n{headers}\r\n{body}\u{1e}"
        )
    };
    let mut seeds = Vec::new();
    for headers in ["Require: 100rel\r\n", "Privacy: id\r\nRemote-Party-ID: <tel:1>\r\n"] {
        for (offer, answer) in [(SDP, ""), ("", SDP)] {
            let messages = [
                request("INVITE", 1, headers, offer),
                request("ACK", 1, "", answer),
                request("PRACK", 2, "RAck: 1 1 INVITE\r\n", answer),
                request("REFER", 3, "Refer-To: <sip:3@h>\r\n", ""),
                request("CANCEL", 1, "", ""),
                request("BYE", 4, "", ""),
            ];
            seeds.extend([1, 4, 6].map(|count| messages[..count].concat().into_bytes()));
        }
    }
    fuzz_call("sip_inbound_call", seeds, FuzzedCall::answer);
}

fn fuzz_call(name: &'static str, seeds: Vec<Vec<u8>>, start: fn(&[u8]) -> Option<FuzzedCall>) {
    let dictionary: Vec<&str> = SIP_DICTIONARY
        .iter()
        .copied()
        .chain(["\u{1e}", "\u{1f}", "\u{1d}", "\u{1c}", "\u{1}"])
        .collect();
    let target = Target {
        name,
        cargo_args: "test -p yunling-switch --lib fuzzing::calls",
        seeds,
        dictionary: &dictionary,
        max_len: 16_384,
        limits: Limits { cpu_ms: 1_000, fixed_bytes: 1 << 20, bytes_per_byte: 256 },
    };
    target.run(|input| {
        let mut fuzzed = start(input)?;
        let max_bytes = 8_192 + input.len() * 8;
        fuzzed.check_outputs(max_bytes);
        let mut parsed = 0;
        let is_separator = |byte: &u8| {
            matches!(*byte, SEPARATOR | FIRE_TIMER | HANG_UP | SEND_FAILED | CONNECTION_LOST)
        };
        for piece in input.split_inclusive(is_separator) {
            let (message, separator) = match piece.split_last() {
                Some((last, message)) if is_separator(last) => (message, *last),
                _ => (piece, SEPARATOR),
            };
            parsed += usize::from(fuzzed.receive(message));
            fuzzed.check_outputs(max_bytes);
            match separator {
                FIRE_TIMER => fuzzed.fire_timer(),
                HANG_UP => {
                    fuzzed.call.on_hang_up(HangUpReason::Requested, fuzzed.now, &mut fuzzed.out)
                }
                SEND_FAILED => {
                    for purpose in PURPOSES {
                        fuzzed.call.on_send_failed(purpose, "x", fuzzed.now, &mut fuzzed.out);
                    }
                }
                CONNECTION_LOST => fuzzed.call.on_connection_lost(fuzzed.now, &mut fuzzed.out),
                _ => {}
            }
            fuzzed.check_outputs(max_bytes);
        }
        let outcome =
            (parsed.min(7), fuzzed.sent.min(15), fuzzed.ended, fuzzed.call.depends_on_connection());
        fuzzed.call.on_hang_up(HangUpReason::Requested, fuzzed.now, &mut fuzzed.out);
        fuzzed.check_outputs(max_bytes);
        for _ in 0..MAX_TIMERS {
            if fuzzed.call.is_finished() {
                break;
            }
            fuzzed.fire_timer();
            fuzzed.check_outputs(max_bytes);
        }
        assert!(fuzzed.call.is_finished(), "the call never finished");
        assert_eq!(fuzzed.ended, 1, "the call reports its end exactly once");
        let retransmit_cache = fuzzed.call.into_retransmit_cache();
        for piece in input.split(|byte| *byte == SEPARATOR) {
            if let Some(Ok(message)) = read(piece) {
                let _late = retransmit_cache.on_message(&message);
            }
        }
        Some(outcome)
    });
}
