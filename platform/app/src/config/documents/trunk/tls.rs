//! The certificates that are trusted for a TLS trunk.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;

use crate::config::documents::schema::document;
use crate::config::documents::secret_source::{SecretField, SecretSource};
use crate::config::yaml::Parsed;

const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const END: &str = "-----END CERTIFICATE-----";

document! {
    /// Certificates to trust instead of the system trust store. Set either `ca…` or `fingerprint`.
    #[derive(Default, PartialEq, Eq)]
    pub struct TlsDoc {
        /// CA certificates in PEM format.
        pub ca: Option<Parsed<CaCertificates>>,
        /// A file that holds the CA certificates, relative to the document. Its contents are
        /// stored.
        #[serde(default, skip_serializing)]
        pub ca_file: Option<PathBuf>,
        /// The environment variable that holds the CA certificates.
        #[serde(default, skip_serializing)]
        pub ca_env: Option<String>,
        /// The SHA-256 fingerprint of the only trusted certificate. Its contents are not checked.
        pub fingerprint: Option<Parsed<CertificateFingerprint>>,
    }
}

impl TlsDoc {
    /// Returns the source of the CA certificates. They are not secret, but are supplied in the same
    /// ways.
    pub(crate) fn ca_source<'a>(&'a self, inline: Option<&'a SecretField>) -> SecretSource<'a> {
        SecretSource {
            field: "ca",
            inline,
            in_file: self.ca_file.as_ref(),
            in_env: self.ca_env.as_ref(),
        }
    }

    pub(crate) fn inconsistency(&self) -> Option<&'static str> {
        let has_ca = self.ca.is_some() || self.ca_file.is_some() || self.ca_env.is_some();
        match (has_ca, self.fingerprint.is_some()) {
            (true, true) => Some("expected either ca (ca_file, ca_env) or fingerprint, found both"),
            (false, false) => Some("expected ca, ca_file, ca_env or fingerprint"),
            _ => None,
        }
    }
}

/// One or more CA certificates in PEM format (RFC 7468).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaCertificates(String);

impl CaCertificates {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for CaCertificates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for CaCertificates {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (mut rest, mut found) = (text, 0);
        while let Some((_, from)) = rest.split_once(BEGIN) {
            found += 1;
            let (body, after) = from
                .split_once(END)
                .ok_or_else(|| format!("certificate {found} has no {END:?}"))?;
            let digits: String = body.chars().filter(|c| !c.is_whitespace()).collect();
            // A DER certificate is a SEQUENCE (X.690 §8.9).
            match BASE64.decode(digits) {
                Ok(der) if der.first() == Some(&0x30) => rest = after,
                _ => return Err(format!("certificate {found} is not a valid Base64 certificate")),
            }
        }
        if found == 0 {
            return Err(format!("expected certificates in PEM, found no {BEGIN:?}"));
        }
        Ok(Self(text.trim().to_owned() + "\n"))
    }
}

/// The SHA-256 of a certificate: 64 hex digits, with or without colons.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CertificateFingerprint(pub [u8; 32]);

impl fmt::Display for CertificateFingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl FromStr for CertificateFingerprint {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let digits: String = text.trim().chars().filter(|c| *c != ':').collect();
        let bytes = hex::decode(&digits).ok().and_then(|bytes| bytes.try_into().ok());
        bytes.map(Self).ok_or_else(|| {
            format!("expected a SHA-256 fingerprint of 64 hex digits (openssl x509 -fingerprint -sha256), found {text:?}")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ca_certificates_are_validated() {
        let certificate = format!("{BEGIN}\nMAA=\n{END}\n");
        assert!(certificate.parse::<CaCertificates>().is_ok());
        assert!(format!("# ours\n{certificate}{certificate}").parse::<CaCertificates>().is_ok());
        let cases = [
            ("", "found no"),
            ("-----BEGIN PRIVATE KEY-----", "found no"),
            (BEGIN, "certificate 1 has no"),
            (&format!("{certificate}{BEGIN}\nnot base64\n{END}"), "certificate 2 is not"),
            (&format!("{BEGIN}\nAAAA\n{END}"), "certificate 1 is not"),
        ];
        for (text, expected) in cases {
            let problem = text.parse::<CaCertificates>().err().unwrap_or_default();
            assert!(problem.contains(expected), "{text:?} gave {problem:?}");
        }
    }

    #[test]
    fn fingerprints_are_read_with_and_without_colons() {
        let plain = "ab".repeat(32);
        let colons = ["AB"; 32].join(":");
        assert_eq!(plain.parse(), Ok(CertificateFingerprint([0xab; 32])));
        assert_eq!(colons.parse(), Ok(CertificateFingerprint([0xab; 32])));
        for text in ["", "ab", &plain[1..], &"xy".repeat(32)] {
            assert!(text.parse::<CertificateFingerprint>().is_err(), "{text:?}");
        }
    }
}
