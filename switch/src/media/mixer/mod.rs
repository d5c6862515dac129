//! Routes audio between legs: a single source is relayed, and several are mixed.

pub(crate) mod audio_routes;
pub(crate) mod concealment;
pub(crate) mod delay;
pub(crate) mod jitter_buffer;
pub(crate) mod packet_batch;
pub(crate) mod packet_queue;
pub(crate) mod relay;
pub(crate) mod timeline;
