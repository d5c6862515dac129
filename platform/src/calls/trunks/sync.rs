//! Sends the engine its trunk list at start-up and after each configuration change.

use std::sync::Arc;

use yunling_app::App;
use yunling_app::config::snapshot::ConfigSnapshot;
use yunling_domain::trunk_health::TrunkState;
use yunling_switch_contract::{Engine, TrunkConfig};

use super::{trunk, update_up_gauge};

/// Follows the configuration until the future is dropped.
pub(in super::super) async fn sync_trunks(app: App, engine: Arc<dyn Engine>) {
    let mut changes = app.watch_config();
    let mut last_sent: Option<Vec<TrunkConfig>> = None;
    loop {
        changes.borrow_and_update();
        let config = app.config();
        let configs = configs(&config);
        if last_sent.as_ref() != Some(&configs) {
            engine.set_trunks(configs.clone());
            last_sent = Some(configs);
        }
        update_gauges(&app, &config);
        // The change may unblock waiting calls.
        app.wake().dispatcher();
        if changes.changed().await.is_err() {
            return;
        }
    }
}

/// Includes draining trunks, because their calls continue and they may be resumed.
fn configs(config: &ConfigSnapshot) -> Vec<TrunkConfig> {
    config
        .trunks()
        .filter(|trunk| trunk.enabled)
        .map(|trunk_config| trunk::trunk_config(trunk_config))
        .collect()
}

/// Sets the gauges of every trunk, so that alerts have a series from the start.
fn update_gauges(app: &App, config: &ConfigSnapshot) {
    let now = app.clock().now();
    for trunk in config.trunks() {
        let observed = app.trunks().snapshot(&trunk.name, now);
        // A disabled trunk is not monitored.
        let state = observed.map_or(TrunkState::Down, |observed| observed.status.state);
        update_up_gauge(&trunk.name, state);
        let draining = config.draining().contains_key(&trunk.name);
        metrics::gauge!("yunling_trunk_draining", "trunk" => trunk.name.to_string())
            .set(if draining { 1.0 } else { 0.0 });
    }
}
