//! Many concurrent calls: each ends exactly once, and they share sockets and connections.

use std::time::{Duration, Instant};

use yunling_switch_contract::{Command, Engine, HangUpReason, LegId, Peer};

use super::support::carrier::Step::{Recv, Respond, RespondSdp};
use super::support::carrier::{AUDIO, Carrier};
use super::support::rig::{Rig, config, over_tcp, peer};

const CALLS: usize = 400;

async fn burst(transport: &str, adapt: fn(Peer) -> Peer) {
    let steps = [
        Recv("INVITE"),
        Respond("180 Ringing", ""),
        RespondSdp("200 OK", AUDIO),
        Recv("ACK"),
        Recv("BYE"),
        Respond("200 OK", ""),
    ];
    let calls = u32::try_from(CALLS).unwrap();
    let carrier = Carrier::launch(&steps, transport, calls).await;
    let mut burst_config = config();
    burst_config.rtp.ports = 34_000..=35_999;
    burst_config.timers.t1 = Duration::from_millis(500);
    let rig = Rig::with(burst_config).await;
    let started_at = Instant::now();
    let legs: Vec<LegId> = (0..CALLS).map(|number| LegId::new(format!("CA{number}"))).collect();
    for leg in &legs {
        let mut dial = rig.dial_command(adapt(peer(carrier.port)));
        dial.leg = leg.clone();
        send(&rig, Command::Dial(Box::new(dial))).await;
    }
    rig.until_count("Answered", CALLS).await;
    eprintln!("{CALLS} calls answered over {transport} in {:?}", started_at.elapsed());
    for leg in &legs {
        send(&rig, Command::HangUp { leg: leg.clone(), reason: HangUpReason::Normal }).await;
    }
    rig.until_count("Ended", CALLS).await;
    carrier.assert_passed().await;
    assert_eq!(rig.count("Ringing 180"), (CALLS, CALLS));
    assert_eq!(rig.count("Ended LocalBye"), (CALLS, CALLS));
}

/// Sends a few hundred commands per second, which sipp's socket can buffer. Retries if the small
/// command queue is full.
async fn send(rig: &Rig, command: Command) {
    tokio::time::sleep(Duration::from_millis(1)).await;
    while rig.switch.send(command.clone()).is_err() {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn many_calls_at_once_over_udp() {
    burst("u1", |peer| peer).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn many_calls_at_once_share_one_connection() {
    // sipp's `t1` mode uses a single connection, so a second one would fail.
    burst("t1", over_tcp).await;
}
