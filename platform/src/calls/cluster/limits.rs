//! Limits of calls hold for all nodes on one database together: each that dials has its part of them.

use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use yunling_domain::admission::Part;
use yunling_domain::{AccountId, Micros, NodeNumber};
use yunling_store::StoreError;
use yunling_store::attempts::platform_side::{LinesTaken, lines_taken};
use yunling_store::lease::{self, NodeRow};

use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Sharing;

/// How often it is looked who dials: for so long a node may take more than its part when another has started.
const EVERY: Duration = Duration::from_secs(2);

/// Looks again and again until the node drains. While nobody can tell, it stays as it was.
pub(crate) async fn watch(context: Arc<CallContext>, draining: CancellationToken) {
    while draining.run_until_cancelled(tokio::time::sleep(EVERY)).await.is_some() {
        if let Err(error) = look(&context).await {
            tracing::debug!(%error, "it is not known who else dials");
        }
    }
}

/// Finds out who else dials, and which lines they hold. Nothing is to be dialled before the first look.
pub(crate) async fn look(context: &CallContext) -> Result<(), StoreError> {
    let reader = context.app.store().reader();
    let nodes = lease::list(reader).await?;
    let (part, others) = part_of(context.node, &nodes, context.app.clock().now());
    let taken = lines_taken(reader, &others).await?;
    let (directory, mut sharing) = (context.app.directory(), Sharing::new(part));
    for LinesTaken { account, trunk, calls } in taken {
        let account = AccountId::new(account);
        let above = directory.above(&account).map(|above| &above.id);
        sharing.count(&account, above, &trunk, u32::try_from(calls).unwrap_or(u32::MAX));
    }
    context.admission.shares(sharing);
    metrics::gauge!("yunling_dialling_nodes").set(part.of);
    Ok(())
}

/// This node's part, and the others that dial. Nodes are in the order of their numbers. This one dials,
/// whatever its row says.
fn part_of(own: NodeNumber, nodes: &[NodeRow], now: Micros) -> (Part, Vec<&str>) {
    let own = own.to_string();
    let dials = |row: &&NodeRow| {
        let roles = row.roles.as_deref().unwrap_or("calls");
        row.node != own && row.until > now && roles.split(',').any(|role| role == "calls")
    };
    let others: Vec<&str> = nodes.iter().filter(dials).map(|row| row.node.as_str()).collect();
    let before = others.iter().filter(|node| **node < own.as_str()).count();
    let narrow = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    (Part { place: narrow(before), of: narrow(others.len()).saturating_add(1) }, others)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn whoever_dials_counts() {
        let row = |node: &str, until, roles: Option<&str>| NodeRow {
            node: node.to_owned(),
            until: Micros(until),
            roles: roles.map(str::to_owned),
            version: None,
            started_at: None,
        };
        let nodes = [
            row("10000", 9, Some("api,calls")),
            row("10001", 9, Some("workers")),
            // Its lease has run out.
            row("10002", 5, Some("calls")),
            row("10003", 1, None),
            row("10004", 9, None),
        ];
        for (own, place, of) in [("10000", 0, 2), ("10003", 1, 3), ("10004", 1, 2)] {
            let own: NodeNumber = own.parse().unwrap();
            assert_eq!(part_of(own, &nodes, Micros(5)).0, Part { place, of }, "{own}");
        }
    }
}
