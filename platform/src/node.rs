//! A running node. Its components start in dependency order; [`Node::stop`] shuts them down.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::config::settings::{Settings, SipTransport};
use yunling_app::outbound::{batches, campaigns};
use yunling_app::ports::Clock as _;
use yunling_app::secrets::Keyring;
use yunling_app::system::request_log;
use yunling_app::{App, AppParts, mail, recordings};
use yunling_assets::PromptPacks;
use yunling_domain::Lang;
use yunling_store::cluster::lease::NodeLease;
use yunling_store::db::ids::IdGenerator;
use yunling_store::{Store, StoreError};
use yunling_switch::{FloodLimits, MediaConfig, SipListen, Switch, SwitchConfig, Timers};
use yunling_switch_contract::Transport;
use yunling_workers::Workers;

use crate::adapters::object_store::S3;
use crate::adapters::smtp::Smtp;
use crate::calls::{Calls, EventRouter, recover_recordings};
use crate::clock::{SystemClock, SystemRandom};
use crate::cluster::{self, Cluster, NODE_LEASE_MS, NodeInfo};
use crate::ports::{EventBroadcaster, IdSource, Wakers};
use crate::roles::Roles;
use crate::start_resources;
use crate::telemetry::prometheus;

/// How often the lease is renewed and IDs are reserved ahead.
const LEASE_RENEW_INTERVAL: Duration = Duration::from_secs(1);
/// How long SIP probes succeed after a lease renewal, which proves that the database accepts
/// writes.
const SIP_AVAILABLE_TTL: Duration = Duration::from_secs(5);
/// How often the response to SIP probes is decided.
const SIP_AVAILABLE_INTERVAL: Duration = Duration::from_millis(500);
/// For this long after a start, an unknown dialog may be a call that is about to be rescued.
const RESUME_WINDOW: Duration = Duration::from_secs(10);
/// How often the stored configuration's version is checked.
const CONFIG_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often unscraped metrics are compacted.
const METRICS_UPKEEP_INTERVAL: Duration = Duration::from_secs(5);
/// The time after which the engine sends an ACK by itself. Unless the disk hangs, the conversation
/// requests it sooner, once the answer is in the database or a local file.
const AUTO_ACK_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of commands queued for the engine.
const COMMAND_QUEUE_CAPACITY: usize = 8_192;

pub(crate) struct Node {
    pub(crate) app: App,
    pub(crate) broadcaster: EventBroadcaster,
    pub(crate) metrics: PrometheusHandle,
    pub(crate) switch: Option<Switch>,
    /// The router for engine events, held until [`Node::start_dialling`].
    event_router: Option<Arc<EventRouter>>,
    /// The accounts' contact centres. Set only with the `calls` role.
    pub(crate) centres: Option<Arc<crate::calls::ContactCentres>>,
    /// Set only on PostgreSQL.
    pub(crate) cluster: Option<Arc<Cluster>>,
    wakers: Wakers,
    calls: Option<Calls>,
    workers: Option<Workers>,
    lease: Arc<NodeLease>,
    /// Cancelled when the node begins to drain.
    pub(crate) draining: CancellationToken,
    /// Cancelled when another process has taken this node's number: stop dialling.
    pub(crate) lease_lost: CancellationToken,
    /// Cancelled when the node stops, to end the background tasks.
    stopping: CancellationToken,
    tasks: TaskTracker,
}

