//! Two bridged phones, from early media to hang-up, driven only by commands and events.

use std::time::{Duration, Instant};

use yunling_switch_contract::{
    Command, ConversationHandle, Engine as _, HangUpReason, LegId, Recording, RecordingId,
};

use super::support::phone::{PCMA, PCMU, Phone};
use super::support::rig::{Rig, peer, wait_for};

/// Silence in A-law.
const SILENCE: u8 = 0xD5;

fn caller() -> LegId {
    LegId::new("CA10000202601011200000000000000001")
}

fn callee() -> LegId {
    LegId::new("CA10000202601011200000000000000002")
}

fn dial(rig: &Rig, leg: LegId, phone: &Phone) {
    let dial = rig.dial_command(peer(phone.sip.port()));
    rig.switch
        .send(Command::Dial(Box::new(yunling_switch_contract::Dial { leg, ..dial })))
        .unwrap();
}

fn set_audio_source(rig: &Rig, leg: LegId, source: LegId) {
    rig.switch.send(Command::SetAudioSources { leg, sources: vec![source] }).unwrap();
}

/// Starts a rig with an answered caller leg.
async fn rig_with_caller() -> (Rig, Phone) {
    let (rig, mut phone) = (Rig::start().await, Phone::new());
    dial(&rig, caller(), &phone);
    phone.recv_invite();
    phone.respond_with_sdp("200 OK", PCMA);
    phone.sip.recv("ACK");
    rig.until("Answered").await;
    (rig, phone)
}

