//! Loads the node's trunks and callback URLs from its database or, if it has none yet, from the
//! documents that its first start will apply.

use std::path::PathBuf;
use std::sync::Arc;

use yunling_app::App;
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::config::settings::Settings;
use yunling_app::config::snapshot::Trunk;
use yunling_app::ports::Random as _;
use yunling_app::provisioning::apply;
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::secrets::Keyring;
use yunling_store::{OpenOptions, Store};

use super::database;
use super::report::{Report, bilingual};
use crate::clock::SystemRandom;
use crate::offline::build_app;

/// The configuration, opened for reading.
pub(super) struct LoadedConfig {
    pub(super) app: App,
    /// The directory of a temporary database, if the node has none yet.
    temp_dir: Option<PathBuf>,
}

impl LoadedConfig {
    /// Returns the enabled trunks.
    pub(super) fn trunks(&self) -> Vec<Arc<Trunk>> {
        self.app.config().trunks().filter(|trunk| trunk.enabled).cloned().collect()
    }

    /// Returns the applications' distinct callback URLs.
    pub(super) fn callback_urls(&self) -> Vec<Arc<str>> {
        let config = self.app.config();
        let applications = config.accounts().flat_map(|account| account.applications.values());
        let urls = applications.flat_map(|application| {
            let urls = [&application.notice_url, &application.status_url, &application.cdr_url];
            urls.into_iter().flatten().cloned().collect::<Vec<_>>()
        });
        let mut urls: Vec<_> = urls.collect();
        urls.sort();
        urls.dedup();
        urls
    }

    pub(super) async fn close(self) {
        if let Err(error) = self.app.store().clone().close().await {
            tracing::debug!(%error, "failed to close the database");
        }
        if let Some(temp_dir) = self.temp_dir {
            let _ = std::fs::remove_dir_all(temp_dir);
        }
    }
}

pub(super) async fn load(settings: &Settings, report: &mut Report) -> Option<LoadedConfig> {
    let schema = Store::schema(&settings.database.url).await;
    let is_current = schema.is_ok_and(|state| state.pending.is_empty());
    let has_key = settings.data_dir.join(Keyring::FILE_NAME).exists();
    let configured = if is_current && has_key {
        from_database(settings).await
    } else {
        from_documents(settings).await
    };
    match configured {
        Ok(configured) => {
            let (trunks, urls) = (configured.trunks().len(), configured.callback_urls().len());
            let finding = bilingual!(
                "{trunks} 条启用的线路，{urls} 个回调地址",
                "{trunks} trunks enabled, {urls} callback URLs"
            );
            if trunks == 0 {
                let advice = bilingual!(
                    "在控制台或用 yunling apply 添加线路，否则无法外呼",
                    "add a trunk in the console or with yunling apply: calls require one"
                );
                report.warn("configuration", finding, advice);
            } else {
                report.ok("configuration", finding);
            }
            Some(configured)
        }
        Err(error) => {
            report.fail(
                "configuration",
                bilingual!("{error:#}", "{error:#}"),
                bilingual!(
                    "按上面的位置修正资源文件，或恢复匹配的 secret.key",
                    "fix the reported documents, or restore the database's secret.key"
                ),
            );
            None
        }
    }
}

async fn from_database(settings: &Settings) -> anyhow::Result<LoadedConfig> {
    let keyring = Keyring::open(&settings.data_dir, &SystemRandom)?;
    let store = Store::open(&settings.database.url, database::options()).await?;
    let app = build_app(settings, keyring, store).await?;
    Ok(LoadedConfig { app, temp_dir: None })
}

/// Applies the resource documents to a temporary database.
async fn from_documents(settings: &Settings) -> anyhow::Result<LoadedConfig> {
    let mut random = [0; 8];
    SystemRandom.fill(&mut random);
    let temp_dir = std::env::temp_dir().join(format!("yunling-doctor-{}", hex::encode(random)));
    std::fs::create_dir(&temp_dir)?;
    let building = async {
        let keyring = Keyring::open(&temp_dir, &SystemRandom)?;
        let url = format!("sqlite://{}", temp_dir.join("look.db").display());
        let store = Store::open(&url, OpenOptions::default()).await?;
        let app = build_app(settings, keyring, store).await?;
        if !settings.resources.is_empty() {
            let files = documents::load(&settings.resources)?;
            let operator = Operator::authenticated("doctor");
            Box::pin(apply::apply(&app, &operator, &files, PlanOptions::default())).await?;
        }
        anyhow::Ok(app)
    };
    match building.await {
        Ok(app) => Ok(LoadedConfig { app, temp_dir: Some(temp_dir) }),
        Err(error) => {
            let _ = std::fs::remove_dir_all(&temp_dir);
            Err(error)
        }
    }
}
