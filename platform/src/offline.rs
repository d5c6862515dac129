//! An [`App`] for commands that use the database without starting a node.

use std::sync::Arc;

use yunling_app::config::settings::Settings;
use yunling_app::ports::{Events, Ids};
use yunling_app::secrets::Keyring;
use yunling_app::{App, AppParts};
use yunling_assets::PromptPacks;
use yunling_domain::event::ConversationEvent;
use yunling_domain::{ConversationId, IdKind};
use yunling_store::Store;

use crate::clock::{SystemClock, SystemRandom};
use crate::ports::Wakers;

/// These commands place no calls, so they need no IDs and no node lease.
struct NoIds;

impl Ids for NoIds {
    fn generate(&self, _: IdKind) -> String {
        String::new()
    }
}

struct NoEvents;

impl Events for NoEvents {
    fn publish(&self, _: &ConversationId, _: &ConversationEvent) {}
}

/// Builds the app. It is safe to use while a node runs on the same database.
pub(crate) async fn build_app(
    settings: &Settings,
    keyring: Keyring,
    store: Store,
) -> anyhow::Result<App> {
    let parts = AppParts {
        store,
        packs: PromptPacks::default(),
        settings: settings.clone(),
        keyring,
        clock: Arc::new(SystemClock),
        ids: Arc::new(NoIds),
        random: Arc::new(SystemRandom),
        wake: Arc::new(Wakers::default()),
        events: Arc::new(NoEvents),
    };
    Ok(App::assemble(parts).await?)
}
