//! Fuzzes phones' requests: identities, credentials, contacts, transfers and WebRTC descriptions.

use std::time::{Duration, Instant};

use yunling_fuzz::Target;
use yunling_switch_contract::{PhoneCredential, Transport};

use super::{LIMITS, SIP_DICTIONARY, assert_well_formed, read, source};
use crate::phones::{Authenticator, Bindings, Identity};
use crate::sdp::RemoteWebRtc;
use crate::sip::compose::Composer;
use crate::sip::fields::ReferTo;
use crate::sip::stack;

#[test]
fn any_request_of_a_phone_gets_a_well_formed_response() {
    let seed = format!(
        "REGISTER sip:Acme SIP/2.0\r\nVia: SIP/2.0/WS h.invalid;branch=z9hG4bK1\r\n\
         From: <sip:1001@Acme>;tag=a\r\nTo: <sip:1001.Acme@h>\r\nCall-ID: c\r\n\
         CSeq: 1 REGISTER\r\nContact: <sip:a@h>;expires=60, <sip:b@h>\r\nExpires: 0\r\n\
         Authorization: Digest username=\"1001\", realm=\"Acme\", nonce=\"{:048}\", \
         uri=\"sip:Acme\", response=\"0\", qop=auth, nc=00000001, cnonce=\"c\"\r\n\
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
        for status in refusal.iter().chain([&status]) {
            assert_well_formed(
                &Composer::standard_response(&request, status.code, "t")
                    .headers(&status.headers)
                    .finish(),
            );
        }
        let transfer = request.header("Refer-To").and_then(ReferTo::parse);
        Some((
            status.code,
            refusal.is_some(),
            transfer.is_some(),
            request.sdp().and_then(RemoteWebRtc::parse).is_some(),
        ))
    });
}
