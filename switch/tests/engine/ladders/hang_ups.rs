//! Local hang-up at every stage of a call.

use yunling_switch_contract::HangUpReason;

use super::support::carrier::Step::{Check, Recv, Respond};
use super::support::carrier::{AUDIO, Carrier, Step};
use super::support::rig::{Rig, over_tcp, peer};
use super::support::scripted_peer::{SDP, ScriptedPeer};
use super::support::scripted_tcp_peer::ScriptedTcpPeer;

/// Dials, and hangs up at the event whose text starts with `event`.
async fn hang_up_at(steps: &[Step], event: &str, reason: HangUpReason, expected: &[&str]) {
    let carrier = Carrier::start(steps).await;
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port));
    rig.until(event).await;
    rig.hang_up(reason);
    rig.hang_up(HangUpReason::PlatformFault);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ringing_phone_is_cancelled() {
    hang_up_at(
        &[
            Recv("INVITE"),
            Respond("180 Ringing", ""),
            Check("CANCEL", "CSeq: 1 CANCEL.*Reason: Q.850;cause=19"),
            Respond("200 OK", ""),
            Step::RespondToInvite("487 Request Terminated", ""),
            Recv("ACK"),
        ],
        "Ringing",
        HangUpReason::RingTimeout,
        &["Ringing 180", "Ended Cancelled 487 \"Request Terminated\""],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_is_cancelled_after_100_trying() {
    hang_up_at(
        &[
            Recv("INVITE"),
            Respond("100 Trying", ""),
            Recv("CANCEL"),
            Respond("200 OK", ""),
            Step::RespondToInvite("487 Request Terminated", ""),
            Recv("ACK"),
        ],
        "Trying",
        HangUpReason::Requested,
        &["Trying", "Ended Cancelled 487 \"Request Terminated\""],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_that_crosses_the_cancel_is_acknowledged_and_ended() {
    hang_up_at(
        &[
            Recv("INVITE"),
            Respond("180 Ringing", ""),
            Recv("CANCEL"),
            Respond("200 OK", ""),
            Step::RespondToInviteSdp("200 OK", AUDIO),
            Recv("ACK"),
            Recv("BYE"),
            Respond("200 OK", ""),
        ],
        "Ringing",
        HangUpReason::RingTimeout,
        &["Ringing 180", "Ended CancelledAfterAnswer 200 \"OK\""],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn any_failure_after_the_cancel_counts_as_cancelled() {
    hang_up_at(
        &[
            Recv("INVITE"),
            Respond("180 Ringing", ""),
            Recv("CANCEL"),
            Step::RespondToInvite("486 Busy Here", ""),
            Recv("ACK"),
        ],
        "Ringing",
        HangUpReason::Requested,
        &["Ringing 180", "Ended Cancelled 486 \"Busy Here\""],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn ringing_after_the_leg_ended_is_cancelled() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    rig.hang_up(HangUpReason::NoReply);
    rig.until("Ended").await;
    rig.assert_ladder(&["Ended NoReply"]);
    carrier.respond(&invite, "180 Ringing");
    let cancel = carrier.recv("CANCEL");
    carrier.respond(&cancel, "200 OK");
    carrier.respond(&invite, "487 Request Terminated");
    carrier.recv("ACK");
    rig.assert_ladder(&["Ended NoReply"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_after_the_leg_ended_gets_a_bye() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    rig.hang_up(HangUpReason::RingTimeout);
    rig.until("Ended").await;
    carrier.respond(&invite, "200 OK");
    carrier.recv("ACK");
    let bye = carrier.recv("BYE");
    // Our ACK was lost, so the 200 is retransmitted.
    carrier.respond(&invite, "200 OK");
    carrier.recv("ACK");
    carrier.respond(&bye, "200 OK");
    rig.assert_ladder(&["Ended NoReply"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_acknowledgement_of_a_failure_is_sent_again_after_the_end() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond(&invite, "486 Busy Here");
    carrier.recv("ACK");
    rig.until("Ended").await;
    carrier.respond(&invite, "486 Busy Here");
    carrier.recv("ACK");
    rig.assert_ladder(&["Ended Rejected 486 \"Busy Here\""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_leg_ends_even_if_the_cancel_gets_no_response() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond(&invite, "180 Ringing");
    rig.until("Ringing").await;
    rig.hang_up(HangUpReason::Requested);
    assert_eq!(carrier.recv("CANCEL"), carrier.recv("CANCEL"), "retransmitted unchanged");
    rig.until("Ended").await;
    // Retransmission continues after the leg has ended.
    carrier.recv("CANCEL");
    rig.assert_ladder(&["Ringing 180", "Ended Cancelled"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_leg_ends_even_if_the_bye_gets_no_response() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond(&invite, "200 OK");
    // The 200 has no SDP, so the engine hangs up.
    carrier.recv("ACK");
    assert_eq!(carrier.recv("BYE"), carrier.recv("BYE"), "retransmitted unchanged");
    rig.until("Ended").await;
    carrier.recv("BYE");
    rig.assert_ladder(&["Ended NoCommonMedia 200 \"the peer sent no session description\""]);
}

/// A connection that closes just as we hang up must not leave the peer in the call. If the peer
/// handled the first BYE, it responds 481 to the second.
#[tokio::test(flavor = "multi_thread")]
async fn a_bye_whose_connection_is_closed_goes_over_a_new_one() {
    for status_line in ["200 OK", "481 Call Does Not Exist"] {
        let mut carrier = ScriptedTcpPeer::new().await;
        let rig = Rig::start().await;
        rig.dial(over_tcp(peer(carrier.port())));
        let invite = carrier.recv("INVITE").await;
        carrier.respond(&invite, "200 OK", "Content-Type: application/sdp\r\n", SDP).await;
        rig.until("Answered").await;
        rig.hang_up(HangUpReason::Normal);
        let bye = carrier.recv("BYE").await;
        carrier.close();
        assert_eq!(carrier.recv("BYE").await, bye);
        carrier.respond(&bye, status_line, "", "").await;
        rig.until("Ended").await;
        rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_answers_are_acknowledged_each_time_even_after_the_end() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond_with_sdp(&invite, "200 OK");
    let ack = carrier.recv("ACK");
    rig.until("Answered").await;
    carrier.respond_with_sdp(&invite, "200 OK");
    assert_eq!(carrier.recv("ACK"), ack);
    rig.hang_up(HangUpReason::Normal);
    let bye = carrier.recv("BYE");
    carrier.respond(&bye, "200 OK");
    rig.until("Ended").await;
    carrier.respond_with_sdp(&invite, "200 OK");
    assert_eq!(carrier.recv("ACK"), ack);
    rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
}

/// If the Contact or route is unreachable from here, all requests go to the trunk.
#[tokio::test(flavor = "multi_thread")]
async fn a_call_with_an_unroutable_contact_or_route_is_still_ended() {
    for (contact, headers) in [
        (Some("sip:x@scscf.ims.mnc000.invalid"), ""),
        (Some("sips:x@127.0.0.1"), ""),
        (Some("tel:+8613800138000"), ""),
        (None, "Record-Route: <sip:pcscf.ims.mnc000.invalid;lr>\r\n"),
    ] {
        let mut carrier = ScriptedPeer::new();
        (carrier.contact, carrier.headers) = (contact, headers);
        let rig = Rig::start().await;
        rig.dial(peer(carrier.port()));
        let invite = carrier.recv("INVITE");
        carrier.respond_with_sdp(&invite, "200 OK");
        let ack = carrier.recv("ACK");
        if let Some(contact) = contact {
            assert!(ack.starts_with(&format!("ACK {contact} SIP/2.0")), "{ack}");
        }
        rig.until("Answered").await;
        rig.hang_up(HangUpReason::Normal);
        let bye = carrier.recv("BYE");
        carrier.respond(&bye, "200 OK");
        rig.until("Ended").await;
        rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn ringing_after_our_cancel_is_reported() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond(&invite, "100 Trying");
    rig.until("Trying").await;
    rig.hang_up(HangUpReason::NoReply);
    let cancel = carrier.recv("CANCEL");
    carrier.respond(&invite, "180 Ringing");
    carrier.respond(&cancel, "200 OK");
    carrier.respond(&invite, "487 Request Terminated");
    carrier.recv("ACK");
    rig.until("Ended").await;
    rig.assert_ladder(&["Trying", "Ringing 180", "Ended Cancelled 487 \"Request Terminated\""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_branch_that_answers_is_ended_and_the_first_goes_on() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond_with_sdp(&invite, "200 OK");
    carrier.recv("ACK");
    rig.until("Answered").await;
    carrier.tag = "other";
    carrier.respond_with_sdp(&invite, "200 OK");
    assert!(carrier.recv("ACK").contains(";tag=other"));
    let fork_bye = carrier.recv("BYE");
    assert!(fork_bye.contains(";tag=other"));
    carrier.respond(&fork_bye, "200 OK");
    rig.hang_up(HangUpReason::Normal);
    let bye = carrier.recv("BYE");
    assert!(bye.contains(";tag=mock"));
    let via =
        |request: &str| request.lines().find(|line| line.starts_with("Via")).unwrap().to_owned();
    assert_ne!(via(&fork_bye), via(&bye), "each BYE has its own Via branch");
    carrier.respond(&bye, "200 OK");
    rig.until("Ended").await;
    rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn closing_the_engine_hangs_up_live_calls() {
    let mut carrier = ScriptedPeer::new();
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port()));
    let invite = carrier.recv("INVITE");
    carrier.respond_with_sdp(&invite, "200 OK");
    rig.until("Answered").await;
    let switch = rig.switch.clone();
    let closing = tokio::spawn(async move { switch.close().await });
    let bye = carrier.recv("BYE");
    assert!(bye.contains("Reason: Q.850;cause=41"), "{bye}");
    carrier.respond(&bye, "200 OK");
    closing.await.unwrap();
    assert!(!rig.switch.is_healthy());
    rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
}
