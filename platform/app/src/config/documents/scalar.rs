//! The scalar types of resource documents. Each parse error states what was expected.

use std::fmt;
use std::str::FromStr;

macro_rules! text_like {
    ($($(#[$doc:meta])* $name:ident)+) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(String);

        impl $name {
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }
    )+};
}

text_like! {
    /// A name used in keys, logs and URLs: at most 64 letters, digits, `.`, `_` or `-`.
    Name
    /// An agent's sign-in and internal number (`agentNo`): 2 to 12 digits.
    AgentNumber
    /// An account or application ID: at most 64 letters, digits, `_` or `-`.
    Sid
    /// A media file's name, as used in `contents`: at most 128 characters, with no slash or control
    /// character.
    MediaName
    /// An email address, in lower case.
    Email
    /// An http or https URL without user information.
    CallbackUrl
    /// A ws or wss URL without user information.
    StreamUrl
    /// A web origin as browsers send it: scheme, host and any non-default port (RFC 6454 §6.1).
    WebOrigin
}

fn is_identifier(text: &str, max_len: usize, allowed: &str) -> bool {
    !text.is_empty()
        && text.len() <= max_len
        && text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || allowed.as_bytes().contains(&byte))
}

impl FromStr for Name {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if is_identifier(text, 64, "._-") {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!(
                "expected a name of 1 to 64 letters, digits, dots, underscores and hyphens, found {text:?}"
            ))
        }
    }
}

impl FromStr for AgentNumber {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if (2..=12).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit()) {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!("expected an agent number of 2 to 12 digits, found {text:?}"))
        }
    }
}

impl FromStr for Sid {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if is_identifier(text, 64, "_-") {
            Ok(Self(text.to_owned()))
        } else {
            Err(format!(
                "expected an identifier of 1 to 64 letters, digits, underscores and hyphens, found {text:?}"
            ))
        }
    }
}

impl FromStr for MediaName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let is_invalid = text.is_empty()
            || text.chars().count() > 128
            || text.chars().any(|c| c.is_control() || c == '/' || c == '\\');
        if is_invalid {
            Err(format!(
                "expected a file name of 1 to 128 characters without slashes, found {text:?}"
            ))
        } else {
            Ok(Self(text.to_owned()))
        }
    }
}

impl FromStr for Email {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim().to_lowercase();
        let is_valid = text.len() <= 254
            && !text.chars().any(|c| c.is_whitespace() || c.is_control())
            && matches!(text.split_once('@'), Some((user, host)) if !user.is_empty() && !host.is_empty() && !host.contains('@'));
        if is_valid {
            Ok(Self(text))
        } else {
            Err(format!("expected an email address, found {text:?}"))
        }
    }
}

impl FromStr for CallbackUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        parse_url(text, ["http", "https"]).map(Self).ok_or_else(|| {
            "expected an http:// or https:// URL of at most 2048 characters, without user or password".to_owned()
        })
    }
}

impl FromStr for StreamUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        parse_url(text, ["ws", "wss"]).map(Self).ok_or_else(|| {
            "expected a ws:// or wss:// URL of at most 2048 characters, without user or password".to_owned()
        })
    }
}

fn parse_url(text: &str, schemes: [&str; 2]) -> Option<String> {
    let text = text.trim();
    let url = url::Url::parse(text).ok()?;
    let is_valid = schemes.contains(&url.scheme())
        && text.len() <= 2048
        && url.host_str().is_some_and(|host| !host.is_empty())
        && url.username().is_empty()
        && url.password().is_none();
    is_valid.then(|| text.to_owned())
}

impl FromStr for WebOrigin {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let expected = || {
            format!(
                "expected an origin such as https://crm.example.com, without a path, found {text:?}"
            )
        };
        let url = url::Url::parse(text).map_err(|_| expected())?;
        let origin = url.origin().ascii_serialization();
        let is_bare = text.trim_end_matches('/').eq_ignore_ascii_case(&origin);
        // Browsers omit the default port, so an origin that includes it would never match.
        let is_valid = matches!(url.scheme(), "http" | "https") && text.len() <= 256 && is_bare;
        if is_valid { Ok(Self(origin)) } else { Err(expected()) }
    }
}

/// A count or a rate that must be at least one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Positive(u32);

