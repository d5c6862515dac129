#![expect(clippy::unwrap_used, reason = "tests")]
use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::Value;
use tokio::io::AsyncReadExt as _;
use yunling_domain::error_code::{
    BAD_PARAMETER, EXPORT_DELETED, EXPORT_NOT_READY, LINK_EXPIRED, LINK_INVALID, NO_CDR_URL,
    NOT_FOUND, SCOPE_MISSING, TOO_MANY_EXPORTS,
};
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_store::cdrs::CdrFilter;
use yunling_store::cdrs::exports::{Export, ExportFormat, ExportState};
use yunling_store::deliveries::{self, Delivery, DeliveryFilter};
use yunling_store::{PageRequest, RequestKind, TimeRange};

use super::worker::{claim, write_one};
use super::*;
use crate::auth::{Granted, Principal, ReadCalls, ResendDeliveries, Scope, Scopes};
use crate::cdrs;
use crate::testing::fakes::{ACCOUNT, TENANT, World};

mod callbacks;
mod nodes;
mod reading;
mod retention;

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// One day before the test clock's start.
const FIRST_CALL_AT: i64 = 1_795_500_000_000_000 - DAY_MS * 1_000;
const CALLS: usize = 25;

/// Two records per page, with a checkpoint and a new slice after each page.
const SMALL_LIMITS: ExportLimits = ExportLimits {
    page_records: 2,
    scanned_rows: 5,
    checkpoint_interval: Duration::ZERO,
    pages_per_slice: 1,
};

/// Creates 25 calls a second apart, alternating two-leg click-to-calls and notices. One
/// click-to-call's callee is masked.
async fn world() -> World {
    let world = World::open().await;
    let with_cdr_url = TENANT.replace(
        "        name: demo\n",
        "        name: demo\n        cdr_url: \"http://127.0.0.1:9000/again\"\n",
    );
    world.apply(&with_cdr_url).await.unwrap();
    for sql in [
        "INSERT INTO request (id, account, application, kind, state, spec, to_raw, userdata, urls, \
         api_version, created_at) VALUES ('RQ1', 'abcdefghijklmnopqrstuvwxyz012345', \
         '11111111111111111111111111111111', 'notice', 'finished', '{}', '', 'order, 7', '{}', 'v', 0)",
        LEGS,
        "INSERT INTO talk (conversation_id, account, application, request_id, bye_type, ended_by, \
         hangup_reason, ended_at) SELECT conversation_id, account, application, request_id, 4, \
         'callee', 'remote_bye', ended_at FROM \"call\" WHERE leg = 1",
        "INSERT INTO click (conversation_id, account, application, request_id, caller_call_id, \
         masked, created_at) SELECT conversation_id, account, application, request_id, call_id, 1, \
         0 FROM \"call\" WHERE call_id = 'CA1103-0'",
    ] {
        world.execute(sql).await;
    }
    world
}

const LEGS: &str = "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, \
    application, kind, from_number, to_number, started_at, answered_at, ended_at, duration_s, \
    result, cause, leg, bye_type) \
    WITH RECURSIVE calls (n, leg) AS (SELECT 1100, 0 UNION ALL \
        SELECT CASE WHEN n % 2 = 1 AND leg = 0 THEN n ELSE n + 1 END, \
               CASE WHEN n % 2 = 1 AND leg = 0 THEN 1 ELSE 0 END \
        FROM calls WHERE n < 1124 OR leg = 0 AND n % 2 = 1) \
    SELECT 'CA' || n || '-' || leg, 'CV' || n, 'RQ1', 'abcdefghijklmnopqrstuvwxyz012345', \
        '11111111111111111111111111111111', CASE WHEN n % 2 = 1 THEN 'click' ELSE 'notice' END, \
        '+861080001001', '+86138001' || leg || n, \
        1795413600000000 + (n - 1100) * 1000000 + leg * 200000, \
        1795413605000000 + (n - 1100) * 1000000, 1795413620000000 + (n - 1100) * 1000000, 15, \
        0, 'completed', leg, CASE WHEN n % 2 = 1 THEN 4 ELSE NULL END FROM calls";

