//! Caches the audio files of flows and queues before a caller needs them, so that they also play
//! during a database outage.

use std::collections::BTreeSet;
use std::time::Duration;

use yunling_store::StoreError;

use crate::App;

const RETRY_INTERVAL: Duration = Duration::from_secs(15);

/// Loads the files after each configuration change, for as long as the node runs.
pub async fn preload_prompts(app: App) {
    let mut changes = app.watch_config();
    loop {
        let loaded = load_all(&app).await;
        if let Err(error) = &loaded {
            tracing::warn!(%error, "failed to preload the audio of flows and queues");
        }
        tokio::select! {
            changed = changes.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(RETRY_INTERVAL), if loaded.is_err() => {}
        }
    }
}

/// Stops at half of the cache, which leaves the rest to audio that calls are using.
async fn load_all(app: &App) -> Result<(), StoreError> {
    let (config, mut hashes) = (app.config(), BTreeSet::new());
    for account in config.accounts().filter(|account| !account.suspended) {
        let files = account.routing.prompt_items().filter(|item| item.kind == "voice");
        let music = account.routing.queues.values().filter_map(|queue| queue.music.as_deref());
        for name in files.map(|item| item.content.as_str()).chain(music) {
            let libraries = account.applications.values().map(|application| &application.media);
            hashes.extend(libraries.filter_map(|library| Some(&library.get(name)?.sha256)));
        }
    }
    for hash in hashes {
        if !app.media().is_mostly_empty() {
            break;
        }
        app.media().audio(app.store(), hash).await?;
    }
    Ok(())
}
