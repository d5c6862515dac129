//! Reads a certificate's validity period, which the TLS library does not expose. Trust is left to
//! that library.

use chrono::{DateTime, NaiveDateTime};
use x509_parser::pem::Pem;
use x509_parser::time::ASN1Time;

/// A certificate's validity period in UTC (RFC 5280, section 4.1.2.5).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Validity {
    pub(super) from: NaiveDateTime,
    pub(super) until: NaiveDateTime,
}

impl Validity {
    /// Returns `None` if `der` is not a certificate.
    pub(super) fn from_der(der: &[u8]) -> Option<Self> {
        let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
        let utc = |time: ASN1Time| Some(DateTime::from_timestamp(time.timestamp(), 0)?.naive_utc());
        let validity = certificate.validity();
        Some(Self { from: utc(validity.not_before)?, until: utc(validity.not_after)? })
    }
}

/// Returns the first (leaf) certificate of a PEM file (RFC 7468), in DER.
pub(super) fn first_pem_certificate(text: &str) -> Option<Vec<u8>> {
    let start = text.find("-----BEGIN CERTIFICATE-----")?;
    Some(Pem::iter_from_buffer(&text.as_bytes()[start..]).next()?.ok()?.contents)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn the_dates_of_certificates_are_read() {
        for (pem, from, until) in [
            (
                include_str!("../../tests/fixtures/run_out.pem"),
                "2020-01-01 00:00:00",
                "2021-01-01 12:30:00",
            ),
            (
                include_str!("../../tests/fixtures/century.pem"),
                "2026-01-01 00:00:00",
                "2126-01-01 00:00:00",
            ),
        ] {
            let der = first_pem_certificate(&format!("leading text\n{pem}{pem}")).unwrap();
            let validity = Validity::from_der(&der).unwrap();
            assert_eq!([validity.from, validity.until].map(|at| at.to_string()), [from, until]);
            // Any truncation is invalid, because the outermost value holds the total length.
            for length in 0..der.len() {
                assert_eq!(Validity::from_der(&der[..length]), None, "{length}");
            }
        }
        for text in ["", "-----BEGIN CERTIFICATE-----\nMIIB", "-----BEGIN PRIVATE KEY-----"] {
            assert_eq!(first_pem_certificate(text), None, "{text}");
        }
    }
}
