use std::net::IpAddr;
use std::ops::RangeInclusive;
use std::time::Duration;

/// The media plane's configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MediaConfig {
    /// The address that RTP sockets are bound to.
    pub address: IpAddr,
    /// The address announced in SDP. It differs from `address` behind a static NAT.
    pub advertised: IpAddr,
    /// UDP ports. Each leg takes an even one for RTP and the odd one above it for RTCP
    /// (RFC 3550 §11).
    pub ports: RangeInclusive<u16>,
    /// A peer is presumed gone after this long without a packet. Zero disables the check.
    pub silence_timeout: Duration,
    /// The number of media threads. 0 means one per core, of which the last takes calls only while
    /// the others are busy.
    pub shards: usize,
}
