//! Fuzzes phones' requests: identities, credentials, contacts, subscriptions, transfers and WebRTC
//! descriptions.

use std::time::{Duration, Instant};

use yunling_fuzz::Target;
use yunling_switch_contract::{Lamp, PhoneCredential, PhoneId, Transport};

use super::{LIMITS, SIP_DICTIONARY, assert_well_formed, read, source};
use crate::phones::{Authenticator, Bindings, Identity, Subscriber, Subscriptions};
use crate::sdp::RemoteWebRtc;
use crate::sip::call::Status;
use crate::sip::compose::Composer;
use crate::sip::fields::ReferTo;
use crate::sip::ids::IdSource;
use crate::sip::invite::LocalEndpoint;
use crate::sip::stack;
use crate::sip::timers::Timers;

#[test]
fn any_request_of_a_phone_gets_a_well_formed_response() {
    let seed = format!(
        "REGISTER sip:Acme SIP/2.0\r\nVia: SIP/2.0/WS h.invalid;branch=z9hG4bK1\r\n\
         From: <sip:1001@Acme>;tag=a\r\nTo: <sip:1001.Acme@h>\r\nCall-ID: c\r\n\
         CSeq: 1 REGISTER\r\nContact: <sip:a@h>;expires=60, <sip:b@h>\r\nExpires: 0\r\n\
         Authorization: Digest username=\"1001\", realm=\"Acme\", nonce=\"{:048}\", \
         uri=\"sip:Acme\", response=\"0\", qop=auth, nc=00000001, cnonce=\"c\"\r\n\
         Event: dialog;id=1\r\nAccept: */*\r\nRecord-Route: <sip:p;lr>\r\n\
         Refer-To: <sip:1002@h?Replaces=c%3Bto-tag%3Da>\r\n\r\n\
         v=0\r\na=ice-ufrag:abcd\r\na=ice-pwd:efgh\r\na=fingerprint:sha-256 {}\r\n",
        1,
        ["AB"; 32].join(":")
    );
    let target = Target {
        name: "sip_phone",
        cargo_args: "test -p yunling-switch --lib fuzzing::phones",
        seeds: vec![seed.into_bytes()],
        dictionary: SIP_DICTIONARY,
        max_len: 16_384,
        limits: LIMITS,
    };
    let (flow, now) = (
        stack::Target { transport: Transport::Udp, address: source(), listener: 0 },
        Instant::now(),
    );
    let secrets = [PhoneCredential { id: "desk".into(), password: "secret".into() }];
    target.run(|datagram| {
        let request = read(datagram)?.ok()?;
        let refusal = request.uri_of("From").and_then(Identity::parse).map(|identity| {
            Authenticator::new(&[1; 32], false, now)
                .check(&request, &identity, flow, &secrets, now)
                .unwrap_err()
        });
        let mut bindings = Bindings::new(Duration::from_secs(1));
        let (Ok(status) | Err(status)) = bindings.register(&request, flow, None, "desk", now);
        assert!(
            bindings.report(now).iter().all(|binding| (60..=3_600).contains(&binding.expires_s))
        );
        let subscribed = subscribe(&request, flow, now);
        for status in refusal.iter().chain([&status, &subscribed]) {
            assert_well_formed(
                &Composer::standard_response(&request, status.code, "t")
                    .headers(&status.headers)
                    .finish(),
            );
        }
        let transfer = request.header("Refer-To").and_then(ReferTo::parse);
        Some((
            status.code,
            subscribed.code,
            refusal.is_some(),
            transfer.is_some(),
            request.sdp().and_then(RemoteWebRtc::parse).is_some(),
        ))
    });
}

/// Treats the request as a SUBSCRIBE, checks its NOTIFY and returns its response.
fn subscribe(request: &stack::Message, flow: stack::Target, now: Instant) -> Status {
    let local = LocalEndpoint {
        advertised: flow.address,
        transport: flow.transport,
        user_agent: "x".into(),
        is_websocket: false,
    };
    let subscriber = Subscriber { flow, local, credential: "desk".into(), registration: None };
    let watcher = PhoneId { account: "Acme".into(), user: "1001".into() };
    let lamp_of = |_: &PhoneId| Ok(Lamp::Ringing { pickup: "**1002".into() });
    let mut subscriptions = Subscriptions::new(IdSource::new(&[1; 32]), Timers::default());
    let (Ok(status) | Err(status)) =
        subscriptions.subscribe(request, &watcher, subscriber, lamp_of, now);
    for (notify, _) in subscriptions.poll(&watcher, lamp_of, now) {
        assert_well_formed(&notify);
    }
    status
}
