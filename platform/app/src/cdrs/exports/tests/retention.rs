//! Retention of call records, export files and their database rows.

use super::*;
use crate::system;

#[tokio::test]
async fn export_does_not_outlive_the_accounts_cdr_retention() {
    let world = world().await;
    let principal = world.principal::<ReadCalls>();
    let two_days = TENANT.replace("    name: Demo\n", "    name: Demo\n    cdr_keep_days: 2\n");
    for (document, file_days, row_days) in [(two_days.as_str(), 2, 2), (TENANT, 7, 90)] {
        world.apply(document).await.unwrap();
        let export = create_export(&world, ExportFormat::Csv).await;
        write_due(&world.app, &ExportLimits::default()).await.unwrap();
        let path = file::path(&world.app, &export);
        world.clock.advance_ms(file_days * DAY_MS - 1);
        assert_eq!(expire(&world.app).await.unwrap(), 0, "{file_days}");
        assert!(path.exists());
        world.clock.advance_ms(1);
        assert_eq!(expire(&world.app).await.unwrap(), 1, "{file_days}");
        assert!(!path.exists());
        assert_eq!(reload(&world, &export).await.state, ExportState::Expired);
        // The export's row expires too, because its filter holds phone numbers.
        world.clock.advance_ms((row_days - file_days) * DAY_MS + 1);
        assert_eq!(expire(&world.app).await.unwrap(), 0);
        let error = get(&world.app, &principal, &export.request.id).await.unwrap_err();
        assert_eq!(error.code, NOT_FOUND, "{row_days}");
    }
}

/// Inserts more exports than one iteration handles.
const INSERT_MANY_EXPORTS: &str = "INSERT INTO cdr_export (id, account, who, format, state, filter, sees_numbers, \
    sees_recordings, created_at, due_at, records, octets, finished_at, expires_at) \
    WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 250) \
    SELECT 'EX' || n, 'a', 'somebody', 'push', 'ready', '{}', 0, 0, 0, 0, 0, 0, 1795500000000000, \
    1795500000000000 FROM numbers";

#[tokio::test]
async fn one_run_expires_all_due_exports() {
    let world = world().await;
    world.execute(INSERT_MANY_EXPORTS).await;
    assert_eq!(expire(&world.app).await.unwrap(), 250);
    assert_eq!(expire(&world.app).await.unwrap(), 0);
}

#[tokio::test]
async fn deleted_account_has_its_schedules_cancelled() {
    let world = world().await;
    let daily = ExportScheduleRequest {
        cron: "0 2 * * *".to_owned(),
        zone: None,
        export: ExportRequest::new(ExportFormat::Csv, CdrFilter::default()),
    };
    add_schedule(&world.app, &world.principal::<ReadCalls>(), daily, None).await.unwrap();
    assert_eq!(system::cancel_orphans(&world.app).await.unwrap(), 0, "the account still exists");
    world.prune("set: tenant.yaml\naccounts: []\n").await.unwrap();
    assert_eq!(system::cancel_orphans(&world.app).await.unwrap(), 1);
    world.clock.advance_ms(DAY_MS);
    assert_eq!(fire_due(&world.app).await.unwrap(), 0);
}

#[tokio::test]
async fn records_expire_after_the_accounts_retention() {
    let world = world().await;
    let count = async || {
        let page = PageRequest { after: None, limit: 500 };
        let principal = world.principal::<ReadCalls>();
        let no_filter = CdrFilter::default();
        cdrs::search(&world.app, &principal, &no_filter, &page, None).await.unwrap().records.len()
    };
    assert_eq!(
        cdrs::expire(&world.app).await.unwrap(),
        0,
        "records do not expire without a retention period"
    );
    let with_retention =
        TENANT.replace("    name: Demo\n", "    name: Demo\n    cdr_keep_days: 2\n");
    world.apply(&with_retention).await.unwrap();
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 0);
    // Two days and half a second after the fifth call started.
    let now = Micros(FIRST_CALL_AT).plus_ms(2 * DAY_MS + 4_500);
    world.clock.advance_ms(now.ms_since(world.app.clock().now()));
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 7, "5 calls, 2 of them with two legs");
    assert_eq!(count().await, CALLS - 5);
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 0);
    world.clock.advance_ms(DAY_MS);
    cdrs::expire(&world.app).await.unwrap();
    assert_eq!(count().await, 0);
}

#[tokio::test]
async fn records_of_a_deleted_account_eventually_expire() {
    let world = world().await;
    world.prune("set: tenant.yaml\naccounts: []\n").await.unwrap();
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 0);
    let keep_days = world.app.settings().recordings.keep_days;
    world.clock.advance_ms(i64::from(keep_days) * DAY_MS);
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 37, "25 calls, 12 of them with two legs");
    assert_eq!(cdrs::expire(&world.app).await.unwrap(), 0);
}
