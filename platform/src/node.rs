//! A node: the parts of a running process, started in the order in which they need each other and
//! stopped in the reverse.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use yunling_app::config::settings::{Settings, SipTransport};
use yunling_app::ports::Clock as _;
use yunling_app::recordings;
use yunling_app::secrets::Keyring;
use yunling_app::{App, Parts, batches, campaigns, mail, request_log};
use yunling_assets::Packs;
use yunling_domain::Lang;
use yunling_store::ids::IdMint;
use yunling_store::lease::NodeLease;
use yunling_store::{Store, StoreError};
use yunling_switch::{FloodLimits, MediaConfig, SipListen, Switch, SwitchConfig, Timers};
use yunling_switch_contract::Transport;
use yunling_workers::Workers;

use crate::calls::{Calls, EventRouter, settle_recordings};
use crate::clock::{SystemClock, SystemRandom};
use crate::cluster::{self, Cluster, Profile};
use crate::object_store::S3;
use crate::ports::{Minting, Pokes, Watchers};
use crate::roles::Roles;
use crate::smtp::Smtp;
use crate::telemetry::prometheus;
use crate::{certificates, http, start_resources};

/// How long the node number is held without being renewed.
const NODE_LEASE_MS: i64 = 30_000;
/// How often it is renewed, and identifiers are reserved ahead.
const NODE_RENEW: Duration = Duration::from_secs(1);
/// How long SIP probes succeed after a renewal, which shows that the database takes writes.
const SIP_AVAILABLE: Duration = Duration::from_secs(5);
/// How often the stored configuration's version is looked at.
const CONFIG_LOOK: Duration = Duration::from_secs(1);
/// How often figures that nobody fetched are folded together.
const METRICS_UPKEEP: Duration = Duration::from_secs(5);
/// When the engine sends an ACK by itself. The conversation asks for it sooner, once the answer is
/// in the database or in a local file, unless the disk hangs.
const ACKNOWLEDGE: Duration = Duration::from_secs(2);
/// Commands that may wait for the engine.
const COMMAND_QUEUE: usize = 8_192;

/// A node that runs.
pub(crate) struct Node {
    pub(crate) app: App,
    pub(crate) watchers: Watchers,
    pub(crate) metrics: PrometheusHandle,
    pub(crate) switch: Option<Switch>,
    /// Where the engine's events go, until [`Node::begin`].
    routes: Option<Arc<EventRouter>>,
    /// The contact centre, with the `calls` role.
    pub(crate) hub: Option<Arc<crate::calls::Hub>>,
    /// On PostgreSQL.
    pub(crate) cluster: Option<Arc<Cluster>>,
    pokes: Pokes,
    calls: Option<Calls>,
    workers: Option<Workers>,
    lease: Arc<NodeLease>,
    /// Cancelled when the node begins to drain.
    pub(crate) draining: CancellationToken,
    /// Cancelled when another process has taken this node's number: stop dialling.
    pub(crate) lost: CancellationToken,
    /// Cancelled when the node stops: the chores end.
    stopping: CancellationToken,
    chores: TaskTracker,
}