impl Node {
    /// Starts everything except the HTTP server and dialling.
    pub(crate) async fn start(settings: Settings, roles: Roles) -> anyhow::Result<Self> {
        let metrics = prometheus::install().context("cannot start the metrics recorder")?;
        std::fs::create_dir_all(&settings.data_dir).with_context(|| {
            format!("data_dir {}: cannot create it", settings.data_dir.display())
        })?;
        let keyring = Keyring::open(&settings.data_dir, &SystemRandom)?;
        let sip_key = keyring.derive("sip identifiers");
        let packs = PromptPacks::load(settings.speech.packs.as_deref())?;
        for warning in Lang::ALL.iter().flat_map(|lang| packs.get(*lang).warnings()) {
            tracing::warn!("speech.packs: {warning}");
        }
        let now = SystemClock.now();
        let store = Store::open(&settings.database.url, settings.open_options(now))
            .await
            .context("database.url: cannot open the database")?;
        let node_number = settings.node.0;
        let (until, claimed_at) = (now.plus_ms(NODE_LEASE_MS), Instant::now());
        let lease = NodeLease::claim(&store, node_number, &settings.data_dir, now, until).await?;
        lease.set_info(&roles.to_string(), env!("CARGO_PKG_VERSION"), now).await?;
        let lease = Arc::new(lease);
        let id_generator =
            Arc::new(IdGenerator::open(&store, node_number, settings.zone.0, now).await?);
        let draining = CancellationToken::new();
        let wakers = Wakers::new(&store, roles, draining.clone());
        let broadcaster = EventBroadcaster::default();
        let app = App::assemble(AppParts {
            store,
            packs,
            settings,
            keyring,
            clock: Arc::new(SystemClock),
            ids: Arc::new(IdSource(Arc::clone(&id_generator))),
            random: Arc::new(SystemRandom),
            wake: Arc::new(wakers.clone()),
            events: Arc::new(broadcaster.clone()),
        })
        .await
        .context("cannot initialise the node")?;
        start_resources::apply(&app).await?;
        let cluster = Cluster::join(&app, now, claimed_at, roles.calls)
            .await
            .context("cannot join the cluster")?;
        batches::submit::discard_partial_imports(&app)
            .await
            .context("cannot remove a partly imported batch")?;
        campaigns::abort_interrupted_imports(&app)
            .await
            .context("cannot remove a partly imported campaign list")?;
        if let Some(settings) = app.settings().recordings.object_store() {
            app.set_object_store(Arc::new(S3::new(settings)?));
        }
        if let Some(settings) = &app.settings().mail {
            app.set_mailer(Arc::new(Smtp::new(settings, app.settings())?));
        }
        if let Some(provider) =
            crate::adapters::speech_provider::Provider::from_settings(&app.settings().speech)?
        {
            app.synthesis().connect(Arc::new(provider));
        }

        let stopping = CancellationToken::new();
        let mut node = Self {
            app,
            broadcaster,
            metrics,
            switch: None,
            event_router: None,
            centres: None,
            cluster,
            wakers,
            calls: None,
            workers: None,
            lease,
            draining,
            lease_lost: CancellationToken::new(),
            stopping,
            tasks: TaskTracker::new(),
        };
        if roles.calls {
            // This must precede the engine's start, when no recording can be live. Live and
            // abandoned recordings are otherwise indistinguishable.
            recover_recordings(&node.app, &node_number.to_string()).await?;
            node.start_switch(sip_key).await?;
        }
        if roles.workers {
            let wake_deliveries = Arc::clone(&node.wakers.deliveries);
            let workers = Workers::start(node.app.clone(), wake_deliveries).await;
            node.workers = Some(workers.context("the workers cannot start")?);
        } else if roles.calls {
            yunling_workers::prepare(&node.app).await.context("cannot start the job queues")?;
        }
        node.spawn_maintenance(id_generator);
        node.spawn_metrics_upkeep();
        node.spawn_task(node.wakers.clone().relay());
        if let Some(cluster) = node.cluster.clone() {
            node.spawn_task(Arc::clone(&cluster).run_probes());
            node.spawn_task(cluster.watch());
        }
        node.spawn_task(request_log::run_writer(node.app.clone()));
        node.spawn_task(yunling_app::media::announcements::run_maintenance(node.app.clone()));
        node.spawn_task(mail::run_sender(node.app.clone()));
        if roles.calls {
            node.spawn_task(recordings::run_maintenance(node.app.clone()));
            node.spawn_task(yunling_app::media::preload_prompts(node.app.clone()));
        }
        if roles.calls && node.app.settings().speech.has_provider() {
            node.spawn_task(yunling_app::media::speech::prefetch_prompts(node.app.clone()));
        }
        Ok(node)
    }

    /// Runs a background task until the node stops.
    pub(crate) fn spawn_task(&self, task: impl Future<Output = ()> + Send + 'static) {
        // Boxed, so that tokio's task code is compiled once for all of them.
        let task = futures_util::FutureExt::boxed(task);
        self.tasks.spawn(self.stopping.clone().run_until_cancelled_owned(task));
    }

