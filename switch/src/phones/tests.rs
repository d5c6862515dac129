//! Authentication in simulated time.

#![expect(clippy::unwrap_used, reason = "tests")]

use yunling_switch_contract::{Credentials, PhoneCredential, Transport};

use super::*;
use crate::sip::digest::{Challenge, DigestInput};

/// Gets a challenge at `challenged_at` and responds `delay_s` later. Returns the status.
fn attempt(
    authenticator: &mut Authenticator,
    (user, host, password): (&str, u8, &str),
    challenged_at: Instant,
    delay_s: u64,
) -> u16 {
    let identity = Identity::parse(&format!("sip:{user}@Acme")).unwrap();
    let source = Target {
        transport: Transport::Udp,
        address: ([192, 0, 2, host], 5060).into(),
        listener: 0,
    };
    let mut check = |headers: &str, now| {
        let request = Message::parse(&format!(
            "REGISTER sip:Acme SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=1\r\nFrom: <sip:{user}@Acme>\r\n\
             To: <sip:{user}@Acme>\r\nCall-ID: c\r\nCSeq: 1 REGISTER\r\n{headers}\r\n"
        ));
        authenticator.sweep(now);
        let secret = PhoneCredential { id: "desk".into(), password: "secret".into() };
        authenticator.check(&request, &identity, source, &[secret], now)
    };
    let headers = check("", challenged_at).unwrap_err().headers;
    let challenge = Challenge::strongest(headers.iter().map(|(_, value)| value.as_str())).unwrap();
    let credentials = Credentials { username: user.into(), password: password.into() };
    let answer = challenge.authorization(
        &credentials,
        DigestInput { method: "REGISTER", uri: "sip:Acme", nonce_count: 1, cnonce: "c" },
    );
    check(&format!("Authorization: {answer}\r\n"), challenged_at + Duration::from_secs(delay_s))
        .map_or_else(|status| status.code, |_| 200)
}

#[test]
fn a_nonce_expires() {
    let now = Instant::now();
    let mut authenticator = Authenticator::new(&[1; 32], false, now);
    assert_eq!(attempt(&mut authenticator, ("1001", 1, "secret"), now, 299), 200);
    assert_eq!(attempt(&mut authenticator, ("1001", 1, "secret"), now, 301), 401);
}

#[test]
fn wrong_passwords_throttle_one_phone_at_one_address() {
    let now = Instant::now();
    let mut authenticator = Authenticator::new(&[1; 32], false, now);
    for _ in 0..20 {
        assert_eq!(attempt(&mut authenticator, ("1001", 1, "wrong"), now, 0), 403);
    }
    for (user, host, delay_s, status) in
        [("1001", 1, 0, 403), ("1002", 1, 0, 200), ("1001", 2, 0, 200), ("1001", 1, 10, 200)]
    {
        assert_eq!(attempt(&mut authenticator, (user, host, "secret"), now, delay_s), status);
    }
}

#[test]
fn carriers_addresses_are_not_phones() {
    for uri in [
        "sip:13800138000@10.0.0.1",
        "sip:1001@ims.example",
        "sip:1001@[::1]",
        "sip:+86138@sbc",
        "sip:1@Acme",
        "tel:1001",
    ] {
        assert_eq!(Identity::parse(uri), None, "{uri}");
    }
}
