use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use arc_swap::ArcSwap;
use tokio::sync::watch;
use yunling_assets::PromptPacks;
use yunling_domain::error_code::SHUTTING_DOWN;
use yunling_store::{Store, StoreError};

use crate::accounts::sign_in::SignInContext;
use crate::callbacks::Handoff;
use crate::cdrs::exports::ExportContext;
use crate::compliance::caller_id_pools::Rotation;
use crate::config::settings::Settings;
use crate::config::snapshot;
use crate::config::snapshot::{ConfigSnapshot, MediaCache};
use crate::conversations::event_streams::EventStreams;
use crate::conversations::live::LiveEventLogs;
use crate::conversations::sip_trace::SipTraces;
use crate::jobs::{LiveWorkPoll, RunningJobs};
use crate::mail::MailOutbox;
use crate::media::announcements::Announcements;
use crate::media::import::ImportLimiter;
use crate::media::speech::Synthesis;
use crate::outbound::batches::submit::BatchCapacity;
use crate::ports::{
    Centre, Clock, Conversations, Events, Ids, Mailer, Nodes, ObjectStorage, Random, Wake,
};
use crate::recordings::RecordingContext;
use crate::requests::cache::RequestCache;
use crate::requests::capacity::QueueCapacity;
use crate::requests::direct_claims::DirectClaims;
use crate::secrets::Keyring;
use crate::system::request_log::RequestLog;
use crate::trunks::Trunks;
use crate::{AppError, secrets};

/// The `Retry-After` of a draining node: roughly when it will be back.
const DRAIN_RETRY_S: u32 = 5;

/// The dependencies of an [`App`].
pub struct AppParts {
    pub store: Store,
    /// The prompt packs of all languages.
    pub packs: PromptPacks,
    pub settings: Settings,
    pub keyring: Keyring,
    pub clock: Arc<dyn Clock>,
    pub ids: Arc<dyn Ids>,
    pub random: Arc<dyn Random>,
    /// Wakes the dispatcher and callback delivery when rows become due.
    pub wake: Arc<dyn Wake>,
    /// Publishes the events of live conversations.
    pub events: Arc<dyn Events>,
}

/// An error from [`App::assemble`].
#[derive(Debug, thiserror::Error)]
pub enum AssembleError {
    /// The configuration cannot be read from the database.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The keyring is not the one that hashed the database's tokens and sealed its secrets. This is
    /// an operator error.
    #[error(
        "{file} does not match this database, whose tokens and secrets use the key {expected}: restore the file from a backup",
        file = .file.display()
    )]
    KeyMismatch {
        /// The key file in use.
        file: PathBuf,
        /// The name of the newest key that the database knows.
        expected: String,
    },
}

/// The shared state of all use cases. Cheap to clone.
#[derive(Clone)]
pub struct App(Arc<Inner>);

struct Inner {
    parts: AppParts,
    config: ArcSwap<ConfigSnapshot>,
    /// Serialises snapshot rebuilds, so that an older snapshot never replaces a newer one.
    rebuilding: tokio::sync::Mutex<()>,
    /// When the last successful [`App::refresh`] began.
    refreshed_at: tokio::sync::Mutex<Instant>,
    media: MediaCache,
    synthesis: Synthesis,
    announcements: Announcements,
    import_limiter: ImportLimiter,
    batch_capacity: BatchCapacity,
    rotation: Rotation,
    queue_capacity: QueueCapacity,
    request_cache: RequestCache,
    direct_claims: DirectClaims,
    trunks: Trunks,
    /// Publishes the current configuration version.
    config_version: watch::Sender<i64>,
    sip_traces: Arc<SipTraces>,
    conversations: OnceLock<Arc<dyn Conversations>>,
    centre: OnceLock<Arc<dyn Centre>>,
    nodes: OnceLock<Arc<dyn Nodes>>,
    recordings: RecordingContext,
    exports: ExportContext,
    jobs: RunningJobs,
    live_work: LiveWorkPoll,
    handoff: Handoff,
    event_streams: EventStreams,
    live_event_logs: LiveEventLogs,
    request_log: RequestLog,
    sign_in_context: SignInContext,
    mail: MailOutbox,
    draining: AtomicBool,
}

