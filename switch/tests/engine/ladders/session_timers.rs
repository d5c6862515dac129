//! Session timers (RFC 4028) against a real peer. The engine's second is shortened so that the
//! minimum interval of 90 s fits in a test.

use std::time::Duration;

use yunling_switch_contract::{Peer, SessionTimer};

use super::support::carrier::Step::{
    Check, CheckReinvite, CheckStatus, Pause, Recv, RecvStatus, Respond, RespondFull, RespondSdp,
    Send, SendBody,
};
use super::support::carrier::{AUDIO, Carrier, Step};
use super::support::rig::{Rig, config, peer, with_password};

const WE_REFRESH: &str = "Require: timer\nSession-Expires: 90;refresher=uac\n";
const PEER_REFRESHES: &str = "Require: timer\nSession-Expires: 90;refresher=uas\n";
const SDP_CONTENT_TYPE: &str = "Content-Type: application/sdp\n";
const PEER_BYE: [Step; 2] = [Send("BYE", 9, ""), RecvStatus(200)];
const ENDED_BY_PEER: [&str; 2] = ["Answered PCMA 20 keys", "Ended RemoteBye"];

/// With this length of a second, the engine refreshes after 3.6 s and the refresh has another 3.6 s
/// to succeed.
const SECOND_MS: u64 = 80;

