//! The IP address allow list of an API key.

use std::net::IpAddr;
use std::sync::Arc;

use yunling_domain::error_code::{ADDRESS_NOT_ALLOWED, BAD_PARAMETER};

use super::ConfigSnapshot;
use crate::AppError;
use crate::config::settings::Cidr;

/// The API field name.
const FIELD: &str = "allowedAddresses";
/// The limit per key, because each request may scan all of its ranges.
const MAX_RANGES: usize = 64;
/// How much of an invalid range is echoed in the error. No valid range is longer.
const MAX_ECHOED_CHARS: usize = 50;

/// The address ranges from which an API key may be used. The default is unrestricted, as an
/// account's token always is.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AllowedAddresses(Option<Arc<[Cidr]>>);

impl AllowedAddresses {
    /// Parses the ranges of a new key; an empty list means unrestricted. `issuer` is the credential
    /// that creates the key, if any.
    ///
    /// # Errors
    /// `BAD_PARAMETER` for too many ranges, or for invalid ones, which it lists.
    /// `ADDRESS_NOT_ALLOWED` for ranges beyond the issuer's own: otherwise a stolen key could
    /// create an unrestricted one.
    pub(crate) fn for_new_key(
        config: &ConfigSnapshot,
        issuer: Option<&str>,
        texts: &[String],
    ) -> Result<Self, AppError> {
        let allowed = Self::parse(texts)?;
        let issuer = issuer.and_then(|issuer| config.credential_by_id(issuer));
        if issuer.is_some_and(|issuer| !issuer.allowed_addresses.covers(&allowed)) {
            let detail = "expected ranges within the current API key's own allowed addresses";
            return Err(AppError::field(ADDRESS_NOT_ALLOWED, FIELD, detail));
        }
        Ok(allowed)
    }

    fn parse(texts: &[String]) -> Result<Self, AppError> {
        let bad = |detail: String| Err(AppError::field(BAD_PARAMETER, FIELD, detail));
        if texts.len() > MAX_RANGES {
            return bad(format!("expected at most {MAX_RANGES}, found {}", texts.len()));
        }
        let (mut ranges, mut invalid) = (Vec::new(), Vec::new());
        for text in texts {
            match text.trim().parse::<Cidr>() {
                Ok(range) => ranges.push(range),
                Err(_) => {
                    let echoed: String = text.chars().take(MAX_ECHOED_CHARS).collect();
                    invalid.push(format!("{echoed:?}"));
                }
            }
        }
        if !invalid.is_empty() {
            return bad(format!(
                "expected addresses such as 198.51.100.7 and ranges such as 203.0.113.0/24, found {}",
                invalid.join(", ")
            ));
        }
        Ok(Self((!ranges.is_empty()).then(|| ranges.into())))
    }

    /// Parses the ranges of a stored key, skipping any that this release cannot read. If all are
    /// skipped, the key is allowed from no address.
    pub(crate) fn from_stored(texts: &[String]) -> Self {
        let ranges = || texts.iter().filter_map(|text| text.parse::<Cidr>().ok()).collect();
        Self((!texts.is_empty()).then(ranges))
    }

    /// Returns the ranges as they are stored and shown; empty if unrestricted.
    pub(crate) fn to_strings(&self) -> Vec<String> {
        self.0.iter().flat_map(|ranges| ranges.iter()).map(ToString::to_string).collect()
    }

    /// Whether the key may be used from this address. An unknown address matches no range.
    pub fn allows(&self, address: Option<IpAddr>) -> bool {
        self.0.as_ref().is_none_or(|ranges| {
            address.is_some_and(|address| ranges.iter().any(|range| range.contains(address)))
        })
    }

    /// Whether `self` allows every address that `others` allows.
    fn covers(&self, others: &Self) -> bool {
        match (&self.0, &others.0) {
            (None, _) => true,
            (Some(_), None) => false,
            (Some(own), Some(others)) => {
                others.iter().all(|other| own.iter().any(|range| range.covers(other)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn read(texts: &[&str]) -> Result<AllowedAddresses, AppError> {
        let texts: Vec<String> = texts.iter().map(|text| (*text).to_owned()).collect();
        AllowedAddresses::parse(&texts)
    }

    #[test]
    fn key_is_restricted_to_its_ranges_if_it_has_any() {
        let restricted = read(&["203.0.113.0/24", " 2001:db8::/32 ", "198.51.100.7"]).unwrap();
        for (address, is_allowed) in [
            ("203.0.113.9", true),
            ("::ffff:203.0.113.9", true),
            ("203.0.114.9", false),
            ("2001:db8:1::1", true),
            ("198.51.100.7", true),
            ("198.51.100.8", false),
        ] {
            assert_eq!(restricted.allows(Some(address.parse().unwrap())), is_allowed, "{address}");
        }
        assert!(!restricted.allows(None));
        assert!(read(&[]).unwrap().allows(None));
        assert_eq!(restricted.to_strings(), ["203.0.113.0/24", "2001:db8::/32", "198.51.100.7"]);
        assert_eq!(AllowedAddresses::from_stored(&restricted.to_strings()), restricted);
        assert_eq!(AllowedAddresses::from_stored(&[]), AllowedAddresses::default());
        let from_newer_release = AllowedAddresses::from_stored(&["country:is".to_owned()]);
        assert!(!from_newer_release.allows(Some("203.0.113.9".parse().unwrap())));
    }

    #[test]
    fn error_lists_each_invalid_range() {
        let error = read(&["203.0.113.0/24", "10.0.0.0/33", "office", ""]).unwrap_err();
        assert_eq!(error.field.as_deref(), Some("allowedAddresses"));
        assert!(error.detail.ends_with(r#"found "10.0.0.0/33", "office", """#), "{error}");
        assert!(read(&["10.0.0.1"; 64]).is_ok());
        let error = read(&["10.0.0.1"; 65]).unwrap_err();
        assert_eq!(error.detail, "expected at most 64, found 65");
    }

    #[test]
    fn restricted_key_covers_only_ranges_within_its_own() {
        let own = read(&["10.0.0.0/8", "2001:db8::/32"]).unwrap();
        let cases: [(&[&str], bool); 6] = [
            (&["10.1.0.0/16", "2001:db8::1"], true),
            (&["10.0.0.0/8"], true),
            (&["10.0.0.0/7"], false),
            (&["10.1.0.0/16", "192.0.2.1"], false),
            (&["::/0"], false),
            (&[], false),
        ];
        for (others, is_covered) in cases {
            assert_eq!(own.covers(&read(others).unwrap()), is_covered, "{others:?}");
        }
        assert!(AllowedAddresses::default().covers(&own));
    }
}
