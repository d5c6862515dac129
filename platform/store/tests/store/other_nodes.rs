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
    notifier: Arc<NodeNotifier>,
    wakeups: mpsc::UnboundedReceiver<WakeTarget>,
}

impl Node {
    fn start(store: &Store) -> Self {
        let notifier = Arc::new(NodeNotifier::from_store(store).unwrap());
        let (sender, wakeups) = mpsc::unbounded_channel();
        let task_notifier = Arc::clone(&notifier);
        tokio::spawn(async move {
            let on_wake = move |target| {
                // The test may have ended.
                let _ = sender.send(target);
            };
            task_notifier.run(on_wake).await;
        });
        Self { notifier, wakeups }
    }

    /// Waits for a wake-up of the given kind. Returns how many of the other kind came first.
    async fn wait_for(&mut self, target: WakeTarget) -> usize {
        let mut skipped = 0;
        while tokio::time::timeout(TIMEOUT, self.wakeups.recv()).await.unwrap().unwrap() != target {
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
    let (mut node_a, mut node_b) = (Node::start(&store), Node::start(&store));
    for _ in 0..2 {
        // A node is woken when it connects, because it may have missed a notification.
        node_a.wait_for(WakeTarget::Deliveries).await;
        node_b.wait_for(WakeTarget::Deliveries).await;
        for _ in 0..100 {
            node_a.notifier.wake(WakeTarget::Dispatcher);
        }
        node_b.wait_for(WakeTarget::Dispatcher).await;
        node_a.notifier.wake(WakeTarget::Deliveries);
        let extra_wakeups = node_b.wait_for(WakeTarget::Deliveries).await;
        assert!(extra_wakeups < 5, "100 wake-ups were not coalesced: {extra_wakeups} extra");
        // A node also receives its own wake-ups.
        node_a.wait_for(WakeTarget::Deliveries).await;
        let disconnect_all = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity \
                                    WHERE datname = current_database() \
                                    AND pid <> pg_backend_pid()";
        execute(&store, disconnect_all).await.unwrap();
    }
}
