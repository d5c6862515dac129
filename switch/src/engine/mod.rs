//! Legs: from a command to its events. `intake` hands commands to legs, `leg` is one leg's task,
//! `reaper` one orphan's, `registry` knows who is live and which message is whose, `strays`
//! answers what belongs to nobody, `courier` takes messages to where they belong, `trace` shows them
//! to whoever looks into calls.

mod courier;
mod figures;
mod inbound;
mod intake;
mod leg;
mod reaper;
mod registry;
mod report;
mod strays;
mod trace;

#[cfg(test)]
pub(crate) use strays::{Standing, refusal};

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use yunling_switch_contract::{
    Binding, Command, Engine, EventSink, IncomingId, Overloaded, Peer, PhoneId, PortReservation,
    Transport, TrunkPlan, WebSocket, WebSocketInput,
};

use crate::config::{StartError, SwitchConfig, TlsIdentity};
use crate::media::{Certificate, MediaPlane, MediaStartError};
use crate::phones::Registrar;
use crate::sip::ids::IdSource;
use crate::sip::stack::{Stack, StackConfig};
use crate::sip::timers::Timers;
use crate::supervision::Vitals;
use crate::trunks::{Office, ServiceRoutes, Sources, Trunks};
use courier::Courier;
pub(crate) use figures::foreign_challenge;
pub(crate) use registry::{Inbox, Letter, Registry};
pub(crate) use trace::{Following, Tracer};

/// ACKs and responses of legs that may wait for a name's address or a connection: some for every
/// leg of a busy node.
const ERRANDS: usize = 4_096;

/// The call engine of one node. Cheap to clone; all clones are the same engine.
///
/// Every [`Command::Dial`] that [`Engine::send`] took is followed by exactly one
/// [`yunling_switch_contract::EventKind::Ended`], whatever happens, a panic of a leg included.
#[derive(Clone)]
pub struct Switch {
    core: Arc<Core>,
    commands: mpsc::Sender<Command>,
}

/// What all legs share.
struct Core {
    stack: Arc<Stack>,
    courier: Arc<Courier>,
    vitals: Vitals,
    media: MediaPlane,
    ids: IdSource,
    timers: Timers,
    sink: Arc<dyn EventSink>,
    registry: Arc<Registry>,
    trunks: Trunks,
    registrar: Arc<Registrar>,
    phone_dialogs: leg::PhoneDialogs,
    certificate: Certificate,
    webrtc_address: Option<IpAddr>,
    sources: Arc<Sources>,
    inbound: inbound::Inbound,
    tracer: Arc<Tracer>,
    /// No new calls are taken.
    draining: AtomicBool,
    closed: AtomicBool,
    /// Whether the platform has named its trunks yet.
    has_trunks: AtomicBool,
    /// After this, OPTIONS from trunks get 503.
    available_until: parking_lot::Mutex<Option<std::time::Instant>>,
}

impl Drop for Core {
    fn drop(&mut self) {
        // The tasks below hold the sockets, and end with them.
        self.stack.close();
    }
}

