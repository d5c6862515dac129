//! Satisfaction surveys in flows, call records and the report.

use poem::http::Method;
use serde_json::{Value, json};
use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::records::survey::{Rating, Survey};
use yunling_domain::{AccountId, ConversationId, Fault, Micros};
use yunling_store::WritePriority;
use yunling_store::centre::surveys::{self, CallSurvey};

use super::inbound_records::{leg, start_inbound_call};
use crate::api::tests::support::world::{ACCOUNT, TOKEN, World, basic};

fn survey(agent: &str, queue: &str, offered_at: Option<Micros>, score: Option<u8>) -> Survey {
    Survey {
        agent: Some(agent.into()),
        queue: Some(queue.into()),
        offered_at,
        reconnected_at: None,
        rating: score.map(|score| Rating { score, label: Some("满意".to_owned()) }),
    }
}

#[tokio::test]
async fn the_record_has_the_rating_and_its_talk_time_excludes_the_survey() {
    let world = World::open().await;
    start_inbound_call(&world).await;
    let first = world.attempt("CA0").await;
    let at = first.queued.created_at;
    let legs = (0..5).map(|n| LegRecord {
        answered_at: matches!(n, 0 | 4).then_some(at),
        ended_at: at.plus_ms(if n == 0 { 42_000 } else { 30_000 }),
        ..LegRecord::undialled(&leg(n, at), Party(n), at, Fault::None)
    });
    let ending = Ending { bye_type: ByeType::CalleeHungUp, by: EndedBy::Callee };
    let summary = Summary::MultiLeg { ending, hangup_reason: "remote_bye" };
    let details = ConversationDetails {
        survey: Some(Box::new(survey("1004", "sales", Some(at.plus_ms(30_000)), Some(4)))),
        ..ConversationDetails::new(first, summary, legs.collect())
    };
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());

    let record = &world.get("/api/v1/cdrs?summary=true").await.body["cdrs"][0];
    assert_eq!(
        record["survey"],
        json!({"status": "rated", "score": "4", "label": "满意", "agentNo": "1004", "queue": "sales"})
    );
    assert_eq!(record["summary"]["talkDuration"], "30");
    for (query, count) in [
        ("satisfied&agent=1004&queue=sales", 1),
        ("offered", 1),
        ("rated&agent=1001", 0),
        ("neutral", 0),
        ("dissatisfied", 0),
        ("no_input", 0),
        ("not_offered", 0),
    ] {
        let page = world.get(&format!("/api/v1/cdrs?survey={query}")).await.body;
        assert_eq!(page["cdrs"].as_array().unwrap().len(), count, "{query}");
    }
}

#[tokio::test]
async fn the_report_counts_the_accounts_surveys_by_agent_and_queue() {
    let world = World::open().await;
    let at = Micros(1_000_000);
    let rows = [
        (ACCOUNT, at, survey("1001", "sales", Some(at), Some(5))),
        (ACCOUNT, at, survey("1001", "sales", Some(at), Some(5))),
        (ACCOUNT, at, survey("1001", "support", Some(at), Some(3))),
        (ACCOUNT, at, survey("1001", "sales", Some(at), None)),
        (ACCOUNT, at, survey("1002", "sales", None, None)),
        (ACCOUNT, at.plus_days(1), survey("1001", "sales", Some(at), Some(1))),
        ("another", at, survey("1001", "sales", Some(at), Some(1))),
    ];
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            for (n, (account, started_at, survey)) in rows.into_iter().enumerate() {
                let id = ConversationId::new(format!("CV{n}"));
                let row = CallSurvey { started_at, excluded_s: 0, survey };
                surveys::insert(tx, &AccountId::new(account), &id, &row).await?;
            }
            Ok(())
        })
    });
    write.await.unwrap();

    let path = "/api/v1/reports/surveys?since=1970-01-01T00:00:00Z&until=1970-01-02T00:00:00Z";
    let report = world.get(path).await.body;
    assert_eq!(
        report["total"],
        json!({
            "notOffered": 1, "offered": 4, "noInput": 1, "rated": 3, "scores": [0, 0, 1, 0, 2],
            "responseRate": 0.75, "averageScore": 4.33, "satisfactionRate": 2.0 / 3.0,
        })
    );
    assert_eq!(report["queues"][0]["total"]["averageScore"], 5.0);
    assert_eq!(report["agents"][1]["total"]["notOffered"], 1);
    assert_eq!(report["agents"][1]["total"]["responseRate"], Value::Null);
    let support = world.get(&format!("{path}&queue=support")).await.body;
    assert_eq!(support["agents"][0]["total"]["averageScore"], 3.0);
}

#[tokio::test]
async fn scores_phrases_and_the_queues_flow_are_validated() {
    let world = World::open().await;
    let owner = basic(ACCOUNT, TOKEN);
    let phrase = |name| json!({"type": "phrase", "content": name});
    let bad_amount = json!({"type": "money", "content": "x"});
    for (score, second_item, field) in [
        (5, phrase("goodbye"), None),
        (6, phrase("goodbye"), Some("steps.a.rate.score")),
        (5, phrase("nothing"), Some("steps.b.hang_up.say[1].content")),
        (5, bad_amount, Some("steps.b.hang_up.say[1].content")),
    ] {
        let draft = json!({"document": {"name": "f", "start": "a", "steps": {
            "a": {"rate": {"score": score, "next": "b"}},
            "b": {"hang_up": {"say": [phrase("survey-thanks"), second_item]}},
        }}});
        let result = world.request(Method::POST, "/api/v1/flow-validations", &owner, draft).await;
        assert_eq!(result.body["problems"][0]["field"].as_str(), field, "{}", result.text);
    }
    let queue = json!({"name": "q", "survey": "absent"});
    let refused = world.request(Method::PUT, "/api/v1/queues/q", &owner, queue).await;
    assert!(
        refused.status.is_client_error() && refused.text.contains("absent"),
        "{}",
        refused.text
    );
}
