use crate::AppError;
use crate::accounts::sign_in::SignInContext;
use crate::batches::submit::BatchRoom;
use crate::cdrs::exports::ExportContext;
use crate::compliance::caller_id_pools::Rotation;
use crate::config::directory;
use crate::config::directory::{Directory, MediaCache};
use crate::config::settings::Settings;
use crate::conversations::event_streams::EventStreams;
use crate::conversations::live::LiveStories;
use crate::conversations::sip_trace::SipTraces;
use crate::jobs::RunningJobs;
use crate::mail::MailOutbox;
use crate::media::import::ImportRoom;
use crate::media::speech::Synthesis;
use crate::ports::{Centre, Nodes};
use crate::ports::{Clock, Conversations, Events, Ids, Mailer, Objects, Poke, Random};
use crate::recordings::RecordingContext;
use crate::request_log::RequestLog;
use crate::requests::cache::RequestCache;
use crate::requests::capacity::QueueCapacity;
use crate::secrets;
use crate::secrets::Keyring;
use crate::trunks::Trunks;
use arc_swap::ArcSwap;
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Instant;
use tokio::sync::watch;
use yunling_assets::Packs;
use yunling_domain::error_code::SHUTTING_DOWN;
use yunling_store::{Store, StoreError};

/// When a node that stops is likely to be back, seconds.
const DRAIN_RETRY_S: u32 = 5;

/// What an [`App`] is put together from.
pub struct Parts {
    /// The open database.
    pub store: Store,
    /// The prompt packs of every language.
    pub packs: Packs,
    /// The node's settings.
    pub settings: Settings,
    /// The node's own keys.
    pub keyring: Keyring,
    /// The time.
    pub clock: Arc<dyn Clock>,
    /// Fresh identifiers.
    pub ids: Arc<dyn Ids>,
    /// Random bytes.
    pub random: Arc<dyn Random>,
    /// Who is woken when rows become due.
    pub poke: Arc<dyn Poke>,
    /// Who watches live conversations.
    pub events: Arc<dyn Events>,
}

/// An [`App`] cannot be put together.
#[derive(Debug, thiserror::Error)]
pub enum AssembleError {
    /// The configuration cannot be read from the database.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The keys are not those under which the database's tokens are hashed and its secrets sealed;
    /// fault of the platform's operator.
    #[error(
        "{file} does not match this database, whose tokens and secrets use the key {expected}: restore the file from a backup",
        file = .file.display()
    )]
    ForeignKey {
        /// The key file in use.
        file: PathBuf,
        /// The name of the newest key that the database knows.
        expected: String,
    },
}

/// Everything that the use cases work with. Cheap to clone.
#[derive(Clone)]
pub struct App(Arc<Inner>);

struct Inner {
    parts: Parts,
    directory: ArcSwap<Directory>,
    /// One rebuild of the directory at a time, so that an older snapshot never replaces a newer one.
    rebuilding: tokio::sync::Mutex<()>,
    /// When the last successful [`App::refresh`] began.
    refreshed_at: tokio::sync::Mutex<Instant>,
    media: MediaCache,
    synthesis: Synthesis,
    import_room: ImportRoom,
    batch_room: BatchRoom,
    rotation: Rotation,
    queue_capacity: QueueCapacity,
    request_cache: RequestCache,
    trunks: Trunks,
    /// The version of the directory in force, for those who follow it.
    moved: watch::Sender<i64>,
    sip_traces: Arc<SipTraces>,
    conversations: OnceLock<Arc<dyn Conversations>>,
    centre: OnceLock<Arc<dyn Centre>>,
    nodes: OnceLock<Arc<dyn Nodes>>,
    recordings: RecordingContext,
    exports: ExportContext,
    jobs: RunningJobs,
    event_streams: EventStreams,
    live_stories: LiveStories,
    request_log: RequestLog,
    sign_in_context: SignInContext,
    mail: MailOutbox,
    draining: AtomicBool,
}

