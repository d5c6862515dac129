//! DTMF as telephone-events and as tones.

pub(crate) mod dedup;
pub(crate) mod goertzel;
pub(crate) mod queue;
pub(crate) mod telephone_event;
pub(crate) mod tone;
