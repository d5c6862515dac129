//! Generated IDs are unique.
use std::collections::HashSet;

use chrono_tz::Tz;
use yunling_domain::{IdKind, Micros};
use yunling_store::db::ids::IdGenerator;

use crate::database::{TestDatabase, query_i64};
use crate::rows::{NOON, node};

const ZONE: Tz = Tz::Asia__Shanghai;

fn generate_many(
    generator: &IdGenerator,
    seen: &mut HashSet<String>,
    count: usize,
    now: impl Fn(usize) -> Micros,
) {
    for n in 0..count {
        let id = generator.generate(IdKind::Call, now(n));
        assert_eq!(id.len(), 34);
        assert!(seen.insert(id.clone()), "duplicate ID {id}");
    }
}

#[tokio::test]
async fn unique_after_crash_and_clock_step_back() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut seen = HashSet::new();
    let generator = IdGenerator::open(store, node(10_001), ZONE, NOON).await.unwrap();
    generate_many(&generator, &mut seen, 1_000, |_| NOON);
    generate_many(&generator, &mut seen, 1_000, |n| Micros(NOON.0 + n as i64));
    // The clock steps back an hour while the process runs.
    generate_many(&generator, &mut seen, 1_000, |n| Micros(NOON.0 - 3_600_000_000 + n as i64));
    drop(generator);
    // After a crash, the clock is back at noon.
    let generator = IdGenerator::open(store, node(10_001), ZONE, NOON).await.unwrap();
    generate_many(&generator, &mut seen, 1_000, |n| Micros(NOON.0 + n as i64));
}

#[tokio::test]
async fn unique_while_the_reservation_is_exhausted() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut seen = HashSet::new();
    let generator = IdGenerator::open(store, node(10_001), ZONE, NOON).await.unwrap();
    assert!(!generator.reserve_ahead(NOON.plus_ms(1_000)).await.unwrap());
    // After a minute without the database, timestamps stay below the high-water mark.
    generate_many(&generator, &mut seen, 1_000, |n| NOON.plus_ms(60_000 + n as i64));
    drop(generator);
    let generator = IdGenerator::open(store, node(10_001), ZONE, NOON).await.unwrap();
    generate_many(&generator, &mut seen, 1_000, |n| NOON.plus_ms(n as i64));
    assert!(generator.reserve_ahead(NOON.plus_ms(60_000)).await.unwrap());
    assert_eq!(query_i64(store, "SELECT micros FROM id_mark").await, NOON.plus_ms(70_000).0);
    let id = generator.generate(IdKind::Request, NOON.plus_ms(60_000));
    assert!(id.starts_with("RQ10001"), "{id}");
    assert!(id.contains(&NOON.plus_ms(60_000).compact_timestamp(ZONE)), "{id}");
}

#[tokio::test]
async fn unique_in_the_repeated_dst_hour() {
    let database = TestDatabase::fresh().await;
    let berlin = Tz::Europe__Berlin;
    // 2026-10-25T00:30:00Z is 02:30 summer time. An hour later it is 02:30 again.
    let first = Micros(1_792_888_200_000_000);
    let generator = IdGenerator::open(&database.store, node(10_001), berlin, first).await.unwrap();
    let early = generator.generate(IdKind::Call, first);
    let second = first.plus_ms(3_600_000);
    generator.reserve_ahead(second).await.unwrap();
    let late = generator.generate(IdKind::Call, second);
    assert_eq!(early[..27], late[..27], "both IDs have the same local timestamp");
    assert_ne!(early, late);
}

#[tokio::test]
async fn unique_after_a_time_zone_change() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut seen = HashSet::new();
    let shanghai = IdGenerator::open(store, node(10_001), ZONE, NOON).await.unwrap();
    generate_many(&shanghai, &mut seen, 100, |_| NOON);
    drop(shanghai);
    // Eight hours later, UTC gives the same local timestamp as Shanghai did.
    let later = NOON.plus_ms(8 * 3_600_000);
    let utc = IdGenerator::open(store, node(10_001), Tz::UTC, later).await.unwrap();
    generate_many(&utc, &mut seen, 100, |_| later);
}