impl Switch {
    /// Binds the sockets, starts the media threads and begins to take commands. `sink` gets every
    /// event; it must not block. Run inside a tokio runtime, which the legs then live on.
    ///
    /// # Errors
    /// [`StartError`] says which part of the configuration cannot be used.
    pub async fn start(config: SwitchConfig, sink: Arc<dyn EventSink>) -> Result<Self, StartError> {
        if config.sip_listen.is_empty() {
            return Err(StartError::NoListener);
        }
        let certificate = Certificate::generate()
            .ok_or_else(|| StartError::Media("cannot generate a DTLS certificate".to_owned()))?;
        let media = MediaPlane::start(&config.rtp, Arc::clone(&sink))
            .map_err(|error: MediaStartError| StartError::Media(error.to_string()))?;
        // Strays are answered by the stack that brought them, which is only known once it is bound.
        let (strays, stray_queue) = strays::queue();
        let vitals = Vitals::default();
        let registry = Arc::new(Registry::new(config.timers.t1x64(), strays));
        let routed = Arc::clone(&registry);
        let sockets = StackConfig {
            listen: &config.sip_listen,
            tls: config.tls.as_ref(),
            dns: config.dns.as_deref(),
            user_agent: &config.user_agent,
            flood: config.flood,
            timers: &config.timers,
        };
        let on_message = Box::new(move |message, back| routed.route(message, back));
        let stack = Stack::bind(sockets, &vitals, on_message).await?;
        let stack = Arc::new(stack);
        let tracer = Tracer::new(Arc::clone(&sink), config.timers.t1x64());
        stack.watch(Arc::clone(&tracer) as _);
        strays::answer(&vitals, stray_queue, Courier::new(Arc::clone(&stack), strays::ERRANDS));
        Registry::sweep(&vitals, Arc::downgrade(&registry));
        let trunks = Trunks::new(Office {
            stack: Arc::clone(&stack),
            tracer: Arc::clone(&tracer),
            registry: Arc::clone(&registry),
            timers: config.timers,
            sink: Arc::clone(&sink),
            service_routes: ServiceRoutes::default(),
        });
        let core = Arc::new(Core {
            registrar: Registrar::start(
                Arc::clone(&stack),
                Arc::clone(&sink),
                config.phones.digest_sha256,
                config.timers.second,
                &vitals,
            ),
            phone_dialogs: leg::PhoneDialogs::default(),
            certificate,
            webrtc_address: config.phones.webrtc_address,
            sources: Sources::start(Arc::clone(&stack), config.timers, &vitals),
            inbound: inbound::Inbound::new(Courier::new(Arc::clone(&stack), ERRANDS)),
            courier: Courier::new(Arc::clone(&stack), ERRANDS),
            stack,
            vitals,
            media,
            ids: IdSource::new(&config.id_key),
            timers: config.timers,
            sink,
            registry,
            trunks,
            tracer,
            draining: AtomicBool::new(false),
            closed: AtomicBool::new(false),
            has_trunks: AtomicBool::new(false),
            available_until: parking_lot::Mutex::default(),
        });
        let weak = Arc::downgrade(&core);
        core.registry.on_request(Box::new(move |request, back| {
            inbound::on_request(&weak.upgrade()?, request, back)
        }));
        let registrar = Arc::downgrade(&core.registrar);
        core.registry.on_keep_alive_reply(Box::new(move |response, source| {
            if let Some(registrar) = registrar.upgrade() {
                registrar.on_keep_alive_reply(response, source);
            }
        }));
        let (commands, queue) = mpsc::channel(config.command_queue.max(1));
        intake::run(&core, queue);
        Ok(Self { core, commands })
    }

    /// Whether the sockets are bound, read and answered for: the engine can take calls.
    pub fn is_bound(&self) -> bool {
        !self.core.closed.load(Ordering::Acquire) && self.core.vitals.are_sound()
    }

    /// What the SIP sockets are really bound to, in the order of the configuration.
    pub fn addresses(&self) -> Vec<(Transport, SocketAddr)> {
        self.core.stack.addresses()
    }

    /// The certificate that a TLS trunk showed when it was last connected to, in DER. Known after
    /// [`Switch::close`], too.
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

    /// Answers OPTIONS from trunks with 200 for this long, and then with 503, so that a carrier or
    /// proxy sends its calls elsewhere (RFC 3261 §11.2). Until the first call, there is no limit.
    pub fn report_available_for(&self, duration: Duration) {
        *self.core.available_until.lock() = Some(std::time::Instant::now() + duration);
    }

    /// Legs that have not ended.
    pub fn live_legs(&self) -> usize {
        self.core.registry.live_legs()
    }

    /// Takes no new calls ([`Engine::send`] gives [`Overloaded`] to a Dial) and waits until the
    /// live ones have ended, at most so long. True if all have.
    pub async fn drain(&self, patience: Duration) -> bool {
        self.core.draining.store(true, Ordering::Release);
        self.core.registry.wait_until_idle(patience).await
    }

    /// Hangs up what is live, takes registrations back, waits for the farewells (some seconds at
    /// most), and closes the sockets and the media plane.
    pub async fn close(&self) {
        self.core.draining.store(true, Ordering::Release);
        self.core.registry.hang_up_all();
        let patience = self.core.timers.farewell + Duration::from_secs(1);
        let idle = self.core.registry.wait_until_idle(patience);
        let (idle, ()) = tokio::join!(idle, self.core.trunks.close(patience));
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
        self.commands.try_send(command).map_err(|_| Overloaded)
    }

    fn keep_trunks(&self, trunks: Vec<TrunkPlan>) {
        self.core.sources.set(&trunks);
        self.core.has_trunks.store(true, Ordering::Release);
        self.core.trunks.keep(trunks);
    }

    fn reserve_port(&self, spare_percent: u32) -> Option<PortReservation> {
        self.core.media.reserve_port(spare_percent)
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
