//! Synthesises the fixed texts of flows and queues before a caller needs them.

use super::{Urgency, script, synthesis};
use crate::App;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use yunling_domain::campaign::Variables;
use yunling_domain::error_code::TEXT_REJECTED;

/// How soon texts that failed are tried again.
const RETRY_AFTER: Duration = Duration::from_secs(15);

/// Follows the configuration for as long as the node runs.
pub async fn keep_prompts_ready(app: App) {
    let (mut moves, mut done) = (app.directory_moves(), HashSet::new());
    loop {
        let is_complete = synthesise_new(&app, &mut done).await;
        tokio::select! {
            moved = moves.changed() => if moved.is_err() { return },
            () = tokio::time::sleep(RETRY_AFTER), if !is_complete => {}
        }
    }
}

/// Each text is made once, so prompts that exceed the cache do not keep the provider busy.
async fn synthesise_new(app: &App, done: &mut HashSet<Arc<str>>) -> bool {
    let (directory, before) = (app.directory(), std::mem::take(done));
    let mut fixed = Vec::new();
    for account in directory.accounts().filter(|account| !account.suspended) {
        let texts = account.routing.said().filter(|item| item.kind == "text");
        let texts = texts.filter_map(|item| item.fill(0, &Variables::new()).ok());
        fixed.extend(texts.map(|(content, lang)| (account, content, lang)));
    }
    let mut is_complete = true;
    for (account, content, lang) in fixed {
        let key = synthesis::cache_key(account, &script(app, account, content.text(), lang), lang);
        if !before.contains(&key) {
            let made = synthesis::audio(app, account, content.text(), lang, Urgency::Ahead).await;
            if made.is_err_and(|error| error.code != TEXT_REJECTED) {
                is_complete = false;
                continue;
            }
        }
        done.insert(key);
    }
    is_complete
}
