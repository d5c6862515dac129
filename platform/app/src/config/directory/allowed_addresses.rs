//! From where an API key may be used.

use super::Directory;
use crate::AppError;
use crate::config::settings::Cidr;
use std::net::IpAddr;
use std::sync::Arc;
use yunling_domain::error_code::{ADDRESS_NOT_ALLOWED, BAD_PARAMETER};

/// As the API names them.
const FIELD: &str = "allowedAddresses";
/// The most ranges of one key: a request with it may look at them all.
const MAX_RANGES: usize = 64;
/// Ranges are no longer; of what is none, only so much is repeated.
const MAX_REPEATED_CHARS: usize = 50;

/// The ranges of addresses from which an API key may be used. Usually, and for an account's token
/// always, it is everywhere.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AllowedAddresses(Option<Arc<[Cidr]>>);

impl AllowedAddresses {
    /// Those of a new key; without any text it may be used from everywhere. `minter` is the credential
    /// that mints it, where it is one.
    ///
    /// # Errors
    /// `BAD_PARAMETER` for too many, and for texts that are no ranges, each of which it names;
    /// `ADDRESS_NOT_ALLOWED` for more than the minter has itself: whoever got hold of a key would else
    /// have another one that is not bound.
    pub(crate) fn of_new_key(
        directory: &Directory,
        minter: Option<&str>,
        texts: &[String],
    ) -> Result<Self, AppError> {
        let allowed = Self::read(texts)?;
        let minter = minter.and_then(|minter| directory.credential_named(minter));
        if minter.is_some_and(|minter| !minter.allowed_addresses.cover(&allowed)) {
            let detail = "expected ranges within the current API key's own allowed addresses";
            return Err(AppError::field(ADDRESS_NOT_ALLOWED, FIELD, detail));
        }
        Ok(allowed)
    }

    fn read(texts: &[String]) -> Result<Self, AppError> {
        let bad = |detail: String| Err(AppError::field(BAD_PARAMETER, FIELD, detail));
        if texts.len() > MAX_RANGES {
            return bad(format!("expected at most {MAX_RANGES}, found {}", texts.len()));
        }
        let (mut ranges, mut wrong) = (Vec::new(), Vec::new());
        for text in texts {
            match text.trim().parse::<Cidr>() {
                Ok(range) => ranges.push(range),
                Err(_) => {
                    let repeated: String = text.chars().take(MAX_REPEATED_CHARS).collect();
                    wrong.push(format!("{repeated:?}"));
                }
            }
        }
        if !wrong.is_empty() {
            return bad(format!(
                "expected addresses such as 198.51.100.7 and ranges such as 203.0.113.0/24, found {}",
                wrong.join(", ")
            ));
        }
        Ok(Self((!ranges.is_empty()).then(|| ranges.into())))
    }

    /// Those of a stored key. What this release cannot read is left out; where nothing is left then, the
    /// key may be used from nowhere.
    pub(crate) fn of_stored(texts: &[String]) -> Self {
        let ranges = || texts.iter().filter_map(|text| text.parse::<Cidr>().ok()).collect();
        Self((!texts.is_empty()).then(ranges))
    }

    /// As they are stored and shown; empty for everywhere.
    pub(crate) fn texts(&self) -> Vec<String> {
        self.0.iter().flat_map(|ranges| ranges.iter()).map(ToString::to_string).collect()
    }

    /// Whether the key may be used from there. An address that nobody knows is in no range.
    pub fn include(&self, address: Option<IpAddr>) -> bool {
        self.0.as_ref().is_none_or(|ranges| {
            address.is_some_and(|address| ranges.iter().any(|range| range.contains(address)))
        })
    }

    /// Whether these have every address that the others have.
    fn cover(&self, others: &Self) -> bool {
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
        AllowedAddresses::read(&texts)
    }

    #[test]
    fn a_key_is_bound_to_what_it_names_and_to_nothing_where_it_names_none() {
        let bound = read(&["203.0.113.0/24", " 2001:db8::/32 ", "198.51.100.7"]).unwrap();
        for (address, is_in) in [
            ("203.0.113.9", true),
            ("::ffff:203.0.113.9", true),
            ("203.0.114.9", false),
            ("2001:db8:1::1", true),
            ("198.51.100.7", true),
            ("198.51.100.8", false),
        ] {
            assert_eq!(bound.include(Some(address.parse().unwrap())), is_in, "{address}");
        }
        assert!(!bound.include(None));
        assert!(read(&[]).unwrap().include(None));
        assert_eq!(bound.texts(), ["203.0.113.0/24", "2001:db8::/32", "198.51.100.7"]);
        assert_eq!(AllowedAddresses::of_stored(&bound.texts()), bound);
        assert_eq!(AllowedAddresses::of_stored(&[]), AllowedAddresses::default());
        let of_a_newer_release = AllowedAddresses::of_stored(&["country:is".to_owned()]);
        assert!(!of_a_newer_release.include(Some("203.0.113.9".parse().unwrap())));
    }

    #[test]
    fn each_wrong_one_is_named() {
        let refusal = read(&["203.0.113.0/24", "10.0.0.0/33", "office", ""]).unwrap_err();
        assert_eq!(refusal.field.as_deref(), Some("allowedAddresses"));
        assert!(refusal.detail.ends_with(r#"found "10.0.0.0/33", "office", """#), "{refusal}");
        assert!(read(&["10.0.0.1"; 64]).is_ok());
        let refusal = read(&["10.0.0.1"; 65]).unwrap_err();
        assert_eq!(refusal.detail, "expected at most 64, found 65");
    }

    #[test]
    fn a_bound_key_covers_only_ranges_within_its_own() {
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
            assert_eq!(own.cover(&read(others).unwrap()), is_covered, "{others:?}");
        }
        assert!(AllowedAddresses::default().cover(&own));
    }
}
