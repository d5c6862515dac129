//! State shared by all calls of the simulator.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use crate::clock::Clock;
use crate::commands::Behaviour;
use crate::events::EventLog;
use crate::media::ports::Ports;
use crate::media::sounds::Sounds;
use crate::media::{MediaEvent, Scratch};
use crate::options::Options;
use crate::sip::registrar::Registrar;
use crate::sip::transport::{Route, SipTransport};

/// The supported methods.
pub(crate) const ALLOW: &str = "INVITE, ACK, BYE, CANCEL, OPTIONS, INFO, UPDATE, REGISTER, MESSAGE";

pub(crate) struct Network {
    pub(crate) options: Options,
    pub(crate) transport: SipTransport,
    pub(crate) events: EventLog,
    /// Our address in Contact, Via and SDP.
    pub(crate) address: SocketAddr,
    pub(crate) seed: u64,
    pub(crate) ports: Ports,
    pub(crate) scratch: Scratch,
    /// Empty between uses; retained for its allocation.
    pub(crate) media_events: Vec<MediaEvent>,
    pub(crate) sounds: Sounds,
    pub(crate) registrar: Registrar,
    pub(crate) clock: Clock,
    /// Each number's latest `behave` command.
    pub(crate) behaviours: HashMap<String, Behaviour>,
}

impl Network {
    pub(crate) fn new(
        options: Options,
        transport: SipTransport,
        (events, clock): (EventLog, Clock),
        bound: SocketAddr,
        seed: u64,
    ) -> Self {
        let ip = if bound.ip().is_unspecified() {
            IpAddr::from(Ipv4Addr::LOCALHOST)
        } else {
            bound.ip()
        };
        Self {
            ports: Ports::new(options.rtp.clone()),
            options,
            transport,
            events,
            address: SocketAddr::new(ip, bound.port()),
            seed,
            scratch: Scratch::default(),
            media_events: Vec::new(),
            sounds: Sounds::new(),
            registrar: Registrar::default(),
            clock,
            behaviours: HashMap::new(),
        }
    }

    /// The Contact URI of a number that was called over `route`.
    pub(crate) fn contact(&self, user: &str, route: &Route) -> String {
        let transport_param = if route.is_reliable() { ";transport=tcp" } else { "" };
        let at = if user.is_empty() { "" } else { "@" };
        format!("sip:{user}{at}{}{transport_param}", self.address)
    }
}
