//! `yunling reset-password`: restores an operator's access to the console.

use anyhow::ensure;
use clap::Args;
use yunling_app::Operator;
use yunling_app::accounts::users;
use yunling_app::config::documents::Email;
use yunling_app::config::settings::Settings;
use yunling_app::secrets::Keyring;
use yunling_domain::AccountId;
use yunling_store::{Migrate, OpenOptions};

use super::operator;

#[derive(Debug, Args)]
pub(super) struct ResetPassword {
    /// The operator's email address.
    #[arg(long)]
    email: Email,
    /// Also turn off two-factor authentication.
    #[arg(long = "disable-2fa")]
    disable_2fa: bool,
    #[command(flatten)]
    config: super::ConfigFile,
}

impl ResetPassword {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let settings = self.config.load()?;
        let key_file = settings.data_dir.join(Keyring::FILE_NAME);
        ensure!(
            key_file.exists(),
            "cannot find {}: run this command as the server's user, or run `yunling init` first",
            key_file.display()
        );
        super::runtime()?.block_on(self.reset(&settings))
    }

    async fn reset(&self, settings: &Settings) -> anyhow::Result<()> {
        // A server of an older release may be running on this database.
        let options = OpenOptions { migrate: Migrate::Manual, ..OpenOptions::default() };
        let app = operator::open(settings, options).await?;
        let (principal, email) = (Operator::authenticated(operator::ACTOR), &self.email);
        let (password, password_text) = operator::new_password();
        users::set_operator_password(&app, &principal, email, password).await?;
        println!("Operator: {email}\nPassword: {password_text}");
        if self.disable_2fa {
            users::remove_operators_second_factor(&app, &principal, email.as_str()).await?;
            println!("Two-factor authentication is off.");
        }
        let snapshot = app.config();
        if snapshot.user(&AccountId::new(""), email.as_str()).is_some_and(|user| user.disabled) {
            eprintln!("warning: this operator is disabled and cannot sign in");
        }
        operator::close(app).await;
        Ok(())
    }
}
