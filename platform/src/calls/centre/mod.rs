//! The live contact centre. It holds each account's ACD and agent event streams, and starts
//! new calls.
//!
//! An account's state is behind one lock, which is never held across I/O. Changes are stored in
//! order by the journal.

mod acd_ownership;
mod feature_codes;
mod gauges;
mod hold_timer;
mod inbound;
pub(super) mod journal;
mod lamps;
pub(super) mod loops;
mod notes;
mod operations;
mod outbound;
mod phones;
mod queue_status;
mod recent;
mod recent_calls;
pub(crate) mod records;
mod revocation;
mod sip_routing;
mod start;
pub(crate) mod stream;
mod suspension;

use std::collections::HashMap;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use yunling_app::config::snapshot::Account;
use yunling_app::ports::AgentRef;
use yunling_app::{App, AppError};
use yunling_domain::centre::acd::{Acd, Activity};
use yunling_domain::centre::{Name, acd};
use yunling_domain::conversation::centre::Message;
use yunling_domain::{AccountId, ConversationId, Micros, error_code};
use yunling_store::StoreError;
use yunling_store::centre::{agents as stored, queue_calls};
use yunling_switch_contract::Incoming;

use self::journal::Entry;
use self::stream::Stream;
pub(crate) use self::suspension::OfferSuspension;
use crate::calls::context::CallContext;
use crate::cluster::Cluster;

const TICK: Duration = Duration::from_millis(100);
/// Replaces [`TICK`] on a node that has no contact centre.
const IDLE_TICK: Duration = Duration::from_secs(1);
const MAX_PENDING_INVITES: usize = 1_024;
const START_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct ContactCentres {
    pub(crate) app: App,
    accounts: Mutex<HashMap<AccountId, Arc<Mutex<AccountState>>>>,
    /// Set once the stored state is loaded and the previous run's interrupted calls are found.
    context: OnceLock<Weak<CallContext>>,
    started: CancellationToken,
    invites: mpsc::Sender<Box<Incoming>>,
    pending_invites: Mutex<Option<mpsc::Receiver<Box<Incoming>>>>,
    pub(super) journal: journal::Journal,
    http_client: OnceLock<yunling_workers::WebhookClient>,
    cluster: Arc<OnceLock<Arc<Cluster>>>,
    /// Held while an account moves to or from this node.
    handover_lock: tokio::sync::Mutex<()>,
    forwarded: sip_routing::ForwardedCalls,
    pub(super) ringing_forwards: loops::Forwards,
}

impl std::fmt::Debug for ContactCentres {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ContactCentres")
    }
}

#[derive(Default)]
struct AccountState {
    routing: Arc<yunling_domain::centre::Routing>,
    acd: Acd,
    queue_snapshot: queue_status::QueueSnapshot,
    streams: HashMap<Name, Stream>,
    /// Queue calls, by the conversation ID of their next or current attempt.
    outbound: HashMap<ConversationId, outbound::PendingQueueCall>,
    ownership: acd_ownership::AcdOwnership,
    suspensions: suspension::Suspensions,
}

/// Whether an account has agents or queues, and so ACD state. Any node can run the flows of other
/// accounts.
fn has_contact_centre(account: &Account) -> bool {
    !account.routing.agents.is_empty() || !account.routing.queues.is_empty()
}

impl ContactCentres {
    pub(super) fn new(app: &App) -> Arc<Self> {
        let (invites, pending) = mpsc::channel(MAX_PENDING_INVITES);
        let cluster = Arc::default();
        let centres = Arc::new(Self {
            app: app.clone(),
            accounts: Mutex::default(),
            context: OnceLock::new(),
            started: CancellationToken::new(),
            invites,
            pending_invites: Mutex::new(Some(pending)),
            journal: journal::Journal::start(app.clone(), Arc::clone(&cluster)),
            http_client: OnceLock::new(),
            cluster,
            handover_lock: tokio::sync::Mutex::default(),
            forwarded: sip_routing::ForwardedCalls::default(),
            ringing_forwards: loops::Forwards::default(),
        });
        if centres.is_enabled() {
            app.set_centre(Arc::clone(&centres) as _);
        }
        centres
    }