async fn create_export(world: &World, format: ExportFormat) -> Export {
    let principal = world.principal::<ReadCalls>();
    create(&world.app, &principal, ExportRequest::new(format, CdrFilter::default()), None)
        .await
        .unwrap()
        .outcome
}

async fn reload(world: &World, export: &Export) -> Export {
    get(&world.app, &world.principal::<ReadCalls>(), &export.request.id).await.unwrap()
}

async fn bytes_of(world: &World, export: &Export) -> Vec<u8> {
    let mut download = open(&world.app, export, None).await.unwrap();
    let mut bytes = Vec::new();
    download.bytes.read_to_end(&mut bytes).await.unwrap();
    assert_eq!(bytes.len() as u64, download.length());
    assert_eq!(bytes.len() as u64, export.progress.bytes);
    bytes
}

fn principal_with(scopes: &[Scope]) -> Granted<ReadCalls> {
    let principal = Principal {
        account: AccountId::new(ACCOUNT),
        credential: "1".into(),
        scopes: Scopes::Only(scopes.iter().copied().collect::<BTreeSet<_>>()),
    };
    principal.grant().unwrap()
}

async fn all_deliveries(world: &World) -> Vec<Delivery> {
    let page = PageRequest { after: None, limit: 500 };
    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    let filter = DeliveryFilter::default();
    deliveries::list(reader, &account, &filter, &page).await.unwrap().rows
}

/// Returns the conversation IDs in `{"cdrs":[…]}` callbacks, in order.
fn conversations(callbacks: &[Delivery]) -> Vec<String> {
    let mut found = Vec::new();
    for callback in callbacks {
        let body: Value = serde_json::from_str(&callback.event.body).unwrap();
        for record in body["cdrs"].as_array().unwrap() {
            found.push(record["conversationSid"].as_str().unwrap().to_owned());
        }
    }
    found
}

#[tokio::test]
async fn a_resumed_export_produces_the_same_file() {
    for format in [ExportFormat::Csv, ExportFormat::Lines, ExportFormat::Workbook] {
        let world = world().await;
        let single_slice = create_export(&world, format).await;
        // Uses the same page size, because each page is deflated separately.
        let limits =
            ExportLimits { page_records: SMALL_LIMITS.page_records, ..ExportLimits::default() };
        write_due(&world.app, &limits).await.unwrap();
        let single_slice = reload(&world, &single_slice).await;
        assert_eq!(
            (single_slice.state, single_slice.progress.records),
            (ExportState::Ready, CALLS as u64)
        );
        let whole = bytes_of(&world, &single_slice).await;

        let sliced = create_export(&world, format).await;
        let path = file::path(&world.app, &sliced);
        let mut slices = 0;
        while reload(&world, &sliced).await.state != ExportState::Ready {
            // Simulates a crash: the file is longer than its checkpoint, and the lease was not
            // released.
            if slices % 3 == 1 {
                let mut bytes = std::fs::read(&path).unwrap();
                bytes.extend_from_slice(b"half a pag");
                std::fs::write(&path, bytes).unwrap();
                claim(&world.app).await.unwrap().unwrap();
            }
            assert!(write_one(&world.app, &SMALL_LIMITS).await.unwrap());
            slices += 1;
        }
        let sliced = reload(&world, &sliced).await;
        assert!(slices > 10, "{slices}");
        assert_eq!(sliced.progress.records, CALLS as u64);
        assert_eq!(bytes_of(&world, &sliced).await, whole, "{format:?}");
    }
}

