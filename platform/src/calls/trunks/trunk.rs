//! Converts a configured trunk to the engine's types, and formats numbers for it.

use std::sync::Arc;
use std::time::Duration;

use yunling_app::config::documents::{
    CodecName, IdentityName, RefresherName, ReliableName, SessionTimerDoc, SrtpName, TlsDoc,
    TrunkTransport,
};
use yunling_app::config::snapshot::{ConfigSnapshot, Trunk};
use yunling_domain::Number;
use yunling_domain::numbers::{for_trunk, for_trunk_with_area};
use yunling_switch_contract::{
    Codec, Credentials, IdentityHeader, Peer, Refresher, RegistrationPlan, ReliableProvisionals,
    SessionTimer, SrtpMode, TlsTrust, Transport, TrunkConfig,
};

pub(crate) fn srtp_mode(name: SrtpName) -> SrtpMode {
    match name {
        SrtpName::Off => SrtpMode::Off,
        SrtpName::Optional => SrtpMode::Optional,
        SrtpName::Required => SrtpMode::Required,
    }
}

/// Returns the trunk's address and SIP options.
pub(crate) fn peer(trunk: &Trunk) -> Peer {
    let transport = match trunk.transport {
        TrunkTransport::Udp => Transport::Udp,
        TrunkTransport::Tcp => Transport::Tcp,
        TrunkTransport::Tls => Transport::Tls,
    };
    Peer {
        port: trunk.port,
        credentials: trunk.login.as_ref().map(|login| Credentials {
            username: login.username.clone(),
            password: login.password.expose().to_owned(),
        }),
        identity: match trunk.identity {
            IdentityName::None => IdentityHeader::None,
            IdentityName::PAssertedIdentity => IdentityHeader::PAssertedIdentity,
            IdentityName::RemotePartyId => IdentityHeader::RemotePartyId,
        },
        domain: trunk.domain.clone(),
        from_domain: trunk.from_domain.clone(),
        from_user: trunk.from_user.clone(),
        user_phone: trunk.user_phone,
        media_from: trunk.media_from.iter().map(|range| range.parts()).collect(),
        relatch: trunk.relatch,
        srtp: srtp_mode(trunk.srtp),
        trust: trunk.tls.as_ref().map_or(TlsTrust::System, tls_trust),
        session_timer: trunk.session_timer.map_or_else(SessionTimer::default, session_timer),
        reliable: match trunk.reliable {
            ReliableName::Off => ReliableProvisionals::Off,
            ReliableName::Supported => ReliableProvisionals::Supported,
            ReliableName::Required => ReliableProvisionals::Required,
        },
        ..Peer::new(&*trunk.name, trunk.host.clone(), transport)
    }
}

fn tls_trust(tls: &TlsDoc) -> TlsTrust {
    match (&tls.fingerprint, &tls.ca) {
        (Some(fingerprint), _) => TlsTrust::Pinned(fingerprint.0.0),
        (None, Some(ca)) => TlsTrust::Authorities(ca.as_str().as_bytes().into()),
        (None, None) => TlsTrust::System,
    }
}

fn session_timer(timer: SessionTimerDoc) -> SessionTimer {
    match timer {
        SessionTimerDoc::Off => SessionTimer::Off,
        SessionTimerDoc::Offered(intervals) => SessionTimer::Offered {
            interval_s: intervals.interval_s,
            min_s: intervals.min_s,
            refresher: intervals.refresher.map(|refresher| match refresher {
                RefresherName::Us => Refresher::Us,
                RefresherName::Peer => Refresher::Peer,
            }),
        },
    }
}

/// Returns the trunk's registration and probe settings for the engine.
pub(crate) fn trunk_config(trunk: &Trunk) -> TrunkConfig {
    TrunkConfig {
        name: Arc::clone(&trunk.name),
        peer: peer(trunk),
        register: trunk.register.as_ref().map(|register| RegistrationPlan {
            user: register.user.clone(),
            expires_s: register.expires_s,
        }),
        accept_from: trunk.accept_from.iter().map(|range| range.parts()).collect(),
        probe_interval: trunk.probe_s.map(|seconds| Duration::from_secs(u64::from(seconds))),
    }
}

/// Formats the called number by the trunk's dialling rules.
pub(crate) fn called_number(number: &Number, trunk: &Trunk, config: &ConfigSnapshot) -> String {
    let home_area = trunk.home_area.as_deref();
    let area = home_area.and_then(|_| config.area_code(number));
    for_trunk_with_area(number, &trunk.number_format, home_area, area.as_deref())
}

/// Formats a caller ID for the trunk. Dialling rules do not apply.
pub(crate) fn caller_id(number: &Number, trunk: &Trunk) -> String {
    for_trunk(number, &trunk.caller_format, None)
}

/// The codecs to offer, best first.
pub(crate) fn codecs(trunk: &Trunk) -> Vec<Codec> {
    let codecs = trunk.codecs.iter().map(|name| match name {
        CodecName::Pcma => Codec::Pcma,
        CodecName::Pcmu => Codec::Pcmu,
    });
    codecs.collect()
}
