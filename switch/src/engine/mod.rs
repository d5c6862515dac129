//! Turns commands into legs, and reports their events.
//!
//! - `command_dispatch` dispatches commands to legs.
//! - `inbound` admits new requests from trunks and phones.
//! - `lamps` runs the phones' busy lamps.
//! - `leg` is a leg's task, and `orphans` an orphaned call's.
//! - `registry` tracks live legs and routes messages to them.
//! - `out_of_dialog` responds to messages that match no call.
//! - `sip_sender` sends messages to their next hop.
//! - `trace` reports messages for troubleshooting.

mod command_dispatch;
mod inbound;
mod lamps;
mod leg;
mod orphans;
mod out_of_dialog;
mod registry;
mod reporter;
mod sip_sender;
mod stats;
mod trace;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

#[cfg(test)]
pub(crate) use out_of_dialog::{PeerTrust, stateless_response};
pub(crate) use registry::{Envelope, Inbox, Registry};
use sip_sender::SipSender;
pub(crate) use stats::report_foreign_challenge;
use tokio::sync::mpsc;
pub(crate) use trace::{TraceGuard, Tracer};
use yunling_switch_contract::{
    Binding, Command, Engine, EventSink, IncomingId, Overloaded, Peer, PhoneId, PortReservation,
    Transport, TrunkConfig, WebSocket, WebSocketInput,
};

use crate::config::{StartError, SwitchConfig, TlsIdentity};
use crate::media::rtp::wall_clock;
use crate::media::{Certificate, MediaPlane, MediaStartError};
use crate::phones::{Registrar, Subscriptions};
use crate::sip::ids::IdSource;
use crate::sip::stack::{Method, Stack, StackConfig};
use crate::sip::timers::Timers;
use crate::supervision::TaskSupervisor;
use crate::trunks::{ServiceRoutes, TrunkContext, TrunkSources, Trunks};

/// The limit on ACKs and responses waiting for DNS or a connection. It allows a few per leg on a
/// busy node.
const MAX_BACKGROUND_SENDS: usize = 4_096;

/// The call engine of one node. Cheap to clone; clones share the engine.
///
/// Every [`Command::Dial`] that [`Engine::send`] accepts is followed by exactly one
/// [`yunling_switch_contract::EventKind::Ended`], even if the leg panics.
#[derive(Clone)]
pub struct Switch {
    core: Arc<Core>,
    commands: mpsc::Sender<Command>,
}

/// State shared by all legs.
struct Core {
    stack: Arc<Stack>,
    sip_sender: Arc<SipSender>,
    supervisor: TaskSupervisor,
    media: MediaPlane,
    ids: IdSource,
    timers: Timers,
    sink: Arc<dyn EventSink>,
    registry: Arc<Registry>,
    trunks: Trunks,
    registrar: Arc<Registrar>,
    subscriptions: parking_lot::Mutex<Subscriptions>,
    phone_dialogs: leg::PhoneDialogs,
    certificate: Certificate,
    webrtc_address: Option<IpAddr>,
    sources: Arc<TrunkSources>,
    inbound: inbound::Inbound,
    tracer: Arc<Tracer>,
    /// Set when new calls are refused.
    draining: AtomicBool,
    closed: AtomicBool,
    /// Whether the platform has set the trunks yet.
    has_trunks: AtomicBool,
    /// After this, OPTIONS from trunks get 503.
    available_until: parking_lot::Mutex<Option<std::time::Instant>>,
    /// Until this, an unknown dialog may be one that the platform is about to resume.
    resumes_until: parking_lot::Mutex<Option<std::time::Instant>>,
}

/// The Unix time, by which stored dialogs are dated.
fn unix_ms() -> u64 {
    u64::try_from(wall_clock::since_epoch().as_millis()).unwrap_or(u64::MAX)
}

impl Drop for Core {
    fn drop(&mut self) {
        // The stack's tasks hold the sockets, and end when they close.
        self.stack.close();
    }
}

