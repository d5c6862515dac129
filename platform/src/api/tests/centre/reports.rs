//! Queue and agent reports.

use serde_json::{Value, json};
use yunling_domain::centre::acd::{Activity, Exit};
use yunling_domain::conversation::centre::{AgentTimes, QueueVisit};
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::centre::dispositions::{self, AgentCall};
use yunling_store::centre::{agents, visits};
use yunling_store::{ConnectionTrait as _, StoreError, WritePriority};

use crate::api::tests::support::world::{ACCOUNT, OTHER, OTHER_TOKEN, World, basic};

const DAY: &str = "since=2025-01-01T16:00:00Z&until=2025-01-02T16:00:00Z";

/// Minutes after 2025-01-02 00:00 in Shanghai.
fn minute(minutes: i64) -> Micros {
    Micros(1_735_747_200_000_000).plus_ms(minutes * 60_000)
}

fn agent_times(agent: &str, talk_ms: i64, hold_ms: i64) -> AgentTimes {
    AgentTimes { agent: agent.into(), talk_ms, hold_ms }
}

async fn busy_day() -> World {
    let world = World::open().await;
    crate::api::tests::config::resources::create_examples(&world).await;
    let rows = [
        (0, Some(Exit::Answered), 20_000),
        (1, Some(Exit::Answered), 30_000),
        (2, Some(Exit::Abandoned), 4_999),
        (3, Some(Exit::Abandoned), 5_000),
        (4, Some(Exit::TimedOut), 60_000),
        (5, None, 0),
        (6, Some(Exit::Key), 8_000),
        (30, Some(Exit::CallBack), 9_000),
        (600, Some(Exit::Closed), 0),
        (1_440, Some(Exit::Answered), 0),
    ];
    let periods = [
        (-10, Activity::Ready),
        (1, Activity::Talking),
        (3, Activity::SignedOff),
        (1_437, Activity::Paused),
    ];
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let (account, conversation) = (AccountId::new(ACCOUNT), ConversationId::new("CV1"));
            for (number, (at, exit, wait_ms)) in (0..).zip(rows) {
                let visit = QueueVisit {
                    number,
                    queue: "support".into(),
                    entered_at: minute(at),
                    exit,
                    wait_ms,
                    within_s: 20,
                    agent: Some("1001".into()),
                    talk_ms: 50_000,
                    hold_ms: 5_000,
                    agent_times: Vec::from_iter(
                        (exit == Some(Exit::Answered)).then(|| agent_times("1001", 50_000, 5_000)),
                    ),
                };
                visits::put(tx, &account, &conversation, &visit).await?;
            }
            visits::add_wrap_up(tx, &account, (&conversation, 0), "1001", 10_000).await?;
            let call =
                AgentCall { conversation, queue_visit: Some(("support".into(), 0)), at: minute(0) };
            dispositions::set(tx, &account, "1001", &call, "=Solved").await?;
            for (at, activity) in periods {
                agents::start_period(tx, &account, "1001", activity, None, minute(at)).await?;
            }
            Ok::<_, StoreError>(())
        })
    });
    write.await.unwrap();
    world
}

#[tokio::test]
async fn queue_metrics_follow_their_definitions_in_the_accounts_zone() {
    let world = busy_day().await;
    let total = json!({
        "keyExits": 1,
        "offered": 8, "answered": 2, "answeredInTarget": 1, "abandoned": 2, "shortAbandoned": 1,
        "diverted": 3, "closed": 1, "callBacks": 1, "maxWaitMs": 60_000, "talkMs": 100_000,
        "holdMs": 10_000, "wrapUpMs": 10_000, "serviceLevel": 0.2, "abandonRate": 0.2,
        "averageSpeedOfAnswerMs": 25_000, "averageHandleMs": 60_000,
    });
    for (interval, count, last_level) in
        [("half_hour", 3, Value::Null), ("hour", 2, Value::Null), ("day", 1, json!(0.2))]
    {
        let response =
            world.get(&format!("/api/v1/reports/queues?{DAY}&interval={interval}")).await;
        assert_eq!(response.body["total"], total, "{}", response.text);
        let queue = &response.body["queues"][0];
        assert_eq!(queue["intervals"].as_array().unwrap().len(), count);
        assert_eq!(queue["intervals"][0]["start"], "2025-01-02T00:00:00.000000+08:00");
        assert_eq!(queue["intervals"][count - 1]["metrics"].get("serviceLevel"), Some(&last_level));
        assert_eq!(queue["dispositions"], json!({ "=Solved": 1 }));
    }
    let csv = world.get(&format!("/api/v1/reports/queues.csv?{DAY}&queue=support")).await.text;
    let row =
        "support,total,8,2,1,2,1,3,1,1,60000,100000,10000,10000,0.2000,0.2000,25000,60000,80,20,";
    assert!(csv.contains(row) && csv.contains("'=Solved: 1,1\r\n"), "{csv}");
    assert_eq!(
        world.get(&format!("/api/v1/reports/queues?{DAY}&queue=sales")).await.body["queues"],
        json!([])
    );

    let month = "/api/v1/reports/queues?interval=half_hour&since=2025-01-01T00:00:00Z";
    assert_eq!(
        world.get(&format!("{month}&until=2025-02-01T00:00:00Z")).await.body["total"]["offered"],
        9
    );
    assert_eq!(
        world.get(&format!("{month}&until=2025-02-02T00:00:00Z")).await.body["field"],
        "since"
    );

    for report in ["queues", "agents"] {
        let path = format!("/api/v1/reports/{report}?{DAY}");
        let response = world
            .request(poem::http::Method::GET, &path, &basic(OTHER, OTHER_TOKEN), Value::Null)
            .await;
        assert_eq!(response.body[report], json!([]), "another account sees nothing");
    }
}