impl App {
    /// Creates the app, checks that the keyring matches the database's secrets, and loads the
    /// directory.
    ///
    /// # Errors
    /// [`AssembleError`].
    pub async fn assemble(parts: AppParts) -> Result<Self, AssembleError> {
        let key_status = secrets::check_key(&parts.store, &parts.keyring).await?;
        if let secrets::key_check::KeyCheck::Mismatch { expected } = key_status {
            return Err(AssembleError::KeyMismatch {
                file: parts.settings.data_dir.join(Keyring::FILE_NAME),
                expected,
            });
        }
        let sip_traces = Arc::new(SipTraces::new(parts.settings.sip_trace.clone()));
        let media = MediaCache::new(parts.settings.speech.media_cache_mib);
        let synthesis = Synthesis::new(&parts.settings.speech);
        let app = Self(Arc::new(Inner {
            announcements: Announcements::new(parts.settings.announcements.capture),
            parts,
            synthesis,
            config: ArcSwap::from_pointee(ConfigSnapshot::empty()),
            rebuilding: tokio::sync::Mutex::new(()),
            refreshed_at: tokio::sync::Mutex::new(Instant::now()),
            media,
            import_limiter: ImportLimiter::default(),
            batch_capacity: BatchCapacity::default(),
            rotation: Rotation::default(),
            queue_capacity: QueueCapacity::default(),
            request_cache: RequestCache::default(),
            direct_claims: DirectClaims::default(),
            trunks: Trunks::default(),
            config_version: watch::Sender::new(-1),
            sip_traces,
            conversations: OnceLock::new(),
            centre: OnceLock::new(),
            nodes: OnceLock::new(),
            recordings: RecordingContext::default(),
            exports: ExportContext::default(),
            jobs: RunningJobs::default(),
            live_work: LiveWorkPoll::default(),
            handoff: Handoff::default(),
            event_streams: EventStreams::default(),
            live_event_logs: LiveEventLogs::default(),
            request_log: RequestLog::default(),
            sign_in_context: SignInContext::default(),
            mail: MailOutbox::default(),
            draining: AtomicBool::new(false),
        }));
        app.reload().await?;
        crate::provisioning::apply::warn_of_inconsistencies(&app).await?;
        Ok(app)
    }

    /// Checks that this node accepts call requests. A draining node stores them for another node.
    ///
    /// # Errors
    /// `SHUTTING_DOWN`, with the time after which the node is likely to be back.
    pub(crate) fn ensure_accepting_requests(&self) -> Result<(), AppError> {
        if self.is_draining()
            && self.nodes().and_then(|nodes| nodes.available_call_node()).is_none()
        {
            return Err(AppError::new(SHUTTING_DOWN).retry_after(DRAIN_RETRY_S));
        }
        Ok(())
    }

    /// The remaining capacity of accounts' queues.
    pub(crate) fn queue_capacity(&self) -> &QueueCapacity {
        &self.0.queue_capacity
    }

    /// The link from requests to this node's dispatcher.
    pub fn direct_claims(&self) -> &DirectClaims {
        &self.0.direct_claims
    }

    /// The requests of calls in progress.
    pub(crate) fn request_cache(&self) -> &RequestCache {
        &self.0.request_cache
    }

    pub fn store(&self) -> &Store {
        &self.0.parts.store
    }

    /// Returns a snapshot of the current configuration, which later changes do not affect.
    pub fn config(&self) -> Arc<ConfigSnapshot> {
        self.0.config.load_full()
    }

    /// Subscribes to the configuration version. A receiver sees only the latest value.
    pub fn watch_config(&self) -> watch::Receiver<i64> {
        self.0.config_version.subscribe()
    }

    /// Rebuilds the configuration snapshot from the database.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays active.
    pub async fn reload(&self) -> Result<(), StoreError> {
        let _guard = self.0.rebuilding.lock().await;
        self.rebuild().await
    }

