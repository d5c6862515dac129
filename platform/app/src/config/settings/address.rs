//! The address types of `yunling.yaml`.

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::str::FromStr;

use ipnet::IpNet;
use serde::{Deserialize, Deserializer};

use crate::config::yaml::Parsed;

/// A range of addresses, `10.0.0.0/8` or `fd00::/8`; a bare address is a range of one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Cidr(IpNet);

impl Cidr {
    /// Whether the address is in the range. An IPv4-mapped IPv6 address (`::ffff:a.b.c.d`) is
    /// treated as IPv4.
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.contains(&address.to_canonical())
    }

    /// Whether every address of the other range lies in this one.
    pub fn covers(&self, other: &Self) -> bool {
        self.0.contains(&other.0)
    }

    /// The network address and the prefix length.
    pub fn parts(&self) -> (IpAddr, u8) {
        (self.0.network(), self.0.prefix_len())
    }
}

impl fmt::Display for Cidr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.prefix_len() == self.0.max_prefix_len() {
            return write!(f, "{}", self.0.addr());
        }
        write!(f, "{}", self.0)
    }
}

impl FromStr for Cidr {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let range = || match text.split_once('/') {
            Some((address, prefix)) => {
                IpNet::new(address.trim().parse().ok()?, prefix.trim().parse().ok()?).ok()
            }
            None => text.trim().parse::<IpAddr>().ok().map(IpNet::from),
        };
        range().map(Self).ok_or_else(|| {
            format!("expected a range of addresses such as 10.0.0.0/8, found {text:?}")
        })
    }
}

/// An inclusive range of ports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PortRange {
    /// Always even.
    pub first: u16,
    pub last: u16,
}

impl PortRange {
    /// Returns the number of port pairs; each leg uses one.
    pub const fn pairs(self) -> u32 {
        ((self.last - self.first) as u32).div_ceil(2)
    }
}

impl fmt::Display for PortRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.first, self.last)
    }
}

impl FromStr for PortRange {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = || {
            format!(
                "expected ports such as 20000-29999 (from 1024, the first even, at least one pair), found {text:?}"
            )
        };
        let (first, last) = text.split_once('-').ok_or_else(expected)?;
        let first: u16 = first.trim().parse().map_err(|_| expected())?;
        let last: u16 = last.trim().parse().map_err(|_| expected())?;
        if first < 1024 || !first.is_multiple_of(2) || last <= first {
            return Err(expected());
        }
        Ok(Self { first, last })
    }
}

/// A SIP listener's transport.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SipTransport {
    Udp,
    Tcp,
    Tls,
}

impl SipTransport {
    /// Returns the name used in a URI.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Udp => "udp",
            Self::Tcp => "tcp",
            Self::Tls => "tls",
        }
    }
}

impl FromStr for SipTransport {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.to_ascii_lowercase().as_str() {
            "udp" => Ok(Self::Udp),
            "tcp" => Ok(Self::Tcp),
            "tls" => Ok(Self::Tls),
            _ => Err(format!("expected udp, tcp or tls, found {text:?}")),
        }
    }
}

/// One SIP listener, `udp:127.0.0.1:5060`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SipListen {
    pub transport: SipTransport,
    /// The local address.
    pub address: SocketAddr,
}

impl fmt::Display for SipListen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.transport.as_str(), self.address)
    }
}

impl FromStr for SipListen {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = || {
            format!(
                "expected a listener such as udp:127.0.0.1:5060 or tcp:[::1]:5060, found {text:?}"
            )
        };
        let (transport, address) = text.split_once(':').ok_or_else(expected)?;
        Ok(Self {
            transport: transport.trim().parse().map_err(|_: String| expected())?,
            address: address.trim().parse().map_err(|_| expected())?,
        })
    }
}

/// Deserialises an address such as `127.0.0.1:8080`.
pub(super) fn socket_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<SocketAddr, D::Error> {
    Parsed::<Address<SocketAddr>>::deserialize(deserializer).map(|parsed| parsed.0.0)
}

/// Deserialises an optional list of addresses such as `127.0.0.1:8080`.
pub(super) fn optional_socket_addresses<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Vec<SocketAddr>>, D::Error> {
    let parsed = Option::<Vec<Parsed<Address<SocketAddr>>>>::deserialize(deserializer)?;
    Ok(parsed.map(|list| list.into_iter().map(|parsed| parsed.0.0).collect()))
}

/// Deserialises an address such as `127.0.0.1`.
pub(super) fn ip_address<'de, D: Deserializer<'de>>(deserializer: D) -> Result<IpAddr, D::Error> {
    Parsed::<Address<IpAddr>>::deserialize(deserializer).map(|parsed| parsed.0.0)
}

/// Deserialises an optional address such as `127.0.0.1`.
pub(super) fn optional_ip_address<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<IpAddr>, D::Error> {
    Option::<Parsed<Address<IpAddr>>>::deserialize(deserializer)
        .map(|parsed| parsed.map(|parsed| parsed.0.0))
}

/// An address whose parse error states what was expected, unlike the standard library's.
struct Address<T>(T);

impl FromStr for Address<SocketAddr> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected =
            |_| format!("expected an address and a port such as 127.0.0.1:8080, found {text:?}");
        text.parse().map(Self).map_err(expected)
    }
}

impl FromStr for Address<IpAddr> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let expected = |_| format!("expected an address such as 127.0.0.1, found {text:?}");
        text.parse().map(Self).map_err(expected)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn ranges_contain_their_addresses() {
        let cases = [
            ("127.0.0.0/8", "127.255.0.1", true),
            ("127.0.0.0/8", "128.0.0.1", false),
            ("127.0.0.0/8", "::ffff:127.0.0.1", true),
            ("0.0.0.0/0", "8.8.8.8", true),
            ("0.0.0.0/0", "::1", false),
            ("::/0", "fe80::1", true),
            ("fd00::/8", "fd12::1", true),
            ("fd00::/8", "fe80::1", false),
            ("10.1.2.3", "10.1.2.3", true),
            ("10.1.2.3", "10.1.2.4", false),
        ];
        for (range, address, inside) in cases {
            let range: Cidr = range.parse().unwrap();
            assert_eq!(range.contains(address.parse().unwrap()), inside, "{address} in {range}");
        }
        for text in ["10.0.0.0/8", "10.1.2.3", "fd00::/8", "::1"] {
            assert_eq!(text.parse::<Cidr>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn rejects_invalid_addresses() {
        for text in ["", "10.0.0.0/33", "fd00::/129", "ten/8", "10.0.0.0/-1"] {
            assert!(text.parse::<Cidr>().is_err(), "{text:?}");
        }
        for text in
            ["", "20000", "20001-20010", "20000-20000", "80-90", "30000-20000", "20000-70000"]
        {
            assert!(text.parse::<PortRange>().is_err(), "{text:?}");
        }
        for text in ["127.0.0.1:5060", "udp:localhost:5060", "sctp:127.0.0.1:5061", "udp:127.0.0.1"]
        {
            assert!(text.parse::<SipListen>().is_err(), "{text:?}");
        }
        assert_eq!("tcp:[::1]:5060".parse::<SipListen>().unwrap().to_string(), "tcp:[::1]:5060");
        assert_eq!("20000-20003".parse::<PortRange>().unwrap().pairs(), 2);
        assert_eq!("20000-20002".parse::<PortRange>().unwrap().pairs(), 1);
    }
}
