//! A writer gets the true outcome when its connection is cut during a commit. PostgreSQL only: a
//! SQLite commit cannot lose its response.
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use yunling_store::db::test_database;
use yunling_store::{OpenOptions, Store, StoreError, Unavailability};

use crate::database::{execute, query_i64};

/// Forwards everything.
const PASS: u8 = 0;
/// Cuts the connection after forwarding the COMMIT.
const CUT_AFTER: u8 = 1;
/// Cuts the connection instead of forwarding the COMMIT.
const CUT_BEFORE: u8 = 2;
/// Forwards the COMMIT, then drops every response.
const DROP_RESPONSES: u8 = 3;

/// A TCP proxy between the store and the server.
struct Relay {
    mode: Arc<AtomicU8>,
    url: String,
}

impl Relay {
    async fn start(database: &str) -> Self {
        let (host, rest) = database.split_once('@').unwrap().1.split_once('/').unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let url = format!("postgres://postgres@127.0.0.1:{port}/{rest}");
        let mode = Arc::new(AtomicU8::new(PASS));
        let (server, shared_mode) = (host.to_owned(), Arc::clone(&mode));
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let server = TcpStream::connect(&server).await.unwrap();
                tokio::spawn(relay(client, server, Arc::clone(&shared_mode)));
            }
        });
        Self { mode, url }
    }

    /// Sets the mode for the next COMMIT only.
    fn set_mode_for_next_commit(&self, mode: u8) {
        self.mode.store(mode, Ordering::SeqCst);
    }
}

async fn relay(client: TcpStream, server: TcpStream, mode: Arc<AtomicU8>) {
    let ((mut from_client, mut to_client), (mut from_server, mut to_server)) =
        (client.into_split(), server.into_split());
    let responses = tokio::spawn(async move {
        // Ends when either side closes.
        let _ = tokio::io::copy(&mut from_server, &mut to_client).await;
    });
    let mut buffer = vec![0; 64 * 1024];
    while let Ok(count @ 1..) = from_client.read(&mut buffer).await {
        let sent = &buffer[..count];
        let is_commit = sent.windows(7).any(|window| window == b"COMMIT\0");
        let mode = if is_commit { mode.swap(PASS, Ordering::SeqCst) } else { PASS };
        if mode != PASS {
            responses.abort();
        }
        if mode == CUT_BEFORE || to_server.write_all(sent).await.is_err() {
            break;
        }
        match mode {
            CUT_AFTER => break,
            DROP_RESPONSES => {
                // Stay open without responding for longer than any timeout.
                tokio::time::sleep(std::time::Duration::from_secs(600)).await;
            }
            _ => {}
        }
    }
    responses.abort();
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn commit_with_lost_response_is_looked_up() {
    let server = std::env::var(test_database::SERVER_ENV_VAR).unwrap();
    let database = test_database::fresh_on(&server).await;
    let relay = Relay::start(&database).await;
    let options = OpenOptions { operation_limit_ms: 1_000, ..OpenOptions::default() };
    let store = Store::open(&relay.url, options).await.unwrap();
    execute(&store, "CREATE TABLE writes (n BIGINT PRIMARY KEY)").await.unwrap();
    // (relay mode, whether the write is committed)
    let cases = [(PASS, true), (CUT_AFTER, true), (CUT_BEFORE, false), (DROP_RESPONSES, true)];
    for (n, (mode, committed)) in cases.into_iter().enumerate() {
        relay.set_mode_for_next_commit(mode);
        let result = execute(&store, &format!("INSERT INTO writes VALUES ({n})")).await;
        let count = query_i64(&store, &format!("SELECT COUNT(*) FROM writes WHERE n = {n}")).await;
        assert_eq!(count, i64::from(committed), "case {n}");
        match result {
            Ok(_) => assert!(committed, "case {n}"),
            Err(StoreError::Unavailable { reason: Unavailability::NoConnection, .. }) => {
                assert!(!committed, "case {n}");
            }
            other => panic!("case {n}: {other:?}"),
        }
    }
}

/// Each of many writes that share transactions gets its own true outcome.
#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn concurrent_writers_each_get_their_true_outcome() {
    let server = std::env::var(test_database::SERVER_ENV_VAR).unwrap();
    let database = test_database::fresh_on(&server).await;
    let relay = Relay::start(&database).await;
    let store = Store::open(&relay.url, OpenOptions::default()).await.unwrap();
    execute(&store, "CREATE TABLE writes (n BIGINT PRIMARY KEY)").await.unwrap();
    for round in 0..10 {
        relay.set_mode_for_next_commit(if round % 2 == 0 { CUT_AFTER } else { CUT_BEFORE });
        let tasks: Vec<_> = (0..64)
            .map(|n| {
                let (store, n) = (store.clone(), round * 100 + n);
                tokio::spawn(async move {
                    (n, execute(&store, &format!("INSERT INTO writes VALUES ({n})")).await)
                })
            })
            .collect();
        for task in tasks {
            let (n, result) = task.await.unwrap();
            let count =
                query_i64(&store, &format!("SELECT COUNT(*) FROM writes WHERE n = {n}")).await;
            assert_eq!(count == 1, result.is_ok(), "row {n}: {result:?}");
        }
    }
}