impl Switch {
    /// Binds the sockets, starts the media threads and starts accepting commands. `sink` receives
    /// every event and must not block. Must be called inside a tokio runtime, on which the legs
    /// then run.
    ///
    /// # Errors
    /// [`StartError`] names the unusable part of the configuration.
    pub async fn start(config: SwitchConfig, sink: Arc<dyn EventSink>) -> Result<Self, StartError> {
        if config.sip_listen.is_empty() {
            return Err(StartError::NoListener);
        }
        let certificate = Certificate::generate()
            .ok_or_else(|| StartError::Media("cannot generate a DTLS certificate".to_owned()))?;
        let media = MediaPlane::start(&config.rtp, Arc::clone(&sink))
            .map_err(|error: MediaStartError| StartError::Media(error.to_string()))?;
        // Out-of-dialog messages are queued, because the stack that responds to them does not exist
        // until it is bound.
        let (out_of_dialog_tx, out_of_dialog_rx) = out_of_dialog::queue();
        let supervisor = TaskSupervisor::default();
        let registry = Arc::new(Registry::new(config.timers.t1x64(), out_of_dialog_tx));
        let router = Arc::clone(&registry);
        let stack_config = StackConfig {
            listen: &config.sip_listen,
            tls: config.tls.as_ref(),
            dns: config.dns.as_deref(),
            user_agent: &config.user_agent,
            flood: config.flood,
            timers: &config.timers,
        };
        let on_message = Box::new(move |message, reply_to| router.route(message, reply_to));
        let stack = Stack::bind(stack_config, &supervisor, on_message).await?;
        let stack = Arc::new(stack);
        let tracer = Tracer::new(Arc::clone(&sink), config.timers.t1x64());
        stack.set_observer(Arc::clone(&tracer) as _);
        out_of_dialog::spawn_responder(
            &supervisor,
            out_of_dialog_rx,
            SipSender::new(Arc::clone(&stack), out_of_dialog::MAX_BACKGROUND_SENDS),
        );
        Registry::spawn_sweeper(&supervisor, Arc::downgrade(&registry));
        let trunks = Trunks::new(TrunkContext {
            stack: Arc::clone(&stack),
            tracer: Arc::clone(&tracer),
            registry: Arc::clone(&registry),
            timers: config.timers,
            sink: Arc::clone(&sink),
            service_routes: ServiceRoutes::default(),
        });
        let ids = IdSource::new(&config.id_key);
        let core = Arc::new(Core {
            registrar: Registrar::start(
                Arc::clone(&stack),
                Arc::clone(&sink),
                config.phones.digest_sha256,
                config.timers.one_second,
                &supervisor,
            ),
            phone_dialogs: leg::PhoneDialogs::default(),
            certificate,
            webrtc_address: config.phones.webrtc_address,
            sources: TrunkSources::start(Arc::clone(&stack), config.timers, &supervisor),
            inbound: inbound::Inbound::new(SipSender::new(
                Arc::clone(&stack),
                MAX_BACKGROUND_SENDS,
            )),
            sip_sender: SipSender::new(Arc::clone(&stack), MAX_BACKGROUND_SENDS),
            stack,
            supervisor,
            media,
            subscriptions: Subscriptions::new(ids.clone(), config.timers).into(),
            ids,
            timers: config.timers,
            sink,
            registry,
            trunks,
            tracer,
            draining: AtomicBool::new(false),
            closed: AtomicBool::new(false),
            has_trunks: AtomicBool::new(false),
            available_until: parking_lot::Mutex::default(),
            resumes_until: parking_lot::Mutex::default(),
        });
        let weak = Arc::downgrade(&core);
        core.registry.set_request_handler(Box::new(move |request, reply_to| {
            inbound::on_request(&weak.upgrade()?, request, reply_to)
        }));
        let weak = Arc::downgrade(&core);
        core.registry.set_response_handler(Box::new(move |response, source| {
            let Some(core) = weak.upgrade() else { return };
            if response.cseq_method() == Method::Notify {
                core.subscriptions.lock().on_response(response, std::time::Instant::now());
            } else {
                core.registrar.on_keep_alive_reply(response, source);
            }
        }));
        lamps::start(&core);
        let (commands, queue) = mpsc::channel(config.command_queue.max(1));
        command_dispatch::run(&core, queue);
        Ok(Self { core, commands })
    }

    /// Whether the sockets are open and their tasks healthy, so that the engine can take calls.
    pub fn is_healthy(&self) -> bool {
        !self.core.closed.load(Ordering::Acquire) && self.core.supervisor.is_healthy()
    }

    /// The addresses that the SIP sockets are bound to, in configuration order.
    pub fn addresses(&self) -> Vec<(Transport, SocketAddr)> {
        self.core.stack.addresses()
    }

