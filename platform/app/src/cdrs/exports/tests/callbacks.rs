//! Export callbacks and scheduled pushes to the customer's system.

use super::*;
use crate::auth::Operator;
use crate::system::dead_letters;

#[tokio::test]
async fn requester_is_notified_when_the_file_is_ready() {
    let world = world().await;
    let principal = world.principal::<ReadCalls>();
    let application = ApplicationId::new("1".repeat(32));
    let request_notifying = |application: &str| ExportRequest {
        notify_application: Some(ApplicationId::new(application)),
        ..ExportRequest::new(ExportFormat::Csv, CdrFilter::default())
    };
    let unknown = create(&world.app, &principal, request_notifying("2"), None).await.unwrap_err();
    assert_eq!(unknown.field.as_deref(), Some("notifyApplication"));
    let read_only = principal_with(&[Scope::ReadCalls]);
    let request = request_notifying(application.as_str());
    let error = create(&world.app, &read_only, request, None).await.unwrap_err();
    assert_eq!(error.code, SCOPE_MISSING);
    let request = request_notifying(application.as_str());
    let export = create(&world.app, &principal, request.clone(), None).await.unwrap().outcome;
    assert!(all_deliveries(&world).await.is_empty());
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let sent = all_deliveries(&world).await;
    let [callback] = sent.as_slice() else { panic!("one callback: {sent:?}") };
    assert_eq!(
        [&callback.event.kind, &callback.event.url],
        ["cdr.export", "http://127.0.0.1:9000/again"]
    );
    let body: Value = serde_json::from_str(&callback.event.body).unwrap();
    let file = format!("http://127.0.0.1:8080/api/v1/cdr-exports/{}/file", export.request.id);
    assert_eq!(
        [&body["state"], &body["records"], &body["fileUrl"], &body["failure"]],
        ["ready", &CALLS.to_string(), &file, ""]
    );

    // Without a CDR URL, the callback has no destination.
    world.apply(TENANT).await.unwrap();
    let error = create(&world.app, &principal, request, None).await.unwrap_err();
    assert_eq!(error.code, NO_CDR_URL);
}

/// Records three process crashes for each export.
const INSERT_THREE_CRASHES: &str = "INSERT INTO job_failure (id, queue, subject, payload, mark, attempts, deaths, \
    error, since, at, given_up_at) SELECT 'job_1', 'exports', id, '{}', '', 3, 3, 'gone', 0, 0, 0 \
    FROM cdr_export";

#[tokio::test]
async fn requester_is_notified_when_an_export_keeps_crashing() {
    let world = world().await;
    let request = ExportRequest {
        notify_application: Some(ApplicationId::new("1".repeat(32))),
        ..ExportRequest::new(ExportFormat::Csv, CdrFilter::default())
    };
    let export = create(&world.app, &world.principal::<ReadCalls>(), request, None).await;
    let export = export.unwrap().outcome;
    world.execute(INSERT_THREE_CRASHES).await;
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let failed = reload(&world, &export).await;
    assert_eq!(failed.state, ExportState::Failed);
    let callback = all_deliveries(&world).await.remove(0);
    let body: Value = serde_json::from_str(&callback.event.body).unwrap();
    assert_eq!([&body["state"], &body["failure"]], ["failed", &*failed.failure.unwrap()]);

    // The operator retries the export after fixing the fault.
    dead_letters::retry(&world.app, &Operator::authenticated("test"), "job_1").await.unwrap();
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    assert_eq!(reload(&world, &export).await.state, ExportState::Ready);
    assert_eq!(all_deliveries(&world).await.len(), 2);
}

#[tokio::test]
async fn nightly_schedule_pushes_records() {
    let world = world().await;
    let nightly = || ExportScheduleRequest {
        cron: "0 2 * * *".to_owned(),
        zone: None,
        export: ExportRequest::new(ExportFormat::Push, CdrFilter::default()),
    };
    let read_only = principal_with(&[Scope::ReadCalls]);
    let error = add_schedule(&world.app, &read_only, nightly(), None).await.unwrap_err();
    assert_eq!(error.code, SCOPE_MISSING);
    let principal = world.principal::<ReadCalls>();
    add_schedule(&world.app, &principal, nightly(), None).await.unwrap();
    let shift_calls = "UPDATE \"call\" SET started_at = started_at + 86460000000";
    world.execute(shift_calls).await;
    world.clock.advance_ms(DAY_MS);
    assert_eq!(fire_due(&world.app).await.unwrap(), 1);
    world.clock.advance_ms(60_000);
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let sent = all_deliveries(&world).await;
    assert_eq!(conversations(&sent).len(), CALLS, "each conversation is sent once");
}
