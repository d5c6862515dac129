//! Callback deliveries and test events.

pub(crate) mod deliveries;
pub(crate) mod test_events;