impl App {
    /// Puts the parts together, checks that the database's secrets are the keyring's, and reads the
    /// directory.
    ///
    /// # Errors
    /// [`AssembleError`].
    pub async fn assemble(parts: Parts) -> Result<Self, AssembleError> {
        let recorded = secrets::check_key(&parts.store, &parts.keyring).await?;
        if let secrets::key_check::Verdict::Foreign { expected } = recorded {
            return Err(AssembleError::ForeignKey {
                file: parts.settings.data_dir.join(Keyring::FILE_NAME),
                expected,
            });
        }
        let sip_traces = Arc::new(SipTraces::new(parts.settings.sip_trace.clone()));
        let media = MediaCache::new(parts.settings.speech.media_cache_mib);
        let synthesis = Synthesis::new(&parts.settings.speech);
        let app = Self(Arc::new(Inner {
            parts,
            synthesis,
            directory: ArcSwap::from_pointee(Directory::empty()),
            rebuilding: tokio::sync::Mutex::new(()),
            refreshed_at: tokio::sync::Mutex::new(Instant::now()),
            media,
            import_room: ImportRoom::default(),
            batch_room: BatchRoom::default(),
            rotation: Rotation::default(),
            queue_capacity: QueueCapacity::default(),
            request_cache: RequestCache::default(),
            trunks: Trunks::default(),
            moved: watch::Sender::new(-1),
            sip_traces,
            conversations: OnceLock::new(),
            centre: OnceLock::new(),
            nodes: OnceLock::new(),
            recordings: RecordingContext::default(),
            exports: ExportContext::default(),
            jobs: RunningJobs::default(),
            event_streams: EventStreams::default(),
            live_stories: LiveStories::default(),
            request_log: RequestLog::default(),
            sign_in_context: SignInContext::default(),
            mail: MailOutbox::default(),
            draining: AtomicBool::new(false),
        }));
        app.reload().await?;
        crate::provisioning::apply::warn_of_inconsistencies(
            &directory::current_rows(&app).await?.1,
        );
        Ok(app)
    }

    /// Whether this node takes requests for calls. A draining node stores them for another node.
    ///
    /// # Errors
    /// `SHUTTING_DOWN`, with the time after which the node is likely to be back.
    pub(crate) fn takes_requests(&self) -> Result<(), AppError> {
        if self.is_draining() && self.nodes().and_then(|nodes| nodes.dialler()).is_none() {
            return Err(AppError::new(SHUTTING_DOWN).retry_after(DRAIN_RETRY_S));
        }
        Ok(())
    }

    /// Room in accounts' queues.
    pub(crate) fn queue_capacity(&self) -> &QueueCapacity {
        &self.0.queue_capacity
    }

    /// The requests of calls in progress.
    pub(crate) fn request_cache(&self) -> &RequestCache {
        &self.0.request_cache
    }

    /// The database.
    pub fn store(&self) -> &Store {
        &self.0.parts.store
    }

    /// The configuration as it is now. Whoever holds on to it keeps working with this snapshot.
    pub fn directory(&self) -> Arc<Directory> {
        self.0.directory.load_full()
    }

    /// Tells of every directory that comes into force, by its version; the latest counts.
    pub fn directory_moves(&self) -> watch::Receiver<i64> {
        self.0.moved.subscribe()
    }

    /// Rebuilds the directory from the database.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays in force.
    pub async fn reload(&self) -> Result<(), StoreError> {
        let _one_at_a_time = self.0.rebuilding.lock().await;
        self.rebuild().await
    }

    /// Brings the directory up to at least `version`.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays in force.
    pub async fn catch_up(&self, version: i64) -> Result<(), StoreError> {
        if self.directory().version() < version {
            let _one_at_a_time = self.0.rebuilding.lock().await;
            if self.directory().version() < version {
                self.rebuild().await?;
            }
        }
        Ok(())
    }

    /// Brings into force every change that any node committed before this call. Concurrent callers
    /// share one query.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays in force.
    pub async fn refresh(&self) -> Result<(), StoreError> {
        let called_at = Instant::now();
        let mut refreshed_at = self.0.refreshed_at.lock().await;
        if *refreshed_at <= called_at {
            let began = Instant::now();
            self.catch_up(directory::stored_version(self).await?).await?;
            *refreshed_at = began;
        }
        Ok(())
    }

    /// [`Self::refresh`] for hot paths. Saves the query on SQLite, which serves a single node.
    ///
    /// # Errors
    /// Those of [`Self::refresh`].
    pub async fn refresh_in_cluster(&self) -> Result<(), StoreError> {
        match self.store().job_pool() {
            yunling_store::JobPool::Sqlite(_) => Ok(()),
            yunling_store::JobPool::Postgres(_) => self.refresh().await,
        }
    }

    async fn rebuild(&self) -> Result<(), StoreError> {
        let fresh = directory::read(self).await?;
        tracing::info!(
            version = fresh.version(),
            accounts = fresh.accounts().count(),
            trunks = fresh.trunks().count(),
            "configuration loaded"
        );
        let version = fresh.version();
        self.0.trunks.follow(&fresh, self.clock().now());
        self.0.directory.store(Arc::new(fresh));
        self.0.moved.send_replace(version);
        Ok(())
    }

    /// Rebuilds the directory after a change that is committed already. That it cannot be read now
    /// does not undo the change, so it is only logged: whoever looks by [`Self::reload_if_moved`]
    /// every second tries again.
    pub(crate) async fn follow(&self) {
        if let Err(error) = self.reload().await {
            tracing::error!(%error, "the configuration was stored but is not active yet");
        }
    }

