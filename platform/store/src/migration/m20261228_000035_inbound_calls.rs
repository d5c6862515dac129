use std::collections::HashMap;

use sea_orm::FromQueryResult;
use sea_orm_migration::prelude::*;
use serde_json::Value as Document;
use yunling_domain::centre::ScheduleState;
use yunling_domain::conversation::EndedBy;
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::records::inbound_outcome::{InboundEnd, InboundOutcome, classify};

use super::table::{NewTable, index};
use crate::db::backend::{self, values};
use crate::db::deflated;

/// Stores the outcome of each inbound call, and indexes numbers by their last four digits.
#[derive(DeriveMigrationName)]
pub(super) struct Migration;

const ID: u32 = 64;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = NewTable::named("inbound_call")
            .name("conversation_id", ID)
            .name("account", ID)
            .long("started_at")
            .long("ended_at")
            .name("customer", ID)
            .name("hotline", ID)
            .small("masked")
            .name("outcome", 32)
            .name_or_null("queue", ID)
            .name_or_null("agent", ID)
            .name_or_null("flow", ID)
            .name_or_null("step", ID)
            .long("wait_ms")
            .long("talk_s")
            .key(&["conversation_id"]);
        manager.create_table(table.statement()).await?;
        let connection = manager.get_connection();
        for column in ["to_number", "from_number"] {
            for sql in [
                format!("DROP INDEX call_account_{column}_started_at_call_id"),
                format!(
                    "CREATE INDEX call_account_{column}_tail ON \"call\" (account, \
                     substr('    ' || {column}, length({column}) + 1), started_at, call_id, {column})"
                ),
            ] {
                connection.execute_unprepared(&sql).await?;
            }
        }
        connection.execute_unprepared(CENTRE_INDEX).await?;
        connection.execute_unprepared(COPY_CALLS).await?;
        if manager.get_database_backend() == sea_orm::DbBackend::Postgres
            && connection
                .query_one_raw(statement(connection, ANY_CALL, Vec::new()))
                .await?
                .is_some()
        {
            // An expression has no statistics until then.
            connection.execute_unprepared("ANALYZE \"call\"").await?;
        }
        classify_calls(connection).await?;
        for columns in
            [["account", "started_at", "conversation_id"], ["account", "customer", "started_at"]]
        {
            manager.create_index(index("inbound_call", &columns)).await?;
        }
        Ok(())
    }
}

const ANY_CALL: &str = "SELECT 1 FROM \"call\" LIMIT 1";

const CENTRE_INDEX: &str = "CREATE INDEX call_account_centre_started_at_call_id \
    ON \"call\" (account, started_at, call_id) WHERE role IS NOT NULL";

const COPY_CALLS: &str = "INSERT INTO inbound_call (conversation_id, account, started_at, ended_at, \
    customer, hotline, masked, outcome, queue, agent, wait_ms, talk_s) \
    SELECT c.conversation_id, c.account, c.started_at, c.ended_at, c.from_number, c.to_number, \
    COALESCE((SELECT masked FROM click WHERE click.conversation_id = c.conversation_id), 0), \
    'failed', c.queue, \
    (SELECT h.agent FROM \"call\" AS h WHERE h.conversation_id = c.conversation_id \
     AND h.role = 'handler' AND h.agent IS NOT NULL ORDER BY h.leg LIMIT 1), 0, 0 \
    FROM \"call\" AS c WHERE c.kind = 'inbound' AND c.leg = 0";

const NEXT_CALLS: &str = "SELECT i.conversation_id, i.account, i.queue, i.ended_at, v.story, \
    t.ended_by, t.hangup_reason, t.bridged_at, t.recording_id, \
    (SELECT MIN(h.answered_at) FROM \"call\" AS h WHERE h.conversation_id = i.conversation_id \
     AND h.role = 'handler') AS handled_at \
    FROM inbound_call AS i LEFT JOIN talk AS t ON t.conversation_id = i.conversation_id \
    LEFT JOIN conversation AS v ON v.id = i.conversation_id \
    WHERE i.conversation_id > ? ORDER BY i.conversation_id LIMIT 500";

#[derive(Default, FromQueryResult)]
struct StoredCall {
    conversation_id: String,
    account: String,
    queue: Option<String>,
    ended_at: i64,
    story: Option<Vec<u8>>,
    ended_by: Option<String>,
    hangup_reason: Option<String>,
    bridged_at: Option<i64>,
    recording_id: Option<String>,
    handled_at: Option<i64>,
}

/// Flow documents by account, name and version.
type Flows = HashMap<(String, String, i64), Document>;

fn statement(
    connection: &impl ConnectionTrait,
    sql: &str,
    values: Vec<sea_orm::Value>,
) -> sea_orm::Statement {
    backend::statement(connection.get_database_backend(), sql, values)
}