/// docs/spec/RESOLUTIONS.md, CDR push, re-push, batch push, query: the same CDR object everywhere.
#[tokio::test]
async fn export_list_and_get_return_the_same_records() {
    let world = world().await;
    let principal = world.principal::<ReadCalls>();
    let export = create_export(&world, ExportFormat::Lines).await;
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let text = String::from_utf8(bytes_of(&world, &reload(&world, &export).await).await).unwrap();
    let page = PageRequest { after: None, limit: 500 };
    let no_filter = CdrFilter::default();
    let listed = cdrs::search(&world.app, &principal, &no_filter, &page, None).await.unwrap();
    let lines: Vec<String> = listed.records.iter().map(|record| record.to_json()).collect();
    assert_eq!(text.lines().collect::<Vec<_>>(), lines);
    assert_eq!(lines.len(), CALLS);
    for (id, n) in [("CV1103", 21), ("CA1103-0", 21), ("CA1103-1", 21), ("CA1104-0", 20)] {
        let found = cdrs::get(&world.app, &principal, id).await.unwrap();
        assert_eq!(found, listed.records[n], "{id}");
    }
    let click = &listed.records[21];
    assert_eq!(
        (&*click.bye_type, &*click.ended_by, &*click.user_data, &*click.result),
        ("4", "callee", "order, 7", "0")
    );
    let legs: Vec<_> = click.cdrs.iter().map(|leg| (&*leg.call_seq, &*leg.call_sid)).collect();
    assert_eq!(legs, [("1", "CA1103-1"), ("0", "CA1103-0")], "newest first");
    for id in ["CV9", "", "CA1103"] {
        let error = cdrs::get(&world.app, &principal, id).await.unwrap_err();
        assert_eq!(error.code, NOT_FOUND, "{id}");
    }
    let error =
        cdrs::search(&world.app, &principal, &no_filter, &page, Some(50_001)).await.unwrap_err();
    assert_eq!(error.code, BAD_PARAMETER);
}

#[tokio::test]
async fn the_file_omits_what_the_client_may_not_see() {
    let world = world().await;
    let masked = "138****1103";
    for (scopes, sees_numbers) in
        [(&[Scope::ReadCalls][..], false), (&[Scope::ReadCalls, Scope::ReadNumbers], true)]
    {
        let principal = principal_with(scopes);
        let to =
            |number: &str| CdrFilter { to_number: Some(number.to_owned()), ..CdrFilter::default() };
        for (filter, is_found) in [
            (CdrFilter::default(), true),
            // The caller's number is visible, but the callee's must not be discoverable by
            // searching.
            (to("+8613800101103"), true),
            (to("+8613800111103"), sees_numbers),
        ] {
            let export = create(
                &world.app,
                &principal,
                ExportRequest::new(ExportFormat::Lines, filter),
                None,
            )
            .await;
            let export = export.unwrap().outcome;
            write_due(&world.app, &ExportLimits::default()).await.unwrap();
            let export = reload(&world, &export).await;
            let (id, restricted) = (&export.request.id, principal_with(&[Scope::ReadCalls]));
            assert!(link_for(&world.app, &principal, &export).is_some());
            assert_eq!(link_for(&world.app, &restricted, &export).is_some(), !sees_numbers);
            open_for_principal(&world.app, &principal, id, None).await.unwrap();
            let got = open_for_principal(&world.app, &restricted, id, None).await.map(|_| ());
            let expected = if sees_numbers { Err(SCOPE_MISSING) } else { Ok(()) };
            assert_eq!(got.map_err(|error| error.code), expected);
            let text = bytes_of(&world, &export).await;
            let text = String::from_utf8(text).unwrap();
            let line = text.lines().find(|line| line.contains("\"CV1103\""));
            assert_eq!(line.is_some(), is_found);
            assert_eq!(
                line.is_some_and(|line| line.contains(masked)),
                is_found && !sees_numbers,
                "{line:?}"
            );
            assert!(!text.contains("138****1105"), "other numbers are not masked");
        }
    }
}