impl Node {
    /// Starts every part but the HTTP server and the dialling.
    pub(crate) async fn start(settings: Settings, roles: Roles) -> anyhow::Result<Self> {
        let metrics = prometheus::install().context("cannot start the metrics recorder")?;
        std::fs::create_dir_all(&settings.data_dir).with_context(|| {
            format!("data_dir {}: cannot create it", settings.data_dir.display())
        })?;
        let keyring = Keyring::open(&settings.data_dir, &SystemRandom)?;
        let sip_key = keyring.derive("sip identifiers");
        let packs = Packs::load(settings.speech.packs.as_deref())?;
        for warning in Lang::ALL.iter().flat_map(|lang| packs.get(*lang).warnings()) {
            tracing::warn!("speech.packs: {warning}");
        }
        let now = SystemClock.now();
        let store = Store::open(&settings.database.url, settings.open_options(now))
            .await
            .context("database.url: cannot open the database")?;
        let number = settings.node.0;
        let until = now.plus_ms(NODE_LEASE_MS);
        let lease = NodeLease::claim(&store, number, &settings.data_dir, now, until).await?;
        lease.introduce(&roles.to_string(), env!("CARGO_PKG_VERSION"), now).await?;
        let lease = Arc::new(lease);
        let mint = Arc::new(IdMint::open(&store, number, settings.zone.0, now).await?);
        let draining = CancellationToken::new();
        let pokes = Pokes::on(&store, roles, draining.clone());
        let watchers = Watchers::default();
        let app = App::assemble(Parts {
            store,
            packs,
            settings,
            keyring,
            clock: Arc::new(SystemClock),
            ids: Arc::new(Minting(Arc::clone(&mint))),
            random: Arc::new(SystemRandom),
            poke: Arc::new(pokes.clone()),
            events: Arc::new(watchers.clone()),
        })
        .await
        .context("cannot initialise the node")?;
        start_resources::apply(&app).await?;
        let cluster =
            Cluster::join(&app, now, roles.calls).await.context("cannot join the cluster")?;
        batches::submit::discard_unready(&app)
            .await
            .context("cannot remove a partly imported batch")?;
        campaigns::reset_unfinished_lists(&app)
            .await
            .context("cannot remove a partly imported campaign list")?;
        if let Some(settings) = app.settings().recordings.objects() {
            app.keep_recordings_in(Arc::new(S3::new(settings)?));
        }
        if let Some(settings) = &app.settings().mail {
            app.send_mail_by(Arc::new(Smtp::new(settings, app.settings())?));
        }
        if let Some(provider) = crate::speech_provider::Provider::of(&app.settings().speech)? {
            app.synthesis().connect(Arc::new(provider));
        }

        let stopping = CancellationToken::new();
        let mut node = Self {
            app,
            watchers,
            metrics,
            switch: None,
            routes: None,
            hub: None,
            cluster,
            pokes,
            calls: None,
            workers: None,
            lease,
            draining,
            lost: CancellationToken::new(),
            stopping,
            chores: TaskTracker::new(),
        };
        if roles.calls {
            // Before the engine starts: nothing else tells a live recording from a dead one.
            settle_recordings(&node.app, &number.to_string()).await?;
            node.start_switch(sip_key).await?;
        }
        if roles.workers {
            let poked = Arc::clone(&node.pokes.deliveries);
            let workers = Workers::start(node.app.clone(), poked).await;
            node.workers = Some(workers.context("the workers cannot start")?);
        } else if roles.calls {
            yunling_workers::prepare(&node.app).await.context("cannot start the job queues")?;
        }
        node.start_chores(mint);
        node.start_upkeep();
        node.start_chore(node.pokes.clone().exchange());
        if let Some(cluster) = node.cluster.clone() {
            node.start_chore(cluster.watch());
        }
        node.start_chore(request_log::keep(node.app.clone()));
        node.start_chore(mail::keep(node.app.clone()));
        if roles.calls {
            node.start_chore(recordings::keep(node.app.clone()));
        }
        if roles.calls && node.app.settings().speech.has_provider() {
            node.start_chore(yunling_app::media::speech::keep_prompts_ready(node.app.clone()));
        }
        Ok(node)
    }

    /// Has something done for as long as the node lives.
    pub(crate) fn start_chore(&self, chore: impl Future<Output = ()> + Send + 'static) {
        let stopping = self.stopping.clone();
        self.chores.spawn(async move {
            stopping.run_until_cancelled(chore).await;
        });
    }

    async fn start_switch(&mut self, sip_key: [u8; 32]) -> anyhow::Result<()> {
        let routes = Arc::new(EventRouter::default());
        routes.gather(Arc::clone(self.app.sip_traces()));
        let hub = self.hub.insert(Arc::clone(routes.hub(&self.app)));
        if let Some(cluster) = self.cluster.clone() {
            hub.join(cluster);
        }
        let config = switch_config(self.app.settings(), sip_key)?;
        let switch = Switch::start(config, Arc::clone(&routes) as _).await?;
        switch.report_available_for(SIP_AVAILABLE);
        self.switch = Some(switch);
        self.routes = Some(routes);
        Ok(())
    }

    /// Starts recovery and dialling. Call it last, so that a start that fails has dialled nobody.
    pub(crate) async fn begin(&mut self) {
        if let (Some(switch), Some(routes)) = (&self.switch, self.routes.take()) {
            self.calls = Some(Calls::start(
                self.app.clone(),
                Arc::new(switch.clone()),
                routes,
                self.app.settings().node.0,
                Arc::clone(&self.pokes.dispatcher),
            ));
        }
        self.publish(|profile| profile.is_ready = true).await;
    }

