//! Work on recordings that no call waits for, and that outlasts a database outage.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use yunling_store::StoreError;

const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// Running tasks, by the recording or conversation that each works on.
pub(super) struct Tasks<K>(Mutex<HashMap<K, watch::Receiver<()>>>);

impl<K> Default for Tasks<K> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Eq + Hash> Tasks<K> {
    pub(super) fn spawn(&self, key: K, task: impl Future<Output = ()> + Send + 'static) {
        let (running, ended) = watch::channel(());
        let mut tasks = self.0.lock();
        tasks.retain(|_, ended| ended.has_changed().is_ok());
        tasks.insert(key, ended);
        tokio::spawn(async move {
            task.await;
            drop(running);
        });
    }

    /// Waits for the end of the key's task, if it has one.
    pub(super) async fn wait(&self, key: &K) {
        let ended = self.0.lock().get(key).cloned();
        if let Some(mut ended) = ended {
            // Nothing is ever sent, so this returns when the sender is dropped.
            let _ = ended.changed().await;
        }
    }
}

/// Repeats an operation for as long as the database is unavailable.
pub(super) async fn retry<T, F>(mut operation: impl FnMut() -> F) -> Result<T, StoreError>
where
    F: Future<Output = Result<T, StoreError>>,
{
    loop {
        match Box::pin(operation()).await {
            Err(error) if error.is_transient() => {}
            result => return result,
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}
