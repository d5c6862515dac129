#![expect(clippy::unwrap_used, reason = "tests")]

use std::f32::consts::TAU;
use std::time::Duration;

use yunling_domain::Micros;
use yunling_domain::announcement::AnnouncementClass::{Busy, SwitchedOff};
use yunling_domain::error_code::CONFLICT;
use yunling_store::config::announcement_samples::{self as store, Heard, SampleRow};

use super::collector::{Collector, MAX_GROUPS, MAX_RECENT_GROUPS, surplus};
use super::*;
use crate::Operator;
use crate::testing::fakes::World;

const DAY_MS: i64 = 86_400_000;

/// Three seconds of random chords.
fn tune(mut seed: u64, level: f32) -> Vec<i16> {
    let mut pitch = || {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        300.0 + ((seed >> 33) % 2_800) as f32
    };
    let chords = (0..25).map(|_| [pitch(), pitch(), pitch()]);
    let wave = |chord: [f32; 3], n: u16| chord.map(|hz| (TAU * hz * f32::from(n) / 8000.0).sin());
    chords
        .flat_map(|chord| {
            (0..960).map(move |n| (wave(chord, n).iter().sum::<f32>() * level) as i16)
        })
        .collect()
}

fn call(trunk: &str, seed: u64, level: f32) -> Capture {
    Capture { trunk: trunk.to_owned(), audio: tune(seed, level) }
}

fn operator() -> Operator {
    Operator::authenticated("test")
}

async fn rows(app: &App) -> Vec<SampleRow> {
    list(app, &operator()).await.unwrap().into_iter().map(|view| view.row).collect()
}

#[tokio::test]
async fn nodes_share_groups_and_labels() {
    let world = World::empty().await;
    let (app, other) = (&world.app, world.reopen_with_settings(world.app.settings().clone()).await);
    let calls = vec![call("a", 2, 3000.0), call("a", 1, 3000.0), call("b", 1, 1500.0)];
    Collector::default().collect(app, calls).await.unwrap();
    world.clock.advance_ms(1_000);
    Collector::default().collect(&other, vec![call("b", 1, 2000.0)]).await.unwrap();
    let [frequent, rare] = rows(app).await.try_into().unwrap();
    assert_eq!(frequent.heard.by_trunk, [("a".into(), 1), ("b".into(), 2)].into());
    assert_eq!((frequent.heard.last_at, rare.heard.count()), (Some(app.clock().now()), 1));

    tokio::spawn(run_maintenance(other.clone()));
    let wait_for = async |class| {
        assert!(other.reload_if_changed().await.unwrap());
        let heard = || clip::recognise(other.announcements().samples(), &tune(1, 2500.0)).class();
        let wait = async {
            while heard() != class {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(30), wait).await.unwrap();
    };
    for class in [Busy, SwitchedOff] {
        label(app, &operator(), &frequent.id, class.as_str()).await.unwrap();
        wait_for(Some(class)).await;
    }
    Collector::default().collect(app, vec![call("a", 1, 1000.0)]).await.unwrap();
    assert_eq!(rows(app).await.len(), 2, "a call that began before the label starts no group");
    delete(app, &operator(), &frequent.id).await.unwrap();
    wait_for(None).await;
}

#[tokio::test]
async fn one_off_music_is_not_stored_and_does_not_block_a_repeated_clip() {
    let (world, mut collector) = (World::empty().await, Collector::default());
    for seed in (1..=20).chain([15]) {
        assert!(rows(&world.app).await.len() <= MAX_RECENT_GROUPS);
        world.clock.advance_ms(5_000);
        collector.collect(&world.app, vec![call("a", seed, 3000.0)]).await.unwrap();
    }
    let stored = rows(&world.app).await;
    assert_eq!((stored.len(), stored[0].heard.count()), (MAX_RECENT_GROUPS + 1, 2));
}

#[test]
fn eviction_spares_new_frequent_and_labelled_rows() {
    let row = |age: usize| {
        let (count, label) = match age {
            0 => (1, None),
            50 => (2, None),
            60 => (0, Some("busy".to_owned())),
            _ => (9, None),
        };
        let heard = Heard { by_trunk: [("a".into(), count)].into(), last_at: Some(Micros(1)) };
        SampleRow { id: age.to_string(), label, length_ms: 0, created_at: Micros(0), heard }
    };
    assert_eq!(surplus((0..MAX_GROUPS + 2).map(row).collect(), Micros(0)), [row(50)]);
}

#[tokio::test]
async fn only_unlabelled_clips_expire() {
    let (world, mut collector) = (World::empty().await, Collector::default());
    let calls = (1..=3).map(|seed| call("a", seed, 3000.0)).collect();
    collector.collect(&world.app, calls).await.unwrap();
    // Replaces the group that it sounds like.
    seed(&world.app, vec![(None, tune(1, 2000.0))]).await.unwrap();
    for (days, calls, remaining) in
        [(6, vec![call("a", 2, 2000.0)], 3), (2, vec![], 2), (6, vec![], 1)]
    {
        world.clock.advance_ms(days * DAY_MS);
        collector.collect(&world.app, calls).await.unwrap();
        assert_eq!(rows(&world.app).await.len(), remaining);
    }
}

#[tokio::test]
async fn labelled_samples_are_limited() {
    let world = World::empty().await;
    let app = &world.app;
    Collector::default().collect(app, vec![call("a", 1, 3000.0)]).await.unwrap();
    let id = rows(app).await.remove(0).id;
    let fill = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200) \
        INSERT INTO announcement_sample SELECT id || i, 'of_a_later_release', 0, 0, 0, \
        heard_by_trunk, alaw FROM n, announcement_sample";
    world.execute(fill).await;
    assert_eq!(label(app, &operator(), &id, "busy").await.unwrap_err().code, CONFLICT);
    assert_eq!(seed(app, vec![(None, tune(2, 3000.0))]).await.unwrap_err().code, CONFLICT);
    assert_eq!(store::list(app.store().reader()).await.unwrap().len(), 201);
}

#[test]
fn the_queue_is_bounded_and_can_be_turned_off() {
    for (capture, queued) in [(true, QUEUE_LEN), (false, 0)] {
        let announcements = Announcements::new(capture);
        (0..100).for_each(|_| announcements.capture("a", Vec::new()));
        assert_eq!(announcements.receiver.into_inner().len(), queued);
    }
}
