//! Shows the operator each trunk's configuration, drain state, health and load on this node.

use std::sync::Arc;

use yunling_domain::error_code::NOT_FOUND;
use yunling_store::cluster::trunk_states::DrainingTrunk;

use crate::config::snapshot::Trunk;
use crate::trunks::{TrunkMessage, TrunkSnapshot};
use crate::{App, AppError, Operator};

#[derive(Debug, Clone)]
pub struct TrunkView {
    pub trunk: Arc<Trunk>,
    /// When and by whom it was drained; `None` if it is not draining.
    pub draining: Option<DrainingTrunk>,
    /// Its runtime state on this node; `None` if it is disabled.
    pub snapshot: Option<TrunkSnapshot>,
}

/// Returns every trunk, ordered by name.
pub fn list(app: &App, _operator: &Operator) -> Vec<TrunkView> {
    let (config, now) = (app.config(), app.clock().now());
    let views = config.trunks().map(|trunk| TrunkView {
        trunk: Arc::clone(trunk),
        draining: config.draining().get(&trunk.name).cloned(),
        snapshot: app.trunks().snapshot(&trunk.name, now),
    });
    views.collect()
}

/// Returns one trunk.
///
/// # Errors
/// `NOT_FOUND` if no such trunk is configured.
pub fn get(app: &App, operator: &Operator, name: &str) -> Result<TrunkView, AppError> {
    let mut all = list(app, operator).into_iter();
    all.find(|view| &*view.trunk.name == name)
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("trunk not found"))
}

/// Returns a trunk's recent SIP messages outside calls, oldest first.
pub fn list_messages(app: &App, _operator: &Operator, name: &str) -> Vec<TrunkMessage> {
    app.trunks().last_messages(name)
}
