//! Calls from trunks.

use std::time::Duration;

use yunling_switch_contract::{
    Command, ConversationHandle, Engine, HangUpReason, Recording, RecordingId, Source, TrunkConfig,
};

use super::support::rig::{Rig, config, peer, wait_for};
use super::support::scripted_peer::SDP;
use super::support::user_agent::{UserAgent, header};

pub(crate) fn trunk(name: &str, port: u16) -> TrunkConfig {
    TrunkConfig {
        name: name.into(),
        peer: peer(port),
        register: None,
        probe_interval: None,
        accept_from: Vec::new(),
    }
}

pub(crate) fn carrier(rig: &Rig) -> UserAgent {
    let carrier = UserAgent::udp(rig, "127.0.0.1");
    rig.switch.set_trunks(vec![trunk("a", carrier.address.port())]);
    carrier
}

async fn accepted_call(headers: &str, sdp: &str) -> (Rig, UserAgent) {
    let rig = Rig::start().await;
    let mut carrier = carrier(&rig);
    carrier.send("INVITE", 1, headers, sdp);
    rig.accept(&rig.incoming());
    (rig, carrier)
}

/// Runs a complete inbound call that the engine hangs up.
pub(crate) async fn complete_call(rig: &Rig, mut carrier: UserAgent) {
    rig.switch.set_trunks(vec![trunk("a", carrier.address.port())]);
    carrier.send("INVITE", 1, "P-Asserted-Identity: <tel:+8613900>\r\nPrivacy: id\r\n", SDP);
    carrier.expect(100, "1 INVITE");
    let call = rig.incoming();
    assert_eq!(
        [&call.request_user, &call.to_user, &call.from_user],
        ["+861080001001", "01080001001", "13800138000"]
    );
    assert_eq!((call.asserted_user.as_deref(), call.is_private), (Some("+8613900"), true));
    rig.accept(&call);
    rig.send(Command::Ring { leg: rig.leg.clone() });
    carrier.expect(180, "1 INVITE");
    rig.answer();
    let ok = carrier.expect(200, "1 INVITE");
    assert!(header(&ok, "To").ends_with(&call.dialog.local_tag));
    rig.hang_up(HangUpReason::Normal);
    assert_eq!(carrier.recv(""), ok, "the 200 is repeated and the BYE waits for the ACK");
    carrier.send("ACK", 1, "", "");
    carrier.respond_ok("BYE");
    rig.until("Ended").await;
    rig.assert_ladder(&["Answered PCMA 20", "Ended LocalBye"]);
    let trace = rig.events.trace.lock();
    assert!(
        trace[0].message.starts_with("INVITE")
            && trace[1].message.starts_with("SIP/2.0 100 Trying")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_completes_over_udp_and_tcp() {
    let rig = Rig::start().await;
    complete_call(&rig, carrier(&rig)).await;
    let rig = Rig::start().await;
    complete_call(&rig, UserAgent::tcp(&rig)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_source_selects_the_trunks() {
    let rig = Rig::start().await;
    let mut callers =
        ["127.0.0.1", "127.0.0.1", "127.0.1.7", "127.0.2.7"].map(|ip| UserAgent::udp(&rig, ip));
    let subnet_trunk =
        TrunkConfig { accept_from: vec![([127, 0, 1, 0].into(), 24)], ..trunk("b", 9) };
    rig.switch.set_trunks(vec![trunk("a", callers[0].address.port()), subnet_trunk]);
    for (caller, names) in callers.iter_mut().zip([&["a"][..], &["a", "b"], &["b"]]) {
        caller.send("INVITE", 1, "", SDP);
        let call = rig.incoming();
        assert_eq!(call.source, Source::Trunks(names.iter().map(|name| (*name).into()).collect()));
        rig.switch.refuse(call.id, 404);
        assert_eq!(caller.expect(404, "1 INVITE"), caller.recv(""), "repeated until the ACK");
    }
    callers[3].send("INVITE", 1, "", SDP);
    callers[3].expect(403, "1 INVITE");
    rig.assert_ladder(&[]);
}

#[tokio::test(flavor = "multi_thread")]
async fn unusable_invites_never_reach_the_platform() {
    let rig = Rig::start().await;
    let mut carrier = carrier(&rig);
    for (headers, sdp, status) in [
        ("Max-Forwards: 0\r\n", SDP, 483),
        ("Require: precondition\r\n", SDP, 420),
        ("", &SDP.replace("AVP 8", "AVP 18"), 488),
        ("Content-Type: text/plain\r\n", "x", 415),
        ("Supported: timer\r\nSession-Expires: 30\r\n", SDP, 422),
    ] {
        carrier.new_call();
        carrier.send("INVITE", 1, headers, sdp);
        carrier.expect(status, "1 INVITE");
    }
    assert!(rig.events.incoming.lock().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancel_ends_the_leg_before_or_after_accept() {
    for accepts_first in [true, false] {
        let rig = Rig::start().await;
        let mut carrier = carrier(&rig);
        carrier.send("INVITE", 1, "", SDP);
        let call = rig.incoming();
        if accepts_first {
            rig.accept(&call);
            wait_for(|| rig.events.trace.lock().pop());
        }
        carrier.send("CANCEL", 1, "Reason: Q.850;cause=16\r\n", "");
        carrier.expect(200, "1 CANCEL");
        carrier.expect(487, "1 INVITE");
        carrier.send("ACK", 1, "", "");
        if !accepts_first {
            rig.accept(&call);
        }
        rig.answer();
        rig.until("Ended").await;
        carrier.send("INVITE", 1, "", SDP);
        carrier.send("CANCEL", 1, "", "");
        carrier.expect(200, "1 CANCEL");
        assert!(rig.events.incoming.lock().is_empty(), "a late retransmission is not a new call");
        rig.assert_ladder(&["Ended RemoteCancel 487 Q.850 16"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_offer_is_answered_in_the_ack_despite_a_crossing_cancel() {
    let (rig, mut carrier) = accepted_call("", "").await;
    rig.answer();
    assert!(carrier.expect(200, "1 INVITE").contains("m=audio"));
    carrier.send("CANCEL", 1, "", "");
    carrier.expect(200, "1 CANCEL");
    assert!(rig.lines().is_empty());
    carrier.send("ACK", 1, "", SDP);
    carrier.send("BYE", 2, "", "");
    rig.until("Ended").await;
    rig.assert_ladder(&["Answered PCMA 20", "Ended RemoteBye"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_answer_waits_for_the_prack() {
    for (offer, answer) in [(SDP, ""), ("", SDP)] {
        let (rig, mut carrier) = accepted_call("Require: 100rel\r\n", offer).await;
        rig.send(Command::Ring { leg: rig.leg.clone() });
        rig.answer();
        let ringing = carrier.expect(180, "1 INVITE");
        assert_eq!(ringing.contains("m=audio"), offer.is_empty());
        assert_eq!(carrier.recv(""), ringing);
        carrier.send(
            "PRACK",
            2,
            &format!("RAck: {} 1 INVITE\r\n", header(&ringing, "RSeq")),
            answer,
        );
        carrier.expect(200, "2 PRACK");
        carrier.expect(200, "1 INVITE");
        rig.until("Answered").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unanswered_leg_ends_with_a_final_response() {
    for (reason, status) in [(HangUpReason::RingTimeout, 480), (HangUpReason::PlatformFault, 503)] {
        let (rig, mut carrier) = accepted_call("", SDP).await;
        rig.hang_up(reason);
        carrier.expect(status, "1 INVITE");
        rig.until(&format!("Ended Cancelled {status}")).await;
    }
    let (rig, mut carrier) = accepted_call("", &SDP.replace("AVP 8", "AVP 0")).await;
    carrier.expect(488, "1 INVITE");
    rig.until("Ended NoCommonMedia").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undecided_invite_gets_503() {
    let mut config = config();
    config.timers.one_second = Duration::from_millis(10);
    let rig = Rig::with(config).await;
    let mut carrier = carrier(&rig);
    carrier.send("INVITE", 1, "", SDP);
    carrier.expect(503, "1 INVITE");
    rig.accept(&rig.incoming());
    rig.until("Ended Cancelled 503").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_answer_without_ack_ends_with_bye() {
    let mut config = config();
    config.timers.t1 = Duration::from_millis(10);
    let rig = Rig::with(config).await;
    let mut carrier = carrier(&rig);
    carrier.send("INVITE", 1, "", SDP);
    rig.accept(&rig.incoming());
    rig.answer();
    assert!(carrier.respond_ok("BYE").contains("cause=102"));
    rig.until("Ended LocalBye").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn we_refresh_the_session_if_the_caller_asks() {
    let mut config = config();
    config.timers.one_second = Duration::from_millis(100);
    let rig = Rig::with(config).await;
    let mut carrier = carrier(&rig);
    carrier.send("INVITE", 1, "Supported: timer\r\nSession-Expires: 90;refresher=uas\r\n", SDP);
    rig.accept(&rig.incoming());
    rig.answer();
    assert_eq!(header(&carrier.expect(200, "1 INVITE"), "Session-Expires"), "90;refresher=uas");
    carrier.send("ACK", 1, "", "");
    let refresh = carrier.recv("INVITE");
    carrier.respond(&refresh, "200 OK", SDP);
    assert_eq!(header(&carrier.recv("ACK"), "To"), carrier.from);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_leg_is_recorded_several_times() {
    let (rig, _carrier) = accepted_call("", SDP).await;
    rig.answer();
    rig.until("Answered").await;
    let (dir, leg, owner) = (tempfile::tempdir().unwrap(), &rig.leg, ConversationHandle(7));
    for number in 1..=2u32 {
        let (id, file) = (RecordingId(number.into()), dir.path().join(format!("{number}.wav")));
        rig.send(Command::Record(Box::new(Recording {
            id,
            owner,
            leg: leg.clone(),
            left: vec![leg.clone()],
            right: Vec::new(),
            file: file.clone(),
        })));
        rig.play(number, 200);
        rig.until(&format!("PlayFinished {number}")).await;
        rig.send(Command::StopRecording { owner, leg: leg.clone(), recording: id });
        rig.until(&format!("Recorded {number} whole")).await;
        assert!(file.metadata().unwrap().len() > 3_200);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trunk_is_matched_by_its_resolved_name() {
    let rig = Rig::start().await;
    let mut carrier = UserAgent::udp(&rig, "127.0.0.1");
    let mut plan = trunk("named", carrier.address.port());
    plan.peer.host = "localhost".into();
    rig.switch.set_trunks(vec![plan]);
    wait_for(|| {
        std::thread::sleep(Duration::from_millis(20));
        carrier.send("INVITE", 1, "", SDP);
        carrier.recv("").starts_with("SIP/2.0 100").then_some(())
    });
    assert_eq!(rig.incoming().source, Source::Trunks(vec!["named".into()]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_listed_source_has_no_flood_limit_but_pending_invites_are_bounded() {
    let mut config = config();
    config.timers.one_second = Duration::from_secs(60);
    let rig = Rig::with(config).await;
    let mut carrier = UserAgent::udp(&rig, "127.0.1.7");
    rig.switch.set_trunks(vec![TrunkConfig {
        accept_from: vec![([127, 0, 1, 1].into(), 24)],
        ..trunk("a", 9)
    }]);
    for status in std::iter::repeat_n(100, 2_048).chain([503]) {
        carrier.new_call();
        carrier.send("INVITE", 1, "", SDP);
        carrier.expect(status, "1 INVITE");
    }
}
