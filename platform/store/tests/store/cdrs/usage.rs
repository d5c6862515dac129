//! Usage counters, and their migration from the counts of earlier releases.
use yunling_domain::ApplicationId;
use yunling_store::attempts::finish_attempt;
use yunling_store::cdrs::call_counts;
use yunling_store::cdrs::call_counts::cross_tenant::roll_up;
use yunling_store::cdrs::call_counts::{Usage, UsageFilter};
use yunling_store::{OpenOptions, RequestKind, Store, TimeRange};

use crate::database::{TestDatabase, execute, write};
use crate::rows::{account, ending, queue_and_claim};

/// Statements that downgrade to schema 29, and count one extra call whose CDR was deleted.
const DOWNGRADE: [&str; 10] = [
    "CREATE TABLE earlier AS SELECT account, at, CAST(SUM(calls) + 1 AS BIGINT) AS calls, \
     CAST(SUM(answered) + 1 AS BIGINT) AS answered, CAST(SUM(talk_s) + 70 AS BIGINT) AS talk_s \
     FROM call_count GROUP BY account, at",
    "DROP TABLE call_count",
    "CREATE TABLE call_count AS SELECT * FROM earlier",
    "DROP TABLE earlier",
    "ALTER TABLE call_tally DROP COLUMN application",
    "ALTER TABLE call_tally DROP COLUMN kind",
    "ALTER TABLE call_tally DROP COLUMN billable_min",
    "DROP INDEX request_userdata",
    "DROP INDEX campaign_number_userdata",
    "DELETE FROM seaql_migrations WHERE version = 'm20261225_000030_usage_and_search'",
];

fn row(key: &str, [calls, answered, talk_s, billable_min]: [i64; 4]) -> (String, Usage) {
    (key.to_owned(), Usage { calls, answered, talk_s, billable_min })
}

#[tokio::test]
async fn usage_is_counted_by_application_and_type_and_survives_the_migration() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    // (application, kind, role, over a trunk, seconds)
    let legs = [
        ("shop", RequestKind::Notice, None, true, 60),
        ("shop", RequestKind::Notice, None, true, 61),
        ("shop", RequestKind::Notice, None, true, 0),
        ("desk", RequestKind::Inbound, Some("customer"), true, 100),
        ("desk", RequestKind::Inbound, Some("handler"), true, 10),
        ("desk", RequestKind::Inbound, Some("handler"), false, 90),
    ];
    for (n, (application, kind, role, has_trunk, seconds)) in legs.into_iter().enumerate() {
        let (tenant, mut end) =
            (account("a"), ending(&queue_and_claim(store, "a", &n.to_string()).await));
        let leg = &mut end.calls[0];
        leg.application = ApplicationId::new(application);
        (leg.kind, leg.role) = (kind, role.map(str::to_owned));
        (leg.duration_s, leg.result) = (seconds, u8::from(seconds == 0));
        leg.trunk = has_trunk.then(|| "carrier-a".to_owned());
        write!(store, |tx| finish_attempt(tx, &tenant, &end)).unwrap();
        if n < 2 {
            write!(store, |tx| roll_up(tx, 500)).unwrap();
        }
    }
    let (tenant, all) =
        (account("a"), UsageFilter { range: TimeRange::default(), application: None });
    let (desk, shop) = ([1, 1, 100, 3], [3, 2, 121, 3]);
    let found = call_counts::by_application(store.reader(), &tenant, all).await.unwrap();
    assert_eq!(found, [row("desk", desk), row("shop", shop)]);

    for sql in DOWNGRADE {
        execute(store, sql).await.unwrap();
    }
    let store = Store::open(&database.url, OpenOptions::default()).await.unwrap();
    let found = call_counts::by_kind(store.reader(), &tenant, all).await.unwrap();
    assert_eq!(found, [row("", [1, 1, 70, 2]), row("inbound", desk), row("notice", shop)]);
}
