//! A queue call on a busy node, where its writes wait for the writer's ticks.

use std::time::Instant;

use serde_json::{Value, json};
use yunling_domain::{AccountId, CallId, ConversationId, Micros};
use yunling_store::centre::{reports, visits};
use yunling_store::{Urgency, attempts};
use yunling_switch_contract::{
    Command, EventKind, EventSink as _, Incoming, IncomingId, LegId, Source, TerminationKind,
};

use super::rig::{self, ACCOUNT, APPLICATION, Rig, Script};

const HOTLINE: &str = "01080001001";
const AGENT: &str = "1001";

pub(super) fn add_hotline(tenant: &mut Value) {
    let account = &mut tenant["accounts"][0];
    account["applications"] = json!([{ "sid": APPLICATION, "record_agent_calls": false }]);
    account["queues"] = json!([{ "name": "support", "application": APPLICATION }]);
    account["inbound_numbers"] =
        json!([{ "number": HOTLINE, "application": APPLICATION, "to": { "queue": "support" } }]);
    account["agents"] = json!([{
        "number": AGENT, "phone": "pstn", "pstn_number": "13900100001",
        "reached_off_duty": true, "queues": { "support": 1 },
    }]);
}

pub(super) fn invite() -> Incoming {
    let EventKind::Answered { dialog, .. } = rig::answered() else { unreachable!() };
    Incoming {
        id: IncomingId(1),
        at: Instant::now(),
        source: Source::Trunks(vec!["carrier-a".into()]),
        request_user: HOTLINE.to_owned(),
        to_user: HOTLINE.to_owned(),
        from_user: "13800100001".to_owned(),
        asserted_user: None,
        remote_party_user: None,
        is_private: false,
        max_forwards: 70,
        dialog: *dialog,
    }
}

#[tokio::test]
async fn rows_precede_signalling_and_history_precedes_the_cdr() {
    let rig = Rig::start(Script::new(|command| match command {
        Command::Answer { .. } => vec![rig::answered()],
        Command::HangUp { .. } => vec![rig::ended(TerminationKind::LocalBye)],
        _ => Vec::new(),
    }))
    .await;
    rig.edit_config(add_hotline).await;
    let (account, logs) = (AccountId::new(ACCOUNT), rig.app.live_event_logs());
    let _other_calls: Vec<_> = (0..)
        .take_while(|_| logs.write_urgency() == Urgency::Now)
        .map(|n| logs.begin(&account, &ConversationId::new(format!("CV{n}"))))
        .collect();
    let reader = rig.app.store().reader();
    let call = |leg: &LegId| CallId::new(leg.as_str());
    let row = async |leg: &LegId| {
        attempts::for_call(reader, &account, &call(leg)).await.expect("a read").expect("a row")
    };

    assert!(rig.context().event_router.incoming(invite()));
    let caller = rig.script.wait_for("Accept", |all| Some(all.first()?.leg().clone())).await;
    assert!(row(&caller).await.dialog.is_some());

    rig.script.wait_for_dials(1).await;
    let agent = rig.script.dials()[0].leg.clone();
    assert!(row(&agent).await.invited_at.is_some());

    rig.script.emit(&agent, rig::answered());
    rig.until("the stored answer", async || row(&agent).await.answered_at).await;
    let bridged_by = rig.app.clock().now();
    let has_talked = async || (rig.app.clock().now().ms_since(bridged_by) > 1).then_some(());
    rig.until("some talk time", has_talked).await;
    rig.script.emit(&caller, rig::ended(TerminationKind::RemoteBye));
    let record = rig.wait_for_cdr(&call(&agent)).await;
    assert_eq!(record.role.as_deref(), Some("handler"));

    let totals = reports::own_totals(reader, &account, AGENT, Micros(0)).await.expect("a read");
    let talk_ms = |days| totals.talking_ms(record.ended_at.plus_days(days));
    assert_eq!((totals.calls, totals.missed), (1, 0));
    assert!(talk_ms(0) > 0, "the talking period is stored");
    assert_eq!(talk_ms(0), talk_ms(1), "and it has ended");
    let waiting = visits::waiting(reader, &account, &[&record.conversation_id]).await;
    assert!(waiting.expect("a read").is_empty());
}
