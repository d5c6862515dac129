//! `yunling doctor`: looks at everything that a node needs, one question after the other, and says of
//! each what was found and what to do. It changes nothing, and may look beside a node that runs: what
//! that node holds it asks for, what it needs itself it takes elsewhere.

mod addresses;
mod callbacks;
mod certificates;
mod clock;
mod clock_sync;
mod configuration;
mod database;
mod disk;
mod echo;
mod files;
mod mail;
mod object_store;
mod oidc;
mod ports;
mod report;
mod setup;
mod speech;
mod throwaway;
mod trunks;
mod validity;

use std::path::Path;

use yunling_app::config::settings::Settings;

use report::both;
pub(crate) use report::{Both, Language, Report};

/// Looks at the node of this settings file.
pub(crate) async fn examine(config: &Path) -> Report {
    let mut report = Report::default();
    let Some(settings) = settings(config, &mut report) else {
        return report;
    };
    disk::look(&settings, &mut report).await;
    database::look(&settings, &mut report).await;
    let configured = configuration::read(&settings, &mut report).await;
    if let Some(configured) = &configured {
        setup::look(&configured.app, &mut report).await;
    }
    let trunks = configured.as_ref().map(configuration::Configured::trunks).unwrap_or_default();
    let running = ports::look_sip(&settings, &mut report).await;
    ports::look_rtp(&settings, &trunks, &mut report);
    files::look(&settings, &trunks, &mut report);
    addresses::look(&settings, &trunks, &mut report).await;
    certificates::look(&settings, &mut report);
    certificates::look_https(&settings, &mut report);
    trunks::look(&settings, &trunks, &mut report).await;
    let urls = configured.as_ref().map(configuration::Configured::urls).unwrap_or_default();
    let dates = callbacks::look(&settings, &urls, &mut report).await;
    mail::look(&settings, &mut report).await;
    speech::look(&settings, &mut report).await;
    object_store::look(&settings, &mut report).await;
    oidc::look(&settings, &mut report).await;
    clock_sync::look(&mut report).await;
    clock::look(&settings, &dates, &mut report).await;
    echo::look(&settings, running, &mut report).await;
    if let Some(configured) = configured {
        configured.close().await;
    }
    report
}

fn settings(config: &Path, report: &mut Report) -> Option<Settings> {
    let file = config.display();
    match Settings::load(config) {
        Ok(settings) => {
            let (node, zone) = (settings.node.0, settings.zone.0);
            report.ok(
                "settings",
                both!("{file}：节点 {node}，时区 {zone}", "{file}: node {node}, time zone {zone}"),
            );
            Some(settings)
        }
        Err(error) => {
            report.fail(
                "settings",
                both!("{error}", "{error}"),
                both!(
                    "按上面的位置和要求修正；每个键的说明见 deploy/yunling.yaml",
                    "fix the reported line; deploy/yunling.yaml describes every key"
                ),
            );
            None
        }
    }
}
