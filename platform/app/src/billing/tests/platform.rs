//! Starts, renews and ends conversations in a real database, as the runtime does.

use serde_json::json;
use yunling_domain::billing::Direction;
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Fault, Number, RequestId};
use yunling_store::attempts::{self, Attempt, DialPriority, Invite, NewAttempt};
use yunling_store::requests::{self, NewRequest};
use yunling_store::{RequestKind, Urgency, WritePriority};

use super::model::Terms;
use crate::billing::reserve::{FundsRequest, Renewal, reserve};
use crate::conversations::finish::{ConversationDetails, LegRecord};
use crate::testing::fakes::World;
use crate::{App, conversations};

const NODE: &str = "10000";

/// Creates `parent`, its sub-account `shared`, and its sub-account `own`, which pays for itself.
pub(super) async fn open(terms: &Terms) -> World {
    let rates = terms.rates.iter().enumerate().map(|(n, rate)| {
        json!({
            "prefix": format!("13{n}"), "price": rate.price.to_string(),
            "connection_fee": rate.fee.to_string(),
            "first_block_s": rate.first_block_s, "increment_s": rate.increment_s,
        })
    });
    let billing = json!({
        "tariff": "retail",
        "credit_limit": terms.credit.to_string(),
        "daily_limit": terms.daily.map(|limit| limit.to_string()),
        "monthly_limit": terms.monthly.map(|limit| limit.to_string()),
    });
    let documents = json!({
        "tariffs": [{ "name": "retail", "rates": rates.collect::<Vec<_>>() }],
        "accounts": [
            { "sid": "parent", "billing": billing },
            { "sid": "shared", "parent": "parent" },
            { "sid": "own", "parent": "parent", "billing": billing },
        ],
    });
    let world = World::empty().await;
    world.apply(&format!("{documents:#}")).await.unwrap();
    world
}

/// Dials a leg at each of the rates in one transaction. Returns each leg and whether it got funds.
pub(super) async fn dial(
    app: &App,
    account: &str,
    id: usize,
    rates: &[usize],
) -> Vec<(NewAttempt, bool)> {
    let (config, now) = (app.config(), app.clock().now());
    let account = config.account(&AccountId::new(account)).unwrap();
    let request = NewRequest {
        id: RequestId::new(format!("RQ{id}")),
        account: account.id.clone(),
        application: ApplicationId::new("app"),
        kind: RequestKind::ClickToCall,
        spec: json!({}),
        to_raw: String::new(),
        userdata: None,
        urls: json!({}),
        from_number: None,
        api_version: String::new(),
        created_at: now,
    };
    let leg = |(n, rate): (usize, &usize)| {
        let to = Number::parse_dialable(&format!("13{rate}00100001")).unwrap();
        let row = NewAttempt {
            call_id: CallId::new(format!("CA{id}-{n}")),
            conversation_id: ConversationId::new(format!("CV{id}")),
            request_id: request.id.clone(),
            account: account.id.clone(),
            application: request.application.clone(),
            priority: DialPriority::Interactive,
            to_number: to.stored(),
            to_as_entered: to.stored(),
            from_number: None,
            due_at: now,
            deadline_at: now,
            rule: None,
            created_at: now,
            info: None,
        };
        (row, FundsRequest::new(account, Direction::Outbound, &to, now).unwrap())
    };
    let legs: Vec<_> = rates.iter().enumerate().map(leg).collect();
    let dialled = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            requests::insert(tx, &request).await?;
            let wanted: Vec<_> = legs.iter().map(|(_, funds)| (Some(funds), now)).collect();
            let (shortfalls, mut dialled) = (reserve(tx, &wanted).await?, Vec::new());
            for ((row, funds), shortfall) in legs.into_iter().zip(shortfalls) {
                let invite = Invite {
                    node: NODE.parse().unwrap(),
                    trunk: "carrier".to_owned(),
                    try_no: 1,
                    from_number: String::new(),
                    rule: None,
                    at: now,
                    reservation: shortfall.is_none().then_some(funds.reservation),
                };
                attempts::insert_invited(tx, &row, &invite, now).await?;
                dialled.push((row, shortfall.is_none()));
            }
            Ok(dialled)
        })
    });
    dialled.await.unwrap()
}

pub(super) async fn renew(app: &App, leg: &NewAttempt, wanted_s: Option<u32>) {
    let renewal = Renewal {
        account: leg.account.clone(),
        call: leg.call_id.clone(),
        node: NODE.parse().unwrap(),
        wanted_s,
        limits: app.config().account(&leg.account).unwrap().billing.as_ref().unwrap().limits,
        now: app.clock().now(),
    };
    app.store().writer().merge(WritePriority::Live, Urgency::Now, renewal).await.unwrap();
}

async fn stored(app: &App, leg: &NewAttempt) -> Attempt {
    attempts::for_call(app.store().reader(), &leg.account, &leg.call_id).await.unwrap().unwrap()
}

/// Ends a conversation twice at once, as its node and a rescuing node might.
pub(super) async fn end(app: &App, legs: &[NewAttempt], talk_s: [Option<u32>; 3]) {
    let mut records = Vec::new();
    for ((leg, talk_s), party) in legs.iter().zip(talk_s).zip(0..) {
        records.push(LegRecord {
            answered_at: talk_s.map(|_| leg.created_at),
            ended_at: leg.created_at.plus_ms(i64::from(talk_s.unwrap_or(0)) * 1_000),
            reservation: stored(app, leg).await.reservation.map(|reservation| *reservation),
            ..LegRecord::undialled(leg, Party(party), leg.created_at, Fault::None)
        });
    }
    let ending = Ending { bye_type: ByeType::CallerHungUp, by: EndedBy::Caller };
    let summary = Summary::MultiLeg { ending, hangup_reason: "remote_bye" };
    let details = ConversationDetails::new(stored(app, &legs[0]).await, summary, records);
    let finish = || conversations::finish(app, &details, &[]);
    futures_util::future::try_join(finish(), finish()).await.unwrap();
}