    async fn start_switch(&mut self, sip_key: [u8; 32]) -> anyhow::Result<()> {
        let event_router = Arc::new(EventRouter::default());
        event_router.set_traces(Arc::clone(self.app.sip_traces()));
        let centres = self.centres.insert(Arc::clone(event_router.centres(&self.app)));
        if let Some(cluster) = self.cluster.clone() {
            centres.join_cluster(cluster);
        }
        let config = switch_config(self.app.settings(), sip_key)?;
        let switch = Switch::start(config, Arc::clone(&event_router) as _).await?;
        switch.report_available_for(SIP_AVAILABLE_TTL);
        switch.expect_resumes_for(RESUME_WINDOW);
        self.switch = Some(switch);
        self.event_router = Some(event_router);
        Ok(())
    }

    /// Starts recovery and dialling. Call this last, so that a failed start places no calls.
    pub(crate) async fn start_dialling(&mut self) {
        if let (Some(switch), Some(event_router)) = (&self.switch, self.event_router.take()) {
            self.calls = Some(Calls::start(
                self.app.clone(),
                Arc::new(switch.clone()),
                event_router,
                self.app.settings().node.0,
                Arc::clone(&self.wakers.dispatcher),
                self.lease.previous_until().map(|until| until.plus_ms(-NODE_LEASE_MS)),
            ));
        }
        self.publish_info(|info| info.is_ready = true).await;
    }

    /// Changes this node's info. If the database is unavailable, a later refresh publishes it.
    async fn publish_info(&self, change: impl FnOnce(&mut NodeInfo)) {
        if let Some(cluster) = &self.cluster {
            cluster.update_info(change);
            let _ = tokio::time::timeout(cluster::PROPAGATION_DELAY, cluster.refresh()).await;
        }
    }

    /// Starts the tasks that renew the lease, reserve IDs ahead and reload the stored
    /// configuration.
    fn spawn_maintenance(&self, id_generator: Arc<IdGenerator>) {
        let (lease, stopping) = (Arc::clone(&self.lease), self.stopping.clone());
        let lease_lost = self.lease_lost.clone();
        let (cluster, (renewed, renewed_at)) =
            (self.cluster.clone(), watch::channel(Instant::now()));
        self.spawn_sip_availability(renewed_at);
        self.tasks.spawn(async move {
            let mut tick = tokio::time::interval(LEASE_RENEW_INTERVAL);
            tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                let (now, sent_at) = (SystemClock.now(), Instant::now());
                match lease.renew(now.plus_ms(NODE_LEASE_MS)).await {
                    Ok(()) => {
                        renewed.send_replace(Instant::now());
                        if let Some(cluster) = &cluster {
                            cluster.fencing.lock().renewed(sent_at, Instant::now());
                        }
                    }
                    Err(error @ StoreError::NodeTaken { .. }) => {
                        tracing::error!(%error, "this node lost its node number and is stopping");
                        lease_lost.cancel();
                    }
                    Err(error) => tracing::error!(%error, "failed to renew the node number lease"),
                }
                if let Err(error) = id_generator.reserve_ahead(now).await {
                    tracing::error!(%error, "failed to reserve identifiers");
                }
            }
        });
        let (app, stopping) = (self.app.clone(), self.stopping.clone());
        self.tasks.spawn(async move {
            let mut tick = tokio::time::interval(CONFIG_POLL_INTERVAL);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                if let Err(error) = app.reload_if_changed().await {
                    tracing::warn!(%error, "failed to check the stored configuration");
                }
            }
        });
    }

    /// Starts the task that decides whether SIP probes succeed. Without the database they do for as long
    /// as this node holds new callers, unless another node could serve them.
    fn spawn_sip_availability(&self, renewed_at: watch::Receiver<Instant>) {
        let Some(switch) = self.switch.clone() else { return };
        let (cluster, draining) = (self.cluster.clone(), self.draining.clone());
        let calls = &self.app.settings().calls;
        let hold_s = if calls.contact_centre { calls.outage_hold_s } else { 0 };
        self.spawn_task(async move {
            while !draining.is_cancelled() {
                let is_replaced = cluster.as_ref().is_some_and(|cluster| {
                    cluster.is_in_doubt() || cluster.node_with_database().is_some()
                });
                let hold = Duration::from_secs(if is_replaced { 0 } else { hold_s.into() });
                let left =
                    SIP_AVAILABLE_TTL.max(hold).saturating_sub(renewed_at.borrow().elapsed());
                switch.report_available_for(left.min(SIP_AVAILABLE_TTL));
                tokio::time::sleep(SIP_AVAILABLE_INTERVAL).await;
            }
            switch.report_available_for(Duration::ZERO);
        });
    }

    /// Starts the task that compacts unscraped metrics, to limit their memory.
    fn spawn_metrics_upkeep(&self) {
        let (metrics, stopping) = (self.metrics.clone(), self.stopping.clone());
        self.tasks.spawn(async move {
            let mut tick = tokio::time::interval(METRICS_UPKEEP_INTERVAL);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                metrics.run_upkeep();
            }
        });
    }

    /// The number of calls in progress.
    pub(crate) fn live_calls(&self) -> usize {
        self.calls.as_ref().map_or(0, Calls::live_count)
    }

    /// Stops claiming work, drains calls, stops the HTTP server, finishes in-flight deliveries,
    /// flushes the writer and releases the leases.
    pub(crate) async fn stop(self, stop_server: impl Future<Output = ()>) {
        let drain_timeout = Duration::from_secs(u64::from(self.app.settings().calls.drain_s));
        self.draining.cancel();
        self.publish_info(|info| info.is_draining = true).await;
        if let Some(calls) = &self.calls {
            calls.hand_over().await;
        }
        self.app.start_draining();
        if let Some(calls) = self.calls {
            calls.drain(drain_timeout).await;
        }
        if self.app.nodes().is_some_and(|nodes| nodes.has_other_nodes()) {
            // Other nodes forward to this one until they see that it has left.
            tokio::time::sleep(cluster::PROPAGATION_DELAY).await;
        }
        stop_server.await;
        if let Some(switch) = self.switch {
            switch.close().await;
        }
        if let Some(workers) = self.workers {
            workers.stop().await;
        }
        self.stopping.cancel();
        self.tasks.close();
        self.tasks.wait().await;
        if let Some(lease) = Arc::into_inner(self.lease)
            && let Err(error) = lease.release().await
        {
            tracing::warn!(%error, "failed to release the node number; its lease will expire");
        }
        if let Err(error) = self.app.store().clone().close().await {
            tracing::warn!(%error, "failed to close the database");
        }
    }
}

