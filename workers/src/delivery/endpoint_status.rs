//! Disables and enables endpoints, with an audit row that the tenant can see.

use serde_json::json;
use yunling_domain::{AccountId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::deliveries::Delivery;
use yunling_store::deliveries::endpoints::{Endpoint, cross_tenant};
use yunling_store::{DatabaseTransaction, StoreError};

const AUDIT_ACTOR: &str = "deliveries";

/// Disables a dead receiver. Its pending deliveries are [disabled](super::pending) after the
/// commit.
///
/// # Errors
/// The write failed.
pub(crate) async fn disable_receiver(
    tx: &DatabaseTransaction,
    receiver: &Endpoint,
    reason: &str,
    now: Micros,
) -> Result<(), StoreError> {
    cross_tenant::disable(tx, receiver.id, reason, now).await?;
    let object = (&receiver.account, receiver.id, receiver.url.as_str());
    append_audit(tx, object, "endpoint.disable", reason, now).await
}

/// Disables a delivery's URL, unless it is already disabled.
///
/// # Errors
/// The write failed.
pub(crate) async fn disable_url(
    tx: &DatabaseTransaction,
    delivery: &Delivery,
    reason: &str,
    now: Micros,
) -> Result<(), StoreError> {
    let (account, url) = (&delivery.account, delivery.event.url.as_str());
    match cross_tenant::disable_url(tx, account, url, reason, now).await? {
        Some(id) => append_audit(tx, (account, id, url), "endpoint.disable", reason, now).await,
        None => Ok(()),
    }
}

/// A callback's receiver and URL.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Destination {
    receiver: i64,
    pub(super) account: AccountId,
    url: String,
}

impl Destination {
    pub(crate) fn from_delivery(delivery: &Delivery) -> Self {
        Self {
            receiver: delivery.endpoint_id,
            account: delivery.account.clone(),
            url: delivery.event.url.clone(),
        }
    }
}

/// Re-enables a disabled receiver and URL after it acknowledged a resent callback.
///
/// # Errors
/// The write failed.
pub(crate) async fn enable(
    tx: &DatabaseTransaction,
    Destination { receiver, account, url }: &Destination,
    now: Micros,
) -> Result<(), StoreError> {
    let reason = "a resent callback succeeded";
    for enabled in cross_tenant::enable_receiver_and_url(tx, account, *receiver, url).await? {
        let object = (account, enabled.id, enabled.url.as_str());
        append_audit(tx, object, "endpoint.enable", reason, now).await?;
    }
    Ok(())
}

async fn append_audit(
    tx: &DatabaseTransaction,
    (account, id, url): (&AccountId, i64, &str),
    action: &str,
    reason: &str,
    now: Micros,
) -> Result<(), StoreError> {
    let entry = AuditEntry {
        at: now,
        account: account.clone(),
        actor: AUDIT_ACTOR.to_owned(),
        action: action.to_owned(),
        object: format!("endpoint/{id}"),
        detail: json!({ "url": url, "reason": reason }),
    };
    audit::append(tx, &entry).await
}

/// Logs and counts a disabled endpoint for the operator.
pub(crate) fn report_disabled(account: &AccountId, receiver: i64, why: &'static str, error: &str) {
    metrics::counter!("yunling_endpoints_disabled_total", "why" => why).increment(1);
    tracing::warn!(%account, endpoint = receiver, why, error, "disabled a callback endpoint");
}
