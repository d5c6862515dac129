//! `yunling migrate`: applies pending migrations on demand.

use anyhow::Context as _;
use clap::Args;
use yunling_app::config::settings::Settings;
use yunling_app::ports::Clock as _;
use yunling_store::{Migrate as MigrationMode, OpenOptions, Store};
use yunling_workers::tables;

use crate::clock::SystemClock;

/// Apply pending database migrations.
#[derive(Debug, Args)]
pub(super) struct Migrate {
    #[command(flatten)]
    config: super::ConfigFile,
    /// List pending migrations without applying them.
    #[arg(long)]
    plan: bool,
}

impl Migrate {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let settings = self.config.load()?;
        super::runtime()?.block_on(async {
            let outcome = if self.plan { plan(&settings).await } else { apply(&settings).await };
            outcome.context("database.url")
        })
    }
}

async fn plan(settings: &Settings) -> anyhow::Result<()> {
    let state = Store::schema(&settings.database.url).await?;
    println!("{} migrations applied, {} pending", state.applied.len(), state.pending.len());
    for name in &state.pending {
        println!("  {name}");
    }
    // The job library's tables can be inspected only once our schema is up to date.
    if state.pending.is_empty() {
        let store = open(settings).await?;
        let pending = tables::pending(&store).await;
        store.close().await?;
        println!("job tables: {} migrations pending", pending?);
    } else {
        println!("job tables are checked after these migrations");
    }
    Ok(())
}

async fn apply(settings: &Settings) -> anyhow::Result<()> {
    let backups = settings.migration_backups(SystemClock.now());
    let before = Store::migrate(&settings.database.url, backups).await?;
    for name in &before.pending {
        println!("applied {name}");
    }
    let store = open(settings).await?;
    let migrated = tables::migrate(&store).await;
    store.close().await?;
    migrated?;
    println!("the database is up to date");
    Ok(())
}

/// Opens the store without migrating it.
async fn open(settings: &Settings) -> anyhow::Result<Store> {
    let options = OpenOptions { migrate: MigrationMode::Manual, ..OpenOptions::default() };
    Ok(Store::open(&settings.database.url, options).await?)
}