#[tokio::test]
async fn a_link_serves_the_file_until_it_expires() {
    let world = world().await;
    let export = create_export(&world, ExportFormat::Csv).await;
    let error = open(&world.app, &export, None).await.unwrap_err();
    assert_eq!(error.code, EXPORT_NOT_READY);
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    let export = reload(&world, &export).await;
    let link = url::Url::parse(&link::signed_url(&world.app, &export)).unwrap();
    let name = link.path().strip_prefix("/export/").unwrap().to_owned();
    assert_eq!(name, format!("{}.csv", export.request.id));
    let pair = |key: &str| link.query_pairs().find(|(k, _)| k == key).unwrap().1.into_owned();
    let (expires, signature) = (pair("expires"), pair("signature"));
    let check = |name: &str, expires: &str| {
        let check = check_link(&world.app, name, Some(expires), Some(&signature));
        check.map(str::to_owned).map_err(|error| error.code)
    };
    assert_eq!(check(&name, &expires), Ok(export.request.id.clone()));
    assert_eq!(check(&name, "99999999999"), Err(LINK_INVALID));
    assert_eq!(check(&name.replace(".csv", ".xlsx"), &expires), Err(LINK_INVALID));
    // Export links have their own key, so a recording link to the same path differs.
    let other = crate::secrets::signed_link::query(&world.app, "recording links", &name, 86_400);
    assert!(!other.contains(&signature));
    let found = find_by_link(&world.app, &export.request.id, &name).await.unwrap();
    assert_eq!(found, export);

    let mut part = open(&world.app, &export, Some("bytes=3-17")).await.unwrap();
    let mut text = String::new();
    part.bytes.read_to_string(&mut text).await.unwrap();
    assert_eq!((text.as_str(), part.length()), ("conversationSid", 15));

    world.clock.advance_ms(DAY_MS);
    assert_eq!(check(&name, &expires), Err(LINK_EXPIRED));
    assert_eq!(expire(&world.app).await.unwrap(), 0);
    world.clock.advance_ms(6 * DAY_MS);
    let error = open(&world.app, &export, None).await.unwrap_err();
    assert_eq!(error.code, EXPORT_DELETED, "an expired export is unavailable even before cleanup");
    assert_eq!(expire(&world.app).await.unwrap(), 1);
    assert!(!file::path(&world.app, &export).exists());
    let export = reload(&world, &export).await;
    assert_eq!(export.state, ExportState::Expired);
    let error = open(&world.app, &export, None).await.unwrap_err();
    assert_eq!(error.code, EXPORT_DELETED);
}

#[tokio::test]
async fn a_cancelled_export_stops() {
    let world = world().await;
    let principal = world.principal::<ReadCalls>();
    let export = create_export(&world, ExportFormat::Csv).await;
    let path = file::path(&world.app, &export);
    assert!(write_one(&world.app, &SMALL_LIMITS).await.unwrap());
    assert!(path.exists());
    let cancelled = cancel(&world.app, &principal, &export.request.id).await.unwrap();
    assert_eq!(cancelled.state, ExportState::Cancelled);
    assert_eq!(cancel(&world.app, &principal, &export.request.id).await.unwrap(), cancelled);
    assert!(!write_one(&world.app, &SMALL_LIMITS).await.unwrap());
    assert_eq!(expire(&world.app).await.unwrap(), 1);
    assert!(!path.exists());

    // If it is cancelled during a slice, the worker notices.
    let export = create_export(&world, ExportFormat::Csv).await;
    let (claimed, mut holder) = claim(&world.app).await.unwrap().unwrap();
    cancel(&world.app, &principal, &export.request.id).await.unwrap();
    let end = file::write_slice(&world.app, &claimed, &mut holder, &SMALL_LIMITS).await.unwrap();
    assert_eq!(end, worker::SliceOutcome::LeaseLost);
    assert!(!file::path(&world.app, &export).exists());

    let error = cancel(&world.app, &principal, "EX0").await.unwrap_err();
    assert_eq!(error.code, NOT_FOUND);
    for _ in 0..50 {
        create_export(&world, ExportFormat::Csv).await;
    }
    let error = create(
        &world.app,
        &principal,
        ExportRequest::new(ExportFormat::Csv, CdrFilter::default()),
        None,
    )
    .await
    .unwrap_err();
    assert_eq!((error.code, error.retry_after_s), (TOO_MANY_EXPORTS, Some(60)));
}

