//! Several nodes, and where their files are.

use super::*;
use crate::config::settings::Settings;
use std::path::Path;
use yunling_domain::error_code::RECORDING_STORE_UNAVAILABLE;

/// Those of another node on the same database, whose exports lie in this folder.
fn beside(world: &World, folder: &Path) -> Settings {
    let mut settings = world.app.settings().clone();
    settings.node.0 = "10001".parse().unwrap();
    settings.exports.folder = Some(folder.to_owned());
    settings
}

#[tokio::test]
async fn a_file_is_had_from_every_node_that_reaches_its_folder() {
    let world = world().await;
    let folder = world.app.settings().exports.folder().to_owned();
    let sharing = world.reopened_under(beside(&world, &folder)).await;
    let apart = world.reopened_under(beside(&world, &folder.join("apart"))).await;
    let export = order_of(&world, ExportFormat::Csv).await;
    write_due(&world.app, &Pace::default()).await.unwrap();
    let export = now_of(&world, &export).await;
    assert_eq!(expire(&sharing).await.unwrap(), 0);
    assert!(open(&sharing, &export, None).await.is_ok(), "it deletes nobody else's");
    let refusal = open(&apart, &export, None).await.unwrap_err();
    assert_eq!(refusal.code, RECORDING_STORE_UNAVAILABLE);
    assert!(refusal.detail.contains("node 10000"), "{refusal}");
    // Its node does not come back.
    world.clock.advance_ms(7 * DAY_MS);
    expire(&sharing).await.unwrap();
    assert!(!file::path(&world.app, &export).exists());
}

#[tokio::test]
async fn whoever_loses_an_export_leaves_the_file_to_whoever_has_it_now() {
    let world = world().await;
    let folder = world.app.settings().exports.folder();
    let sharing = world.reopened_under(beside(&world, folder)).await;
    let export = order_of(&world, ExportFormat::Csv).await;
    let (taken, mut holder) = take(&world.app).await.unwrap().unwrap();
    // It stands still for a minute.
    world.clock.advance_ms(60_000);
    write_due(&sharing, &Pace::default()).await.unwrap();
    let end = file::turn(&world.app, &taken, &mut holder, &SMALL).await.unwrap();
    assert_eq!(end, turn::TurnEnd::Lost);
    file::let_go(&world.app, &taken).await;
    assert!(!bytes_of(&world, &now_of(&world, &export).await).await.is_empty());
}
