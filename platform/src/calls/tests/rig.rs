//! A store, an app and a dispatcher in a temporary directory, with a scripted engine.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::Notify;
use yunling_app::auth::Operator;
use yunling_app::outbound::notices;
use yunling_app::outbound::notices::submit::{NoticeRequest, RequestMetadata};
use yunling_app::provisioning::apply;
use yunling_app::testing::shared_fakes;
pub(super) use yunling_app::testing::shared_fakes::{ACCOUNT, APPID as APPLICATION};
use yunling_app::{App, AppParts};
use yunling_domain::{AccountId, CallId};
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::db::test_database;
use yunling_store::{PageRequest, attempts, deliveries};
use yunling_switch_contract::{
    Codec, Command, ConversationHandle, Dial, DialogState, Engine, Event, EventKind, EventSink,
    LegId, Media, MediaStats, Overloaded, Termination, TerminationKind, TrunkConfig, TrunkEvent,
    TrunkEventKind,
};

use crate::calls::context::CallContext;
use crate::calls::{Calls, EventRouter};
use crate::ports::{self, Wakers};

/// Long enough for a busy machine.
const TIMEOUT: Duration = Duration::from_secs(20);

/// The defaults are too high to affect a test.
pub(super) struct Limits {
    pub(super) max_calls: u32,
    pub(super) notices_wait_s: u32,
    pub(super) ring_ms: u32,
    pub(super) rescue_calls: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self { max_calls: 50, notices_wait_s: 30, ring_ms: 60_000, rescue_calls: false }
    }
}

type Reaction = dyn Fn(&Command) -> Vec<EventKind> + Send + Sync;

/// A fake engine that responds to each command with the events that a function returns.
pub(super) struct Script {
    reaction: Box<Reaction>,
    pub(super) commands: Mutex<Vec<Command>>,
    /// Every trunk list that the engine has received.
    trunk_lists: Mutex<Vec<Vec<TrunkConfig>>>,
    pub(super) peak_calls: AtomicUsize,
    live_legs: Mutex<std::collections::HashMap<LegId, ConversationHandle>>,
    sink: Mutex<Option<Arc<EventRouter>>>,
    commanded: Notify,
}

impl Script {
    pub(super) fn new(
        reaction: impl Fn(&Command) -> Vec<EventKind> + Send + Sync + 'static,
    ) -> Self {
        Self {
            reaction: Box::new(reaction),
            commands: Mutex::default(),
            trunk_lists: Mutex::default(),
            peak_calls: AtomicUsize::new(0),
            live_legs: Mutex::default(),
            sink: Mutex::default(),
            commanded: Notify::new(),
        }
    }

    pub(super) fn dials(&self) -> Vec<Dial> {
        let commands = self.commands.lock();
        let dials = commands.iter().filter_map(|command| match command {
            Command::Dial(dial) => Some((**dial).clone()),
            _ => None,
        });
        dials.collect()
    }

    /// Waits until the engine has received `count` trunk lists, and returns them.
    pub(super) async fn wait_for_trunk_lists(&self, count: usize) -> Vec<Vec<TrunkConfig>> {
        let reached = async {
            loop {
                let notified = self.commanded.notified();
                if self.trunk_lists.lock().len() >= count {
                    return self.trunk_lists.lock().clone();
                }
                notified.await;
            }
        };
        tokio::time::timeout(TIMEOUT, reached)
            .await
            .expect("the engine receives the trunk configuration")
    }

    pub(super) fn emit_trunk_event(&self, trunk: &str, kind: TrunkEventKind) {
        let sink = self.sink.lock().clone().expect("the rig has started");
        sink.trunk(TrunkEvent { trunk: trunk.into(), at: Instant::now(), kind });
    }

    /// Emits an event for a live leg.
    pub(super) fn emit(&self, leg: &LegId, kind: EventKind) {
        self.emit_earlier(leg, kind, Duration::ZERO);
    }

