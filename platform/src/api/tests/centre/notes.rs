//! Notes and dispositions of ended calls: records, search, exports, callbacks and agents' histories.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::cdrs::exports::{ExportLimits, write_due};
use yunling_app::centre::agents::history::{History, VisibleNumbers};
use yunling_app::centre::agents::read_number_token;
use yunling_app::config::documents;
use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::ports::{AgentRef, CallCustomer};
use yunling_app::provisioning::apply::{PlanOptions, apply};
use yunling_domain::centre::PhoneType;
use yunling_domain::conversation::centre::LegRole::{Customer, Handler, Offered, Supervisor};
use yunling_domain::conversation::centre::{LegInfo, LegRole};
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::records::call_cause::CallCause::{self, Completed, Failed, TimeOut};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Fault, RequestId};
use yunling_store::attempts::{self, DialPriority, NewAttempt};
use yunling_store::centre::retention;
use yunling_store::conversations::conversation_starts::{self, ConversationStart};
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, WritePriority};

use crate::api::tests::support::world::{ACCOUNT, TOKEN, World, basic};

const TENANT: &str = r#"
set: notes
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    applications:
      - { sid: desk, note_url: "https://crm.example.com/notes", dispositions: [Solved, Retry] }
    agents:
      - { number: "2001", name: Sales, phone: sip, sip_password: desk-phone-password }
      - { number: "2002", phone: sip, sip_password: desk-phone-password }
"#;
const CUSTOMER: &str = "+8613912345678";
const HOTLINE: &str = "+861080001001";

/// A leg's role, its party's number, and how it ended.
type Leg = (LegRole, &'static str, CallCause);
const CALLER: Leg = (Customer, CUSTOMER, Completed);
const AGENT: Leg = (Handler, "2001", Completed);
const COLLEAGUE: Leg = (Handler, "2002", Completed);

async fn open() -> World {
    let world = World::open().await;
    let file = documents::read("notes.yaml", TENANT, world.folder.path(), &|_| None).unwrap();
    let operator = Operator::authenticated("test");
    apply(&world.app, &operator, &[file], PlanOptions::default()).await.unwrap();
    crate::calls::ContactCentres::without_calls(&world.app);
    world
}

/// Stores the call `CV{n}`. Its legs start a second apart, and all end after 30 seconds.
async fn store_call(world: &World, n: i64, is_masked: bool, legs: &[Leg]) {
    let at = world.app.clock().now().plus_ms((n - 60) * 60_000);
    let is_inbound = legs[0].0 == Customer;
    let rows = legs.iter().zip(0..).map(|(&(role, number, _), seq)| {
        let is_caller = is_inbound && seq == 0;
        let (from, to) = if is_caller { (number, HOTLINE) } else { (HOTLINE, number) };
        let agent = (role != Customer).then(|| number.into());
        let info =
            LegInfo { role, agent, endpoint: PhoneType::Sip, ..LegInfo::customer(is_caller) };
        NewAttempt {
            call_id: CallId::new(format!("CA{n}{seq}")),
            conversation_id: ConversationId::new(format!("CV{n}")),
            request_id: RequestId::new(format!("RQ{n}")),
            account: AccountId::new(ACCOUNT),
            application: ApplicationId::new("desk"),
            priority: DialPriority::Interactive,
            to_number: to.to_owned(),
            to_as_entered: to.to_owned(),
            from_number: Some(from.to_owned()),
            due_at: at,
            deadline_at: at,
            rule: None,
            created_at: at.plus_ms(seq * 1_000),
            info: Some(info),
        }
    });
    let rows: Vec<NewAttempt> = rows.collect();
    let first = rows[0].clone();
    let request = NewRequest {
        id: first.request_id.clone(),
        account: first.account.clone(),
        application: first.application.clone(),
        kind: if is_inbound { RequestKind::Inbound } else { RequestKind::Agent },
        spec: json!({ "masked": is_masked }),
        to_raw: legs[1].1.to_owned(),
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
        masked: is_masked,
        created_at: at,
    };
    let (node, started) = (world.app.settings().node.0, rows.clone());
    let write = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            requests::insert(tx, &request).await?;
            for row in &started {
                attempts::insert_started(tx, row, (node, at), None, None).await?;
            }
            conversation_starts::insert(tx, &start).await
        })
    });
    write.await.unwrap();

    let records = rows.iter().zip(legs).zip(0..).map(|((row, &(.., cause)), seq)| LegRecord {
        answered_at: (cause == Completed).then_some(row.created_at),
        ended_at: at.plus_ms(30_000),
        cause,
        ..LegRecord::undialled(row, Party(seq), row.created_at, Fault::None)
    });
    let is_bridged = legs[1..].iter().any(|leg| leg.2 == Completed);
    let bye_type = if is_bridged { ByeType::CallerHungUp } else { ByeType::CalleeNotAnswered };
    let ending = Ending { bye_type, by: EndedBy::Caller };
    let summary = Summary::MultiLeg { ending, hangup_reason: "remote_bye" };
    let first = world.attempt(rows[0].call_id.as_str()).await;
    let details = ConversationDetails::new(first, summary, records.collect());
    let details = ConversationDetails { is_masked, ..details };
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());
}

