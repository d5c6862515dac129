//! Export files on several nodes.

use std::path::Path;

use yunling_domain::error_code::RECORDING_STORE_UNAVAILABLE;

use super::*;
use crate::config::settings::Settings;

/// Returns the settings of a second node on the same database, with `dir` as its export directory.
fn second_node_settings(world: &World, dir: &Path) -> Settings {
    let mut settings = world.app.settings().clone();
    settings.node.0 = "10001".parse().unwrap();
    settings.exports.folder = Some(dir.to_owned());
    settings
}

#[tokio::test]
async fn any_node_sharing_the_directory_serves_the_file() {
    let world = world().await;
    let dir = world.app.settings().exports.folder().to_owned();
    let shared_dir_node = world.reopen_with_settings(second_node_settings(&world, &dir)).await;
    let separate_dir_node =
        world.reopen_with_settings(second_node_settings(&world, &dir.join("apart"))).await;
    let export = create_export(&world, ExportFormat::Csv).await;
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let export = reload(&world, &export).await;
    assert_eq!(expire(&shared_dir_node).await.unwrap(), 0);
    assert!(
        open(&shared_dir_node, &export, None).await.is_ok(),
        "a node does not delete another node's unexpired exports"
    );
    let error = open(&separate_dir_node, &export, None).await.unwrap_err();
    assert_eq!(error.code, RECORDING_STORE_UNAVAILABLE);
    assert!(error.detail.contains("node 10000"), "{error}");
    // The owning node never returns.
    world.clock.advance_ms(7 * DAY_MS);
    expire(&shared_dir_node).await.unwrap();
    assert!(!file::path(&world.app, &export).exists());
}

#[tokio::test]
async fn node_that_loses_an_export_leaves_the_file_to_the_new_owner() {
    let world = world().await;
    let dir = world.app.settings().exports.folder();
    let shared_dir_node = world.reopen_with_settings(second_node_settings(&world, dir)).await;
    let export = create_export(&world, ExportFormat::Csv).await;
    let (claimed, mut lease_holder) = claim(&world.app).await.unwrap().unwrap();
    // The first node stalls for a minute.
    world.clock.advance_ms(60_000);
    write_due(&shared_dir_node, &ExportLimits::default()).await.unwrap();
    let end =
        file::write_slice(&world.app, &claimed, &mut lease_holder, &SMALL_LIMITS).await.unwrap();
    assert_eq!(end, worker::SliceOutcome::LeaseLost);
    file::discard_if_unneeded(&world.app, &claimed).await;
    assert!(!bytes_of(&world, &reload(&world, &export).await).await.is_empty());
}
