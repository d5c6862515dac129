//! Exports: claims, takeover, resumption and schedules.
use serde_json::json;
use yunling_domain::{ApplicationId, Micros};
use yunling_store::cdrs::export_schedules::ExportSchedule;
use yunling_store::cdrs::exports::cross_tenant::ExportEnd;
use yunling_store::cdrs::exports::{
    Export, ExportFormat, ExportState, LeaseHolder, NewExport, Progress, cross_tenant,
};
use yunling_store::cdrs::{CdrFilter, export_schedules, exports};
use yunling_store::{PageRequest, Store, StoreError};

use crate::database::{TestDatabase, execute, write};
use crate::rows::{NOON, account};

fn new_export(tenant: &str, id: &str, due_ms: i64) -> NewExport {
    NewExport {
        id: id.to_owned(),
        account: account(tenant),
        actor: "credential 1".to_owned(),
        format: ExportFormat::Csv,
        filter: CdrFilter { result: Some(1), ..CdrFilter::default() },
        sees_numbers: false,
        sees_recordings: true,
        schedule: None,
        notify_application: Some(ApplicationId::new("reports")),
        created_at: NOON,
        due_at: NOON.plus_ms(due_ms),
    }
}

async fn insert_exports(store: &Store, specs: &[(&str, &str, i64)]) {
    for (tenant, id, due_ms) in specs {
        let new = new_export(tenant, id, *due_ms);
        write!(store, |tx| exports::insert(tx, &new)).unwrap();
    }
}

fn holder(node: &str, name: &str, until: Micros) -> LeaseHolder {
    LeaseHolder { node: node.to_owned(), name: name.to_owned(), until }
}

async fn claim(store: &Store, owner: &LeaseHolder, now: Micros) -> Option<Export> {
    let owner = owner.clone();
    write!(store, |tx| cross_tenant::claim(tx, &owner, now)).unwrap()
}

async fn save_progress(
    store: &Store,
    id: &'static str,
    owner: &LeaseHolder,
    progress: Progress,
) -> bool {
    let owner = owner.clone();
    write!(store, |tx| cross_tenant::save_progress(tx, id, &owner, &progress)).unwrap()
}

fn id_of(export: Option<Export>) -> Option<String> {
    export.map(|export| export.request.id)
}

#[tokio::test]
async fn one_export_per_account_is_claimed_oldest_first() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_exports(store, &[("a", "1", 2), ("a", "2", 1), ("b", "3", 3), ("b", "4", 60_000)]).await;
    let now = NOON.plus_ms(1_000);
    let until = now.plus_ms(60_000);
    let (one, two, three) =
        (holder("10000", "x", until), holder("10001", "y", until), holder("10002", "z", until));
    assert_eq!(id_of(claim(store, &one, now).await), Some("2".to_owned()));
    assert_eq!(
        id_of(claim(store, &two, now).await),
        Some("3".to_owned()),
        "account a already has a claimed export"
    );
    assert_eq!(claim(store, &three, now).await, None, "export 4 is not due");
    let id = "2".to_owned();
    write!(store, |tx| cross_tenant::release(tx, &id, &one, now)).unwrap();
    let claimed = claim(store, &three, now).await.unwrap();
    assert_eq!((claimed.request, claimed.state), (new_export("a", "1", 2), ExportState::Running));
}

#[tokio::test]
async fn dead_holder_loses_its_export() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_exports(store, &[("a", "1", 0)]).await;
    let until = NOON.plus_ms(60_000);
    let first = holder("10000", "x", until);
    claim(store, &first, NOON).await.unwrap();
    let progress = Progress {
        records: 7,
        bytes: 900,
        reached_at: Some(NOON),
        checkpoint: Some(json!({ "at": [1, "号"] })),
    };
    assert!(save_progress(store, "1", &first, progress.clone()).await);
    // A restarted process resumes from the checkpoint at once.
    let restarted = holder("10000", "x2", until);
    let claimed = claim(store, &restarted, NOON.plus_ms(1)).await.unwrap();
    assert_eq!(claimed.progress, progress);
    assert!(
        !save_progress(store, "1", &first, Progress::default()).await,
        "the previous holder cannot save progress"
    );
    // Another node cannot claim the export while it is held, or while the node with the file is
    // alive.
    let other = holder("10001", "y", until.plus_ms(200_000));
    assert_eq!(claim(store, &other, until.plus_ms(-1)).await, None);
    let insert_lease = format!(
        "INSERT INTO node_lease (node, holder, until) VALUES ('10000', 'h', {})",
        until.plus_ms(5).0
    );
    execute(store, &insert_lease).await.unwrap();
    assert_eq!(claim(store, &other, until.plus_ms(4)).await, None);
    let claimed = claim(store, &other, until.plus_ms(5)).await.unwrap();
    // The export starts again, because the new node does not have the file.
    assert_eq!((claimed.progress.records, claimed.progress.bytes), (0, 0));
    assert_eq!(claimed.progress.checkpoint, None);
    assert_eq!(claimed.node.as_deref(), Some("10001"));
}

