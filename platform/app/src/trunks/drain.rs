//! Drains a trunk: it gets no new calls, and current ones continue. This persists across restarts
//! and applies to every node until the trunk is resumed.

use yunling_domain::AccountId;
use yunling_store::WritePriority;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::cluster::trunk_states;
use yunling_store::cluster::trunk_states::DrainingTrunk;

use super::TrunkView;
use crate::{App, AppError, Operator, trunks};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DrainAction {
    Drain,
    Resume,
}

/// Drains or resumes a trunk, and returns its new state. A repeat changes nothing and is not
/// audited.
///
/// # Errors
/// `NOT_FOUND` if no such trunk is configured, or a database error.
pub async fn drain(
    app: &App,
    operator: &Operator,
    trunk: &str,
    change: DrainAction,
) -> Result<TrunkView, AppError> {
    trunks::get(app, operator, trunk)?;
    let now = app.clock().now();
    let draining =
        DrainingTrunk { trunk: trunk.to_owned(), since: now, actor: operator.actor().to_owned() };
    let entry = AuditEntry {
        at: now,
        account: AccountId::new(""),
        actor: operator.actor().to_owned(),
        action: change.action().to_owned(),
        object: format!("trunk/{trunk}"),
        detail: serde_json::json!({}),
    };
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                let changed = match change {
                    DrainAction::Drain => trunk_states::drain(tx, &draining).await?,
                    DrainAction::Resume => trunk_states::resume(tx, &draining.trunk).await?,
                };
                if changed { audit::append(tx, &entry).await } else { Ok(()) }
            })
        })
        .await?;
    app.reload_after_commit().await;
    // Calls that are waiting for a trunk may now proceed.
    app.wake().dispatcher();
    trunks::get(app, operator, trunk)
}

impl DrainAction {
    const fn action(self) -> &'static str {
        match self {
            Self::Drain => "trunk.drain",
            Self::Resume => "trunk.resume",
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_store::{PageRequest, TimeRange};

    use super::*;
    use crate::testing::fakes::{TENANT, World};

    #[tokio::test]
    async fn a_trunk_is_drained_once_audited_and_resumed() {
        let world = World::open().await;
        let operator = Operator::authenticated("test operator");
        let drain = async |change| drain(&world.app, &operator, "carrier-a", change).await.unwrap();
        let first = drain(DrainAction::Drain).await.draining.unwrap();
        assert_eq!(first.actor, "test operator");
        world.clock.advance_ms(1_000);
        assert_eq!(drain(DrainAction::Drain).await.draining.unwrap().since, first.since);
        assert!(world.app.trunks().known_down().contains("carrier-a"));
        assert!(world.app.trunks().unavailable().contains("carrier-a"));
        assert!(drain(DrainAction::Resume).await.draining.is_none());
        drain(DrainAction::Resume).await;
        assert!(world.app.trunks().known_down().is_empty());

        let page = PageRequest { after: None, limit: 100 };
        let all = TimeRange { from: None, to: None };
        let entries =
            audit::list(world.app.store().reader(), &AccountId::new(""), all, &page).await.unwrap();
        let actions: Vec<_> = entries
            .rows
            .iter()
            .filter(|entry| entry.object == "trunk/carrier-a" && entry.actor == "test operator")
            .map(|entry| entry.action.as_str())
            .collect();
        assert_eq!(actions, ["trunk.resume", "trunk.drain"]);
        let error =
            super::drain(&world.app, &operator, "carrier-x", DrainAction::Drain).await.unwrap_err();
        assert_eq!(error.code.name, "not_found");
    }

    #[tokio::test]
    async fn a_trunk_that_is_deleted_is_forgotten() {
        let world = World::open().await;
        let operator = Operator::authenticated("test");
        let spare = format!("{TENANT}\n")
            .replace("accounts:", "  - { name: spare, uri: \"sip:127.0.0.1:5079\" }\naccounts:");
        world.apply(&format!("set: tenant\n{spare}")).await.unwrap();
        drain(&world.app, &operator, "spare", DrainAction::Drain).await.unwrap();
        world.prune(&format!("set: tenant\n{TENANT}")).await.unwrap();
        assert!(world.app.config().trunk("spare").is_none());
        let left = trunk_states::list_draining(world.app.store().reader()).await.unwrap();
        assert_eq!(left, []);
    }
}
