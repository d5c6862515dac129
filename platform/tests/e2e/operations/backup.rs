//! Backup of a running node. The restored node has every request with its related data, and dials
//! no number twice.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashSet;
use std::path::Path;

use futures_util::future::join_all;
use serde_json::json;
use yunling_store::db::test_database;

use crate::support::command::{CommandOutput, run};
use crate::support::phones::carrier_calls::{assert_no_number_called_twice, carrier_calls};
use crate::support::servers::disk::Disk;
use crate::support::servers::postgres::Server;
use crate::support::world::{World, WorldConfig};
use crate::support::{TIMEOUT, results};

/// Number of notices in progress when the backup is taken.
const NOTICES: usize = 200;
/// Number suffixes that select the simulated handset's behaviour.
const BEHAVIOURS: [&str; 5] = ["00", "01", "10", "18", "55"];

fn limit_channels(document: &mut serde_json::Value) {
    document["trunks"][0]["max_calls"] = json!(40);
    document["trunks"][0]["max_cps"] = json!(1_000);
}

async fn backup(config: &Path, to: &Path, extra_args: &[&str]) -> CommandOutput {
    let mut arguments = vec!["backup", "--config", config.to_str().unwrap()];
    arguments.extend(["--to", to.to_str().unwrap()]);
    arguments.extend(extra_args);
    run(&arguments).await
}

async fn restore(config: &Path, from: &Path, extra_args: &[&str]) -> CommandOutput {
    let mut arguments = vec!["restore", "--config", config.to_str().unwrap()];
    arguments.extend(["--from", from.to_str().unwrap()]);
    arguments.extend(extra_args);
    run(&arguments).await
}

fn assert_success(output: CommandOutput) -> CommandOutput {
    assert!(output.success, "{output:?}");
    output
}

/// A backup is taken with 200 notices in progress. The node keeps running, is killed, and is
/// restored in another directory.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restored_node_has_every_request_and_redials_none() {
    back_up_and_restore(None).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn backup_and_restore_on_postgresql() {
    let server = Server::start().await;
    back_up_and_restore(Some(&server)).await;
}

