//! Checks that the carriers respond. Sends each an OPTIONS over its own transport, as the node
//! would, but from a port that takes no calls. Does not register.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, timeout_at};
use yunling_app::config::settings::Settings;
use yunling_app::config::snapshot::Trunk;
use yunling_switch_contract::{Engine as _, TlsTrust, TrunkEventKind};

use super::certificates::{self, CertificateOwner};
use super::report::{Report, bilingual};
use super::temp_engine::TempEngine;
use crate::calls::trunk_config;

/// Longer than any usable carrier takes.
const TIMEOUT: Duration = Duration::from_secs(6);
/// Only the first probe is awaited.
const PROBE_INTERVAL: Duration = Duration::from_secs(60);
/// A slower round trip is noticeable in every call.
const SLOW_MS: f32 = 300.0;

pub(super) async fn check(settings: &Settings, trunks: &[Arc<Trunk>], report: &mut Report) {
    if trunks.is_empty() {
        return;
    }
    let mut engine = match TempEngine::start(settings, |_| {}).await {
        Ok(engine) => engine,
        Err(error) => {
            report.skip(
                "trunks",
                bilingual!("无法探测：{error:#}", "cannot probe the trunks: {error:#}"),
            );
            return;
        }
    };
    let plans = trunks.iter().map(|trunk| {
        let mut plan = trunk_config(trunk);
        plan.register = None;
        plan.probe_interval = Some(PROBE_INTERVAL);
        plan
    });
    engine.switch.set_trunks(plans.collect());
    let mut results: BTreeMap<Arc<str>, TrunkEventKind> = BTreeMap::new();
    let deadline = Instant::now() + TIMEOUT;
    while results.len() < trunks.len() {
        match timeout_at(deadline, engine.trunks.recv()).await {
            Ok(Some(event)) => {
                results.entry(event.trunk).or_insert(event.kind);
            }
            Ok(None) | Err(_) => break,
        }
    }
    engine.switch.close().await;
    for trunk in trunks {
        evaluate(trunk, results.get(&trunk.name), report);
        let peer = trunk_config(trunk).peer;
        if let Some(certificate) = engine.switch.certificate_of(&peer) {
            let owner = match peer.trust {
                TlsTrust::Pinned(_) => CertificateOwner::Pinned,
                TlsTrust::System | TlsTrust::Authorities(_) => CertificateOwner::Theirs,
            };
            let name = format!("certificate {}", trunk.name);
            certificates::check_der(name, &certificate, owner, report);
        }
    }
}

fn evaluate(trunk: &Trunk, result: Option<&TrunkEventKind>, report: &mut Report) {
    let name = format!("trunk {}", trunk.name);
    let (host, transport) = (&trunk.host, trunk.transport.as_str());
    let port = trunk.port.map_or_else(String::new, |port| format!(":{port}"));
    let advice = bilingual!(
        "检查地址、防火墙和对端白名单；{transport} 须放行",
        "check the address, the firewalls, and that the carrier allows this machine over {transport}"
    );
    match result {
        Some(TrunkEventKind::Alive { sip_code, round_trip_ms }) => {
            let finding = bilingual!(
                "{host}{port} 经 {transport} 应答 {sip_code}，往返 {round_trip_ms:.1} ms",
                "{host}{port} answers {sip_code} over {transport} in {round_trip_ms:.1} ms"
            );
            if *round_trip_ms > SLOW_MS {
                report.warn(
                    name,
                    finding,
                    bilingual!("链路时延偏高，检查网络", "high latency: check the network"),
                );
            } else {
                report.ok(name, finding);
            }
        }
        Some(TrunkEventKind::ProbeFailed { sip_code: Some(code), text, .. }) => report.fail(
            name,
            bilingual!("{host}{port} 应答 {code}：{text}", "{host}{port} answers {code}: {text}"),
            bilingual!(
                "对端在线但拒绝服务，联系运营商",
                "the carrier is reachable but rejects the request: contact the carrier"
            ),
        ),
        Some(TrunkEventKind::ProbeFailed { text, .. }) => {
            report.fail(name, bilingual!("{host}{port}：{text}", "{host}{port}: {text}"), advice);
        }
        Some(TrunkEventKind::Registered { .. } | TrunkEventKind::NotRegistered { .. }) | None => {
            report.fail(
                name,
                bilingual!(
                    "{host}{port} 在 {TIMEOUT:?} 内没有应答",
                    "{host}{port} does not answer within {TIMEOUT:?}"
                ),
                advice,
            );
        }
    }
}
