//! What customers' systems are told without being asked again.

use super::*;
use crate::auth::Operator;
use crate::system::dead_letters;

#[tokio::test]
async fn whoever_asked_is_told_that_a_file_is_ready() {
    let world = world().await;
    let caller = world.caller::<ReadCalls>();
    let application = ApplicationId::new("1".repeat(32));
    let order_for = |application: &str| ExportOrder {
        tells: Some(ApplicationId::new(application)),
        ..ExportOrder::new(ExportFormat::Csv, CdrFilter::default())
    };
    let unknown = order(&world.app, &caller, order_for("2"), None).await.unwrap_err();
    assert_eq!(unknown.field.as_deref(), Some("notifyApplication"));
    let may_only_read = reader(&[Scope::ReadCalls]);
    let wanted = order_for(application.as_str());
    let refusal = order(&world.app, &may_only_read, wanted, None).await.unwrap_err();
    assert_eq!(refusal.code, SCOPE_MISSING);
    let wanted = order_for(application.as_str());
    let export = order(&world.app, &caller, wanted.clone(), None).await.unwrap().outcome;
    assert!(pushed(&world).await.is_empty());
    write_due(&world.app, &Pace::default()).await.unwrap();
    let sent = pushed(&world).await;
    let [told] = sent.as_slice() else { panic!("one callback: {sent:?}") };
    assert_eq!(
        [&told.caused.kind, &told.caused.url],
        ["cdr.export", "http://127.0.0.1:9000/again"]
    );
    let body: Value = serde_json::from_str(&told.caused.body).unwrap();
    let file = format!("http://127.0.0.1:8080/api/v1/cdr-exports/{}/file", export.ordered.id);
    assert_eq!(
        [&body["state"], &body["records"], &body["fileUrl"], &body["failure"]],
        ["ready", &CALLS.to_string(), &file, ""]
    );

    // Without an address nobody could be told.
    world.apply(TENANT).await.unwrap();
    let refusal = order(&world.app, &caller, wanted, None).await.unwrap_err();
    assert_eq!(refusal.code, NO_CDR_URL);
}

/// Three processes have ended in the midst of each export.
const DIED: &str = "INSERT INTO job_failure (id, queue, subject, payload, mark, attempts, deaths, \
    error, since, at, given_up_at) SELECT 'job_1', 'exports', id, '{}', '', 3, 3, 'gone', 0, 0, 0 \
    FROM cdr_export";

#[tokio::test]
async fn whoever_asked_is_told_that_processes_die_of_an_export() {
    let world = world().await;
    let wanted = ExportOrder {
        tells: Some(ApplicationId::new("1".repeat(32))),
        ..ExportOrder::new(ExportFormat::Csv, CdrFilter::default())
    };
    let export = order(&world.app, &world.caller::<ReadCalls>(), wanted, None).await;
    let export = export.unwrap().outcome;
    world.execute(DIED).await;
    write_due(&world.app, &Pace::default()).await.unwrap();
    let failed = now_of(&world, &export).await;
    assert_eq!(failed.state, ExportState::Failed);
    let told = pushed(&world).await.remove(0);
    let body: Value = serde_json::from_str(&told.caused.body).unwrap();
    assert_eq!([&body["state"], &body["failure"]], ["failed", &*failed.failure.unwrap()]);

    // Once its fault is mended, the operator has it written.
    dead_letters::try_again(&world.app, &Operator::proven("test"), "job_1").await.unwrap();
    write_due(&world.app, &Pace::default()).await.unwrap();
    assert_eq!(now_of(&world, &export).await.state, ExportState::Ready);
    assert_eq!(pushed(&world).await.len(), 2);
}

#[tokio::test]
async fn records_go_to_the_customers_system_each_night() {
    let world = world().await;
    let nightly = || ScheduleOrder {
        cron: "0 2 * * *".to_owned(),
        zone: None,
        export: ExportOrder::new(ExportFormat::Push, CdrFilter::default()),
    };
    let may_only_read = reader(&[Scope::ReadCalls]);
    let refusal = add_schedule(&world.app, &may_only_read, nightly(), None).await.unwrap_err();
    assert_eq!(refusal.code, SCOPE_MISSING);
    let caller = world.caller::<ReadCalls>();
    add_schedule(&world.app, &caller, nightly(), None).await.unwrap();
    let calls = "UPDATE \"call\" SET started_at = started_at + 86460000000";
    world.execute(calls).await;
    world.clock.advance_ms(DAY_MS);
    assert_eq!(fire_due(&world.app).await.unwrap(), 1);
    world.clock.advance_ms(60_000);
    write_due(&world.app, &Pace::default()).await.unwrap();
    let sent = pushed(&world).await;
    assert_eq!(conversations(&sent).len(), CALLS, "each once");
}