impl Positive {
    pub const fn get(self) -> u32 {
        self.0
    }
}

impl fmt::Display for Positive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<'de> serde::Deserialize<'de> for Positive {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Number;
        impl serde::de::Visitor<'_> for Number {
            type Value = Positive;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a whole number from 1 to 1000000")
            }

            fn visit_u64<E: serde::de::Error>(self, number: u64) -> Result<Positive, E> {
                match u32::try_from(number) {
                    Ok(number @ 1..=1_000_000) => Ok(Positive(number)),
                    _ => Err(E::invalid_value(serde::de::Unexpected::Unsigned(number), &self)),
                }
            }
        }
        deserializer.deserialize_u64(Number)
    }
}

impl serde::Serialize for Positive {
    fn serialize<S: serde::Serializer>(&self, writer: S) -> Result<S::Ok, S::Error> {
        writer.serialize_u32(self.0)
    }
}

/// A whole number within bounds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(transparent)]
pub struct Within<const MIN: u32, const MAX: u32>(u32);

impl<const MIN: u32, const MAX: u32> Within<MIN, MAX> {
    pub(crate) fn new(number: u32) -> Option<Self> {
        (MIN..=MAX).contains(&number).then_some(Self(number))
    }

    pub const fn get(self) -> u32 {
        self.0
    }
}

impl<'de, const MIN: u32, const MAX: u32> serde::Deserialize<'de> for Within<MIN, MAX> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Number<const MIN: u32, const MAX: u32>;
        impl<const MIN: u32, const MAX: u32> serde::de::Visitor<'_> for Number<MIN, MAX> {
            type Value = Within<MIN, MAX>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "a whole number from {MIN} to {MAX}")
            }

            fn visit_u64<E: serde::de::Error>(self, number: u64) -> Result<Self::Value, E> {
                let found = u32::try_from(number).ok();
                found
                    .and_then(Within::new)
                    .ok_or_else(|| E::invalid_value(serde::de::Unexpected::Unsigned(number), &self))
            }
        }
        deserializer.deserialize_u64(Number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_valid_and_rejects_invalid_scalars() {
        let long = "x".repeat(65);
        for name in ["carrier-a", "A.b_c-9", &long[1..]] {
            assert!(name.parse::<Name>().is_ok(), "{name:?}");
        }
        for name in ["", "a b", "铃", "a/b", &long] {
            assert!(name.parse::<Name>().is_err(), "{name:?}");
        }
        assert!("abcdefghijklmnopqrstuvwxyz012345".parse::<Sid>().is_ok());
        assert!("a:b".parse::<Sid>().is_err(), "a colon would end the Basic auth user name");
        for name in ["prompt1.wav", "提示 1.wav"] {
            assert!(name.parse::<MediaName>().is_ok(), "{name:?}");
        }
        for name in ["", "../x.wav", "a\\b", "a\nb"] {
            assert!(name.parse::<MediaName>().is_err(), "{name:?}");
        }
        assert_eq!(
            "Admin@Example.COM".parse::<Email>().map(|email| email.to_string()),
            Ok("admin@example.com".into())
        );
        for email in ["", "admin", "@x", "a@", "a@b@c", "a b@c"] {
            assert!(email.parse::<Email>().is_err(), "{email:?}");
        }
        for url in ["http://127.0.0.1:9000/cdr", "https://x.example/a?b=c"] {
            assert!(url.parse::<CallbackUrl>().is_ok(), "{url:?}");
        }
        for (text, origin) in [
            ("https://crm.example.com", Some("https://crm.example.com")),
            ("HTTPS://CRM.example.com/", Some("https://crm.example.com")),
            ("http://127.0.0.1:3000", Some("http://127.0.0.1:3000")),
            ("https://crm.example.com:443", None),
            ("https://crm.example.com/path", None),
            ("https://u@crm.example.com", None),
            ("*", None),
            ("null", None),
            ("file:///x", None),
        ] {
            let parsed = text.parse::<WebOrigin>().ok().map(|origin| origin.to_string());
            assert_eq!(parsed.as_deref(), origin, "{text}");
        }
        for url in ["", "x.example/cdr", "ftp://x", "http://u:p@x/", "http://u@x/", "http://"] {
            assert!(url.parse::<CallbackUrl>().is_err(), "{url:?}");
        }
    }
}