    /// Loads agents' sign-ins, registrations and call-backs.
    pub(super) async fn restore(&self, context: &Arc<CallContext>) -> Result<(), StoreError> {
        if !self.is_enabled() {
            return Ok(());
        }
        for account in self.centre_accounts() {
            match self.cluster() {
                Some(cluster) => self.sync_acd_owner(context, cluster, &account.id).await?,
                None => self.load(context, &account.id, |_| true).await?,
            }
        }
        let _ = self.context.set(Arc::downgrade(context));
        self.started.cancel();
        Ok(())
    }

    /// Loads an account's pending outbound calls, and the stored state of the agents that
    /// `is_wanted` selects.
    async fn load(
        &self,
        context: &CallContext,
        account: &AccountId,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<(), StoreError> {
        let (reader, config) = (self.app.store().reader(), self.app.config());
        let Some(zone) = config.account(account).map(|account| account.zone) else {
            return Ok(());
        };
        let today = self.app.clock().now().day_start(zone);
        let agents = stored::current(reader, account, today).await?;
        let calls = queue_calls::all(reader, account).await?;
        self.with_state(account, |state, now| {
            for agent in state.routing.agents.keys().filter(|agent| is_wanted(agent)) {
                state.acd.restore(agent, None, 0);
            }
            for (agent, sign_in, calls) in agents.into_iter().filter(|row| is_wanted(&row.0)) {
                state.acd.restore(&agent, sign_in, calls);
                if state.acd.agent(&agent).is_none_or(|view| view.activity == Activity::SignedOff) {
                    let entry = Entry::Period(agent.into(), Activity::SignedOff, None, now);
                    self.journal.add(account, entry);
                }
            }
            let queued_ids = state.outbound_ids();
            for call in calls.into_iter().filter(|call| !queued_ids.contains(&call.id)) {
                self.queue_outbound(account, state, call, None);
            }
        });
        phones::restore(context, account, is_wanted).await
    }

    fn centre_accounts(&self) -> Vec<Arc<Account>> {
        self.app
            .config()
            .accounts()
            .filter(|account| has_contact_centre(account))
            .cloned()
            .collect()
    }

    /// Joins a cluster. Call it before the engine starts.
    pub(crate) fn join_cluster(&self, cluster: Arc<Cluster>) {
        let _ = self.cluster.set(cluster);
    }

    pub(super) fn cluster(&self) -> Option<&Arc<Cluster>> {
        self.cluster.get()
    }

    /// Accepts inbound calls and runs the ACD's timers.
    pub(super) async fn run(context: Arc<CallContext>) {
        let centres = &context.centres;
        let Some(mut invites) = centres.pending_invites.lock().take() else { return };
        centres.started.cancelled().await;
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut changes = centres.app.watch_config();
        let serve = async {
            loop {
                tokio::select! {
                                    Some(incoming) = invites.recv() => inbound::receive(&context, *incoming),
                                    Ok(()) = changes.changed() => {
                                        for account in centres.centre_accounts() {
                                            centres.state(&account.id);
                                        }
                                        tick.reset_immediately();
                                    }
                                    _ = tick.tick() => {
                                        let accounts = centres.account_ids();
                                        if accounts.is_empty() {
                                            tick.reset_after(IDLE_TICK);
                                        }
                                        for account in accounts {
                                            centres.with_state(&account, |state, now| {
                                                outbound::watch_funds(&context, &account, state);
                centres.expire_outbound(&account, state, now)
                                            });
                                        }
                                    }
                                }
            }
        };
        tokio::join!(
            serve,
            centres.watch_acd_owners(&context),
            centres.watch_credentials(&context),
            centres.export_gauges()
        );
    }

    pub(super) fn queue_incoming(&self, call: Incoming) -> bool {
        self.is_enabled() && self.invites.try_send(Box::new(call)).is_ok()
    }

    /// Whether this node may run contact centres.
    pub(crate) fn is_enabled(&self) -> bool {
        self.app.settings().calls.contact_centre
    }

    fn context(&self) -> Option<Arc<CallContext>> {
        self.context.get()?.upgrade()
    }

    /// Waits briefly for this node to finish starting.
    async fn wait_for_start(&self) -> Result<(), AppError> {
        tokio::time::timeout(START_TIMEOUT, self.started.cancelled())
            .await
            .map_err(|_| AppError::new(error_code::OVERLOADED))
    }

    pub(crate) async fn ready(&self) -> Result<Arc<CallContext>, AppError> {
        self.wait_for_start().await?;
        self.context().ok_or_else(|| AppError::new(error_code::SHUTTING_DOWN))
    }

    /// Installs contact centres that have agents and queues but cannot place calls.
    #[cfg(test)]
    pub(crate) fn without_calls(app: &App) {
        Self::new(app).started.cancel();
    }

    pub(crate) fn http_client(&self) -> &yunling_workers::WebhookClient {
        self.http_client.get_or_init(|| yunling_workers::WebhookClient::new(&self.app))
    }

    /// Returns the accounts that have state on this node.
    fn account_ids(&self) -> Vec<AccountId> {
        self.accounts.lock().keys().cloned().collect()
    }

    fn state(&self, account: &AccountId) -> Arc<Mutex<AccountState>> {
        Arc::clone(self.accounts.lock().entry(account.clone()).or_default())
    }

    /// Changes an account's state, then routes calls and performs the ACD's effects.
    fn with_state<T>(
        &self,
        account: &AccountId,
        f: impl FnOnce(&mut AccountState, Micros) -> T,
    ) -> T {
        let state = self.state(account);
        let state = &mut *state.lock();
        let now = self.app.clock().now();
        state.configure(
            self.app
                .config()
                .account(account)
                .map(|account| Arc::clone(&account.routing))
                .unwrap_or_default(),
            now,
        );
        let has_database = self.app.store().writer().is_available();
        state.acd.suspend_offers(state.suspensions.update(has_database, now) || !self.may_offer());
        let result = f(state, now);
        let Some(context) = self.context().filter(|_| !self.is_in_doubt()) else { return result };
        for effect in state.acd.evaluate(now) {
            match effect {
                acd::Effect::Status(agent, _) | acd::Effect::AgentChanged { agent, .. }
                    if !self.serves(state, &agent) => {}
                acd::Effect::Notify(id, notice) => {
                    context.conversations.notify(account, &id, Message::Acd(notice))
                }
                acd::Effect::Dial(id) => outbound::dial(&context, account, state, id),
                acd::Effect::CallBackServed(id) => self.drop_call_back(account, state, &id),
                acd::Effect::Status(number, event) => {
                    let agent = AgentRef {
                        account: account.clone(),
                        application: event.sign_in.application.clone(),
                        number,
                    };
                    self.stream(state, &agent.number).publish_status(self, &agent, &event);
                }
                acd::Effect::AgentChanged { agent, activity, sign_in } => {
                    self.journal.add(account, Entry::Period(agent, activity, sign_in, now))
                }
                acd::Effect::WrappedUp {
                    agent,
                    conversation,
                    queue_visit: visit,
                    duration_ms: ms,
                } => self.journal.add(account, Entry::WrapUp(agent, conversation, visit, ms)),
            }
        }
        result
    }

    fn stream<'a>(&self, state: &'a mut AccountState, agent: &Name) -> &'a mut Stream {
        state.streams.entry(Arc::clone(agent)).or_insert_with(|| Stream::new(&self.app))
    }

    /// Runs `f` on an agent's stream without running the ACD.
    pub(crate) fn with_agent_stream<T>(
        &self,
        agent: &AgentRef,
        f: impl FnOnce(&mut Stream) -> T,
    ) -> T {
        f(self.stream(&mut self.state(&agent.account).lock(), &agent.number))
    }

    /// Passes a conversation's request to the ACD.
    pub(super) fn send_acd_request(
        &self,
        account: &AccountId,
        id: &ConversationId,
        request: acd::AcdRequest,
    ) -> Option<acd::AcdEvent> {
        if !self.is_enabled() {
            return None;
        }
        self.with_state(account, |state, now| {
            self.track_outbound(account, state, id, &request);
            state.acd.request(id, request, now)
        })
    }
}
