//! Reliable provisional responses (RFC 3262) and other early-dialog behaviour.

use yunling_switch_contract::{HangUpReason, Peer, ReliableProvisionals};

use super::support::carrier::Step::{
    Check, CheckStatus, Recv, Respond, RespondFull, RespondToInvite, RespondToInviteFull,
    RespondToInviteSdp, SendBody,
};
use super::support::carrier::{AUDIO, Carrier, Step};
use super::support::rig::{Rig, peer};
use super::support::scripted_peer::ScriptedPeer;

const OUR_BYE: [Step; 2] = [Recv("BYE"), Respond("200 OK", "")];

async fn run_answered_call(steps: &[Step], expected: &[&str], adapt: fn(Peer) -> Peer) {
    let carrier = Carrier::start(&[steps, &OUR_BYE[..]].concat()).await;
    let rig = Rig::start().await;
    rig.dial(adapt(peer(carrier.port)));
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&[expected, &["Ended LocalBye"]].concat());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_required_prack_is_sent_and_the_sdp_answer_in_a_183_is_used() {
    run_answered_call(
        &[
            Check("INVITE", "Supported: timer, 100rel.*Require: 100rel"),
            Respond("100 Trying", ""),
            RespondFull("183 Session Progress", "Require: 100rel\nRSeq: 813520\n", AUDIO),
            Check("PRACK", "To: .*;tag=callee.*CSeq: 2 PRACK.*RAck: 813520 1 INVITE"),
            Respond("200 OK", ""),
            RespondToInvite("200 OK", ""),
            Check("ACK", "CSeq: 1 ACK"),
        ],
        &["Trying", "Ringing 183 early", "Answered PCMA 20 keys"],
        |peer| Peer { reliable: ReliableProvisionals::Required, ..peer },
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_may_require_a_prack_and_then_send_an_update() {
    let new_offer = "v=0\no=- 1 2 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
        m=audio [media_port] RTP/AVP 0";
    run_answered_call(
        &[
            Check("INVITE", "Supported: timer, 100rel"),
            Respond("180 Ringing", "Require: 100rel\nRSeq: 1\n"),
            Check("PRACK", "RAck: 1 1 INVITE"),
            Respond("200 OK", ""),
            RespondToInviteFull("183 Session Progress", "Require: 100rel\nRSeq: 2\n", AUDIO),
            Check("PRACK", "CSeq: 3 PRACK.*RAck: 2 1 INVITE"),
            Respond("200 OK", ""),
            SendBody("UPDATE", 1, "Content-Type: application/sdp\n", new_offer),
            CheckStatus(200, "Contact: .*m=audio [0-9]+ RTP/AVP 0"),
            RespondToInvite("200 OK", ""),
            Recv("ACK"),
        ],
        &["Ringing 180", "Ringing 183 early", "Answered PCMU 20"],
        |peer| peer,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_prack_is_sent_unless_required() {
    run_answered_call(
        &[
            Recv("INVITE"),
            Respond("180 Ringing", "Supported: 100rel\n"),
            RespondToInviteSdp("200 OK", AUDIO),
            Recv("ACK"),
        ],
        &["Ringing 180", "Answered PCMA 20 keys"],
        |peer| Peer { reliable: ReliableProvisionals::Off, ..peer },
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trunk_without_the_required_100rel_is_reported() {
    let carrier = Carrier::start(&[
        Check("INVITE", "Require: 100rel"),
        Respond("420 Bad Extension", "Unsupported: 100rel\n"),
        Recv("ACK"),
    ])
    .await;
    let rig = Rig::start().await;
    rig.dial(Peer { reliable: ReliableProvisionals::Required, ..peer(carrier.port) });
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&["Ended Rejected 420 \"the trunk does not support reliable provisional responses, which its settings require\""]);
}

/// Covers lost PRACKs, lost PRACK responses and reordered provisional responses.
#[tokio::test(flavor = "multi_thread")]
async fn a_prack_is_retransmitted_and_its_provisional_is_reported_once() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.headers = "Require: 100rel\r\nRSeq: 41\r\n";
    carrier.respond(&invite, "180 Ringing");
    let prack = carrier.recv("PRACK");
    assert_eq!(carrier.recv("PRACK"), prack, "an unanswered PRACK is retransmitted");
    carrier.respond(&invite, "180 Ringing");
    assert_eq!(carrier.recv("PRACK"), prack, "a repeated 180 gets the same PRACK");
    carrier.headers = "Require: 100rel\r\nRSeq: 43\r\n";
    carrier.respond(&invite, "183 Session Progress");
    carrier.headers = "Require: 100rel\r\nRSeq: 42\r\n";
    carrier.respond(&invite, "181 Call Is Being Forwarded");
    let second = loop {
        let request = carrier.recv("PRACK");
        if request != prack {
            break request;
        }
    };
    assert!(second.contains("RAck: 42 1 INVITE"), "{second}");
    carrier.headers = "";
    carrier.respond(&prack, "200 OK");
    carrier.respond(&second, "200 OK");
    carrier.respond_with_sdp(&invite, "200 OK");
    carrier.recv("ACK");
    rig.until("Answered").await;
    rig.hang_up(HangUpReason::Normal);
    let bye = carrier.recv("BYE");
    assert!(bye.contains("CSeq: 4 BYE"), "{bye}");
    carrier.respond(&bye, "200 OK");
    rig.until("Ended").await;
    rig.assert_ladder(&["Ringing 180", "Ringing 181", "Answered PCMA 20", "Ended LocalBye"]);
}
