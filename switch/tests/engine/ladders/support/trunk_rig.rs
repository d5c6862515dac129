//! Trunk helpers for the rig, with trunk events formatted as lines of text.

use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_switch::{SwitchConfig, Timers};
use yunling_switch_contract::{Engine, Peer, RegistrationPlan, TrunkConfig, TrunkEventKind};

use super::rig::{Rig, config, timers};

/// How long a test waits for an expected event.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Shortens the engine's second to 20 ms. A failed registration is retried, and a one-minute
/// registration refreshed, after about 600 ms. An unresponsive trunk is probed again after 100 ms.
pub(crate) fn fast_timers() -> SwitchConfig {
    let one_second = Duration::from_millis(20);
    SwitchConfig {
        timers: Timers { one_second, t1: Duration::from_millis(50), ..timers() },
        ..config()
    }
}

/// A trunk that we register with as `u1`, for ten minutes.
pub(crate) fn registering_trunk(peer: Peer) -> TrunkConfig {
    let register = Some(RegistrationPlan { user: "u1".into(), expires_s: 600 });
    TrunkConfig {
        name: Arc::from(peer.name.as_str()),
        peer,
        accept_from: Vec::new(),
        register,
        probe_interval: None,
    }
}

/// A trunk that is probed once per shortened minute.
pub(crate) fn probed_trunk(peer: Peer) -> TrunkConfig {
    let interval = Some(Duration::from_millis(1_200));
    TrunkConfig {
        name: Arc::from(peer.name.as_str()),
        peer,
        accept_from: Vec::new(),
        register: None,
        probe_interval: interval,
    }
}

pub(crate) fn format_trunk_event(kind: &TrunkEventKind) -> String {
    match kind {
        TrunkEventKind::Registered { expires_s } => format!("Registered {expires_s}"),
        TrunkEventKind::NotRegistered { sip_code, text, .. } => {
            let code = sip_code.map(|code| format!(" {code}")).unwrap_or_default();
            format!("NotRegistered{code} {text}")
        }
        TrunkEventKind::Alive { sip_code, .. } => format!("Alive {sip_code}"),
        TrunkEventKind::ProbeFailed { sip_code, text, failures: times } => {
            let code = sip_code.map(|code| format!(" {code}")).unwrap_or_default();
            format!("Unanswered {times}{code} {text}")
        }
    }
}

impl Rig {
    pub(crate) fn set_trunks(&self, plans: &[TrunkConfig]) {
        self.switch.set_trunks(plans.to_vec());
    }

    pub(crate) fn trunk_lines(&self, name: &str) -> Vec<String> {
        let events = self.events.trunks.lock();
        events
            .iter()
            .filter(|event| &*event.trunk == name)
            .map(|event| format_trunk_event(&event.kind))
            .collect()
    }

    /// Waits until `wanted` of the trunk's event lines start with `prefix`.
    pub(crate) async fn until_trunk(&self, name: &str, prefix: &str, wanted: usize) {
        let started_at = Instant::now();
        loop {
            let lines = self.trunk_lines(name);
            if lines.iter().filter(|line| line.starts_with(prefix)).count() >= wanted {
                return;
            }
            assert!(
                started_at.elapsed() < TIMEOUT,
                "timed out waiting for {wanted} {prefix:?} events: {lines:#?}"
            );
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}
