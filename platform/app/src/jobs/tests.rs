#![expect(clippy::unwrap_used, reason = "tests")]
use std::time::Duration;

use serde_json::json;
use yunling_domain::{ApplicationId, Micros};
use yunling_store::cdrs::CdrFilter;
use yunling_store::cdrs::exports::{ExportFormat, ExportState};
use yunling_store::jobs::{JobFailure, JobInfo, count_running, queue_stats};
use yunling_store::{PageRequest, StoreError};

use super::*;
use crate::auth::{Operator, ReadCalls};
use crate::cdrs::exports;
use crate::system::dead_letters::{delete, list, retry};
use crate::testing::fakes::{TENANT, World};

fn work(checkpoint: &str) -> JobInfo {
    JobInfo {
        queue: "counting".to_owned(),
        subject: "7".to_owned(),
        payload: json!({ "id": "7" }),
        checkpoint: checkpoint.to_owned(),
    }
}

fn operator() -> Operator {
    Operator::authenticated("test")
}

async fn dead_letters(world: &World) -> Vec<JobFailure> {
    let page = PageRequest { after: None, limit: 50 };
    list(&world.app, &operator(), &page).await.unwrap().rows
}

async fn fail(world: &World) -> Result<(), AttemptError> {
    let job = async { Err(JobError::Store(StoreError::Closed)) };
    attempt(&world.app, work(""), job).await
}