    pub(super) fn emit_earlier(&self, leg: &LegId, kind: EventKind, ago: Duration) {
        let owner = {
            let mut live_legs = self.live_legs.lock();
            let owner = live_legs.get(leg).copied();
            if matches!(kind, EventKind::Ended { .. }) {
                live_legs.remove(leg);
            }
            owner
        };
        let sink = self.sink.lock().clone().expect("the rig has started");
        let owner = owner.unwrap_or_else(|| panic!("{leg} is not up for {kind:?}"));
        sink.deliver(Event { owner, leg: leg.clone(), at: Instant::now() - ago, kind });
    }

    /// Emits an event for a leg that may have ended.
    pub(super) fn emit_for_owner(&self, owner: ConversationHandle, leg: &LegId, kind: EventKind) {
        let sink = self.sink.lock().clone().expect("the rig has started");
        sink.deliver(Event { owner, leg: leg.clone(), at: Instant::now(), kind });
    }

    /// Waits until `find` matches the commands received so far.
    pub(super) async fn wait_for<T>(
        &self,
        description: &str,
        find: impl Fn(&[Command]) -> Option<T>,
    ) -> T {
        let reached = async {
            loop {
                let commanded = self.commanded.notified();
                if let Some(found) = find(&self.commands.lock()) {
                    return found;
                }
                commanded.await;
            }
        };
        let found = tokio::time::timeout(TIMEOUT, reached).await;
        found.unwrap_or_else(|_| {
            panic!("missing command: {description} in {:?}", self.commands.lock())
        })
    }

    pub(super) async fn wait_for_dials(&self, count: usize) {
        let reached = async {
            loop {
                let commanded = self.commanded.notified();
                if self.dials().len() >= count {
                    return;
                }
                commanded.await;
            }
        };
        tokio::time::timeout(TIMEOUT, reached).await.expect("the calls are dialled");
    }
}

impl Engine for Script {
    fn set_trunks(&self, trunks: Vec<TrunkConfig>) {
        self.trunk_lists.lock().push(trunks);
        self.commanded.notify_waiters();
    }

    fn send(&self, command: Command) -> Result<(), Overloaded> {
        let leg = command.leg().clone();
        let owner = {
            let mut live_legs = self.live_legs.lock();
            match &command {
                Command::Dial(dial) => {
                    live_legs.insert(leg.clone(), dial.owner);
                    self.peak_calls.fetch_max(live_legs.len(), Ordering::Relaxed);
                }
                Command::Accept(accept) => _ = live_legs.insert(leg.clone(), accept.owner),
                Command::Resume(resume) => _ = live_legs.insert(leg.clone(), resume.owner),
                Command::EndOrphan { owner, .. } => {
                    live_legs.insert(leg.clone(), *owner);
                }
                _ => {}
            }
            live_legs.get(&leg).copied()
        };
        self.commands.lock().push(command.clone());
        self.commanded.notify_waiters();
        let events = (self.reaction)(&command);
        let sink = self.sink.lock().clone();
        if let (Some(owner), Some(sink)) = (owner, sink) {
            for kind in events {
                if matches!(kind, EventKind::Ended { .. }) {
                    self.live_legs.lock().remove(&leg);
                }
                sink.deliver(Event { owner, leg: leg.clone(), at: Instant::now(), kind });
            }
        }
        Ok(())
    }
}

/// Creates a directory for one rig, or for several in succession.
pub(super) fn temp_dir() -> Arc<tempfile::TempDir> {
    Arc::new(tempfile::tempdir().expect("a temporary folder"))
}

/// A node's `calls` role with a scripted engine.
pub(super) struct Rig {
    pub(super) script: Arc<Script>,
    pub(super) app: App,
    _dir: Arc<tempfile::TempDir>,
    calls: Calls,
}

impl Rig {
    pub(super) async fn start(script: Script) -> Self {
        Self::start_with(script, Limits::default()).await
    }

