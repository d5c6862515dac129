//! Campaigns that dial customers into a queue.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use parking_lot::Mutex;
use yunling_domain::billing::{Money, Shortfall};
use yunling_domain::campaign::{NumberResult, Variables};
use yunling_domain::centre::PhoneType;
use yunling_domain::centre::acd::{Activity, AgentView, QueueView};
use yunling_domain::centre::operation::{Action, Refused};
use yunling_domain::conversation::centre::{LegInfo, LegRole};
use yunling_domain::conversation::{ByeType, EndedBy, Ending, Party, Summary};
use yunling_domain::policy::Rule;
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::{AccountId, CallId, ConversationId, Fault};
use yunling_store::WritePriority;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::attempts::{self, NewAttempt};
use yunling_store::campaigns::CampaignState;
use yunling_store::centre::queue_calls::QueueCall;
use yunling_store::requests::RequestState;

use super::prepare_call::{self, PreparedCall};
use super::tests::{definition, list_of, open_attempts, run_feed, start_campaign, view_of};
use super::{CampaignDefinition, create};
use crate::billing::{funds, pause};
use crate::conversations::finish::{ConversationDetails, LegRecord};
use crate::outbound::notices;
use crate::ports::{AgentRef, Centre, OperationFuture, PortFuture};
use crate::testing::fakes::{ACCOUNT, TENANT, World};
use crate::{callbacks, cdrs, conversations};

struct OneQueue(Mutex<QueueView>, Mutex<Vec<AgentView>>);

impl Centre for OneQueue {
    fn take_acd_ownership<'a>(
        &'a self,
        _: &'a AccountId,
    ) -> PortFuture<'a, Result<(), yunling_store::StoreError>> {
        Box::pin(async { Ok(()) })
    }

    fn audit(&self, _: AuditEntry) -> PortFuture<'_, ()> {
        Box::pin(async {})
    }

    fn accepts_calls(&self, _: &AccountId) -> bool {
        true
    }

    fn queues(&self, _: &AccountId) -> Vec<QueueView> {
        vec![self.0.lock().clone()]
    }
    fn operate<'a>(
        &'a self,
        _: &'a AgentRef,
        _: Option<&'a str>,
        _: Action,
    ) -> OperationFuture<'a> {
        unreachable!("campaigns only read queues")
    }
    fn agent(&self, _: &AccountId, _: &str) -> Option<AgentView> {
        None
    }
    fn customer(
        &self,
        _: &AgentRef,
        _: Option<&ConversationId>,
    ) -> Result<crate::ports::CallCustomer, Refused> {
        Err(Refused::NoCall)
    }

    fn recent_customer(
        &self,
        _: &AgentRef,
        _: Option<&ConversationId>,
    ) -> Result<crate::ports::CallCustomer, Refused> {
        Err(Refused::NoCall)
    }
    fn agents(&self, _: &AccountId) -> Vec<AgentView> {
        self.1.lock().clone()
    }
    fn add_queue_call(&self, _: &AccountId, _: QueueCall) {}
    fn cancel_queue_call(&self, _: &AccountId, _: &ConversationId) -> bool {
        false
    }
}

async fn open(free: usize, waiting: usize) -> (World, Arc<OneQueue>) {
    let world = World::open().await;
    let text = TENANT
        .replace("name: Demo", "name: Demo\n    queues: [{ name: sales }]")
        .replace("notice_url:", "cdr_url: \"http://127.0.0.1:9000/full\"\n        notice_url:");
    world.apply(&text).await.unwrap();
    let config = world.app.config();
    let queue =
        Arc::clone(&config.account(&AccountId::new(ACCOUNT)).unwrap().routing.queues["sales"]);
    let view = QueueView {
        queue,
        is_open: true,
        waiting,
        callers: Vec::new(),
        longest_wait_ms: 0,
        to_dial: 0,
        on_duty: free,
        free,
    };
    let centre = Arc::new(OneQueue(Mutex::new(view), Mutex::default()));
    world.app.set_centre(centre.clone());
    (world, centre)
}

fn sales() -> CampaignDefinition {
    CampaignDefinition {
        queue: Some("sales".into()),
        contents: Vec::new(),
        finishkey: None,
        ..definition()
    }
}

/// Stores the leg of an agent who has taken the customer's call.
async fn connect(world: &World, customer: &NewAttempt) -> NewAttempt {
    let info =
        LegInfo { role: LegRole::Handler, agent: Some("1001".into()), ..LegInfo::customer(false) };
    let agent = NewAttempt {
        call_id: CallId::new("CA-agent"),
        to_number: "+8613900000001".into(),
        info: Some(info),
        ..customer.clone()
    };
    let (row, lease) = (agent.clone(), (world.app.settings().node.0, customer.deadline_at));
    let written = world.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { attempts::insert_started(tx, &row, lease, None, None).await })
    });
    written.await.unwrap();
    agent
}

#[tokio::test]
async fn campaigns_share_the_spare_agents_of_an_open_queue() {
    let (world, centre) = open(3, 1).await;
    let first = start_campaign(&world, &sales(), &list_of(5)).await;
    centre.0.lock().is_open = false;
    assert_eq!(run_feed(&world).await.queued, 0);
    centre.0.lock().is_open = true;
    assert_eq!(run_feed(&world).await.queued, 2, "three free agents, one waiting caller");
    start_campaign(&world, &sales(), &list_of(5)).await;
    assert_eq!(
        run_feed(&world).await.queued,
        0,
        "the first campaign's calls use up the free agents"
    );

    connect(&world, &open_attempts(&world, &first).await[0].queued).await;
    centre.0.lock().free = 2;
    assert_eq!(run_feed(&world).await.queued, 0);
    centre.0.lock().waiting = 0;
    assert_eq!(run_feed(&world).await.queued, 1, "a connected customer does not count");
}

