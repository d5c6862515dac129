//! The platform operator's pages.

pub(crate) mod jobs;
pub(crate) mod setup;
pub(crate) mod system;
pub(crate) mod trunks;