#[tokio::test]
async fn a_range_is_pushed_exactly_once_and_waits_for_its_receiver() {
    let world = world().await;
    let principal = world.principal::<ResendDeliveries>();
    let request = ExportRequest::new(ExportFormat::Push, CdrFilter::default());
    let created = create(&world.app, &principal, request, None);
    let export = created.await.unwrap().outcome;
    let one_record_per_page = ExportLimits { page_records: 1, ..SMALL_LIMITS };
    for _ in 0..20 {
        assert!(write_one(&world.app, &one_record_per_page).await.unwrap());
    }
    // Simulates a crash: the lease is not released.
    claim(&world.app).await.unwrap().unwrap();
    assert!(write_one(&world.app, &one_record_per_page).await.unwrap());
    assert!(write_one(&world.app, &one_record_per_page).await.unwrap());
    assert_eq!(all_deliveries(&world).await.len(), 21, "pending deliveries stop at the limit");
    assert!(
        !write_one(&world.app, &one_record_per_page).await.unwrap(),
        "the export waits for pending callbacks to be delivered"
    );
    world.execute("UPDATE delivery SET state = 1, delivered_at = 0").await;
    world.clock.advance_ms(5_000);
    write_due(&world.app, &one_record_per_page).await.unwrap();
    assert_eq!(reload(&world, &export).await.state, ExportState::Ready);
    let mut callbacks = all_deliveries(&world).await;
    assert_eq!(callbacks.len(), CALLS);
    assert!(callbacks.iter().all(|delivery| delivery.event.url == "http://127.0.0.1:9000/again"));
    callbacks.sort_by_key(|delivery| {
        let (_, n) = delivery.event.id.rsplit_once('_').unwrap();
        n.parse::<u32>().unwrap()
    });
    let expected: Vec<String> = (1100..1125).rev().map(|n| format!("CV{n}")).collect();
    assert_eq!(conversations(&callbacks), expected);
    let text: String = callbacks.iter().map(|delivery| delivery.event.body.as_str()).collect();
    assert!(text.contains("138****1103"), "masked numbers are also masked in callbacks");
}

#[tokio::test]
async fn records_are_pushed_singly_and_in_batches() {
    let world = world().await;
    let principal = world.principal::<ResendDeliveries>();
    let ids = |ids: &[&str]| ids.iter().map(|id| (*id).to_owned()).collect::<Vec<_>>();
    let record_ids = ids(&["CV1101", "CA1102-0", "CA1101-1"]);
    let callbacks =
        cdrs::push::push_many(&world.app, &principal, &record_ids, None).await.unwrap().outcome;
    assert_eq!(callbacks.len(), 1);
    let sent = all_deliveries(&world).await;
    assert_eq!(conversations(&sent), ["CV1101", "CV1102"], "each conversation is sent once");
    assert_eq!((&sent[0].event.id, &*sent[0].event.kind), (&callbacks[0], "cdr.batch"));
    let many: Vec<String> = (0..501).map(|n| format!("CV{n}")).collect();
    for (invalid, code) in [
        (ids(&["CV1101", "CV9"]), NOT_FOUND),
        (many, BAD_PARAMETER),
        (Vec::new(), yunling_domain::error_code::MISSING_PARAMETER),
    ] {
        let error =
            cdrs::push::push_many(&world.app, &principal, &invalid, None).await.unwrap_err();
        assert_eq!(error.code, code);
    }
    assert_eq!(all_deliveries(&world).await.len(), 1, "rejected pushes queue no callbacks");

    // A record that was never sent gets a new callback; otherwise the original is resent.
    let first_push = cdrs::push::push_one(&world.app, &principal, "CA1104-0").await.unwrap();
    world.execute("UPDATE delivery SET state = 1, delivered_at = 0").await;
    world.execute("UPDATE delivery SET id = 'msg_CA1106-0' WHERE body LIKE '%\"CV1104\"%'").await;
    assert!(first_push[0].starts_with("msg_EX"), "{first_push:?}");
    let second_push = cdrs::push::push_one(&world.app, &principal, "CV1106").await.unwrap();
    assert_eq!(second_push, ["msg_CA1106-0"]);
    let waiting: Vec<_> = all_deliveries(&world)
        .await
        .into_iter()
        .filter(|delivery| delivery.state == deliveries::DeliveryState::Pending)
        .map(|delivery| delivery.event.id)
        .collect();
    assert_eq!(waiting, second_push, "no duplicate callback is created");

    // Without a URL, nothing can be pushed.
    world.apply(TENANT).await.unwrap();
    let error =
        cdrs::push::push_many(&world.app, &principal, &ids(&["CV1101"]), None).await.unwrap_err();
    assert_eq!(error.code, NO_CDR_URL);
}

