//! The records of an inbound call: search, timeline, counts, masking and retention.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::cdrs::exports::{ExportLimits, write_due};
use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_domain::centre::PhoneType;
use yunling_domain::centre::acd::Activity;
use yunling_domain::conversation::centre::{LegInfo, LegRole, QueueVisit};
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::{
    AccountId, ApplicationId, CallId, ConversationId, Fault, Micros, RecordingId, RequestId,
};
use yunling_store::attempts::{self, DialPriority, NewAttempt};
use yunling_store::cdrs::call_counts;
use yunling_store::centre::dispositions::{self, AgentCall};
use yunling_store::centre::voicemails::{self, VoicemailOrigin};
use yunling_store::centre::{agents, retention, visits};
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, StoreError, TimeRange, WritePriority};

use crate::api::tests::ctc;
use crate::api::tests::support::world::{ACCOUNT, APPID, TOKEN, World, basic};

const CALLER: &str = "13912345678";

/// Builds leg `n`: 0 is the caller, 1 to 3 are agents who were only rung, and 4 is agent 1004, who
/// answered.
pub(super) fn leg(n: u16, at: Micros) -> NewAttempt {
    let (to, info) = match n {
        0 => ("+861080001001".to_owned(), LegInfo::customer(true)),
        _ => {
            let role = if n == 4 { LegRole::Handler } else { LegRole::Offered };
            let agent = Some(format!("100{n}").into());
            (
                format!("100{n}"),
                LegInfo { role, agent, endpoint: PhoneType::Sip, ..LegInfo::customer(false) },
            )
        }
    };
    NewAttempt {
        call_id: CallId::new(format!("CA{n}")),
        conversation_id: ConversationId::new("CV1"),
        request_id: RequestId::new("RQ1"),
        account: AccountId::new(ACCOUNT),
        application: ApplicationId::new(APPID),
        priority: DialPriority::Interactive,
        to_number: to.clone(),
        to_as_entered: to,
        from_number: (n == 0).then(|| format!("+86{CALLER}")),
        due_at: at,
        deadline_at: at,
        rule: None,
        created_at: at,
        info: Some(LegInfo { queue: Some("sales".into()), ..info }),
    }
}

pub(super) async fn start_inbound_call(world: &World) {
    let (at, node) = (world.app.clock().now(), world.app.settings().node.0);
    let first = leg(0, at);
    let request = NewRequest {
        id: first.request_id.clone(),
        account: first.account.clone(),
        application: first.application.clone(),
        kind: RequestKind::Inbound,
        spec: json!({ "masked": true }),
        to_raw: first.to_number,
        userdata: None,
        urls: json!({}),
        from_number: first.from_number,
        api_version: String::new(),
        created_at: at,
    };
    let start = ConversationStart {
        conversation: first.conversation_id,
        account: first.account,
        application: first.application,
        request: first.request_id,
        caller_call: first.call_id,
        subject: None,
        masked: true,
        created_at: at,
    };
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            requests::insert(tx, &request).await?;
            for n in 0..5 {
                attempts::insert_started(tx, &leg(n, at), (node, at), None, None).await?;
            }
            conversation_starts::insert(tx, &start).await
        })
    });
    write.await.unwrap();
}

async fn hang_up(world: &World) {
    let first = world.attempt("CA0").await;
    let at = first.queued.created_at;
    let legs = (0..5).map(|n| LegRecord {
        answered_at: matches!(n, 0 | 4).then_some(at),
        ..LegRecord::undialled(&leg(n, at), Party(n), at, Fault::None)
    });
    let ending = Ending { bye_type: ByeType::CallerHungUp, by: EndedBy::Caller };
    let summary = Summary::MultiLeg { ending, hangup_reason: "remote_bye" };
    let details = ConversationDetails {
        is_masked: true,
        ..ConversationDetails::new(first, summary, legs.collect())
    };
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());
}

#[tokio::test]
async fn a_masked_caller_is_visible_and_searchable_only_with_the_scope() {
    let world = World::open().await;
    let reader = basic(ACCOUNT, &world.create_key(&["calls:read"]).await.1);
    let check = async |path: &str| {
        let text = world.request(Method::GET, path, &reader, Value::Null).await.text;
        assert!(text.contains("139****5678") && !text.contains(CALLER), "{path}: {text}");
        assert!(world.get(path).await.text.contains(CALLER), "{path}");
    };
    let request = format!("/Accounts/{ACCOUNT}/VoiceNotices/RQ1");
    let common_paths = ["/api/v1/calls/CA0", "/api/v1/conversations/CV1/timeline", &request];
    start_inbound_call(&world).await;
    for path in common_paths.into_iter().chain(["/api/v1/live-conversations?limit=1"]) {
        check(path).await;
    }
    hang_up(&world).await;
    for path in
        common_paths.into_iter().chain(["/api/v1/calls", "/api/v1/cdrs", "/api/v1/cdrs/CV1"])
    {
        check(path).await;
    }
    for list in ["calls", "cdrs"] {
        let path = format!("/api/v1/{list}?from={CALLER}");
        assert_eq!(
            world.request(Method::GET, &path, &reader, Value::Null).await.body[list],
            json!([])
        );
        assert_eq!(world.get(&path).await.body[list].as_array().unwrap().len(), 1, "{path}");
    }
    let sip =
        world.request(Method::GET, "/api/v1/conversations/CV1/sip", &reader, Value::Null).await;
    assert_eq!(sip.body["code"], "scope_missing");
}