async fn try_set(world: &World, agent: &str, id: &str, action: &str, value: Value) -> StatusCode {
    let path = format!("/api/v1/agent-states/{agent}/actions");
    let body = json!({ "action": action, action: value, "conversationSid": id });
    world.request(Method::POST, &path, &basic(ACCOUNT, TOKEN), body).await.status
}

async fn set(world: &World, agent: &str, id: &str, action: &str, value: &str) {
    assert_eq!(try_set(world, agent, id, action, value.into()).await, StatusCode::OK, "{value}");
}

fn column(rows: &Value, name: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row[name].clone()).collect()
}

async fn leg_notes(world: &World, id: &str) -> Value {
    column(&world.get(&format!("/api/v1/cdrs/{id}")).await.body["cdrs"], "note")
}

#[tokio::test]
async fn a_note_is_bounded_belongs_to_its_agent_and_expires_with_its_call() {
    let world = open().await;
    store_call(&world, 1, false, &[CALLER, AGENT, (Supervisor, "2002", Completed)]).await;
    for (agent, action, value, status) in [
        ("2001", "note", json!("字".repeat(1_000)), 200),
        ("2001", "note", json!("😀".repeat(500)), 200),
        ("2001", "note", json!(" a\r\nb "), 200),
        ("2001", "note", json!("字".repeat(1_001)), 400),
        ("2001", "note", json!("😀".repeat(501)), 400),
        ("2001", "note", Value::Null, 400),
        ("2001", "disposition", json!("Unlisted"), 400),
        ("2002", "note", json!("only listened"), 409),
    ] {
        assert_eq!(try_set(&world, agent, "CV1", action, value.clone()).await, status, "{value}");
    }
    assert_eq!(leg_notes(&world, "CV1").await, json!([null, "a\nb", null]));
    set(&world, "2001", "CV1", "note", "").await;
    assert_eq!(leg_notes(&world, "CV1").await, json!([null, null, null]));

    let before = world.app.clock().now().plus_ms(-60_000);
    set(&world, "2001", "CV1", "note", "written late").await;
    let purge = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { retention::purge(tx, &AccountId::new(ACCOUNT), before, 10).await })
    });
    assert_eq!(purge.await.unwrap(), 1);
}