async fn hang_up_both(rig: &Rig, phones: [&mut Phone; 2]) {
    for leg in [caller(), callee()] {
        rig.switch.send(Command::HangUp { leg, reason: HangUpReason::Normal }).unwrap();
    }
    phones.into_iter().for_each(Phone::accept_bye);
    rig.until_count("Ended LocalBye", 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn audio_is_bridged_through_early_media_answer_codec_change_and_hold() {
    let (rig, mut caller_phone) = rig_with_caller().await;
    let mut callee_phone = Phone::new();
    dial(&rig, callee(), &callee_phone);
    // Set before the callee's media exists.
    set_audio_source(&rig, caller(), callee());
    set_audio_source(&rig, callee(), caller());
    callee_phone.recv_invite();
    callee_phone.respond_with_sdp("183 Session Progress", PCMA);
    rig.until("Ringing 183 early").await;
    callee_phone.assert_heard_by(&caller_phone, (PCMA, 1), (PCMA, 1));
    rig.until("EarlyAudio").await;
    caller_phone.send_frame(PCMA, 2);
    callee_phone.assert_heard_by(&caller_phone, (PCMA, 3), (PCMA, 3));
    let early = callee_phone.take_received();
    assert!(early.iter().all(|(_, payload)| payload == &[SILENCE; 160]), "silent until answered");

    callee_phone.respond("200 OK");
    callee_phone.sip.recv("ACK");
    rig.until_count("Answered", 2).await;
    caller_phone.assert_heard_by(&callee_phone, (PCMA, 4), (PCMA, 4));
    callee_phone.assert_heard_by(&caller_phone, (PCMA, 5), (PCMA, 5));

    // Switch address and codec. 0xAA and 0x80 are the loudest samples in A-law and µ-law.
    callee_phone.rebind_rtp();
    callee_phone.reinvite(1, PCMU, "sendrecv");
    caller_phone.assert_heard_by(&callee_phone, (PCMA, 0xAA), (PCMU, 0x80));
    callee_phone.assert_heard_by(&caller_phone, (PCMU, 0x80), (PCMA, 0xAA));

    // The holding phone receives no audio, but the caller hears what it plays.
    callee_phone.reinvite(2, PCMU, "sendonly");
    callee_phone.assert_heard_by(&caller_phone, (PCMU, 0), (PCMA, 0x2A));
    callee_phone.until_quiet();
    for _ in 0..10 {
        caller_phone.send_frame(PCMA, 6);
    }
    callee_phone.assert_heard_by(&caller_phone, (PCMU, 0x80), (PCMA, 0xAA));
    assert_eq!(callee_phone.take_received(), [], "a leg on hold receives no audio");
    callee_phone.reinvite(3, PCMU, "sendrecv");
    caller_phone.assert_heard_by(&callee_phone, (PCMA, 0xAA), (PCMU, 0x80));
    hang_up_both(&rig, [&mut caller_phone, &mut callee_phone]).await;
    assert_eq!(rig.count("EarlyAudio").0, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_fork_that_answers_is_heard() {
    let (rig, mut caller_phone) = rig_with_caller().await;
    let mut first_branch = Phone::new();
    dial(&rig, callee(), &first_branch);
    set_audio_source(&rig, caller(), callee());
    set_audio_source(&rig, callee(), caller());
    first_branch.recv_invite();
    first_branch.respond_with_sdp("183 Session Progress", PCMA);
    first_branch.assert_heard_by(&caller_phone, (PCMA, 1), (PCMA, 1));
    // A proxy forked the call: same signalling address, different tag and media.
    let mut winner = first_branch;
    let mut loser = Phone::new();
    winner.swap_media(&mut loser);
    winner.sip.tag = "fork";
    winner.respond_with_sdp("200 OK", PCMA);
    winner.sip.recv("ACK");
    rig.until_count("Answered", 2).await;
    caller_phone.assert_heard_by(&winner, (PCMA, 4), (PCMA, 4));
    winner.assert_heard_by(&caller_phone, (PCMA, 5), (PCMA, 5));
    loser.send_frame(PCMA, 6);
    let heard = winner.assert_heard_by(&caller_phone, (PCMA, 7), (PCMA, 7));
    assert!(!heard.contains(&(PCMA, vec![6; 160])), "the losing branch's audio is dropped");
    hang_up_both(&rig, [&mut caller_phone, &mut winner]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recording_is_reported_when_it_completes_or_fails() {
    let dir = tempfile::tempdir().unwrap();
    let (rig, mut caller_phone) = rig_with_caller().await;
    let mut callee_phone = Phone::new();
    let record = |id: u64, name: &str| {
        let command = Command::Record(Box::new(Recording {
            id: RecordingId(id),
            owner: ConversationHandle(7),
            leg: caller(),
            left: vec![caller()],
            right: vec![callee()],
            file: dir.path().join(name),
        }));
        rig.switch.send(command).unwrap();
    };
    std::fs::write(dir.path().join("taken"), "a file in place of a folder").unwrap();
    record(1, "taken/1.wav");
    rig.until("Recorded 1 ").await;
    assert!(!rig.lines().contains(&"Recorded 1 whole".to_owned()));
    record(2, "2.wav");
    let started_at = Instant::now();
    dial(&rig, callee(), &callee_phone);
    callee_phone.recv_invite();
    callee_phone.respond_with_sdp("200 OK", PCMA);
    callee_phone.sip.recv("ACK");
    rig.until_count("Answered", 2).await;
    set_audio_source(&rig, caller(), callee());
    // Record more than a frame or two, which is all that the steps above take on a fast machine.
    while started_at.elapsed() < Duration::from_millis(200) {
        callee_phone.assert_heard_by(&caller_phone, (PCMA, 1), (PCMA, 1));
    }
    wait_for(|| dir.path().join("2.wav.part").exists().then_some(()));
    let leg = caller();
    rig.switch
        .send(Command::StopRecording {
            owner: ConversationHandle(7),
            leg,
            recording: RecordingId(2),
        })
        .unwrap();
    rig.until("Recorded 2 whole").await;
    assert!(std::fs::metadata(dir.path().join("2.wav")).unwrap().len() > 44);
    assert!(!dir.path().join("2.wav.part").exists());
    // A recording that is never stopped ends with its legs.
    record(3, "3.wav");
    hang_up_both(&rig, [&mut caller_phone, &mut callee_phone]).await;
    rig.until("Recorded 3 whole").await;
}
