//! Contact centre pages.

pub(crate) mod desk;
pub(crate) mod voicemail;
pub(crate) mod wallboard;
