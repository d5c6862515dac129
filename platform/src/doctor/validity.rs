//! Between which days a certificate holds, and nothing else of it: whether it can be believed is for
//! the TLS library, which does not tell the dates.

use chrono::{DateTime, NaiveDateTime};
use x509_parser::pem::Pem;
use x509_parser::time::ASN1Time;

/// A certificate's two dates (RFC 5280, section 4.1.2.5), UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Validity {
    pub(super) from: NaiveDateTime,
    pub(super) until: NaiveDateTime,
}

impl Validity {
    /// Of a certificate in DER; nothing where that is none.
    pub(super) fn of(der: &[u8]) -> Option<Self> {
        let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
        let utc = |time: ASN1Time| Some(DateTime::from_timestamp(time.timestamp(), 0)?.naive_utc());
        let validity = certificate.validity();
        Some(Self { from: utc(validity.not_before)?, until: utc(validity.not_after)? })
    }
}

/// The first certificate of a PEM file (RFC 7468), which is the holder's own, in DER.
pub(super) fn first_of_pem(text: &str) -> Option<Vec<u8>> {
    let start = text.find("-----BEGIN CERTIFICATE-----")?;
    Some(Pem::iter_from_buffer(&text.as_bytes()[start..]).next()?.ok()?.contents)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests may panic")]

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
            let der = first_of_pem(&format!("a word before\n{pem}{pem}")).unwrap();
            let validity = Validity::of(&der).unwrap();
            assert_eq!([validity.from, validity.until].map(|at| at.to_string()), [from, until]);
            // Cut anywhere, it is none: the outermost value has the length of the whole.
            for length in 0..der.len() {
                assert_eq!(Validity::of(&der[..length]), None, "{length}");
            }
        }
        for text in ["", "-----BEGIN CERTIFICATE-----\nMIIB", "-----BEGIN PRIVATE KEY-----"] {
            assert_eq!(first_of_pem(text), None, "{text}");
        }
    }
}