    /// Brings the configuration snapshot up to at least `version`.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays active.
    pub async fn catch_up(&self, version: i64) -> Result<(), StoreError> {
        if self.config().version() < version {
            let _guard = self.0.rebuilding.lock().await;
            if self.config().version() < version {
                self.rebuild().await?;
            }
        }
        Ok(())
    }

    /// Loads every change that any node committed before this call. Concurrent callers share one
    /// query.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays active.
    pub async fn refresh(&self) -> Result<(), StoreError> {
        let called_at = Instant::now();
        let mut refreshed_at = self.0.refreshed_at.lock().await;
        if *refreshed_at <= called_at {
            let started = Instant::now();
            self.catch_up(snapshot::stored_version(self).await?).await?;
            *refreshed_at = started;
        }
        Ok(())
    }

    /// [`Self::refresh`] for hot paths. Skips the query on SQLite, which serves a single node.
    ///
    /// # Errors
    /// See [`Self::refresh`].
    pub async fn refresh_in_cluster(&self) -> Result<(), StoreError> {
        match self.store().job_pool() {
            yunling_store::JobPool::Sqlite(_) => Ok(()),
            yunling_store::JobPool::Postgres(_) => self.refresh().await,
        }
    }

    async fn rebuild(&self) -> Result<(), StoreError> {
        let new_config = snapshot::read(self).await?;
        tracing::info!(
            version = new_config.version(),
            accounts = new_config.accounts().count(),
            trunks = new_config.trunks().count(),
            "configuration loaded"
        );
        let version = new_config.version();
        self.0.trunks.sync_config(&new_config, self.clock().now());
        self.0.config.store(Arc::new(new_config));
        self.0.config_version.send_replace(version);
        Ok(())
    }

    /// Rebuilds the snapshot after a committed change. A read failure does not undo the change, so
    /// it is only logged; [`Self::reload_if_changed`] is polled every second and retries.
    pub(crate) async fn reload_after_commit(&self) {
        if let Err(error) = self.reload().await {
            tracing::error!(%error, "the configuration was stored but is not active yet");
        }
    }

    /// Rebuilds the snapshot if another process has changed the stored configuration. Returns
    /// whether it had changed.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays active.
    pub async fn reload_if_changed(&self) -> Result<bool, StoreError> {
        let stored_version = snapshot::stored_version(self).await?;
        if stored_version == self.config().version() {
            return Ok(false);
        }
        self.reload().await.map(|()| true)
    }

    pub fn packs(&self) -> &PromptPacks {
        &self.0.parts.packs
    }

    pub fn settings(&self) -> &Settings {
        &self.0.parts.settings
    }

    pub fn keyring(&self) -> &Keyring {
        &self.0.parts.keyring
    }

    pub fn clock(&self) -> &dyn Clock {
        &*self.0.parts.clock
    }

    /// The date in the platform's time zone.
    pub fn today(&self) -> chrono::NaiveDate {
        self.clock().now().date(self.settings().zone.0)
    }

    pub fn ids(&self) -> &dyn Ids {
        &*self.0.parts.ids
    }

    pub fn random(&self) -> &dyn Random {
        &*self.0.parts.random
    }

    /// Wakes the dispatcher and callback delivery when rows become due.
    pub fn wake(&self) -> &dyn Wake {
        &*self.0.parts.wake
    }

    /// The publisher of live conversation events.
    pub fn events(&self) -> &Arc<dyn Events> {
        &self.0.parts.events
    }

    /// The cache of encoded audio from tenants' libraries.
    pub fn media(&self) -> &MediaCache {
        &self.0.media
    }

    /// Text to speech on this node.
    pub fn synthesis(&self) -> &Synthesis {
        &self.0.synthesis
    }

    /// The samples of carriers' announcements.
    pub fn announcements(&self) -> &Announcements {
        &self.0.announcements
    }

    /// The capacity for audio imports in progress.
    pub fn import_limiter(&self) -> &ImportLimiter {
        &self.0.import_limiter
    }

    /// The capacity for batch uploads in progress.
    pub fn batch_capacity(&self) -> &BatchCapacity {
        &self.0.batch_capacity
    }