#[tokio::test]
async fn notes_of_answered_failed_and_missed_calls_are_found_and_exported_as_text() {
    let world = open().await;
    let missed = (Offered, "2001", TimeOut);
    store_call(&world, 1, false, &[CALLER, missed, AGENT, COLLEAGUE]).await;
    store_call(&world, 2, false, &[AGENT, (Customer, CUSTOMER, TimeOut)]).await;
    store_call(&world, 3, false, &[CALLER, missed, missed]).await;
    for (agent, id, disposition, note) in [
        ("2001", "CV1", "Retry", "Refund 50%"),
        ("2002", "CV1", "Solved", "refund 已退"),
        ("2001", "CV2", "Retry", "=1+1<b>"),
        ("2001", "CV3", "Solved", "away"),
    ] {
        set(&world, agent, id, "disposition", disposition).await;
        set(&world, agent, id, "note", note).await;
    }
    assert_eq!(leg_notes(&world, "CV1").await, json!(["refund 已退", "Refund 50%", null, null]));
    assert_eq!(leg_notes(&world, "CV3").await, json!(["away", null, null]));
    for (query, expected) in [
        ("disposition=Retry", json!(["CV2", "CV1"])),
        ("disposition=Solved&agent=2001", json!(["CV3"])),
        ("disposition=Retry&note=refund", json!(["CV1"])),
        ("note=REFUND", json!(["CV1"])),
        ("note=%E9%80%80&number=5678", json!(["CV1"])),
        ("note=%25", json!(["CV1"])),
        ("note=_", json!([])),
    ] {
        let found = world.get(&format!("/api/v1/cdrs?{query}")).await.body;
        assert_eq!(column(&found["cdrs"], "conversationSid"), expected, "{query}");
    }

    let export = async |mut order: Value| {
        order["conditions"] = json!({ "disposition": "Retry" });
        let owner = basic(ACCOUNT, TOKEN);
        let export = world.request(Method::POST, "/api/v1/cdr-exports", &owner, order).await.body;
        write_due(&world.app, &ExportLimits::default()).await.unwrap();
        world.get(&format!("/api/v1/cdr-exports/{}/file", export["id"].as_str().unwrap())).await
    };
    let csv = export(json!({ "format": "csv" })).await.text;
    assert!(csv.contains(",Retry,'=1+1<b>") && !csv.contains("away"), "{csv}");
    let order = json!({ "format": "xlsx", "language": "zh", "perConversation": true });
    let xml = export(order).await.workbook_xml();
    for text in ["通话备注", ">=1+1&lt;b&gt;</t>", "Sales 2001: Refund 50%\n2002: refund 已退"]
    {
        assert!(xml.contains(text) && !xml.contains("<f>"), "{text}: {xml}");
    }
}

#[tokio::test]
async fn a_number_in_the_note_of_a_masked_call_needs_the_scope() {
    let world = open().await;
    store_call(&world, 1, true, &[CALLER, AGENT]).await;
    set(&world, "2001", "CV1", "note", "call 13912345678").await;
    set(&world, "2001", "CV1", "note", "call 139****5678 today").await;
    let reader = basic(ACCOUNT, &world.create_key(&["calls:read"]).await.1);
    let read = async |path: &str| world.request(Method::GET, path, &reader, Value::Null).await;
    let history = "/api/v1/agent-states/2001/calls";
    for path in ["/api/v1/cdrs?note=today", "/api/v1/conversations/CV1/timeline", history] {
        let text = read(path).await.text;
        assert!(text.contains("139****5678 today") && !text.contains("13912345678"), "{text}");
        assert!(world.get(path).await.text.contains("13912345678 today"), "{path}");
    }
    assert_eq!(read("/api/v1/cdrs?note=1391").await.body["cdrs"], json!([]));
    assert!(world.get("/api/v1/cdrs?note=1391").await.text.contains("CV1"));
    let token = read(history).await.body["calls"][0]["userNumber"].clone();
    assert_eq!(
        read_number_token(&world.app, &AccountId::new(ACCOUNT), token.as_str().unwrap()),
        Some(("13912345678".to_owned(), true))
    );
}

#[tokio::test]
async fn only_a_change_sends_a_callback() {
    let world = open().await;
    store_call(&world, 1, false, &[CALLER, AGENT]).await;
    for (action, value) in [("note", "a"), ("note", "a"), ("disposition", "Solved"), ("note", "")] {
        set(&world, "2001", "CV1", action, value).await;
    }
    let listed = world.get("/api/v1/callback-deliveries").await.body;
    let url = "https://crm.example.com/notes";
    assert_eq!(column(&listed["deliveries"], "url"), json!([url, url, url]));
}

