#![expect(clippy::unwrap_used, reason = "tests")]
use super::*;
use crate::auth::{Operator, ReadCalls};
use crate::cdrs::exports;
use crate::fakes::{TENANT, World};
use crate::system::dead_letters::{delete, list, try_again};
use serde_json::json;
use std::time::Duration;
use yunling_domain::{ApplicationId, Micros};
use yunling_store::cdrs::CdrFilter;
use yunling_store::exports::{ExportFormat, ExportState};
use yunling_store::jobs::{Failing, Work, figures, running};
use yunling_store::{PageRequest, StoreError};

fn work(mark: &str) -> Work {
    Work {
        queue: "counting".to_owned(),
        subject: "7".to_owned(),
        payload: json!({ "id": "7" }),
        mark: mark.to_owned(),
    }
}

fn operator() -> Operator {
    Operator::proven("test")
}

async fn letters(world: &World) -> Vec<Failing> {
    let page = PageRequest { after: None, limit: 50 };
    list(&world.app, &operator(), &page).await.unwrap().rows
}

async fn fail(world: &World) -> Result<(), Unfinished> {
    let doing = async { Err(Trouble::Store(StoreError::Closed)) };
    attempt(&world.app, work(""), doing).await
}

/// The process dies in the midst of the work: nobody notes its end. Another one is started.
async fn die(world: &World, mark: &str) {
    let (app, work) = (world.app.clone(), work(mark));
    let dying = tokio::spawn(async move {
        let _ = attempt(&app, work, std::future::pending::<Result<(), Trouble>>()).await;
    });
    let reader = world.app.store().reader();
    while running(reader).await.unwrap().get("counting") != Some(&1) {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    dying.abort();
    assert!(dying.await.unwrap_err().is_cancelled());
    assert_eq!(settle_earlier(&world.app).await.unwrap(), 1);
}

#[tokio::test]
async fn what_fails_for_a_while_is_a_dead_letter_until_it_goes_well() {
    let world = World::open().await;
    for attempts in 1..=4 {
        assert!(letters(&world).await.is_empty(), "after {} attempts", attempts - 1);
        let failed = fail(&world).await.unwrap_err();
        assert!(matches!(failed, Unfinished::Failed { attempts: n, .. } if n == attempts));
        world.clock.advance_ms(200_000);
    }
    let panicked = attempt(&world.app, work(""), async { panic!("a fault of ours") }).await;
    let panicked: Result<(), Unfinished> = panicked;
    assert!(matches!(panicked, Err(Unfinished::Panicked { attempts: 5 })), "{panicked:?}");
    let letter = letters(&world).await.remove(0);
    assert_eq!((letter.attempts, letter.error.as_str()), (5, "the job panicked"));
    assert_eq!((&letter.work.payload, is_held(&letter)), (&json!({ "id": "7" }), false));

    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
    assert!(letters(&world).await.is_empty(), "it went well");
    let figures = figures(world.app.store().reader()).await.unwrap().remove("counting").unwrap();
    assert_eq!((figures.done, figures.failed), (1, 5));
    assert_eq!(figures.last_error.as_deref(), Some("the job panicked"));
    assert_eq!(running(world.app.store().reader()).await.unwrap().get("counting"), None);
}

#[tokio::test]
async fn work_that_processes_die_of_is_held_until_an_operator_says_so() {
    let world = World::open().await;
    die(&world, "").await;
    die(&world, "").await;
    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
    for _ in 0..3 {
        assert!(letters(&world).await.is_empty());
        die(&world, "").await;
    }
    let letter = letters(&world).await.remove(0);
    assert!(is_held(&letter) && letter.error.contains("node 10000 stopped"), "{letter:?}");
    let begun = attempt(&world.app, work(""), async { Ok(()) }).await;
    assert!(matches!(begun, Err(Unfinished::Held)), "{begun:?}");

    assert_eq!(try_again(&world.app, &operator(), &letter.id).await.unwrap(), letter);
    assert!(letters(&world).await.is_empty());
    die(&world, "").await;
    assert_eq!(letters(&world).await.remove(0).attempts, 4, "one more chance, and no more");
    delete(&world.app, &operator(), &letter.id).await.unwrap();
    assert_eq!(
        delete(&world.app, &operator(), &letter.id).await.unwrap_err().code.name,
        "not_found"
    );
    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
}

#[tokio::test]
async fn what_came_further_is_not_what_its_process_died_of() {
    let world = World::open().await;
    for mark in ["0", "100", "200", "300", "400"] {
        die(&world, mark).await;
    }
    assert!(letters(&world).await.is_empty());
}

/// The job library drops whoever waits for its jobs when the database fails it: the next crash must not
/// be taken for what the work did.
#[tokio::test]
async fn the_end_of_work_is_noted_though_nobody_waits_for_it() {
    let world = World::open().await;
    let (go_on, told) = tokio::sync::oneshot::channel::<()>();
    let app = world.app.clone();
    let doing = async { told.await.map_err(|_| Trouble::Store(StoreError::Closed)) };
    let waiting = tokio::spawn(async move { attempt(&app, work(""), doing).await });
    let reader = world.app.store().reader();
    while running(reader).await.unwrap().is_empty() {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    waiting.abort();
    assert!(waiting.await.unwrap_err().is_cancelled());
    go_on.send(()).unwrap();
    let noted = async {
        while !running(reader).await.unwrap().is_empty() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), noted).await.expect("its end is noted");
    let figures = figures(reader).await.unwrap().remove("counting").unwrap();
    assert_eq!((figures.done, figures.failed), (1, 0));
    assert_eq!(settle_earlier(&world.app).await.unwrap(), 0, "nothing is left for a crash");
}

#[tokio::test]
async fn what_is_dropped_at_a_stop_killed_nobody() {
    let world = World::open().await;
    let app = world.app.clone();
    let doing = std::future::pending::<Result<(), Trouble>>();
    let dropped = tokio::spawn(async move { attempt(&app, work(""), doing).await });
    let reader = world.app.store().reader();
    while running(reader).await.unwrap().is_empty() {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    leave(&world.app).await.unwrap();
    assert_eq!(settle_earlier(&world.app).await.unwrap(), 0);
    dropped.abort();
}

#[tokio::test]
async fn an_export_that_failed_for_good_is_written_when_its_dead_letter_is_run() {
    let world = World::open().await;
    let told = TENANT
        .replace("name: demo\n", "name: demo\n        cdr_url: \"http://127.0.0.1:9000/cdr\"\n");
    world.apply(&told).await.unwrap();
    let caller = world.caller::<ReadCalls>();
    // The failure is told, and then the success.
    let order = exports::ExportOrder {
        tells: Some(ApplicationId::new("1".repeat(32))),
        ..exports::ExportOrder::new(ExportFormat::Csv, CdrFilter::default())
    };
    let export = exports::order(&world.app, &caller, order, None);
    let id = export.await.unwrap().outcome.ordered.id;
    // A file where the folder should be.
    let folder = world.app.settings().exports.folder().to_owned();
    std::fs::create_dir_all(folder.parent().unwrap()).unwrap();
    std::fs::write(&folder, "").unwrap();
    world.clock.advance_ms(25 * 3_600 * 1_000);
    exports::write_due(&world.app, &exports::Pace::default()).await.unwrap();
    let state = async || exports::get(&world.app, &caller, &id).await.unwrap().state;
    assert_eq!(state().await, ExportState::Running, "it waited long, and fails for the first time");
    world.clock.advance_ms(25 * 3_600 * 1_000);
    exports::write_due(&world.app, &exports::Pace::default()).await.unwrap();
    assert_eq!(state().await, ExportState::Failed);
    let letter = letters(&world).await.remove(0);
    assert_eq!(letter.work.payload, json!({ "exportId": id }));

    std::fs::remove_file(&folder).unwrap();
    try_again(&world.app, &operator(), &letter.id).await.unwrap();
    exports::write_due(&world.app, &exports::Pace::default()).await.unwrap();
    assert_eq!(state().await, ExportState::Ready);
    assert!(letters(&world).await.is_empty());
}

#[tokio::test]
async fn schedules_come_in_the_order_of_their_next_times() {
    let world = World::open().await;
    let caller = world.caller::<ReadCalls>();
    for cron in ["0 2 * * *", "0 1 * * *", "0 3 * * *"] {
        let order = exports::ScheduleOrder {
            cron: cron.to_owned(),
            zone: None,
            export: exports::ExportOrder::new(ExportFormat::Csv, CdrFilter::default()),
        };
        exports::add_schedule(&world.app, &caller, order, None).await.unwrap();
    }
    let (mut crons, mut page) = (Vec::new(), PageRequest { after: None, limit: 2 });
    loop {
        let found = list_schedules(&world.app, &operator(), &page).await.unwrap();
        assert!(found.rows.iter().all(|row| row.next_at > Micros(1_795_500_000_000_000)));
        crons.extend(found.rows.into_iter().map(|row| row.cron));
        let Some(next) = found.next else { break };
        page.after = Some(next);
    }
    assert_eq!(crons, ["0 1 * * *", "0 2 * * *", "0 3 * * *"]);
}
