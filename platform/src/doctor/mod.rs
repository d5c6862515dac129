//! `yunling doctor`: checks everything that a node needs, and reports findings and advice.
//!
//! It changes nothing and can run beside a live node: it queries the ports that the node holds, and
//! uses others for its own tests.

mod addresses;
mod callbacks;
mod certificates;
mod clock;
mod clock_sync;
mod configuration;
mod database;
mod disk;
mod mail;
mod object_store;
mod oidc;
mod open_files;
mod ports;
mod report;
mod setup;
mod speech;
mod temp_engine;
mod test_call;
mod trunks;
mod validity;

use std::path::Path;

use report::bilingual;
pub(crate) use report::{Bilingual, Language, Report};
use yunling_app::config::settings::Settings;

/// Checks the node that `config` describes.
pub(crate) async fn run_checks(config: &Path) -> Report {
    let mut report = Report::default();
    let Some(settings) = load_settings(config, &mut report) else {
        return report;
    };
    disk::check(&settings, &mut report).await;
    database::check(&settings, &mut report).await;
    let configured = configuration::load(&settings, &mut report).await;
    if let Some(configured) = &configured {
        setup::check(&configured.app, &mut report).await;
    }
    let trunks = configured.as_ref().map(configuration::LoadedConfig::trunks).unwrap_or_default();
    let running = ports::check_sip(&settings, &mut report).await;
    ports::check_rtp(&settings, &trunks, &mut report);
    open_files::check(&settings, &trunks, &mut report);
    addresses::check(&settings, &trunks, &mut report).await;
    certificates::check_sip(&settings, &mut report);
    certificates::check_https(&settings, &mut report);
    trunks::check(&settings, &trunks, &mut report).await;
    let urls =
        configured.as_ref().map(configuration::LoadedConfig::callback_urls).unwrap_or_default();
    let clock_readings = callbacks::check(&settings, &urls, &mut report).await;
    mail::check(&settings, &mut report).await;
    speech::check(&settings, &mut report).await;
    object_store::check(&settings, &mut report).await;
    oidc::check(&settings, &mut report).await;
    clock_sync::check(&mut report).await;
    clock::check(&settings, &clock_readings, &mut report).await;
    test_call::check(&settings, running, &mut report).await;
    if let Some(configured) = configured {
        configured.close().await;
    }
    report
}

fn load_settings(config: &Path, report: &mut Report) -> Option<Settings> {
    let file = config.display();
    match Settings::load(config) {
        Ok(settings) => {
            let (node, zone) = (settings.node.0, settings.zone.0);
            report.ok(
                "settings",
                bilingual!(
                    "{file}：节点 {node}，时区 {zone}",
                    "{file}: node {node}, time zone {zone}"
                ),
            );
            Some(settings)
        }
        Err(error) => {
            report.fail(
                "settings",
                bilingual!("{error}", "{error}"),
                bilingual!(
                    "按上面的位置和要求修正；每个键的说明见 deploy/yunling.yaml",
                    "fix the reported line; deploy/yunling.yaml describes every key"
                ),
            );
            None
        }
    }
}
