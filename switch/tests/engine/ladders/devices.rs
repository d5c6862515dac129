//! SIP phones that go away, come back or move.

use std::time::Duration;

use yunling_switch_contract::HangUpReason;

use super::sip_phones::{dial, place_call};
use super::support::rig::{Rig, config, wait_for};
use super::support::scripted_peer::SDP;
use super::support::user_agent::UserAgent;

fn register(mut phone: UserAgent) -> UserAgent {
    phone.register("1001@Acme", "secret", "", 200);
    phone
}

fn registered_udp_phone(rig: &Rig) -> UserAgent {
    register(UserAgent::udp(rig, "127.0.0.1"))
}

/// Returns whether each binding is reachable, oldest first.
fn reachable(rig: &Rig) -> Vec<bool> {
    rig.events.bindings.lock().iter().map(|binding| binding.is_reachable).collect()
}

async fn rig_with_short_silence() -> Rig {
    let mut config = config();
    config.rtp.silence_timeout = Duration::from_millis(300);
    Rig::with(config).await
}

fn hold(phone: &mut UserAgent) {
    phone.send("INVITE", 5, "", &format!("{SDP}a=sendonly\r\n"));
    phone.expect(200, "5 INVITE");
    phone.send("ACK", 5, "", "");
    // The reply shows that the leg has read the ACK, so a later REGISTER is newer than it.
    phone.send("INFO", 6, "", "");
    phone.expect(200, "6 INFO");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unresponsive_device_is_skipped_until_it_responds_again() {
    let rig = Rig::start().await;
    let (mut older, mut newer) = (registered_udp_phone(&rig), registered_udp_phone(&rig));
    for count in 1..=2 {
        dial(&rig, None);
        let invite = older.recv("INVITE");
        older.respond(&invite, "486 Busy Here", "");
        older.recv("ACK");
        rig.until_count("Ended", count).await;
        assert_eq!(reachable(&rig), [true, false]);
    }
    let busy = "Ended Rejected 486 \"Busy Here\"";
    rig.assert_ladder(&["Trying", busy, busy]);
    newer.respond_ok("OPTIONS");
    wait_for(|| (reachable(&rig) == [true, true]).then_some(()));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_leg_ends_by_itself_after_the_last_device() {
    let rig = Rig::start().await;
    let (_older, mut newer) = (registered_udp_phone(&rig), registered_udp_phone(&rig));
    dial(&rig, None);
    newer.respond_ok("OPTIONS");
    rig.until("Ended").await;
    rig.assert_ladder(&["Trying", "Ended NoReply"]);
    assert_eq!(reachable(&rig), [false, true], "only the newer device answered its keep-alive");
}

#[tokio::test(flavor = "multi_thread")]
async fn any_request_makes_a_timed_out_device_reachable_again() {
    let rig = Rig::start().await;
    let mut phone = registered_udp_phone(&rig);
    dial(&rig, None);
    phone.recv("INVITE");
    rig.hang_up(HangUpReason::NoReply);
    rig.until("Ended NoReply").await;
    assert_eq!(reachable(&rig), [false]);
    dial(&rig, None);
    rig.until("Ended Unreachable").await;
    phone.new_call();
    phone.send("OPTIONS", 1, "", "");
    phone.expect(200, "1 OPTIONS");
    assert_eq!(reachable(&rig), [true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_device_is_called_when_a_ringing_devices_connection_closes() {
    let rig = Rig::start().await;
    let (mut older, mut newer) = (registered_udp_phone(&rig), register(UserAgent::tcp(&rig)));
    dial(&rig, None);
    let invite = newer.recv("INVITE");
    newer.respond(&invite, "180 Ringing", "");
    rig.until("Ringing").await;
    drop(newer);
    let invite = older.recv("INVITE");
    older.pick_up(&invite, SDP);
    rig.until("Answered").await;
    assert_eq!(rig.lines(), ["Ringing 180", "Answered PCMA 20"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn keep_alives_find_an_idle_phone_that_has_gone_and_come_back() {
    let mut config = config();
    config.timers.one_second = Duration::from_millis(10);
    let rig = Rig::with(config).await;
    let mut phone = registered_udp_phone(&rig);
    phone.respond_ok("OPTIONS");
    wait_for(|| (reachable(&rig) == [false]).then_some(()));
    wait_for(|| {
        phone.respond_ok("OPTIONS");
        (reachable(&rig) == [true]).then_some(())
    });
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dialog_follows_a_phone_to_its_new_port_but_not_to_another_device() {
    let rig = rig_with_short_silence().await;
    let mut phone = registered_udp_phone(&rig);
    dial(&rig, None);
    let invite = phone.recv("INVITE");
    phone.pick_up(&invite, SDP);
    hold(&mut phone);
    let mut other = registered_udp_phone(&rig);
    let probe = other.recv("OPTIONS");
    other.respond(&probe, "481 Call Does Not Exist", "");
    // The retransmission shows that the 481 did not count.
    assert_eq!(other.recv("OPTIONS"), probe);
    phone.respond_ok("OPTIONS");
    phone.send("INFO", 7, "", "");
    phone.expect(200, "7 INFO");
    let mut moved = registered_udp_phone(&rig);
    rig.hang_up(HangUpReason::Normal);
    moved.respond_ok("BYE");
    rig.until("Ended LocalBye").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_silent_holding_phone_is_probed_until_it_has_gone() {
    let rig = rig_with_short_silence().await;
    let mut phone = registered_udp_phone(&rig);
    dial(&rig, None);
    let invite = phone.recv("INVITE");
    phone.pick_up(&invite, &format!("{SDP}a=inactive\r\n"));
    let first = phone.recv("OPTIONS");
    phone.respond(&first, "405 Method Not Allowed", "");
    let second = wait_for(|| Some(phone.recv("OPTIONS")).filter(|probe| *probe != first));
    assert_eq!(rig.lines(), ["Answered PCMA 20", "Held"]);
    phone.respond(&second, "481 Call Does Not Exist", "");
    rig.until("MediaLost").await;
    assert_eq!(reachable(&rig), [true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn media_is_lost_when_a_holding_callers_connection_closes() {
    let rig = rig_with_short_silence().await;
    let mut phone = UserAgent::tcp(&rig);
    place_call(&rig, &mut phone, &format!("{SDP}a=sendonly\r\n"));
    drop(phone);
    rig.until("MediaLost").await;
    assert_eq!(rig.lines(), ["Answered PCMA 20", "Held", "MediaLost"]);
}