/// The node is alive, but will not resume the export that it started.
#[tokio::test]
async fn node_without_workers_role_loses_its_export() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let until = NOON.plus_ms(60_000);
    let (first, other) = (holder("10000", "x", until), holder("10001", "y", until));
    for (id, roles, is_claimable) in [("1", "api,calls,workers", false), ("2", "api,calls", true)] {
        insert_exports(store, &[("a", id, 0)]).await;
        claim(store, &first, NOON).await.unwrap();
        let owner = first.clone();
        write!(store, |tx| cross_tenant::release(tx, id, &owner, NOON)).unwrap();
        let insert_lease = format!(
            "INSERT INTO node_lease (node, holder, until, roles) VALUES ('10000', 'h', {}, '{roles}')",
            until.0
        );
        execute(store, &insert_lease).await.unwrap();
        assert_eq!(claim(store, &other, NOON).await.is_some(), is_claimable, "{roles}");
        execute(store, "DELETE FROM node_lease").await.unwrap();
        write!(store, |tx| exports::cancel(tx, &account("a"), id, NOON)).unwrap();
    }
}

#[tokio::test]
async fn any_node_can_resume_a_push() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let new = NewExport { format: ExportFormat::Push, ..new_export("a", "1", 0) };
    write!(store, |tx| exports::insert(tx, &new)).unwrap();
    execute(
        store,
        "INSERT INTO node_lease (node, holder, until) VALUES ('10000', 'h', 9000000000000000)",
    )
    .await
    .unwrap();
    let until = NOON.plus_ms(60_000);
    let (first, other) = (holder("10000", "x", until), holder("10001", "y", until));
    claim(store, &first, NOON).await.unwrap();
    let progress = Progress { checkpoint: Some(json!({ "callbacks": 3 })), ..Progress::default() };
    assert!(save_progress(store, "1", &first, progress.clone()).await);
    assert_eq!(claim(store, &other, NOON).await, None);
    assert_eq!(claim(store, &other, until).await.unwrap().progress, progress);
}

#[tokio::test]
async fn an_export_ends_once_and_can_be_cancelled_until_then() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_exports(store, &[("a", "1", 0), ("b", "2", 0)]).await;
    let until = NOON.plus_ms(60_000);
    let owner = holder("10000", "x", until);
    claim(store, &owner, NOON).await.unwrap();
    let end = ExportEnd {
        at: NOON.plus_ms(9_000),
        expires_at: Some(NOON.plus_ms(10_000)),
        in_object_store: false,
        failure: None,
    };
    let finish = async |owner: &LeaseHolder| {
        let (owner, end) = (owner.clone(), end.clone());
        write!(store, |tx| cross_tenant::end(tx, "1", &owner, &end)).unwrap()
    };
    assert!(!finish(&holder("10000", "somebody", until)).await);
    assert!(finish(&owner).await);
    assert!(!finish(&owner).await, "an export finishes only once");
    let found = exports::get(store.reader(), &account("a"), "1").await.unwrap().unwrap();
    assert_eq!((found.state, found.finished_at), (ExportState::Ready, Some(NOON.plus_ms(9_000))));
    assert_eq!(exports::get(store.reader(), &account("b"), "1").await.unwrap(), None);

    let cancel = async |tenant: &'static str, id: &'static str| {
        write!(store, |tx| exports::cancel(tx, &account(tenant), id, NOON)).unwrap()
    };
    assert!(!cancel("a", "2").await, "another account cannot cancel the export");
    assert!(cancel("b", "2").await);
    assert!(!cancel("b", "2").await);
    assert_eq!(claim(store, &owner, until).await, None, "no export is left to claim");
    assert_eq!(exports::count_unfinished(store.reader(), &account("b")).await.unwrap(), 0);

    let now = NOON.plus_ms(10_000);
    let reader = store.reader();
    let expired = cross_tenant::expired(reader, "10000", now, 10).await.unwrap();
    let ids: Vec<_> = expired.iter().map(|export| export.request.id.as_str()).collect();
    assert_eq!(ids, ["2", "1"]);
    assert_eq!(cross_tenant::expired(reader, "10001", now, 10).await.unwrap().len(), 1);
    for id in ["1", "2"] {
        write!(store, |tx| cross_tenant::mark_expired(tx, id)).unwrap();
    }
    assert!(cross_tenant::expired(reader, "10000", now, 10).await.unwrap().is_empty());
    for (tenant, id, state) in
        [("a", "1", ExportState::Expired), ("b", "2", ExportState::Cancelled)]
    {
        let page = PageRequest { after: None, limit: 10 };
        let page = exports::list(reader, &account(tenant), &page).await.unwrap();
        let states: Vec<_> = page.rows.iter().map(|one| (&*one.request.id, one.state)).collect();
        assert_eq!(states, [(id, state)]);
    }
}

