//! Acknowledged writes survive `kill -9`.
use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use sea_orm::ConnectionTrait;
use yunling_store::{OpenOptions, Store, WritePriority};

use crate::database::{execute, query_i64};

const DATABASE_ENV: &str = "YUNLING_TEST_DURABILITY_DATABASE";
const KILLS: u64 = 5;
const WRITER_TASKS: u64 = 16;

/// The child process that [`acknowledged_writes_survive_a_kill`] starts. Not a test in itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn child_that_writes_until_it_is_killed() {
    let Ok(url) = std::env::var(DATABASE_ENV) else { return };
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    let first = query_i64(&store, "SELECT COALESCE(MAX(n), 0) + 1000 FROM mark").await;
    let tasks: Vec<_> = (0..WRITER_TASKS)
        .map(|task_index| {
            let store = store.clone();
            tokio::spawn(async move {
                for round in 0.. {
                    let n = first + i64::try_from(round * WRITER_TASKS + task_index).unwrap();
                    store
                        .writer()
                        .write(WritePriority::Live, move |tx| {
                            Box::pin(async move {
                                tx.execute_unprepared(&format!("INSERT INTO mark VALUES ({n})"))
                                    .await?;
                                Ok(())
                            })
                        })
                        .await
                        .unwrap();
                    // Write straight to the pipe, so that a line arrives whole or not at all.
                    use std::io::Write as _;
                    std::io::stdout().lock().write_all(format!("ack {n}\n").as_bytes()).unwrap();
                    std::io::stdout().flush().unwrap();
                }
            })
        })
        .collect();
    for task in tasks {
        task.await.unwrap();
    }
}

#[tokio::test]
async fn acknowledged_writes_survive_a_kill() {
    let folder = tempfile::tempdir().unwrap();
    let url = format!("sqlite://{}/yunling.db", folder.path().display());
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    execute(&store, "CREATE TABLE mark (n BIGINT PRIMARY KEY)").await.unwrap();
    store.close().await.unwrap();
    let mut acknowledged = BTreeSet::new();
    for kill in 1..=KILLS {
        let mut child = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "durability::child_that_writes_until_it_is_killed", "--nocapture"])
            .env(DATABASE_ENV, &url)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let lines = BufReader::new(child.stdout.take().unwrap()).lines();
        let mut ack_count = 0;
        for line in lines {
            // The test harness's output shares a line with the first acknowledgement.
            let line = line.unwrap();
            let Some((_, n)) = line.split_once("ack ") else { continue };
            acknowledged.insert(n.parse::<i64>().unwrap());
            ack_count += 1;
            if ack_count == 100 * kill {
                // Send SIGKILL, then keep reading the acknowledgements that are already in the
                // pipe.
                child.kill().unwrap();
            }
        }
        child.wait().unwrap();
        assert!(ack_count >= 100 * kill, "the child exited early after {ack_count} writes");
    }
    let store = Store::open(&url, OpenOptions::default()).await.unwrap();
    for n in &acknowledged {
        let count = query_i64(&store, &format!("SELECT COUNT(*) FROM mark WHERE n = {n}")).await;
        assert_eq!(count, 1, "acknowledged write {n} was lost");
    }
}