pub(crate) fn switch_config(settings: &Settings, id_key: [u8; 32]) -> anyhow::Result<SwitchConfig> {
    let tls = settings.sip.tls.as_ref().map(load_tls_identity).transpose()?;
    let listen = settings.sip.listen.iter().map(|listen| SipListen {
        transport: match listen.0.transport {
            SipTransport::Udp => Transport::Udp,
            SipTransport::Tcp => Transport::Tcp,
            SipTransport::Tls => Transport::Tls,
        },
        address: listen.0.address,
        advertised: settings.sip.public_address.map(|ip| (ip, listen.0.address.port()).into()),
    });
    Ok(SwitchConfig {
        sip_listen: listen.collect(),
        tls,
        dns: settings.sip.dns.clone(),
        flood: FloodLimits {
            per_source_per_s: settings.sip.flood.per_source_per_s,
            burst: settings.sip.flood.burst,
        },
        rtp: MediaConfig {
            address: settings.rtp.address,
            advertised: settings.rtp.public_address.unwrap_or(settings.rtp.address),
            ports: settings.rtp.ports.0.first..=settings.rtp.ports.0.last,
            silence_timeout: Duration::from_secs(settings.rtp.silence_s.into()),
            shards: 0,
        },
        user_agent: concat!("Yunling/", env!("CARGO_PKG_VERSION")).to_owned(),
        id_key,
        timers: Timers { ack_delay: AUTO_ACK_TIMEOUT, ..Timers::default() },
        phones: yunling_switch::PhoneConfig {
            digest_sha256: settings.phones.digest_sha256,
            webrtc_address: settings.phones.webrtc_address,
        },
        command_queue: COMMAND_QUEUE_CAPACITY,
    })
}

/// Reads the files of `sip.tls`.
pub(crate) fn load_tls_identity(
    files: &yunling_app::config::settings::SipTls,
) -> anyhow::Result<yunling_switch::TlsIdentity> {
    let read = |file: &std::path::Path, key: &str| {
        std::fs::read(file)
            .with_context(|| format!("sip.tls.{key}: cannot read {}", file.display()))
    };
    Ok(yunling_switch::TlsIdentity {
        certificate: read(&files.certificate, "certificate")?,
        key: read(&files.key, "key")?,
    })
}