#[tokio::test]
async fn schedules_cover_every_call_once() {
    let world = world().await;
    let principal = world.principal::<ReadCalls>();
    let request = |cron: &str, zone: Option<&str>| ExportScheduleRequest {
        cron: cron.to_owned(),
        zone: zone.map(str::to_owned),
        export: ExportRequest::new(
            ExportFormat::Csv,
            CdrFilter { kind: Some(RequestKind::ClickToCall), ..CdrFilter::default() },
        ),
    };
    for (cron, zone, field) in [
        ("0 2 * *", None, "cron"),
        ("0 0 30 2 *", None, "cron"),
        ("0 2 * * *", Some("Mars/Olympus"), "zone"),
    ] {
        let error =
            add_schedule(&world.app, &principal, request(cron, zone), None).await.unwrap_err();
        assert_eq!(error.field.as_deref(), Some(field), "{cron}");
    }
    // It is 14:00 in Shanghai.
    let schedule = add_schedule(&world.app, &principal, request("0 15 * * *", None), None).await;
    let schedule = schedule.unwrap().outcome;
    let created_at = schedule.created_at;
    assert_eq!(schedule.next_at, created_at.plus_ms(3_600_000));
    assert_eq!(fire_due(&world.app).await.unwrap(), 0);
    // The node was down for two days, and one export covers them.
    world.clock.advance_ms(2 * DAY_MS + 3_600_000);
    assert_eq!(fire_due(&world.app).await.unwrap(), 1);
    assert_eq!(fire_due(&world.app).await.unwrap(), 0);
    let page = PageRequest { after: None, limit: 10 };
    let export = list(&world.app, &principal, &page).await.unwrap().rows.remove(0);
    let end = created_at.plus_ms(2 * DAY_MS + 3_600_000);
    assert_eq!(export.request.filter.started, TimeRange { from: Some(created_at), to: Some(end) });
    assert_eq!(export.request.schedule.as_deref(), Some(&*schedule.id));
    let schedules = list_schedules(&world.app, &principal).await.unwrap();
    assert_eq!((schedules[0].covered_to, schedules[0].next_at), (end, end.plus_ms(DAY_MS)));

    // A call from the period is still active, so it has no record yet. Its first trunk did not
    // respond, and it was redialled on the next one two seconds after the period ended.
    world
        .execute(
            "INSERT INTO attempt (call_id, conversation_id, request_id, account, application, lane, \
             to_number, to_shown, state, due_at, deadline_at, try_no, invited_at, created_at) \
             VALUES ('CA1', 'CV1', 'RQ1', 'abcdefghijklmnopqrstuvwxyz012345', 'a', 1, '1', '1', 3, \
             0, 0, 2, 1795676402000000, 0)",
        )
        .await;
    world.clock.advance_ms(60_000);
    assert!(write_one(&world.app, &SMALL_LIMITS).await.unwrap());
    assert_eq!(reload(&world, &export).await.state, ExportState::Running);
    assert!(!write_one(&world.app, &SMALL_LIMITS).await.unwrap(), "the next check is 30 s later");
    world.execute("UPDATE attempt SET state = 4").await;
    world.clock.advance_ms(30_000);
    write_due(&world.app, &ExportLimits::default()).await.unwrap();
    assert_eq!(reload(&world, &export).await.state, ExportState::Ready);

    delete_schedule(&world.app, &principal, &schedule.id).await.unwrap();
    let error = delete_schedule(&world.app, &principal, &schedule.id).await.unwrap_err();
    assert_eq!(error.code, NOT_FOUND);
}
