//! RTP and RTCP: packet formats, and each leg's sent and received streams.

pub(crate) mod cname;
pub(crate) mod header;
pub(crate) mod packetizer;
pub(crate) mod peer_stats;
pub(crate) mod receiver;
pub(crate) mod reception;
pub(crate) mod rtcp;
pub(crate) mod rtcp_session;
pub(crate) mod sender;
pub(crate) mod silence;
pub(crate) mod wall_clock;