    pub(crate) fn rotation(&self) -> &Rotation {
        &self.0.rotation
    }

    /// The SIP messages of the conversations that run here.
    pub fn sip_traces(&self) -> &Arc<SipTraces> {
        &self.0.sip_traces
    }

    /// Connects the conversation runtime. Only the first call has an effect.
    pub fn set_conversations(&self, conversations: Arc<dyn Conversations>) {
        // A process has only one `calls` role.
        let _ = self.0.conversations.set(conversations);
    }

    /// The conversation runtime. `None` in a process that makes no calls.
    pub fn conversations(&self) -> Option<&dyn Conversations> {
        self.0.conversations.get().map(|conversations| &**conversations)
    }

    /// Sets the object store for finished recordings. Without one, they stay on disk.
    pub fn set_object_store(&self, objects: Arc<dyn ObjectStorage>) {
        self.0.recordings.set_object_store(objects);
    }

    /// The object store for finished recordings. `None` if they stay on disk.
    pub fn object_store(&self) -> Option<&Arc<dyn ObjectStorage>> {
        self.0.recordings.objects.get()
    }

    pub(crate) fn recording_context(&self) -> &RecordingContext {
        &self.0.recordings
    }

    pub(crate) fn export_context(&self) -> &ExportContext {
        &self.0.exports
    }

    pub(crate) fn running_jobs(&self) -> &RunningJobs {
        &self.0.jobs
    }

    /// The shared poll for unfinished batches and campaigns.
    pub fn live_work(&self) -> &LiveWorkPoll {
        &self.0.live_work
    }

    /// The direct path from new callbacks to this node's deliverer.
    pub fn handoff(&self) -> &Handoff {
        &self.0.handoff
    }

    /// The subscribers to conversation events.
    pub(crate) fn event_streams(&self) -> &EventStreams {
        &self.0.event_streams
    }

    /// The event logs of the conversations on this node.
    pub fn live_event_logs(&self) -> &LiveEventLogs {
        &self.0.live_event_logs
    }

    /// The log of accounts' API requests.
    pub fn request_log(&self) -> &RequestLog {
        &self.0.request_log
    }

    /// This node's in-memory state about signed-in users.
    pub(crate) fn sign_in_context(&self) -> &SignInContext {
        &self.0.sign_in_context
    }

    /// Sets the mailer. Without one, no email is sent.
    pub fn set_mailer(&self, mailer: Arc<dyn Mailer>) {
        self.0.mail.set_mailer(mailer);
    }

    /// Whether links are emailed to their recipients.
    pub fn sends_mail(&self) -> bool {
        self.0.mail.is_configured()
    }

    pub(crate) fn mail_outbox(&self) -> &MailOutbox {
        &self.0.mail
    }

    /// Marks the node as about to stop. Work accepted now would wait for the next start.
    pub fn start_draining(&self) {
        self.0.draining.store(true, Ordering::Relaxed);
    }

    /// Whether the node is about to stop.
    pub fn is_draining(&self) -> bool {
        self.0.draining.load(Ordering::Relaxed)
    }

    /// This node's view of its trunks.
    pub fn trunks(&self) -> &Trunks {
        &self.0.trunks
    }

    /// Connects the contact centre of this process's `calls` role.
    pub fn set_centre(&self, centre: Arc<dyn Centre>) {
        let _ = self.0.centre.set(centre);
    }

    /// Connects the other nodes of a cluster.
    pub fn set_nodes(&self, nodes: Arc<dyn Nodes>) {
        let _ = self.0.nodes.set(nodes);
    }

    /// The other nodes of the cluster. Absent on SQLite.
    pub fn nodes(&self) -> Option<&dyn Nodes> {
        self.0.nodes.get().map(|nodes| &**nodes)
    }

    /// The contact centre. Absent in a process without the `calls` role.
    pub fn centre(&self) -> Option<&dyn Centre> {
        self.0.centre.get().map(|centre| &**centre)
    }
}

impl fmt::Debug for App {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("App")
            .field("config_version", &self.config().version())
            .finish_non_exhaustive()
    }
}