/// Runs a call that ends when the carrier hangs up or the session expires.
async fn run_session(second_ms: u64, steps: &[Step], expected: &[&str], adapt: fn(Peer) -> Peer) {
    let carrier = Carrier::start(steps).await;
    let mut config = config();
    config.timers.one_second = Duration::from_millis(second_ms);
    let rig = Rig::with(config).await;
    rig.dial(adapt(peer(carrier.port)));
    rig.until("Ended").await;
    carrier.assert_passed().await;
    rig.assert_ladder(expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn we_refresh_by_update() {
    let update =
        Check("UPDATE", "CSeq: [23] UPDATE.*Session-Expires: 90;refresher=uac.*Min-SE: 90");
    let steps = [
        &[
            Check("INVITE", "Supported: timer.*Session-Expires: 1800.*Min-SE: 90"),
            RespondFull(
                "200 OK",
                "Allow: INVITE, ACK, BYE, UPDATE\nRequire: timer\nSession-Expires: 90;refresher=uac\n",
                AUDIO,
            ),
            Recv("ACK"),
            update,
            Respond("200 OK", WE_REFRESH),
            update,
            Respond("200 OK", WE_REFRESH),
        ],
        &PEER_BYE[..],
    ]
    .concat();
    run_session(SECOND_MS, &steps, &ENDED_BY_PEER, |peer| peer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn we_refresh_by_re_invite_and_change_nothing() {
    let steps = [
        &[
            Check("INVITE", "o=- [0-9]+ 1 IN IP4"),
            RespondFull("200 OK", WE_REFRESH, AUDIO),
            Recv("ACK"),
            CheckReinvite("CSeq: 2 INVITE.*refresher=uac.*o=- [0-9]+ 1 IN IP4.*RTP/AVP 8 0 101"),
            Respond("100 Trying", ""),
            RespondFull("200 OK", WE_REFRESH, AUDIO),
            Check("ACK", "CSeq: 2 ACK"),
            // Glare: the engine retries after a delay.
            CheckReinvite("CSeq: 3 INVITE"),
            Respond("491 Request Pending", ""),
            Check("ACK", "CSeq: 3 ACK"),
            CheckReinvite("CSeq: 4 INVITE"),
            RespondFull("200 OK", WE_REFRESH, AUDIO),
            Check("ACK", "CSeq: 4 ACK"),
        ],
        &PEER_BYE[..],
    ]
    .concat();
    run_session(SECOND_MS, &steps, &ENDED_BY_PEER, |peer| peer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refresh_survives_a_challenge_and_a_larger_interval() {
    let steps = [
        &[
            Check("INVITE", "Session-Expires: 90"),
            Respond("422 Session Interval Too Small", "Min-SE: 120\n"),
            Recv("ACK"),
            Check("INVITE", "CSeq: 2 INVITE.*Session-Expires: 120.*Min-SE: 120"),
            RespondFull(
                "200 OK",
                "Allow: UPDATE\nRequire: timer\nSession-Expires: 120;refresher=uac\n",
                AUDIO,
            ),
            Recv("ACK"),
            Check("UPDATE", "Session-Expires: 120"),
            Respond(
                "407 Proxy Authentication Required",
                "Proxy-Authenticate: Digest realm=\"r\", nonce=\"n1\", qop=\"auth\"\n",
            ),
            Check("UPDATE", "Proxy-Authorization: Digest .*uri=\"sip:callee@.*nc=00000001"),
            Respond("422 Session Interval Too Small", "Min-SE: 150\n"),
            Check("UPDATE", "Session-Expires: 150;refresher=uac.*nc=00000002|nc=00000002.*: 150;"),
            Respond("200 OK", "Require: timer\nSession-Expires: 150;refresher=uac\n"),
        ],
        &PEER_BYE[..],
    ]
    .concat();
    run_session(SECOND_MS, &steps, &ENDED_BY_PEER, |peer| Peer {
        session_timer: SessionTimer::Offered { interval_s: 90, min_s: 90, refresher: None },
        ..with_password(peer)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_that_refreshes_is_answered_and_one_that_stops_is_ended() {
    let negotiated = "Session-Expires: 90;refresher=uac.*Require: timer";
    let offer = "v=0\no=- 1 1 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\n\
        m=audio [media_port] RTP/AVP 8";
    // The session expires after 7.8 s: later than one pause, sooner than both.
    run_session(
        130,
        &[
            Recv("INVITE"),
            RespondFull("200 OK", PEER_REFRESHES, AUDIO),
            Recv("ACK"),
            Pause(4_200),
            Send("UPDATE", 1, "Supported: timer\nSession-Expires: 90;refresher=uac\n"),
            CheckStatus(200, negotiated),
            Pause(4_200),
            SendBody(
                "INVITE",
                2,
                "Supported: timer\nSession-Expires: 90;refresher=uac\nContent-Type: application/sdp\n",
                offer,
            ),
            CheckStatus(200, negotiated),
            Send("ACK", 2, ""),
            Send("UPDATE", 3, "Supported: timer\nSession-Expires: 60\n"),
            CheckStatus(422, "Min-SE: 90"),
            Check("BYE", "Reason: Q.850;cause=102"),
            Respond("200 OK", ""),
        ],
        &[
            "Answered PCMA 20 keys",
            "Ended SessionExpired \"the peer did not refresh the session in time\"",
        ],
        |peer| peer,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_that_lost_the_call_is_ended() {
    run_session(
        SECOND_MS,
        &[
            Recv("INVITE"),
            RespondFull("200 OK", WE_REFRESH, AUDIO),
            Recv("ACK"),
            CheckReinvite("refresher=uac"),
            Respond("481 Call/Transaction Does Not Exist", ""),
            Recv("ACK"),
            Recv("BYE"),
            Respond("481 Call/Transaction Does Not Exist", ""),
        ],
        &[
            "Answered PCMA 20 keys",
            "Ended SessionExpired 481 \"the peer did not recognise the call at the session refresh\"",
        ],
        |peer| peer,
    )
    .await;
}

/// With the timer off, the engine requests no timer but accepts the peer's refreshes.
#[tokio::test(flavor = "multi_thread")]
async fn a_peers_refresh_is_accepted_when_the_timer_is_off() {
    let steps = [
        &[
            Recv("INVITE"),
            RespondSdp("200 OK", AUDIO),
            Recv("ACK"),
            Send("UPDATE", 1, "Supported: timer\nSession-Expires: 90;refresher=uac\n"),
            CheckStatus(200, "Session-Expires: 90;refresher=uac"),
            Pause(2_500),
            SendBody("UPDATE", 2, SDP_CONTENT_TYPE, "v=0\no=- 1 1 IN IP4 [local_ip]\ns=-\nc=IN IP4 [local_ip]\nt=0 0\nm=audio [media_port] RTP/AVP 8"),
            RecvStatus(200),
        ],
        &PEER_BYE[..],
    ]
    .concat();
    // The pause outlasts the whole interval of 1.8 s.
    run_session(20, &steps, &ENDED_BY_PEER, |peer| Peer {
        session_timer: SessionTimer::Off,
        ..peer
    })
    .await;
}
