//! SRTP keys in session descriptions (SDES, RFC 4568).

use std::fmt;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

/// A 128-bit master key followed by a 112-bit salt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct MasterKey(pub [u8; 30]);

impl fmt::Debug for MasterKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MasterKey(…)")
    }
}

/// AES-128 in counter mode, with an authentication tag of 80 or 32 bits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Suite {
    Sha1_80,
    Sha1_32,
}

impl Suite {
    const fn name(self) -> &'static str {
        match self {
            Self::Sha1_80 => "AES_CM_128_HMAC_SHA1_80",
            Self::Sha1_32 => "AES_CM_128_HMAC_SHA1_32",
        }
    }
}

/// The keys of both directions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct SrtpKeys {
    pub suite: Suite,
    pub local: MasterKey,
    pub remote: MasterKey,
}

/// An `a=crypto` attribute.
#[derive(Debug, Clone, Copy)]
pub(super) struct Crypto {
    pub tag: u32,
    pub suite: Suite,
    pub key: MasterKey,
}

impl Crypto {
    /// Returns `None` for an invalid tag or an unsupported suite.
    pub(super) fn new(tag: &str, suite: &str, key: MasterKey) -> Option<Self> {
        let suite = [Suite::Sha1_80, Suite::Sha1_32]
            .into_iter()
            .find(|candidate| candidate.name().eq_ignore_ascii_case(suite))?;
        Some(Self { tag: tag.parse().ok()?, suite, key })
    }

    /// Parses the attribute's value. Other suites, key identifiers (MKI) and session parameters
    /// that change the encryption are not supported.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let mut tokens = value.split_whitespace();
        let (tag, suite) = (tokens.next()?, tokens.next()?);
        let parameters = tokens.next()?.strip_prefix("inline:")?;
        if parameters.contains([':', ';'])
            || tokens.any(|token| !token.starts_with("WSH=") && token != "KDR=0")
        {
            return None;
        }
        let key = BASE64_STANDARD.decode(parameters.split('|').next()?).ok()?;
        Self::new(tag, suite, MasterKey(key.try_into().ok()?))
    }

    pub(super) fn line(&self) -> String {
        let key = BASE64_STANDARD.encode(self.key.0);
        format!("a=crypto:{} {} inline:{key}\r\n", self.tag, self.suite.name())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use yunling_switch_contract::{Codec, SrtpMode};

    use crate::sdp::{SdpError, Session, accept_answer, answer_offer};

    fn session(mode: SrtpMode) -> Session {
        Session::new(1, "10.0.0.1:4000".parse().unwrap(), vec![Codec::Pcma]).with_srtp(mode)
    }

    #[test]
    fn both_sides_end_up_with_each_others_key() {
        use SrtpMode::{Off, Optional, Required};
        for (caller, callee, is_encrypted) in [
            (Required, Required, Some(true)),
            (Required, Optional, Some(true)),
            (Optional, Required, Some(true)),
            (Optional, Optional, Some(true)),
            (Optional, Off, Some(false)),
            (Off, Optional, Some(false)),
            (Required, Off, None),
            (Off, Required, None),
        ] {
            let mut offerer = session(caller);
            let answered = answer_offer(&offerer.offer(), &mut session(callee)).ok();
            let keys = answered.map(|(theirs, answer)| {
                let ours = accept_answer(&answer, &offerer).unwrap().srtp;
                let swapped = theirs.srtp.map(|keys| (keys.remote, keys.local));
                assert_eq!(ours.map(|keys| (keys.local, keys.remote)), swapped);
                ours.is_some_and(|keys| keys.local != keys.remote)
            });
            assert_eq!(keys, is_encrypted, "{caller:?} calls {callee:?}");
        }
    }

    #[test]
    fn the_first_supported_attribute_is_answered_and_a_missing_key_is_refused() {
        let key = "A".repeat(40);
        let head = "v=0\r\nc=IN IP4 10.0.0.2\r\nm=audio 4000 RTP/SAVP 8\r\n";
        let offer = format!(
            "{head}a=crypto:1 AEAD_AES_256_GCM inline:{key}\r\n\
             a=crypto:2 AES_CM_128_HMAC_SHA1_80 inline:{key}|2^31|1:1\r\n\
             a=crypto:3 AES_CM_128_HMAC_SHA1_80 inline:{key} UNENCRYPTED_SRTP\r\n\
             a=crypto:4 AES_CM_128_HMAC_SHA1_32 inline:{key}|2^31 WSH=64\r\n"
        );
        let mut ours = session(SrtpMode::Optional);
        let (_, answer) = answer_offer(&offer, &mut ours).unwrap();
        for sdp in [answer, ours.offer()] {
            assert!(
                sdp.contains("RTP/SAVP") && sdp.contains(":4 AES_CM_128_HMAC_SHA1_32"),
                "{sdp}"
            );
        }
        assert_eq!(accept_answer(head, &session(SrtpMode::Required)), Err(SdpError::NoSrtpKey));
    }
}