    /// Rebuilds the directory if the stored configuration has moved on (another process wrote it).
    /// Says whether it had.
    ///
    /// # Errors
    /// The configuration cannot be read; the old snapshot stays in force.
    pub async fn reload_if_moved(&self) -> Result<bool, StoreError> {
        let stored = directory::stored_version(self).await?;
        if stored == self.directory().version() {
            return Ok(false);
        }
        self.reload().await.map(|()| true)
    }

    /// The prompt packs.
    pub fn packs(&self) -> &Packs {
        &self.0.parts.packs
    }

    /// The node's settings.
    pub fn settings(&self) -> &Settings {
        &self.0.parts.settings
    }

    /// The node's own keys.
    pub fn keyring(&self) -> &Keyring {
        &self.0.parts.keyring
    }

    /// The time.
    pub fn clock(&self) -> &dyn Clock {
        &*self.0.parts.clock
    }

    /// Fresh identifiers.
    pub fn ids(&self) -> &dyn Ids {
        &*self.0.parts.ids
    }

    /// Random bytes.
    pub fn random(&self) -> &dyn Random {
        &*self.0.parts.random
    }

    /// Who is woken when rows become due.
    pub fn poke(&self) -> &dyn Poke {
        &*self.0.parts.poke
    }

    /// Who watches live conversations.
    pub fn events(&self) -> &Arc<dyn Events> {
        &self.0.parts.events
    }

    /// The encoded audio of the tenants' libraries.
    pub fn media(&self) -> &MediaCache {
        &self.0.media
    }

    /// Text to speech on this node.
    pub fn synthesis(&self) -> &Synthesis {
        &self.0.synthesis
    }

    /// Room for recordings on their way in.
    pub fn import_room(&self) -> &ImportRoom {
        &self.0.import_room
    }

    /// Room for batches on their way in.
    pub fn batch_room(&self) -> &BatchRoom {
        &self.0.batch_room
    }

    pub(crate) fn rotation(&self) -> &Rotation {
        &self.0.rotation
    }

    /// The SIP messages of the conversations that run here.
    pub fn sip_traces(&self) -> &Arc<SipTraces> {
        &self.0.sip_traces
    }

    /// Says who carries click-to-call conversations; the first word counts.
    pub fn set_conversations(&self, conversations: Arc<dyn Conversations>) {
        // A process has one calls role.
        let _ = self.0.conversations.set(conversations);
    }

    /// Who carries click-to-call conversations; none in a process that makes no calls.
    pub fn conversations(&self) -> Option<&dyn Conversations> {
        self.0.conversations.get().map(|conversations| &**conversations)
    }

    /// Says where complete recordings go; without a word they stay on the disk.
    pub fn keep_recordings_in(&self, objects: Arc<dyn Objects>) {
        self.0.recordings.move_to(objects);
    }

    /// Where complete recordings go; none where they stay on the disk.
    pub fn objects(&self) -> Option<&Arc<dyn Objects>> {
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

    /// Who follows conversations.
    pub(crate) fn event_streams(&self) -> &EventStreams {
        &self.0.event_streams
    }

    /// The stories of the conversations that run here.
    pub fn live_stories(&self) -> &LiveStories {
        &self.0.live_stories
    }

    /// Where the requests of accounts' programs are noted.
    pub fn request_log(&self) -> &RequestLog {
        &self.0.request_log
    }

    /// What this node remembers of signed-in users.
    pub(crate) fn sign_in_context(&self) -> &SignInContext {
        &self.0.sign_in_context
    }

    /// Says who hands mail to a server; without a word nothing is sent.
    pub fn send_mail_by(&self, mailer: Arc<dyn Mailer>) {
        self.0.mail.send_by(mailer);
    }

    /// Whether links go to whom they are for by mail.
    pub fn sends_mail(&self) -> bool {
        self.0.mail.is_open()
    }

    pub(crate) fn mail_outbox(&self) -> &MailOutbox {
        &self.0.mail
    }

    /// Notes that the node is about to stop: what it accepted now would wait for the next start.
    pub fn begin_to_drain(&self) {
        self.0.draining.store(true, Ordering::Relaxed);
    }

    /// Whether the node is about to stop.
    pub fn is_draining(&self) -> bool {
        self.0.draining.load(Ordering::Relaxed)
    }

    /// What this node knows of its trunks.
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

    /// Absent on SQLite.
    pub fn nodes(&self) -> Option<&dyn Nodes> {
        self.0.nodes.get().map(|nodes| &**nodes)
    }

    /// Absent in a process without the `calls` role.
    pub fn centre(&self) -> Option<&dyn Centre> {
        self.0.centre.get().map(|centre| &**centre)
    }
}

impl fmt::Debug for App {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("App")
            .field("config_version", &self.directory().version())
            .finish_non_exhaustive()
    }
}