    pub(super) async fn start_with(script: Script, limits: Limits) -> Self {
        Self::open(script, temp_dir(), &limits).await
    }

    /// Starts a rig on the existing contents of `dir`.
    pub(super) async fn open(script: Script, dir: Arc<tempfile::TempDir>, limits: &Limits) -> Self {
        let (app, wakers) = app(&dir, limits).await;
        yunling_workers::prepare(&app).await.expect("job tables");
        let router = Arc::new(EventRouter::default());
        let script = Arc::new(script);
        *script.sink.lock() = Some(Arc::clone(&router));
        let node = app.settings().node.0;
        let engine: Arc<dyn Engine> = Arc::clone(&script) as _;
        let calls =
            Calls::start(app.clone(), engine, router, node, Arc::clone(&wakers.dispatcher), None);
        Self { script, app, _dir: dir, calls }
    }

    pub(super) fn context(&self) -> &Arc<CallContext> {
        &self.calls.context
    }

    /// Applies the default tenant configuration with `from` replaced by `to`.
    pub(super) async fn change_config(&self, from: &str, to: &str) {
        let text = tenant(&Limits::default()).to_string();
        assert!(text.contains(from), "{from} is not in {text}");
        apply_text(&self.app, &text.replace(from, to)).await;
    }

    /// Applies an edited copy of the default tenant configuration.
    pub(super) async fn edit_config(&self, edit: impl FnOnce(&mut Value)) {
        let mut tenant = tenant(&Limits::default());
        edit(&mut tenant);
        apply_text(&self.app, &tenant.to_string()).await;
    }

    /// Restores the default tenant configuration and prunes any additions.
    pub(super) async fn reset_config(&self) {
        let mut text = tenant(&Limits::default());
        text["set"] = "tenant.yaml".into();
        let text = text.to_string();
        apply_with(&self.app, &text, apply::PlanOptions { force: true, prune: true }).await;
    }

    pub(super) async fn submit(&self, to: &str) -> CallId {
        self.submit_as(ACCOUNT, APPLICATION, to).await
    }

    /// Submits a notice as the given account and application.
    pub(super) async fn submit_as(&self, account: &str, application: &str, to: &str) -> CallId {
        let body = json!({
            "appid": application,
            "to": to,
            "contents": [{ "type": "digits", "content": "12" }],
            "times": 1,
        });
        self.submit_body(account, &body).await
    }

    pub(super) async fn submit_body(&self, account: &str, body: &Value) -> CallId {
        let request = NoticeRequest::from_body(body.to_string().as_bytes()).expect("an object");
        let principal = Operator::authenticated("test").in_account(AccountId::new(account));
        notices::submit(&self.app, &principal, &request, RequestMetadata::default())
            .await
            .expect("the notice is accepted")
            .call_id
    }

    pub(super) async fn wait_for_cdr(&self, call: &CallId) -> Cdr {
        let account = AccountId::new(ACCOUNT);
        self.until("a call's record", async || {
            calls::get(self.app.store().reader(), &account, call).await.expect("a read")
        })
        .await
    }

    pub(super) async fn wait_for_ringing(&self, call: &CallId) {
        let account = AccountId::new(ACCOUNT);
        self.until("a leg stored as ringing", async || {
            let row = attempts::for_call(self.app.store().reader(), &account, call).await;
            row.expect("a read").and_then(|row| row.ring_at)
        })
        .await;
    }

    /// Returns the bodies of all queued callbacks.
    pub(super) async fn callbacks(&self) -> Vec<Value> {
        let (account, filter) = (AccountId::new(ACCOUNT), deliveries::DeliveryFilter::default());
        let page = PageRequest { after: None, limit: 100 };
        let page = deliveries::list(self.app.store().reader(), &account, &filter, &page).await;
        let rows = page.expect("a read").rows;
        rows.iter().map(|row| serde_json::from_str(&row.event.body).expect("JSON")).collect()
    }