#[tokio::test]
async fn agent_time_is_clipped_to_the_range_and_a_withdrawn_offer_is_no_miss() {
    let world = busy_day().await;
    for leg in [
        "role = 'handler'",
        "role = 'offered', answered_at = NULL, cause = 'time-out'",
        "role = 'offered', answered_at = NULL, cause = 'failed', sip_code = 487",
    ] {
        world.finished_notice().await;
        let sql = format!(
            "UPDATE \"call\" SET agent = '1001', started_at = {}, {leg} WHERE agent IS NULL",
            minute(1).0
        );
        let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                tx.execute_unprepared(&sql).await.map(drop).map_err(StoreError::from)
            })
        });
        write.await.unwrap();
    }
    let response = world.get(&format!("/api/v1/reports/agents?{DAY}")).await;
    assert_eq!(response.body["agents"][0]["activityMs"]["paused"], 180_000, "{}", response.text);
    let csv = world.get(&format!("/api/v1/reports/agents.csv?{DAY}")).await.text;
    assert!(csv.ends_with(",1,1,2,100000,10000,10000,60000,60000,180000,0,120000,0\r\n"), "{csv}");

    let history = "/api/v1/agents/1001/history?limit=2";
    let first = world.get(history).await.body;
    assert_eq!(first["periods"][0]["activity"], "paused");
    assert_eq!(first["periods"][1]["durationMs"], 120_000);
    let second = world
        .get(&format!("{history}&cursor={}", first["nextCursor"].as_str().unwrap()))
        .await
        .body;
    assert_eq!(
        (&second["periods"][0]["activity"], second.get("nextCursor")),
        (&json!("ready"), None)
    );
}

#[tokio::test]
async fn agents_are_credited_their_own_part_of_a_queue_visit() {
    let world = World::open().await;
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let (account, id) = (AccountId::new(ACCOUNT), ConversationId::new("CV1"));
            let visit = |number, agent: &str, per_agent_times: Vec<AgentTimes>| QueueVisit {
                number,
                queue: "support".into(),
                entered_at: minute(0),
                exit: Some(Exit::Answered),
                wait_ms: 0,
                within_s: 20,
                agent: Some(agent.into()),
                talk_ms: per_agent_times.iter().map(|times| times.talk_ms).sum(),
                hold_ms: per_agent_times.iter().map(|times| times.hold_ms).sum(),
                agent_times: per_agent_times,
            };
            visits::put(tx, &account, &id, &visit(0, "1001", Vec::new())).await?;
            visits::put(tx, &account, &id, &visit(1, "1004", Vec::new())).await?;
            // 1002 wraps up before their talk and hold times are stored. 1003 was only consulted.
            for agent in ["1001", "1002", "1003"] {
                visits::add_wrap_up(tx, &account, (&id, 0), agent, 1_000).await?;
            }
            for talk_ms in [3_000, 6_000] {
                let per_agent_times =
                    vec![agent_times("1001", 2_000, 500), agent_times("1002", talk_ms, 0)];
                visits::put(tx, &account, &id, &visit(0, "1001", per_agent_times)).await?;
            }
            Ok::<_, StoreError>(())
        })
    });
    write.await.unwrap();
    let csv = world.get(&format!("/api/v1/reports/agents.csv?{DAY}")).await.text;
    let rows: Vec<_> =
        csv.lines().skip(1).filter_map(|row| row.strip_suffix(",0,0,0,0,0")).collect();
    let expected = [
        "1001,,0,0,1,2000,500,1000,3500",
        "1002,,0,0,1,6000,0,1000,7000",
        "1003,,0,0,0,0,0,1000,",
        "1004,,0,0,1,0,0,0,0",
    ];
    assert_eq!(rows, expected, "{csv}");
    let total = world.get(&format!("/api/v1/reports/queues?{DAY}")).await.body["total"].take();
    assert_eq!([&total["answered"], &total["talkMs"], &total["wrapUpMs"]], [2, 8_000, 3_000]);
}
