//! Synthesises the fixed texts of flows and queues before a caller needs them.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use yunling_domain::campaign::Variables;
use yunling_domain::error_code::TEXT_REJECTED;

use super::{Urgency, synthesis, to_script};
use crate::App;

const RETRY_INTERVAL: Duration = Duration::from_secs(15);

/// Synthesises new fixed texts after each configuration change, for as long as the node runs.
pub async fn prefetch_prompts(app: App) {
    let (mut changes, mut done_keys) = (app.watch_config(), HashSet::new());
    loop {
        let is_complete = synthesise_new(&app, &mut done_keys).await;
        tokio::select! {
            changed = changes.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(RETRY_INTERVAL), if !is_complete => {}
        }
    }
}

/// Synthesises each text only once, so prompts that exceed the cache do not keep the provider busy.
/// Returns false if any needs a retry.
async fn synthesise_new(app: &App, done_keys: &mut HashSet<Arc<str>>) -> bool {
    let (config, previous) = (app.config(), std::mem::take(done_keys));
    let mut fixed_texts = Vec::new();
    for account in config.accounts().filter(|account| !account.suspended) {
        let texts = account.routing.prompt_items().filter(|item| item.kind == "text");
        let texts = texts.filter_map(|item| item.fill(0, &Variables::new()).ok());
        fixed_texts.extend(texts.map(|(content, lang)| (account, content, lang)));
    }
    let mut is_complete = true;
    for (account, content, lang) in fixed_texts {
        let key =
            synthesis::cache_key(account, &to_script(app, account, content.text(), lang), lang);
        if !previous.contains(&key) {
            let result =
                synthesis::get_or_synthesise(app, account, content.text(), lang, Urgency::Prefetch)
                    .await;
            if result.is_err_and(|error| error.code != TEXT_REJECTED) {
                is_complete = false;
                continue;
            }
        }
        done_keys.insert(key);
    }
    is_complete
}
