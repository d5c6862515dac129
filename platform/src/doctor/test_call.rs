//! Checks that media flows, with a one-second call from a temporary engine to a simulated handset
//! on the node's RTP address. This exercises sockets, thread scheduling and the local firewall.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::Context as _;
use clap::{Args as _, FromArgMatches as _};
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;
use yunling_app::config::settings::Settings;
use yunling_carrier_sim::{Carrier, Options};
use yunling_switch::SipListen;
use yunling_switch_contract::{
    Codec, Command, ConversationHandle, Dial, Engine as _, EventKind, HangUpReason, LegId,
    MediaStats, Peer, Play, PlayId, PlayItem, PlayMode, Transport,
};

use super::ports::Running;
use super::report::{Report, bilingual};
use super::temp_engine::{TempEngine, free_ports};
use crate::dev::network::free_port_at;

/// The length of the test audio.
const TEST_AUDIO_MS: u32 = 1_000;
const TIMEOUT: Duration = Duration::from_secs(10);
/// Allows for a few of the second's packets to be missing at either end.
const MIN_PACKETS: u64 = 40;
/// A callee hears gaps if packets are later than this.
const MAX_LATENESS_MS: f32 = 20.0;
/// A number that answers and listens to the end.
const TEST_NUMBER: &str = "13800000000";

pub(super) async fn check(settings: &Settings, running: Running, report: &mut Report) {
    let address = match settings.rtp.address {
        any if any.is_unspecified() => IpAddr::V4(Ipv4Addr::LOCALHOST),
        address => address,
    };
    let stats = match test_call(settings, address).await {
        Ok(stats) => stats,
        Err(error) => {
            report.fail(
                "media",
                bilingual!(
                    "{address}：试呼失败：{error:#}",
                    "{address}: the test call failed: {error:#}"
                ),
                bilingual!(
                    "检查 rtp.address、本机防火墙（UDP）和 open_files",
                    "check rtp.address, this machine's firewall (UDP), and open_files"
                ),
            );
            return;
        }
    };
    let MediaStats {
        sent_packets,
        received_packets,
        lost_packets,
        jitter_ms,
        max_lateness_ms: worst_lateness_ms,
        ..
    } = stats;
    let finding = bilingual!(
        "{address}：发 {sent_packets} 包，收 {received_packets} 包，丢 {lost_packets} 包，抖动 {jitter_ms:.1} ms，发送最晚 {worst_lateness_ms:.1} ms",
        "{address}: {sent_packets} packets sent, {received_packets} received, {lost_packets} lost, jitter {jitter_ms:.1} ms, maximum send delay {worst_lateness_ms:.1} ms"
    );
    if sent_packets < MIN_PACKETS || received_packets < MIN_PACKETS {
        let advice = bilingual!(
            "本机防火墙拦截了 UDP，或 rtp.address 不通",
            "a local firewall blocks UDP, or rtp.address is unreachable"
        );
        report.fail("media", finding, advice);
    } else if worst_lateness_ms > MAX_LATENESS_MS || jitter_ms > MAX_LATENESS_MS {
        let advice = match running {
            Running::Yes => bilingual!(
                "机器繁忙；查看节点的 yunling_rtp 指标",
                "the machine is busy; check the node's media metrics"
            ),
            Running::No => bilingual!(
                "机器繁忙或被限速（虚拟机 steal、cgroup 配额）",
                "the machine is busy or throttled (steal time, cgroup quota)"
            ),
        };
        report.warn("media", finding, advice);
    } else {
        report.ok("media", finding);
    }
}

async fn test_call(settings: &Settings, address: IpAddr) -> anyhow::Result<MediaStats> {
    let handset = Handset::start(address).await.context("the handset")?;
    let engine = TempEngine::start(settings, |config| {
        let address = SocketAddr::new(address, 0);
        config.sip_listen =
            vec![SipListen { transport: Transport::Udp, address, advertised: None }];
        config.rtp.address = address.ip();
        config.rtp.advertised = address.ip();
    });
    let mut engine = engine.await.context("the engine")?;
    let stats = dial_and_play(&mut engine, handset.address).await;
    engine.switch.close().await;
    stats
}

/// Dials, plays the test audio and hangs up.
async fn dial_and_play(engine: &mut TempEngine, to: SocketAddr) -> anyhow::Result<MediaStats> {
    let (leg, play) = (LegId::new("CAdoctor"), PlayId(1));
    let mut peer = Peer::new("doctor", to.ip().to_string(), Transport::Udp);
    peer.port = Some(to.port());
    let dial = Dial {
        leg: leg.clone(),
        owner: ConversationHandle(0),
        attempt: 0,
        peer,
        to: TEST_NUMBER.to_owned(),
        from: "10000".to_owned(),
        codecs: vec![Codec::Pcma],
        max_forwards: yunling_switch_contract::MAX_FORWARDS,
        port: None,
    };
    engine.switch.send(Command::Dial(Box::new(dial)))?;
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let event = timeout_at(deadline, engine.calls.recv()).await;
        let event = event.context("the call timed out")?;
        let event = event.context("the engine stopped")?;
        match event.kind {
            EventKind::Answered { .. } => {
                let items = vec![PlayItem::Silence { ms: TEST_AUDIO_MS }];
                let mode = PlayMode::Once;
                let play = Play { leg: leg.clone(), play, items, mode };
                engine.switch.send(Command::Play(Box::new(play)))?;
            }
            EventKind::PlayFinished { .. } => {
                let reason = HangUpReason::Normal;
                engine.switch.send(Command::HangUp { leg: leg.clone(), reason })?;
            }
            EventKind::Ended { termination, stats } => {
                anyhow::ensure!(
                    stats.sent_packets > 0,
                    "the call was not answered: {termination:?}"
                );
                return Ok(stats);
            }
            EventKind::Trying
            | EventKind::Ringing { .. }
            | EventKind::Dtmf { .. }
            | EventKind::PlayMark { .. }
            | EventKind::EarlyAudio
            | EventKind::EarlyAudioStopped
            | EventKind::Held
            | EventKind::Resumed
            | EventKind::Forwarded { .. }
            | EventKind::DialogChanged { .. }
            | EventKind::TransferRequested { .. }
            | EventKind::MediaLost { .. }
            | EventKind::Recorded { .. }
            | EventKind::OrphanEnded { .. } => {}
        }
    }
}

/// An in-process simulated carrier. Stopped on drop.
struct Handset {
    address: SocketAddr,
    stop: CancellationToken,
}

impl Handset {
    async fn start(address: IpAddr) -> anyhow::Result<Self> {
        let listen = free_port_at(address, 0)?;
        let ports = free_ports(address, 4);
        let rtp = format!("{}-{}", ports.start(), ports.end());
        let listen = listen.to_string();
        let arguments = ["handset", "--listen", &listen, "--rtp", &rtp, "--answer-after-ms", "0"];
        let command = Options::augment_args(clap::Command::new("handset"));
        let matches = command.try_get_matches_from(arguments)?;
        let carrier = Carrier::bind(Options::from_arg_matches(&matches)?).await?;
        let (address, stop) = (carrier.address(), CancellationToken::new());
        let stopped = stop.clone().cancelled_owned();
        tokio::spawn(carrier.serve(stopped));
        Ok(Self { address, stop })
    }
}

impl Drop for Handset {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}