#[tokio::test]
async fn an_agents_history_has_each_of_their_calls_once() {
    let world = open().await;
    let (rang_out, withdrawn) = ((Offered, "2001", TimeOut), (Offered, "2001", Failed));
    let calls: [&[Leg]; 8] = [
        &[CALLER, rang_out, AGENT],
        &[CALLER, rang_out, rang_out, COLLEAGUE],
        &[CALLER, withdrawn, COLLEAGUE],
        &[CALLER, COLLEAGUE, (Supervisor, "2001", Completed)],
        &[(Customer, "", Completed), withdrawn],
        &[AGENT, (Customer, CUSTOMER, TimeOut)],
        &[AGENT, CALLER],
        &[COLLEAGUE, AGENT],
    ];
    for (legs, n) in calls.into_iter().zip(1..) {
        store_call(&world, n, false, legs).await;
    }
    let path = "/api/v1/agent-states/2001/calls";
    let first = world.get(&format!("{path}?limit=5")).await.body;
    let cursor = first["nextCursor"].as_str().unwrap();
    let second = world.get(&format!("{path}?limit=5&cursor={cursor}")).await.body;
    let fields = ["conversationSid", "direction", "isAnswered", "isMissed", "talkS", "userNumber"];
    let rows = [&first, &second].into_iter().flat_map(|page| page["calls"].as_array().unwrap());
    assert_eq!(
        rows.map(|call| json!(fields.map(|name| &call[name]))).collect::<Value>(),
        json!([
            ["CV8", "inbound", true, false, 29, "2002"],
            ["CV7", "outbound", true, false, 29, "13912345678"],
            ["CV6", "outbound", false, false, 0, "13912345678"],
            ["CV5", "inbound", false, true, 0, ""],
            ["CV2", "inbound", false, true, 0, "13912345678"],
            ["CV1", "inbound", true, false, 28, "13912345678"],
        ])
    );
    assert_eq!(second.get("nextCursor"), None);
    let missed = world.get(&format!("{path}?missed=true")).await.body;
    assert_eq!(column(&missed["calls"], "conversationSid"), json!(["CV5", "CV2"]));
}

#[tokio::test]
async fn a_customers_history_keeps_old_notes_and_links_no_hidden_numbers() {
    use VisibleNumbers::{All, None as Encrypted, Unmasked};
    let world = open().await;
    store_call(&world, 1, false, &[COLLEAGUE, CALLER]).await;
    set(&world, "2002", "CV1", "note", "home 13800100001").await;
    for n in 2..=13 {
        store_call(&world, n, n == 13, &[CALLER, AGENT]).await;
    }
    store_call(&world, 14, false, &[(Customer, "", Completed), AGENT]).await;
    store_call(&world, 15, false, &[(Customer, "+8613700005678", Completed), AGENT]).await;
    let (account, application) = (AccountId::new(ACCOUNT), ApplicationId::new("desk"));
    let agent = AgentRef { account, application, number: "2001".into() };
    for (numbers, number, is_masked, expected, shows_numbers) in [
        (Unmasked, "13912345678", false, "12 11 10 9 8 7 6 5 4 3 1", true),
        (Encrypted, "13912345678", false, "12 11 10 9 8 7 6 5 4 3 1", false),
        (Unmasked, "13912345678", true, "13", false),
        (All, "13912345678", true, "13 12 11 10 9 8 7 6 5 4 1", true),
        (All, "", false, "", false),
        (All, "2002", false, "", false),
    ] {
        let history = History { app: &world.app, agent: agent.clone(), numbers };
        let conversation = ConversationId::new("CV99");
        let customer = CallCustomer { conversation, number: number.to_owned(), is_masked };
        let found = history.calls_of(customer).await.unwrap();
        let ids: Vec<_> = found.calls.iter().map(|call| &call.conversation.as_str()[2..]).collect();
        assert_eq!(ids.join(" "), expected, "{numbers:?} {number} {is_masked}");
        for number in ["13912345678", "13800100001"] {
            assert_eq!(format!("{found:?}").contains(number), shows_numbers, "{found:?}");
        }
    }
}