async fn back_up_and_restore(server: Option<&Server>) {
    let folder = tempfile::tempdir().unwrap();
    let fresh_database = async |name: &str| match server {
        Some(server) => server.create_database().await,
        None => test_database::fresh(&folder.path().join(name)).await,
    };
    let settings = json!({
        "database": { "url": fresh_database("first").await },
        "calls": { "queue_max_wait": { "notices_s": 600 } },
    });
    let config = WorldConfig { settings, tenant: Some(&limit_channels), ..WorldConfig::default() };
    let mut world = World::start(config).await;
    std::fs::create_dir(world.node.data_dir().join("recordings")).unwrap();
    std::fs::write(world.node.data_dir().join("recordings/a.wav"), b"RIFF").unwrap();
    let posts = (0..NOTICES).map(|n| {
        let (api, behaviour) = (world.api.clone(), BEHAVIOURS[n % BEHAVIOURS.len()]);
        async move { api.notice(&format!("138{n:06}{behaviour}"), &json!({ "times": 1 })).await }
    });
    let accepted = join_all(posts).await;
    world
        .carrier()
        .wait_until("some ended calls", TIMEOUT, |events| {
            let ended = carrier_calls(events).iter().filter(|call| call.ended_by.is_some()).count();
            (ended >= NOTICES / 10).then_some(())
        })
        .await;
    let archive = folder.path().join("yunling.tar");
    let backup_output =
        assert_success(backup(&world.node.config(), &archive, &["--with-secrets"]).await);
    assert!(backup_output.stderr.contains("files"), "backup reports progress: {backup_output:?}");
    let reported_before = results::count_events(&world.customer.callbacks());
    // The node keeps running, and dials some numbers that were still queued in the backup.
    let call_count = carrier_calls(&world.carrier().events()).len();
    world
        .carrier()
        .wait_until("more calls", TIMEOUT, |events| {
            (carrier_calls(events).len() >= (call_count + 20).min(NOTICES)).then_some(())
        })
        .await;
    world.node.kill_9();

    let refused = restore(&world.node.config(), &archive, &[]).await;
    assert!(!refused.success && refused.stderr.contains("already exists"), "{refused:?}");

    let second = fresh_database("second").await;
    let data_dir = folder.path().join("second");
    world.node.change_settings(&json!({ "data_dir": data_dir, "database": { "url": second } }));
    let restored = assert_success(restore(&world.node.config(), &archive, &[]).await);
    assert!(restored.text().contains("closed as interrupted"), "{restored:?}");
    assert_eq!(std::fs::read(data_dir.join("recordings/a.wav")).unwrap(), b"RIFF");
    assert!(data_dir.join("secret.key").exists());

    world.node.restart().await;
    for call in &accepted {
        crate::support::clients::states::wait_for_state(&world.api, call, "ended").await;
    }
    // Callbacks delivered before the backup are not repeated. All others are delivered at least
    // once.
    let request_ids: HashSet<&str> = accepted.iter().map(|call| call.request_id.as_str()).collect();
    let callbacks = world
        .customer
        .wait_until("result of every notice", TIMEOUT, |callbacks| {
            let reported: HashSet<String> =
                callbacks.iter().map(|callback| callback.field("requestid")).collect();
            (reported.len() == NOTICES).then(|| callbacks.to_vec())
        })
        .await;
    assert!(
        callbacks.iter().all(|callback| request_ids.contains(callback.field("requestid").as_str()))
    );
    assert!(reported_before < NOTICES, "inconclusive: the backup was taken too late");
    assert_no_number_called_twice(&carrier_calls(&world.carrier().events()));
    let later = world.api.notice("13900000055", &json!({ "times": 1 })).await;
    let result = world.customer.wait_for_result(&later.request_id).await;
    assert_eq!(result.field("result"), "0", "the restored node makes calls: {}", result.json());
    assert!(world.node.terminate().await.success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_backup_goes_to_standard_output_without_secrets() {
    let mut world = World::start_default().await;
    let config = world.node.config();
    let output =
        assert_success(run(&["backup", "--config", config.to_str().unwrap(), "--to", "-"]).await);
    assert!(
        output.stderr.contains("not included: secret.key, operator.token"),
        "{}",
        output.stderr
    );
    let archive = world.node.folder().join("piped.tar");
    std::fs::write(&archive, &output.stdout).unwrap();

    let refused = restore(&config, &archive, &["--force"]).await;
    assert!(
        !refused.success && refused.stderr.contains("a node is running on this data"),
        "{refused:?}"
    );
    assert!(world.node.terminate().await.success());
    let restored = assert_success(restore(&config, &archive, &["--force"]).await);
    assert!(restored.text().contains("previous data"), "{restored:?}");
    assert!(
        !restored.text().contains("was not in the archive"),
        "the key is restored: {restored:?}"
    );
    world.node.restart().await;

    // A restore into another directory reports the missing key.
    let data_dir = world.node.folder().join("elsewhere");
    let url = test_database::fresh(&data_dir).await;
    world.node.change_settings(&json!({ "data_dir": data_dir, "database": { "url": url } }));
    let restored = assert_success(restore(&config, &archive, &[]).await);
    assert!(restored.text().contains("secret.key was not in the archive"), "{restored:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_disk_leaves_no_partial_archive() {
    let world = World::start_default().await;
    let disk = Disk::mount(1);
    let full = disk.fill();
    let archive = disk.path().join("yunling.tar");
    let refused = backup(&world.node.config(), &archive, &[]).await;
    assert!(!refused.success, "{refused:?}");
    let remaining_files: Vec<_> =
        std::fs::read_dir(disk.path()).unwrap().map(|f| f.unwrap().path()).collect();
    assert_eq!(remaining_files, [disk.path().join("ballast")], "{refused:?}");
    drop(full);
    assert!(world.node.healthz().await.is_some_and(|(status, _)| status == 200));
}

/// With `migrate: manual`, the node never migrates by itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn manual_mode_leaves_migration_to_the_operator() {
    let mut world = World::start_default().await;
    assert!(world.node.terminate().await.success());
    let url = test_database::fresh(&world.node.folder().join("second")).await;
    world.node.change_settings(&json!({ "database": { "url": url, "migrate": "manual" } }));
    let config = world.node.config();
    let config = config.to_str().unwrap();
    let (status, output) = crate::support::refused_start::refused_start(Path::new(config)).await;
    assert!(!status.success(), "{output}");
    assert!(output.contains("foundation") && output.contains("yunling migrate"), "{output}");

    let plan = assert_success(run(&["migrate", "--config", config, "--plan"]).await);
    assert!(plan.text().contains("0 migrations applied"), "{plan:?}");
    let applied = assert_success(run(&["migrate", "--config", config]).await);
    assert!(applied.text().contains("applied m20261124_000001_foundation"), "{applied:?}");
    let plan = assert_success(run(&["migrate", "--config", config, "--plan"]).await);
    assert!(plan.text().contains(" 0 pending"), "{plan:?}");
    assert!(plan.text().contains("tables: 0 migrations pending"), "{plan:?}");
    world.node.restart().await;
}
