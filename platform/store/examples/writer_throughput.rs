//! Measures the writer's synced SQLite writes per second.
//!
//! `cargo run -p yunling-store --example writer_throughput [SECONDS] [FOLDER]`

use std::path::PathBuf;
use std::time::{Duration, Instant};

use sea_orm::ConnectionTrait;
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros, RequestId};
use yunling_store::attempts::{self, DialPriority, NewAttempt};
use yunling_store::requests::{self, NewRequest};
use yunling_store::{BULK_ROWS, OpenOptions, RequestKind, Store, StoreError, WritePriority};

/// Numbers of concurrent clients. Each waits for its result before writing again.
const CLIENT_COUNTS: [usize; 4] = [1, 8, 64, 512];

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut arguments = std::env::args().skip(1);
    let seconds: u64 = arguments.next().map_or(Ok(3), |text| text.parse())?;
    let dir = arguments.next().map_or_else(std::env::temp_dir, PathBuf::from);
    let dir = dir.join(format!("yunling-throughput-{}", std::process::id()));
    let url = format!("sqlite://{}/bench.db", dir.display());
    let store = Store::open(&url, OpenOptions::default()).await?;
    for clients in CLIENT_COUNTS {
        measure_single_writes(&store, clients, Duration::from_secs(seconds), Work::Touch).await?;
        measure_single_writes(&store, clients, Duration::from_secs(seconds), Work::Accept).await?;
    }
    measure_bulk_writes(&store).await?;
    store.close().await?;
    std::fs::remove_dir_all(dir)?;
    Ok(())
}

#[derive(Clone, Copy, Debug)]
enum Work {
    /// One statement.
    Touch,
    /// The writes of accepting a notice: the request and its attempt.
    Accept,
}

async fn measure_single_writes(
    store: &Store,
    clients: usize,
    duration: Duration,
    work: Work,
) -> Result<(), Box<dyn std::error::Error>> {
    let started = Instant::now();
    let tasks: Vec<_> = (0..clients)
        .map(|client| {
            let store = store.clone();
            tokio::spawn(async move {
                let mut waits = Vec::new();
                while started.elapsed() < duration {
                    let sent_at = Instant::now();
                    match work {
                        Work::Touch => store.ping_writable().await?,
                        Work::Accept => {
                            accept(&store, &format!("{clients}-{client}-{}", waits.len())).await?;
                        }
                    }
                    waits.push(sent_at.elapsed());
                }
                Ok::<_, StoreError>(waits)
            })
        })
        .collect();
    let mut waits = Vec::new();
    for task in tasks {
        waits.extend(task.await??);
    }
    let elapsed = started.elapsed().as_secs_f64();
    waits.sort();
    let percentile = |share: f64| waits[((waits.len() - 1) as f64 * share) as usize];
    println!(
        "{work:?}, {clients} callers: {:.0} writes/s, waits p50 {:?} p99 {:?} max {:?}",
        waits.len() as f64 / elapsed,
        percentile(0.5),
        percentile(0.99),
        percentile(1.0),
    );
    Ok(())
}

async fn accept(store: &Store, name: &str) -> Result<(), StoreError> {
    let request = request(name);
    let attempt = attempt(name, name);
    store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                attempts::insert(tx, &[attempt]).await
            })
        })
        .await
}

async fn measure_bulk_writes(store: &Store) -> Result<(), Box<dyn std::error::Error>> {
    const ROWS: usize = 50_000;
    let batch = request("batch");
    store
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { requests::insert(tx, &batch).await })
        })
        .await?;
    let rows: Vec<_> = (0..ROWS).map(|row| attempt(&format!("bulk-{row}"), "batch")).collect();
    let started = Instant::now();
    let writing = store
        .writer()
        .write_rows(rows, |tx, rows| Box::pin(async move { attempts::insert(tx, &rows).await }));
    let (written, worst) = tokio::join!(writing, worst_wait(store, started));
    written?;
    println!(
        "bulk, chunks of {BULK_ROWS}: {:.0} rows/s; a concurrent live write waited {worst:?} at most",
        ROWS as f64 / started.elapsed().as_secs_f64()
    );
    let count = store
        .reader()
        .query_one_raw(sea_orm::Statement::from_string(
            store.reader().get_database_backend(),
            "SELECT COUNT(*) AS n FROM attempt WHERE request_id = 'RQbatch'",
        ))
        .await?;
    let count: Option<i64> = count.map(|row| row.try_get("", "n")).transpose()?;
    assert_eq!(count, Some(ROWS as i64));
    Ok(())
}

async fn worst_wait(store: &Store, started: Instant) -> Duration {
    let mut worst = Duration::ZERO;
    while started.elapsed() < Duration::from_millis(800) {
        let sent_at = Instant::now();
        if store.ping_writable().await.is_err() {
            break;
        }
        worst = worst.max(sent_at.elapsed());
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    worst
}

fn request(name: &str) -> NewRequest {
    NewRequest {
        id: RequestId::new(format!("RQ{name}")),
        account: AccountId::new("abcdefghijklmnopqrstuvwxyz012345"),
        application: ApplicationId::new("11111111111111111111111111111111"),
        kind: RequestKind::Notice,
        spec: serde_json::json!({"contents": [{"type": "voice", "name": "prompt1.wav"}, {"type": "digits", "content": "1234"}], "times": 2}),
        to_raw: "13800138000".to_owned(),
        userdata: Some("order 1".to_owned()),
        urls: serde_json::json!({}),
        from_number: Some("01080001001".to_owned()),
        api_version: "201512".to_owned(),
        created_at: Micros(1_790_000_000_000_000),
    }
}

fn attempt(name: &str, request: &str) -> NewAttempt {
    NewAttempt {
        call_id: CallId::new(format!("CA{name}")),
        conversation_id: ConversationId::new(format!("CV{name}")),
        request_id: RequestId::new(format!("RQ{request}")),
        account: AccountId::new("abcdefghijklmnopqrstuvwxyz012345"),
        application: ApplicationId::new("11111111111111111111111111111111"),
        priority: DialPriority::Notice,
        to_number: "+8613800138000".to_owned(),
        to_as_entered: "13800138000".to_owned(),
        from_number: Some("01080001001".to_owned()),
        due_at: Micros(1_790_000_000_000_000),
        deadline_at: Micros(1_790_000_030_000_000),
        rule: None,
        created_at: Micros(1_790_000_000_000_000),
        info: None,
    }
}