    pub(super) async fn until<T>(
        &self,
        description: &str,
        mut poll: impl AsyncFnMut() -> Option<T>,
    ) -> T {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            if let Some(found) = poll().await {
                return found;
            }
            assert!(Instant::now() < deadline, "timed out waiting for: {description}");
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

/// Returns the URL of the directory's database, so that a second rig finds the first one's data.
async fn database_url(dir: &Path) -> String {
    let url_file = dir.join("database-address");
    if let Ok(url) = std::fs::read_to_string(&url_file) {
        return url;
    }
    let fresh = test_database::migrated(dir).await;
    std::fs::write(&url_file, &fresh).expect("the test folder is writable");
    fresh
}

async fn app(dir: &tempfile::TempDir, limits: &Limits) -> (App, Wakers) {
    let Limits { notices_wait_s, ring_ms, .. } = limits;
    let extra = format!(
        "calls: {{ queue_max_wait: {{ notices_s: {notices_wait_s} }}, ring_ms: {ring_ms} }}\n\
         speech: {{ lead_in_ms: 0, lead_out_ms: 0 }}\n"
    );
    let settings = shared_fakes::settings(dir.path(), &database_url(dir.path()).await, &extra);
    let wakers = Wakers::default();
    let parts = AppParts { wake: Arc::new(wakers.clone()), ..ports::test_parts(settings).await };
    let app = App::assemble(parts).await.expect("an app");
    apply_text(&app, &tenant(limits).to_string()).await;
    (app, wakers)
}

fn tenant(limits: &Limits) -> Value {
    let trunk = |name: &str| {
        json!({
            "name": name, "uri": "sip:127.0.0.1:5070", "max_calls": limits.max_calls,
            "rescue_calls": limits.rescue_calls,
        })
    };
    json!({
        "trunks": [trunk("carrier-a"), trunk("carrier-b")],
        "accounts": [{
            "sid": ACCOUNT,
            "token": shared_fakes::TOKEN,
            "caller_ids": [{ "number": "01080001001", "trunks": ["carrier-a", "carrier-b"] }],
            "applications": [{
                "sid": APPLICATION,
                "notice_url": "http://127.0.0.1:9/cdr",
                "cdr_url": "http://127.0.0.1:9/talk-cdr",
                "status_url": "http://127.0.0.1:9/talk-status",
            }],
        }],
    })
}

async fn apply_text(app: &App, text: &str) {
    apply_with(app, text, apply::PlanOptions { force: true, prune: false }).await;
}

async fn apply_with(app: &App, text: &str, options: apply::PlanOptions) {
    shared_fakes::apply_text(app, &app.settings().data_dir.join("tenant.yaml"), text, options)
        .await;
}

pub(super) fn termination(kind: TerminationKind) -> Termination {
    Termination::new(kind)
}

pub(super) fn ended(kind: TerminationKind) -> EventKind {
    EventKind::Ended { termination: termination(kind), stats: MediaStats::default() }
}

pub(super) fn rejected(code: u16) -> EventKind {
    let termination =
        Termination { sip_code: Some(code), ..Termination::new(TerminationKind::Rejected) };
    EventKind::Ended { termination, stats: MediaStats::default() }
}

pub(super) fn answered() -> EventKind {
    EventKind::Answered {
        dialog: Box::new(DialogState {
            call_id: "call".to_owned(),
            local_tag: "ours".to_owned(),
            remote_tag: "theirs".to_owned(),
            local_uri: "sip:01080001001@127.0.0.1".to_owned(),
            remote_uri: "sip:13800100001@127.0.0.1".to_owned(),
            remote_target: "sip:127.0.0.1:5070".to_owned(),
            routes: Vec::new(),
            local_cseq: 1,
            origin: None,
            session: None,
        }),
        media: Media { codec: Codec::Pcma, ptime_ms: 20, telephone_event: true },
    }
}