#[tokio::test]
async fn a_connected_call_counts_once_and_sends_its_result_and_cdr() {
    let (world, _) = open(1, 0).await;
    let with_result_url =
        CampaignDefinition { cdr_url: Some("https://example.com/results".into()), ..sales() };
    let id =
        start_campaign(&world, &with_result_url, "number,userdata\n13800000001,a\n13800000002,b\n")
            .await;
    assert_eq!(run_feed(&world).await.queued, 1);
    let attempt = open_attempts(&world, &id).await.remove(0);
    let (app, row) = (&world.app, attempt.queued.clone());
    let spec = serde_json::to_value(view_of(&world, &id).await.contents).unwrap();
    let expected = PreparedCall::Queue {
        queue: "sales".into(),
        greeting: Vec::new(),
        variables: Variables::new(),
        user_data: Some("a".into()),
    };
    assert_eq!(prepare_call::prepare_call(app, &row, spec).await.unwrap(), expected);

    let (agent, at) = (connect(&world, &row).await, row.created_at);
    let legs = [(&row, 0), (&agent, 1)].map(|(row, n)| LegRecord {
        attempts: 1,
        answered_at: Some(at),
        cause: CallCause::Completed,
        ..LegRecord::undialled(row, Party(n), at, Fault::None)
    });
    let ending = Ending { bye_type: ByeType::CallerHungUp, by: EndedBy::Caller };
    let summary = Summary::MultiLeg { ending, hangup_reason: "remote_bye" };
    let details = ConversationDetails::new(attempt, summary, legs.into());
    assert!(conversations::finish(app, &details, &[]).await.unwrap());

    assert!(open_attempts(&world, &id).await.is_empty(), "both legs have ended");
    assert_eq!(
        notices::get(app, &world.principal(), &id).await.unwrap().state,
        RequestState::Accepted
    );
    assert_eq!(run_feed(&world).await.queued, 1);
    let campaign = view_of(&world, &id).await.progress.campaign;
    assert_eq!((campaign.calls, campaign.count(NumberResult::Answered)), (1, 1));
    let record = cdrs::get(app, &world.principal(), "CA-agent").await.unwrap();
    assert_eq!((record.cdrs.len(), &*record.ended_by, &*record.user_data), (2, "caller", "a"));
    for (event_id, url) in
        [(row.call_id.as_str(), "/results"), (row.conversation_id.as_str(), "/full")]
    {
        let (sent, _) =
            callbacks::get(app, &world.principal(), &format!("msg_{event_id}")).await.unwrap();
        assert!(sent.event.url.ends_with(url) && sent.event.body.contains("\"a\""), "{sent:?}");
    }
}

#[tokio::test]
async fn an_unknown_queue_and_keys_are_refused() {
    let (world, _) = open(0, 0).await;
    for (invalid, field) in [
        (CampaignDefinition { queue: Some("nowhere".into()), ..sales() }, "queue"),
        (CampaignDefinition { finishkey: Some("1".into()), ..sales() }, "finishkey"),
    ] {
        let error = create::create_campaign(&world.app, &world.principal(), &invalid, None)
            .await
            .err()
            .unwrap();
        assert_eq!(error.field.as_deref(), Some(field));
    }
}

#[tokio::test]
async fn funds_are_kept_for_agents_on_outside_lines() {
    let (world, centre) = open(5, 0).await;
    let set_credit = async |yuan: u32| {
        let account = format!(
            "name: Demo\n    queues: [{{ name: sales }}]\n    \
             billing: {{ tariff: flat, credit_limit: {yuan} }}"
        );
        let tariffs = "\ntariffs: [{ name: flat, rates: [{ prefix: '*', price: 1 }] }]\n";
        world.apply(&(TENANT.replace("name: Demo", &account) + tariffs)).await.unwrap();
    };
    let agent = serde_json::json!({
        "number": "1001", "pstn_number": "13900000001", "reached_off_duty": true,
        "queues": { "sales": 1 },
    });
    centre.1.lock().push(AgentView {
        agent: Arc::new(serde_json::from_value(agent).unwrap()),
        sign_in: None,
        activity: Activity::SignedOff,
        since: world.app.clock().now(),
        phone: Some(PhoneType::Pstn),
        is_sip_registered: false,
        conversation: None,
        calls_today: 0,
        is_signing_out: false,
        wrap_up_extendable_s: 0,
    });
    set_credit(5).await;
    let id = start_campaign(&world, &sales(), &list_of(9)).await;
    assert_eq!(run_feed(&world).await.queued, 2, "each customer needs two yuan");
    assert_eq!(run_feed(&world).await.queued, 0);

    let (row, config) = (open_attempts(&world, &id).await.remove(0).queued, world.app.config());
    let numbers = funds::numbers_to_pay(
        &world.app,
        config.account(&row.account).unwrap(),
        &row.to_number,
        Some("sales"),
    );
    let shortfall = Shortfall { rule: Rule::Funds, needed: Money(2_000_000), is_temporary: false };
    pause::pause_unpaid(&world.app, &row, &numbers, shortfall).await;
    // The node that resumes the campaign may not know its agents.
    centre.1.lock().clear();
    for (yuan, state) in [(1, CampaignState::Paused), (2, CampaignState::Running)] {
        set_credit(yuan).await;
        run_feed(&world).await;
        assert_eq!(view_of(&world, &id).await.progress.campaign.state, state);
    }
}