#[tokio::test]
async fn export_row_is_purged_once_its_file_is_gone() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    // (account, ID, finished_at, expires_at, node)
    let specs = [
        ("a", "deleted", "5", "NULL", "'10000'"),
        ("a", "young", "50", "NULL", "'10000'"),
        ("a", "of_a_dead_node", "5", "6", "'10000'"),
        ("a", "in_objects", "5", "6", "NULL"),
        ("a", "kept", "5", "60", "'10000'"),
        ("a", "open", "NULL", "NULL", "'10000'"),
        ("b", "foreign", "5", "NULL", "'10000'"),
    ];
    for (tenant, id, finished_at, expires_at, node) in specs {
        insert_exports(store, &[(tenant, id, 0)]).await;
        let sql = format!(
            "UPDATE cdr_export SET finished_at = {finished_at}, expires_at = {expires_at}, \
             node = {node} WHERE id = '{id}'"
        );
        execute(store, &sql).await.unwrap();
    }
    let purge = async |tenant: Option<&'static str>| {
        let tenant = tenant.map(account);
        write!(store, |tx| cross_tenant::purge(tx, tenant.as_ref(), Micros(10), 10)).unwrap()
    };
    assert_eq!([purge(Some("a")).await, purge(None).await, purge(None).await], [2, 1, 0]);
}

#[tokio::test]
async fn schedule_fires_once_across_nodes() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let schedule = ExportSchedule {
        id: "S".to_owned(),
        account: account("a"),
        actor: "credential 1".to_owned(),
        cron: "0 2 * * *".to_owned(),
        zone: "Asia/Shanghai".to_owned(),
        format: ExportFormat::Workbook,
        filter: CdrFilter::default(),
        sees_numbers: true,
        sees_recordings: false,
        created_at: NOON,
        covered_to: NOON,
        next_at: NOON.plus_ms(5_000),
        notify_application: None,
    };
    let new = schedule.clone();
    write!(store, |tx| export_schedules::insert(tx, &new)).unwrap();
    let due = async |ms| {
        export_schedules::cross_tenant::due(store.reader(), NOON.plus_ms(ms), 10).await.unwrap()
    };
    assert!(due(4_999).await.is_empty());
    assert_eq!(due(5_000).await, std::slice::from_ref(&schedule));
    let fire = async |id: &'static str| {
        let (schedule, export) = (schedule.clone(), new_export("a", id, 0));
        let (covered_to, next_at) = (NOON.plus_ms(5_000), NOON.plus_ms(90_000));
        write!(store, |tx| export_schedules::cross_tenant::fire(
            tx, &schedule, &export, covered_to, next_at
        ))
    };
    assert!(fire("1").await.unwrap());
    assert!(!fire("2").await.unwrap(), "a schedule fires only once per due time");
    assert_eq!(exports::count_unfinished(store.reader(), &account("a")).await.unwrap(), 1);
    let schedules = export_schedules::list(store.reader(), &account("a")).await.unwrap();
    assert_eq!(
        (schedules[0].covered_to, schedules[0].next_at),
        (NOON.plus_ms(5_000), NOON.plus_ms(90_000))
    );
    let delete = async |tenant: &'static str| -> Result<bool, StoreError> {
        write!(store, |tx| export_schedules::delete(tx, &account(tenant), "S"))
    };
    assert!(!delete("b").await.unwrap());
    assert!(delete("a").await.unwrap());
    assert_eq!(export_schedules::count(store.reader(), &account("a")).await.unwrap(), 0);
}
