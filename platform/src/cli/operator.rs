//! What `init` and `reset-password` share: the password and direct access to the database.

use anyhow::Context as _;
use yunling_app::App;
use yunling_app::config::settings::Settings;
use yunling_app::ports::Random as _;
use yunling_app::secrets::{Keyring, Plain};
use yunling_store::{OpenOptions, Store};

use crate::clock::SystemRandom;
use crate::offline;

/// A variable, not an option: other users of the machine can see arguments.
const PASSWORD_VARIABLE: &str = "YUNLING_OPERATOR_PASSWORD";
/// The actor in the audit log.
pub(super) const ACTOR: &str = "command line";

/// The password to set, and the text that tells the user about it.
pub(super) fn new_password() -> (Plain, String) {
    if let Some(given) = std::env::var(PASSWORD_VARIABLE).ok().filter(|given| !given.is_empty()) {
        return (Plain::new(given), format!("the value of {PASSWORD_VARIABLE}"));
    }
    let mut bytes = [0; 12];
    SystemRandom.fill(&mut bytes);
    let password = hex::encode(bytes);
    let shown = format!("{password} (shown only once)");
    (Plain::new(password), shown)
}

/// Opens the database. Creates `secret.key` if it is missing.
pub(super) async fn open(settings: &Settings, options: OpenOptions) -> anyhow::Result<App> {
    let keyring = Keyring::open(&settings.data_dir, &SystemRandom)?;
    let store = Box::pin(Store::open(&settings.database.url, options))
        .await
        .context("database.url: cannot open the database")?;
    Box::pin(offline::assemble(settings, keyring, store)).await
}

/// A failure here must not hide a password that is already committed.
pub(super) async fn close(app: App) {
    if let Err(error) = app.store().clone().close().await {
        eprintln!("warning: failed to close the database: {error}");
    }
}
