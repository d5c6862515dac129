//! Requests from the peer during an answered call.

use yunling_switch_contract::HangUpReason;

use super::support::carrier::Step::{
    Check, CheckStatus, Recv, RecvStatus, Respond, RespondSdp, Send, SendBody,
};
use super::support::carrier::{AUDIO, Carrier, Step};
use super::support::rig::{Rig, peer};

const ANSWERED: [Step; 3] = [Recv("INVITE"), RespondSdp("200 OK", AUDIO), Recv("ACK")];
const OUR_BYE: [Step; 2] = [Recv("BYE"), Respond("200 OK", "")];
/// The length of a play that outlasts the peer's requests, even if sipp stalls.
const SCRIPT_MS: u32 = 5_000;

/// Plays for `play_ms` after the answer, and hangs up at the given event.
async fn run_call(steps: &[Step], play_ms: u32, hang_up_at: &str, expected: &[&str]) {
    let carrier = Carrier::start(steps).await;
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port));
    rig.until("Answered").await;
    rig.play(1, play_ms);
    rig.until(hang_up_at).await;
    rig.hang_up(HangUpReason::Normal);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_peer_hangs_up_in_mid_play() {
    let steps = [
        &ANSWERED[..],
        &[
            Step::Pause(300),
            Send("BYE", 1, "Reason: Q.850;cause=31;text=\"Normal, unspecified\"\n"),
            RecvStatus(200),
        ],
    ]
    .concat();
    run_call(
        &steps,
        60_000,
        "Ended",
        &[
            "Answered PCMA 20 keys",
            "PlayFinished 1 LegEnded",
            "Ended RemoteBye Q.850 31 \"Normal, unspecified\"",
        ],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_re_invite_in_mid_play_changes_the_codec_and_the_play_goes_on() {
    let offer = "v=0\no=- 1 2 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
        m=audio [media_port] RTP/AVP 0 96\na=rtpmap:96 telephone-event/8000\na=ptime:40";
    let steps = [
        &ANSWERED[..],
        &[
            Step::Pause(200),
            SendBody("INVITE", 1, "Content-Type: application/sdp\n", offer),
            CheckStatus(200, "m=audio [0-9]+ RTP/AVP 0 96.*a=rtpmap:0 PCMU/8000.*a=sendrecv"),
            Send("ACK", 1, ""),
        ],
        &OUR_BYE,
    ]
    .concat();
    run_call(
        &steps,
        SCRIPT_MS,
        "PlayFinished",
        &["Answered PCMA 20 keys", "PlayMark 1 1", "PlayFinished 1 Completed", "Ended LocalBye"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hold_resume_offerless_re_invite_and_update_are_accepted() {
    let hold_sdp = "v=0\no=- 1 2 IN IP4 [local_ip]\ns=-\nc=IN IP4 0.0.0.0\nt=0 0\n\
        m=audio [media_port] RTP/AVP 8\na=sendonly";
    let resume_sdp = "v=0\no=- 1 3 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
        m=audio [media_port] RTP/AVP 8";
    let content_type = "Content-Type: application/sdp\n";
    let steps = [
        &ANSWERED[..],
        &[
            SendBody("INVITE", 1, content_type, hold_sdp),
            CheckStatus(200, "a=recvonly"),
            Send("ACK", 1, ""),
            SendBody("UPDATE", 2, content_type, resume_sdp),
            CheckStatus(200, "a=sendrecv"),
            // An offerless re-INVITE: our offer is in the 200, and the answer is in the ACK.
            Send("INVITE", 3, ""),
            CheckStatus(200, "m=audio [0-9]+ RTP/AVP 8 0 101"),
            SendBody("ACK", 3, content_type, resume_sdp),
            Send("UPDATE", 4, ""),
            RecvStatus(200),
        ],
        &OUR_BYE,
    ]
    .concat();
    run_call(
        &steps,
        SCRIPT_MS,
        "PlayFinished",
        &["Answered PCMA 20 keys", "PlayMark 1 1", "PlayFinished 1 Completed", "Ended LocalBye"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dtmf_is_received_by_info() {
    let dtmf_relay = "Content-Type: application/dtmf-relay\n";
    let steps = [
        &ANSWERED[..],
        &[
            SendBody("INFO", 1, dtmf_relay, "Signal=1\nDuration=160"),
            RecvStatus(200),
            SendBody("INFO", 2, "Content-Type: application/dtmf\n", "#"),
            RecvStatus(200),
            SendBody("INFO", 3, "Content-Type: text/plain\n", "5"),
            RecvStatus(415),
            SendBody("INFO", 4, dtmf_relay, "Signal=2"),
            RecvStatus(200),
        ],
        &OUR_BYE,
    ]
    .concat();
    run_call(
        &steps,
        60_000,
        "Key 2",
        &[
            "Answered PCMA 20 keys",
            "Key 1 Info",
            "Key # Info",
            "Key 2 Info",
            "PlayFinished 1 LegEnded",
            "Ended LocalBye",
        ],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_requests_are_refused_and_the_call_continues() {
    let unsupported_sdp = "v=0\no=- 1 2 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
        m=audio [media_port] RTP/AVP 18";
    let steps = [
        &ANSWERED[..],
        &[
            Send("OPTIONS", 5, ""),
            CheckStatus(200, "Allow: INVITE, ACK"),
            Send("MESSAGE", 6, ""),
            CheckStatus(405, "Allow: INVITE, ACK"),
            // The CSeq is lower than the previous one (RFC 3261 §12.2.2).
            Send("OPTIONS", 4, ""),
            RecvStatus(500),
            SendBody("INVITE", 8, "Content-Type: application/sdp\n", unsupported_sdp),
            CheckStatus(488, "Warning: 399"),
            Send("ACK", 8, ""),
        ],
        &OUR_BYE,
    ]
    .concat();
    run_call(
        &steps,
        SCRIPT_MS,
        "PlayFinished",
        &["Answered PCMA 20 keys", "PlayMark 1 1", "PlayFinished 1 Completed", "Ended LocalBye"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_play_before_the_answer_is_refused() {
    let carrier = Carrier::start(&[
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        Check("CANCEL", "CANCEL"),
        Respond("200 OK", ""),
        Step::RespondToInvite("487 Request Terminated", ""),
        Recv("ACK"),
    ])
    .await;
    let rig = Rig::start().await;
    rig.dial(peer(carrier.port));
    rig.until("Ringing").await;
    rig.play(4, 100);
    rig.until("PlayFinished").await;
    rig.hang_up(HangUpReason::OtherPartyLeft);
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(&[
        "Ringing 180",
        "PlayFinished 4 Refused",
        "Ended Cancelled 487 \"Request Terminated\"",
    ]);
}