async fn classify_calls(connection: &impl ConnectionTrait) -> Result<(), DbErr> {
    let (mut flows, sql) = (Flows::new(), "SELECT account, flow, version, doc FROM flow_version");
    for row in connection.query_all_raw(statement(connection, sql, Vec::new())).await? {
        let (account, flow, version, document): (String, String, i64, Document) =
            row.try_get_many_by_index()?;
        flows.insert((account, flow, version), document);
    }
    let mut after = String::new();
    loop {
        let next = statement(connection, NEXT_CALLS, values![after.as_str()]);
        let calls = StoredCall::find_by_statement(next).all(connection).await?;
        if calls.is_empty() {
            return Ok(());
        }
        for call in calls {
            let sql = "UPDATE inbound_call SET outcome = ?, flow = ?, step = ?, wait_ms = ?, \
                       talk_s = ? WHERE conversation_id = ?";
            connection.execute_raw(statement(connection, sql, classified(&call, &flows))).await?;
            after = call.conversation_id;
        }
    }
}

fn classified(call: &StoredCall, flows: &Flows) -> Vec<sea_orm::Value> {
    let is_by_caller = call.ended_by.as_deref() == Some("caller");
    let end = InboundEnd {
        reached_person: call.handled_at.is_some(),
        has_recording: call.recording_id.is_some(),
        queue: call.queue.as_deref(),
        by: if is_by_caller { EndedBy::Caller } else { EndedBy::Platform },
        hangup_reason: call.hangup_reason.as_deref().unwrap_or_default(),
    };
    let route = classify(&end, &events(call, flows));
    let answered_at =
        call.bridged_at.or(call.handled_at).filter(|_| route.outcome == InboundOutcome::Answered);
    let talk_s = answered_at.map_or(0, |at| call.ended_at / 1_000_000 - at / 1_000_000);
    let (flow, step) =
        route.last_step.map(|(flow, step)| (flow.to_string(), step.to_string())).unzip();
    let id = call.conversation_id.as_str();
    values![route.outcome.as_str(), flow, step, route.wait_ms, Ord::max(talk_s, 0), id]
}

/// Returns a call's events. Older logs lack a flow's decisions, which follow from the steps taken.
fn events(call: &StoredCall, flows: &Flows) -> Vec<EventBody> {
    // A damaged log must not stop the upgrade.
    let stored: Option<Vec<ConversationEvent>> =
        call.story.as_ref().and_then(|story| deflated::unpack("conversation", story).ok());
    let (mut events, mut previous) = (Vec::new(), &Document::Null);
    for ConversationEvent { mut body, .. } in stored.unwrap_or_default() {
        match &mut body {
            EventBody::MenuKey { is_valid: true, .. } => previous = &Document::Null,
            EventBody::FlowStep { flow, version, step, is_final } => {
                let step: &str = step;
                if let Some(open) = previous["hours"]["open"].as_str() {
                    let state =
                        if open == step { ScheduleState::Open } else { ScheduleState::Closed };
                    events.push(EventBody::HoursChecked { schedule: "".into(), state, day: None });
                } else if previous["menu"].is_object()
                    || previous["collect"]["next"].as_str().is_some_and(|next| next != step)
                {
                    events.push(EventBody::NoValidInput);
                }
                let document = flows.get(&(call.account.clone(), flow.to_string(), *version));
                let steps = &document.unwrap_or(&Document::Null)["steps"];
                previous = &steps[step];
                let last = previous["play"]["next"].as_str().unwrap_or(step);
                *is_final = steps[last].get("hang_up").is_some();
            }
            _ => {}
        }
        events.push(body);
    }
    events
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn older_logs_are_classified_by_the_steps_taken() {
        let flow = json!({ "steps": {
            "hours": { "hours": { "open": "menu", "closed": "bye" } },
            "menu": { "menu": { "keys": { "1": "address" }, "otherwise": "bye" } },
            "address": { "play": { "next": "bye" } },
            "bye": { "hang_up": {} },
        } });
        let flows = Flows::from([(("a".to_owned(), "f".to_owned(), 1), flow)]);
        let event = |step: &str| {
            let kind = if step == "1" { "menu_key" } else { "flow_step" };
            json!({
                "seq": 0, "at": 0, "kind": kind, "flow": "f", "version": 1, "step": step,
                "key": "1", "is_valid": true,
            })
        };
        for (steps, outcome) in [
            ("hours bye", "closed"),
            ("hours menu bye", "ivr_abandoned"),
            ("hours menu 1 address", "self_service"),
        ] {
            let events: Vec<_> = steps.split(' ').map(event).collect();
            let call = StoredCall {
                account: "a".to_owned(),
                story: deflated::pack("conversation", &events).ok(),
                ..StoredCall::default()
            };
            assert_eq!(classified(&call, &flows)[0], sea_orm::Value::from(outcome), "{steps}");
        }
    }
}
