//! Password and database helpers shared by `init` and `reset-password`.

use anyhow::Context as _;
use yunling_app::App;
use yunling_app::config::settings::Settings;
use yunling_app::ports::Random as _;
use yunling_app::secrets::{Keyring, PlainSecret};
use yunling_store::{OpenOptions, Store};

use crate::clock::SystemRandom;
use crate::offline;

/// A variable, not an option: other users of the machine can see arguments.
const PASSWORD_VARIABLE: &str = "YUNLING_OPERATOR_PASSWORD";
/// The actor in the audit log.
pub(super) const ACTOR: &str = "command line";

/// Returns the password to set and the text to print for it.
pub(super) fn new_password() -> (PlainSecret, String) {
    if let Some(given) = std::env::var(PASSWORD_VARIABLE).ok().filter(|given| !given.is_empty()) {
        return (PlainSecret::new(given), format!("the value of {PASSWORD_VARIABLE}"));
    }
    let mut bytes = [0; 12];
    SystemRandom.fill(&mut bytes);
    let password = hex::encode(bytes);
    let password_text = format!("{password} (shown only once)");
    (PlainSecret::new(password), password_text)
}

/// Opens the database. Creates `secret.key` if it is missing.
pub(super) async fn open(settings: &Settings, options: OpenOptions) -> anyhow::Result<App> {
    let keyring = Keyring::open(&settings.data_dir, &SystemRandom)?;
    let store = Box::pin(Store::open(&settings.database.url, options))
        .await
        .context("database.url: cannot open the database")?;
    Box::pin(offline::build_app(settings, keyring, store)).await
}

/// Closes the database. A failure is only a warning, so that it cannot hide a password that is
/// already committed.
pub(super) async fn close(app: App) {
    if let Err(error) = app.store().clone().close().await {
        eprintln!("warning: failed to close the database: {error}");
    }
}