    /// The DER certificate that a TLS trunk presented on the last connection. Still available after
    /// [`Switch::close`].
    pub fn certificate_of(&self, peer: &Peer) -> Option<Vec<u8>> {
        self.core.stack.certificate_of(peer)
    }

    /// Presents this certificate on new TLS connections. Open connections are not touched.
    ///
    /// # Errors
    /// The certificate or its key is unusable; the old one stays.
    pub fn replace_certificate(&self, identity: &TlsIdentity) -> Result<(), StartError> {
        self.core.stack.replace_certificate(identity)
    }

    /// Responds to OPTIONS from trunks with 200 for this long, and then with 503, so that a carrier
    /// or proxy sends its calls elsewhere (RFC 3261 §11.2). Until this is first called, there is no
    /// limit.
    pub fn report_available_for(&self, duration: Duration) {
        *self.core.available_until.lock() = Some(std::time::Instant::now() + duration);
    }

    /// For this long, asks trunks to retry their requests in unknown dialogs. The usual 481 would
    /// end a call that a restarted node is about to resume.
    pub fn expect_resumes_for(&self, duration: Duration) {
        *self.core.resumes_until.lock() = Some(std::time::Instant::now() + duration);
    }

    /// The number of legs that have not ended.
    pub fn live_legs(&self) -> usize {
        self.core.registry.live_legs()
    }

    /// Refuses new calls ([`Engine::send`] returns [`Overloaded`] for a `Dial`) and waits up to
    /// `timeout` for live calls to end. Returns true if they all did.
    pub async fn drain(&self, timeout: Duration) -> bool {
        self.core.draining.store(true, Ordering::Release);
        self.core.registry.wait_until_idle(timeout).await
    }

    /// Hangs up live calls, unregisters trunks, waits a few seconds at most for the responses, and
    /// closes the sockets and the media plane.
    pub async fn close(&self) {
        self.core.draining.store(true, Ordering::Release);
        self.core.registry.hang_up_all();
        let timeout = self.core.timers.teardown + Duration::from_secs(1);
        let idle = self.core.registry.wait_until_idle(timeout);
        let (idle, (), ()) =
            tokio::join!(idle, self.core.trunks.close(timeout), lamps::close(&self.core));
        if !idle {
            tracing::warn!(
                legs = self.live_legs(),
                "shutting down with legs that did not end in time"
            );
        }
        self.core.closed.store(true, Ordering::Release);
        self.core.stack.close();
        self.core.media.close();
    }
}

impl Engine for Switch {
    fn send(&self, command: Command) -> Result<(), Overloaded> {
        if matches!(command, Command::Dial(_) | Command::DialPhone(_))
            && self.core.draining.load(Ordering::Acquire)
        {
            return Err(Overloaded);
        }
        if let Command::Abandon { leg } = &command {
            // Ahead of the queue too, so that a later `set_fence` cannot release the leg's BYE.
            self.core.registry.abandon(leg);
        }
        self.commands.try_send(command).map_err(|_| Overloaded)
    }

    fn set_trunks(&self, trunks: Vec<TrunkConfig>) {
        self.core.sources.set(&trunks);
        self.core.has_trunks.store(true, Ordering::Release);
        self.core.trunks.set_configs(trunks);
    }

    fn reserve_port(&self, spare_percent: u32) -> Option<PortReservation> {
        self.core.media.reserve_port(spare_percent)
    }

    fn set_fence(&self, deadline: Option<std::time::Instant>) {
        self.core.media.fence().set(deadline);
    }

    fn refuse(&self, incoming: IncomingId, code: u16) {
        self.core.inbound.refuse(incoming, code);
    }

    fn inject(&self, datagram: &[u8], source: SocketAddr) {
        self.core.stack.inject(datagram, source);
    }

    fn restore_bindings(&self, phone: PhoneId, bindings: Vec<Binding>) {
        self.core.registrar.restore(&phone, bindings);
    }

    fn revoke_bindings(&self, phone: &PhoneId, credential: &str) {
        self.core.registrar.revoke(phone, credential);
    }

    fn open_websocket(&self, socket: WebSocket) -> Option<Box<dyn WebSocketInput>> {
        self.core.registrar.open_websocket(socket)
    }
}
