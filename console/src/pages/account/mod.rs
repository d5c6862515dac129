//! Account administration pages.

pub(crate) mod audit;
pub(crate) mod credentials;
pub(crate) mod keys;
pub(crate) mod limits;
pub(crate) mod profile;
pub(crate) mod usage;
pub(crate) mod users;