/// Simulates a crash during a job, whose end is never recorded, and then a restart.
async fn crash(world: &World, checkpoint: &str) {
    let (app, work) = (world.app.clone(), work(checkpoint));
    let task = tokio::spawn(async move {
        let _ = attempt(&app, work, std::future::pending::<Result<(), JobError>>()).await;
    });
    let reader = world.app.store().reader();
    while count_running(reader).await.unwrap().get("counting") != Some(&1) {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    task.abort();
    assert!(task.await.unwrap_err().is_cancelled());
    assert_eq!(recover_previous_runs(&world.app).await.unwrap(), 1);
}

#[tokio::test]
async fn repeated_failures_create_a_dead_letter_and_success_clears_it() {
    let world = World::open().await;
    for attempts in 1..=4 {
        assert!(dead_letters(&world).await.is_empty(), "after {} attempts", attempts - 1);
        let failed = fail(&world).await.unwrap_err();
        assert!(matches!(failed, AttemptError::Failed { attempts: n, .. } if n == attempts));
        world.clock.advance_ms(200_000);
    }
    let panicked = attempt(&world.app, work(""), async { panic!("deliberate test panic") }).await;
    let panicked: Result<(), AttemptError> = panicked;
    assert!(matches!(panicked, Err(AttemptError::Panicked { attempts: 5 })), "{panicked:?}");
    let dead_letter = dead_letters(&world).await.remove(0);
    assert_eq!((dead_letter.attempts, dead_letter.error.as_str()), (5, "the job panicked"));
    assert_eq!((&dead_letter.job.payload, is_held(&dead_letter)), (&json!({ "id": "7" }), false));

    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
    assert!(dead_letters(&world).await.is_empty(), "success clears the dead letter");
    let stats = queue_stats(world.app.store().reader()).await.unwrap().remove("counting").unwrap();
    assert_eq!((stats.done, stats.failed), (1, 5));
    assert_eq!(stats.last_error.as_deref(), Some("the job panicked"));
    assert_eq!(count_running(world.app.store().reader()).await.unwrap().get("counting"), None);
}

#[tokio::test]
async fn crashing_job_is_held_until_an_operator_retries_it() {
    let world = World::open().await;
    crash(&world, "").await;
    crash(&world, "").await;
    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
    for _ in 0..3 {
        assert!(dead_letters(&world).await.is_empty());
        crash(&world, "").await;
    }
    let dead_letter = dead_letters(&world).await.remove(0);
    assert!(
        is_held(&dead_letter) && dead_letter.error.contains("node 10000 stopped"),
        "{dead_letter:?}"
    );
    let result = attempt(&world.app, work(""), async { Ok(()) }).await;
    assert!(matches!(result, Err(AttemptError::Held)), "{result:?}");

    assert_eq!(retry(&world.app, &operator(), &dead_letter.id).await.unwrap(), dead_letter);
    assert!(dead_letters(&world).await.is_empty());
    crash(&world, "").await;
    assert_eq!(
        dead_letters(&world).await.remove(0).attempts,
        4,
        "a retry allows exactly one more attempt"
    );
    delete(&world.app, &operator(), &dead_letter.id).await.unwrap();
    assert_eq!(
        delete(&world.app, &operator(), &dead_letter.id).await.unwrap_err().code.name,
        "not_found"
    );
    attempt(&world.app, work(""), async { Ok(()) }).await.unwrap();
}

#[tokio::test]
async fn crashes_do_not_accumulate_when_the_job_progresses() {
    let world = World::open().await;
    for checkpoint in ["0", "100", "200", "300", "400"] {
        crash(&world, checkpoint).await;
    }
    assert!(dead_letters(&world).await.is_empty());
}

/// On a database error, the job library drops the futures that wait for its jobs. The next crash
/// must not be blamed on such a job.
#[tokio::test]
async fn job_end_is_recorded_after_the_waiter_is_dropped() {
    let world = World::open().await;
    let (proceed_tx, proceed_rx) = tokio::sync::oneshot::channel::<()>();
    let app = world.app.clone();
    let job = async { proceed_rx.await.map_err(|_| JobError::Store(StoreError::Closed)) };
    let waiting = tokio::spawn(async move { attempt(&app, work(""), job).await });
    let reader = world.app.store().reader();
    while count_running(reader).await.unwrap().is_empty() {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    waiting.abort();
    assert!(waiting.await.unwrap_err().is_cancelled());
    proceed_tx.send(()).unwrap();
    let recorded = async {
        while !count_running(reader).await.unwrap().is_empty() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), recorded)
        .await
        .expect("the job's completion is recorded");
    let stats = queue_stats(reader).await.unwrap().remove("counting").unwrap();
    assert_eq!((stats.done, stats.failed), (1, 0));
    assert_eq!(recover_previous_runs(&world.app).await.unwrap(), 0, "no run is left to recover");
}

#[tokio::test]
async fn job_dropped_at_shutdown_is_not_a_crash() {
    let world = World::open().await;
    let app = world.app.clone();
    let job = std::future::pending::<Result<(), JobError>>();
    let dropped = tokio::spawn(async move { attempt(&app, work(""), job).await });
    let reader = world.app.store().reader();
    while count_running(reader).await.unwrap().is_empty() {
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    release_runs(&world.app).await.unwrap();
    assert_eq!(recover_previous_runs(&world.app).await.unwrap(), 0);
    dropped.abort();
}

#[tokio::test]
async fn failed_export_is_written_when_its_dead_letter_is_retried() {
    let world = World::open().await;
    let tenant = TENANT
        .replace("name: demo\n", "name: demo\n        cdr_url: \"http://127.0.0.1:9000/cdr\"\n");
    world.apply(&tenant).await.unwrap();
    let principal = world.principal::<ReadCalls>();
    // Both the failure and the later success send a callback.
    let request = exports::ExportRequest {
        notify_application: Some(ApplicationId::new("1".repeat(32))),
        ..exports::ExportRequest::new(ExportFormat::Csv, CdrFilter::default())
    };
    let export = exports::create(&world.app, &principal, request, None);
    let id = export.await.unwrap().outcome.request.id;
    // A file blocks the export directory's path.
    let folder = world.app.settings().exports.folder().to_owned();
    std::fs::create_dir_all(folder.parent().unwrap()).unwrap();
    std::fs::write(&folder, "").unwrap();
    world.clock.advance_ms(25 * 3_600 * 1_000);
    exports::write_due(&world.app, &exports::ExportLimits::default()).await.unwrap();
    let state = async || exports::get(&world.app, &principal, &id).await.unwrap().state;
    assert_eq!(
        state().await,
        ExportState::Running,
        "a first failure is retried, even after a long wait"
    );
    world.clock.advance_ms(25 * 3_600 * 1_000);
    exports::write_due(&world.app, &exports::ExportLimits::default()).await.unwrap();
    assert_eq!(state().await, ExportState::Failed);
    let dead_letter = dead_letters(&world).await.remove(0);
    assert_eq!(dead_letter.job.payload, json!({ "exportId": id }));

    std::fs::remove_file(&folder).unwrap();
    retry(&world.app, &operator(), &dead_letter.id).await.unwrap();
    exports::write_due(&world.app, &exports::ExportLimits::default()).await.unwrap();
    assert_eq!(state().await, ExportState::Ready);
    assert!(dead_letters(&world).await.is_empty());
}

#[tokio::test]
async fn schedules_are_ordered_by_next_run() {
    let world = World::open().await;
    let principal = world.principal::<ReadCalls>();
    for cron in ["0 2 * * *", "0 1 * * *", "0 3 * * *"] {
        let request = exports::ExportScheduleRequest {
            cron: cron.to_owned(),
            zone: None,
            export: exports::ExportRequest::new(ExportFormat::Csv, CdrFilter::default()),
        };
        exports::add_schedule(&world.app, &principal, request, None).await.unwrap();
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