#[tokio::test]
async fn an_export_has_the_agents_and_queue_and_masks_the_caller_without_the_scope() {
    let world = World::open().await;
    start_inbound_call(&world).await;
    hang_up(&world).await;
    let reader = basic(ACCOUNT, &world.create_key(&["calls:read"]).await.1);
    for (authorization, caller) in [(reader, "139****5678"), (basic(ACCOUNT, TOKEN), CALLER)] {
        let export = json!({ "format": "csv" });
        let response =
            world.request(Method::POST, "/api/v1/cdr-exports", &authorization, export).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text);
        write_due(&world.app, &ExportLimits::default()).await.unwrap();
        let path = format!("/api/v1/cdr-exports/{}/file", response.body["id"].as_str().unwrap());
        let file = world.request(Method::GET, &path, &authorization, Value::Null).await.text;

        let rows: Vec<Vec<&str>> = file.lines().map(|line| line.split(',').collect()).collect();
        let column = |name: &str| {
            let index = rows[0].iter().position(|header| *header == name);
            let index = index.unwrap_or_else(|| panic!("no column {name} in {file}"));
            rows[1..].iter().map(|row| row[index]).collect::<Vec<_>>()
        };
        // The newest leg is first.
        assert_eq!(column("from"), ["", "", "", "", caller], "{file}");
        assert_eq!(column("agentNo"), ["1004", "1003", "1002", "1001", ""], "{file}");
        assert_eq!(column("queue"), ["sales"; 5], "{file}");
        assert_eq!(file.contains(CALLER), caller == CALLER, "{file}");
    }
}

#[tokio::test]
async fn a_call_that_rang_several_agents_is_one_answered_call() {
    let world = World::open().await;
    start_inbound_call(&world).await;
    hang_up(&world).await;
    for (query, records, legs) in [
        ("callType=inbound", 1, 5),
        ("callType=agent", 0, 0),
        ("queue=sales", 1, 5),
        ("agent=1004", 1, 1),
    ] {
        for (list, count) in [("cdrs", records), ("calls", legs)] {
            let response = world.get(&format!("/api/v1/{list}?{query}")).await;
            assert_eq!(response.body[list].as_array().map(Vec::len), Some(count), "{list}?{query}");
        }
    }
    let timeline = world.get("/api/v1/conversations/CV1/timeline").await.body;
    assert_eq!(timeline["conversation"]["result"], "answered");
    assert_eq!(timeline["legs"][0]["party"], "caller");
    assert_eq!(
        ["role", "agentNo", "queue"].map(|name| &timeline["legs"][4][name]),
        ["handler", "1004", "sales"]
    );

    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    let counts = call_counts::list(reader, &account, TimeRange::default()).await.unwrap();
    assert_eq!((counts[0].calls, counts[0].answered), (1, 1));
    let overview = world.get("/api/v1/overview").await;
    assert_eq!((overview.status, overview.text.contains("CV1")), (StatusCode::OK, false));

    assert_eq!(world.get(&ctc::path()).await.body["conversations"], json!([]));
    let response = world.get(&format!("{}/CV1", ctc::path())).await;
    assert!(response.text.contains("not found"), "{}", response.text);
}

#[tokio::test]
async fn retention_purges_old_history_and_keeps_current_agent_state() {
    let world = World::open().await;
    let purged = world.app.store().writer().write(WritePriority::Live, |tx| {
        Box::pin(async move {
            let (account, conversation) = (AccountId::new(ACCOUNT), ConversationId::new("CV1"));
            let queue_visit = QueueVisit {
                number: 0,
                queue: "sales".into(),
                entered_at: Micros(5),
                exit: None,
                wait_ms: 0,
                within_s: 20,
                agent: None,
                talk_ms: 0,
                hold_ms: 0,
                agent_times: Vec::new(),
            };
            visits::put(tx, &account, &conversation, &queue_visit).await?;
            visits::add_wrap_up(tx, &account, (&conversation, 0), "1001", 1).await?;
            let call =
                AgentCall { conversation: conversation.clone(), queue_visit: None, at: Micros(5) };
            dispositions::set(tx, &account, "1001", &call, "Solved").await?;
            let voicemail = VoicemailOrigin {
                conversation,
                caller: CALLER.into(),
                called: "01080001001".into(),
                flow: "main".into(),
                step: "message".into(),
                is_masked: false,
            };
            voicemails::insert(tx, &account, &RecordingId::new("RE1"), voicemail, Micros(5))
                .await?;
            for at in [1, 5] {
                agents::start_period(tx, &account, "1001", Activity::Talking, None, Micros(at))
                    .await?;
            }
            let mut purged = Vec::new();
            for (account, before) in [("other", 6), (ACCOUNT, 5), (ACCOUNT, 6), (ACCOUNT, 6)] {
                purged.push(
                    retention::purge(tx, &AccountId::new(account), Micros(before), 10).await?,
                );
            }
            Ok::<_, StoreError>((purged, agents::current(tx, &account, Micros(0)).await?.len()))
        })
    });
    assert_eq!(purged.await.unwrap(), (vec![0, 0, 5, 0], 1));
}
