//! Digest authentication of phones (RFC 3261 §22). Pure: time is an argument.
//!
//! A nonce is signed for one phone and address, so a challenge stores nothing, and a forged source
//! address cannot use up a phone's attempts.

use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use aws_lc_rs::constant_time::verify_slices_are_equal;
use aws_lc_rs::hmac;
use yunling_switch_contract::{PhoneCredential, PhoneId};

use super::Identity;
use crate::sip::call::Status;
use crate::sip::digest::Authorization;
use crate::sip::stack::{FloodSource, Message, Target};

const NONCE_LIFETIME: Duration = Duration::from_secs(300);
/// How long an identical request counts as a retransmission.
const RETRANSMISSION_WINDOW: Duration = Duration::from_secs(32);
/// The maximum number of used nonces stored per phone. Older ones are stale.
const MAX_NONCES: usize = 32;
/// The number of wrong passwords that one address may send in a burst for one phone.
const FAILURE_BURST: u32 = 10;
/// After the burst, the address gets one attempt per interval.
const FAILURE_INTERVAL: Duration = Duration::from_secs(10);
/// The maximum number of throttled (address, phone) pairs.
const MAX_THROTTLED: usize = 65_536;

pub(crate) struct Authenticator {
    key: hmac::Key,
    hasher: RandomState,
    sha256: bool,
    started: Instant,
    /// The last nonce's stamp: microseconds since the start, made unique.
    stamp: u64,
    used_nonces: HashMap<PhoneId, BTreeMap<u64, LastUse>>,
    /// When the failures of each (address, phone) pair expire.
    failures: HashMap<u64, Instant>,
}

struct LastUse {
    count: u32,
    request_hash: u64,
    at: Instant,
}

impl Authenticator {
    pub(crate) fn new(secret: &[u8; 32], sha256: bool, now: Instant) -> Self {
        Self {
            key: hmac::Key::new(hmac::HMAC_SHA256, secret),
            hasher: RandomState::new(),
            sha256,
            started: now,
            stamp: 0,
            used_nonces: HashMap::new(),
            failures: HashMap::new(),
        }
    }

    /// Returns the ID of the credential that authenticates the request.
    ///
    /// Fails with 401, or with the same 403 for an unknown phone, a wrong password and throttling.
    pub(crate) fn check(
        &mut self,
        request: &Message,
        identity: &Identity,
        source: Target,
        credentials: &[PhoneCredential],
        now: Instant,
    ) -> Result<String, Status> {
        let (phone, ip) = (&identity.phone, source.address.ip());
        let mut authorizations = request.headers("Authorization").filter_map(Authorization::parse);
        let Some(authorization) = authorizations
            .find(|authorization| authorization.is_for(&identity.realm, self.uses_sha256(source)))
        else {
            return Err(self.challenge(identity, source, false, now));
        };
        let Some(stamp) = self.valid_stamp(authorization.nonce(), phone, ip, now) else {
            return Err(self.challenge(identity, source, true, now));
        };
        let throttle_key =
            self.hasher.hash_one((phone, FloodSource::from(ip), source.is_websocket()));
        let expires_at =
            self.failures.get(&throttle_key).map_or(now, |at| now.max(*at)) + FAILURE_INTERVAL;
        if expires_at > now + FAILURE_INTERVAL * FAILURE_BURST {
            return Err(Status::new(403));
        }
        let is_correct_password =
            |password: &str| authorization.verify(request.cseq_method().as_str(), password);
        if credentials.is_empty() {
            // Makes an unknown phone take about as long as a known one.
            std::hint::black_box(is_correct_password(""));
        }
        let matching_credential =
            credentials.iter().find(|credential| is_correct_password(&credential.password));
        let Some(matching_credential) =
            matching_credential.filter(|_| identity.matches_username(&authorization.username))
        else {
            if self.failures.len() < MAX_THROTTLED || self.failures.contains_key(&throttle_key) {
                self.failures.insert(throttle_key, expires_at);
            }
            return Err(Status::new(403));
        };
        let request_hash = self.hasher.hash_one((source.address, request.to_text(|_| None)));
        if self.is_replay(
            phone,
            stamp,
            LastUse { count: authorization.nonce_count, request_hash, at: now },
        ) {
            return Err(self.challenge(identity, source, true, now));
        }
        Ok(matching_credential.id.clone())
    }

    /// Removes expired nonces and failures.
    pub(crate) fn sweep(&mut self, now: Instant) {
        self.failures.retain(|_, at| *at > now);
        self.used_nonces
            .retain(|_, used| used.values().any(|last| now <= last.at + NONCE_LIFETIME * 2));
    }

    /// Records the use of a nonce and returns whether it is a replay.
    fn is_replay(&mut self, phone: &PhoneId, stamp: u64, current: LastUse) -> bool {
        let used = self.used_nonces.entry(phone.clone()).or_default();
        if let Some(last) = used.get(&stamp).filter(|last| current.count <= last.count) {
            return current.request_hash != last.request_hash
                || current.at >= last.at + RETRANSMISSION_WINDOW;
        }
        used.insert(stamp, current);
        used.len() > MAX_NONCES && used.pop_first().is_some_and(|(oldest, _)| oldest == stamp)
    }

    /// JsSIP only implements MD5.
    fn uses_sha256(&self, source: Target) -> bool {
        self.sha256 && !source.is_websocket()
    }

    fn challenge(
        &mut self,
        identity: &Identity,
        source: Target,
        is_stale: bool,
        now: Instant,
    ) -> Status {
        let elapsed = u64::try_from(now.duration_since(self.started).as_micros()).unwrap_or(0);
        self.stamp = elapsed.max(self.stamp + 1);
        let nonce = self.nonce(self.stamp, &identity.phone, source.address.ip());
        let algorithm = if self.uses_sha256(source) { "SHA-256" } else { "MD5" };
        let (realm, stale) = (&identity.realm, if is_stale { ", stale=true" } else { "" });
        let scope = format!("realm=\"{realm}\", nonce=\"{nonce}\"");
        Status::new(401).with_header(
            "WWW-Authenticate",
            format!("Digest {scope}, algorithm={algorithm}, qop=\"auth\"{stale}"),
        )
    }

    fn nonce(&self, stamp: u64, phone: &PhoneId, ip: IpAddr) -> String {
        let signed = format!("{stamp} {} {} {ip}", phone.account, phone.user);
        let signature = hmac::sign(&self.key, signed.as_bytes());
        format!("{stamp:016x}{}", hex::encode(&signature.as_ref()[..16]))
    }

    fn valid_stamp(&self, nonce: &str, phone: &PhoneId, ip: IpAddr, now: Instant) -> Option<u64> {
        let stamp = u64::from_str_radix(nonce.get(..16)?, 16).ok()?;
        verify_slices_are_equal(nonce.as_bytes(), self.nonce(stamp, phone, ip).as_bytes()).ok()?;
        (now < self.started + Duration::from_micros(stamp) + NONCE_LIFETIME).then_some(stamp)
    }
}
