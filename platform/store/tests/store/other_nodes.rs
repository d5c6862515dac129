//! Wake-ups between nodes that share a database. PostgreSQL only: SQLite has no notifications.
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use yunling_store::db::test_database;
use yunling_store::{NodeNotifier, OpenOptions, Store, WakeTarget};

use crate::database::execute;

/// Longer than any reconnection takes.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A node that sends and receives wake-ups.
struct Node {
    others: Arc<NodeNotifier>,
    wakeups: mpsc::UnboundedReceiver<WakeTarget>,
}

impl Node {
    fn start(store: &Store) -> Self {
        let others = Arc::new(NodeNotifier::from_store(store).unwrap());
        let (sender, wakeups) = mpsc::unbounded_channel();
        let exchanging = Arc::clone(&others);
        tokio::spawn(async move {
            let on_wake = move |sleeper| {
                // The test may have ended.
                let _ = sender.send(sleeper);
            };
            exchanging.run(on_wake).await;
        });
        Self { others, wakeups }
    }

    /// Waits for a wake-up of the given kind. Returns how many of the other kind came first.
    async fn wait_for(&mut self, wanted: WakeTarget) -> usize {
        let mut skipped = 0;
        while tokio::time::timeout(TIMEOUT, self.wakeups.recv()).await.unwrap().unwrap() != wanted {
            skipped += 1;
        }
        skipped
    }
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn other_nodes_are_woken_even_after_a_reconnect() {
    let server = std::env::var(test_database::SERVER_ENV_VAR).unwrap();
    let url = test_database::fresh_on(&server).await;
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    let (mut one, mut another) = (Node::start(&store), Node::start(&store));
    for _ in 0..2 {
        // A node is woken when it connects, because it may have missed a notification.
        one.wait_for(WakeTarget::Deliveries).await;
        another.wait_for(WakeTarget::Deliveries).await;
        for _ in 0..100 {
            one.others.wake(WakeTarget::Dispatcher);
        }
        another.wait_for(WakeTarget::Dispatcher).await;
        one.others.wake(WakeTarget::Deliveries);
        let more = another.wait_for(WakeTarget::Deliveries).await;
        assert!(more < 5, "a hundred at once are told as {more} more");
        // A node also receives its own wake-ups.
        one.wait_for(WakeTarget::Deliveries).await;
        let disconnect_all = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                                    WHERE datname = current_database() \
                                    AND pid <> pg_backend_pid()";
        execute(&store, disconnect_all).await.unwrap();
    }
}