    /// Changes this node's profile. If the database is unavailable, a later refresh publishes it.
    async fn publish(&self, change: impl FnOnce(&mut Profile)) {
        if let Some(cluster) = &self.cluster {
            cluster.describe(change);
            let _ = tokio::time::timeout(cluster::NOTICE, cluster.refresh()).await;
        }
    }

    /// Keeps the node number, reserves identifiers ahead, follows the stored configuration.
    fn start_chores(&self, mint: Arc<IdMint>) {
        let (lease, stopping) = (Arc::clone(&self.lease), self.stopping.clone());
        let lost = self.lost.clone();
        let (switch, draining) = (self.switch.clone(), self.draining.clone());
        self.chores.spawn(async move {
            let mut tick = tokio::time::interval(NODE_RENEW);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                let now = SystemClock.now();
                match lease.renew(now.plus_ms(NODE_LEASE_MS)).await {
                    Ok(()) => {
                        if let Some(switch) = &switch {
                            let is_draining = draining.is_cancelled();
                            let time = if is_draining { Duration::ZERO } else { SIP_AVAILABLE };
                            switch.report_available_for(time);
                        }
                    }
                    Err(error @ StoreError::NodeTaken { .. }) => {
                        tracing::error!(%error, "this node lost its node number and is stopping");
                        lost.cancel();
                    }
                    Err(error) => tracing::error!(%error, "failed to renew the node number lease"),
                }
                if let Err(error) = mint.reserve_ahead(now).await {
                    tracing::error!(%error, "failed to reserve identifiers");
                }
            }
        });
        let (app, stopping) = (self.app.clone(), self.stopping.clone());
        self.chores.spawn(async move {
            let mut tick = tokio::time::interval(CONFIG_LOOK);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                if let Err(error) = app.reload_if_moved().await {
                    tracing::warn!(%error, "failed to check the stored configuration");
                }
            }
        });
    }

    /// Keeps the figures small: what nobody fetches is folded together.
    fn start_upkeep(&self) {
        let (metrics, stopping) = (self.metrics.clone(), self.stopping.clone());
        self.chores.spawn(async move {
            let mut tick = tokio::time::interval(METRICS_UPKEEP);
            while stopping.run_until_cancelled(tick.tick()).await.is_some() {
                metrics.run_upkeep();
            }
        });
    }

    /// How many calls are under way.
    pub(crate) fn live_calls(&self) -> usize {
        self.calls.as_ref().map_or(0, Calls::live)
    }

    /// Stops: claims nothing more, lets calls end, stops the HTTP server, delivers what is in
    /// flight, flushes the writer, gives the leases back.
    pub(crate) async fn stop(self, server: Option<http::Server>) {
        let patience = Duration::from_secs(u64::from(self.app.settings().calls.drain_s));
        self.draining.cancel();
        self.publish(|profile| profile.is_draining = true).await;
        if let Some(calls) = &self.calls {
            calls.hand_over().await;
        }
        self.app.begin_to_drain();
        if let Some(calls) = self.calls {
            calls.drain(patience).await;
        }
        if self.app.nodes().is_some_and(|nodes| nodes.has_peers()) {
            // The other nodes forward to this one until they have read that it is gone.
            tokio::time::sleep(cluster::NOTICE).await;
        }
        if let Some(server) = server {
            server.stop().await;
        }
        if let Some(switch) = self.switch {
            switch.close().await;
        }
        if let Some(workers) = self.workers {
            workers.stop().await;
        }
        self.stopping.cancel();
        self.chores.close();
        self.chores.wait().await;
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
    let tls = settings.sip.tls.as_ref().map(certificates::sip_identity).transpose()?;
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
            silence: Duration::from_secs(settings.rtp.silence_s.into()),
            shards: 0,
        },
        user_agent: concat!("Yunling/", env!("CARGO_PKG_VERSION")).to_owned(),
        id_key,
        timers: Timers { acknowledge: ACKNOWLEDGE, ..Timers::default() },
        phones: yunling_switch::PhoneConfig {
            digest_sha256: settings.phones.digest_sha256,
            webrtc_address: settings.phones.webrtc_address,
        },
        command_queue: COMMAND_QUEUE,
    })
}
