//! Calls of nodes that are gone and do not come back, on PostgreSQL or under a number of their own:
//! without an heir their numbers would have no result, and their batches no end.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use yunling_store::StoreError;
use yunling_store::attempts::platform_side::{GoneNode, gone_nodes};

use super::recovery::{self, Doubtful};
use crate::calls::context::CallContext;

/// How often it is looked for such calls: a node that lives has renewed its number by then.
#[cfg(not(test))]
const EVERY: Duration = Duration::from_secs(30);
/// Tests do not wait so long.
#[cfg(test)]
const EVERY: Duration = Duration::from_millis(500);

/// Looks for them until the node drains.
///
/// A node is taken for gone when two looks in a row find it so, with the same lease: after the database was
/// away nobody's holds, where clocks differ another node's seems to have run out long ago, and whoever
/// lives renews it within a second all the same.
pub(crate) async fn watch(context: Arc<CallContext>, draining: CancellationToken) {
    let (mut missed, mut doubtful) = (HashSet::new(), Doubtful::new());
    while draining.run_until_cancelled(tokio::time::sleep(EVERY)).await.is_some() {
        missed = Box::pin(look(&context, &missed, &mut doubtful)).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "it was not looked for calls of nodes that are gone");
            HashSet::new()
        });
    }
}

/// Takes over what nodes left that the look before has missed already. Gives those that are missed now.
///
/// Where the connection was lost during the commit of that, the calls may be this node's, which renews them:
/// nobody else would ever take them for left behind. So the next look asks for them first.
async fn look(
    context: &CallContext,
    missed: &HashSet<GoneNode>,
    doubtful: &mut Doubtful,
) -> Result<HashSet<GoneNode>, StoreError> {
    let settled = recovery::settle(context, doubtful).await?;
    recovery::end_all(context, settled).await;
    let (reader, now) = (context.app.store().reader(), context.app.clock().now());
    let gone: HashSet<_> = gone_nodes(reader, context.node, now).await?.into_iter().collect();
    for node in gone.intersection(missed) {
        let interrupted = recovery::inherit(context, node, doubtful).await?;
        recovery::end_all(context, interrupted).await;
    }
    Ok(gone)
}
