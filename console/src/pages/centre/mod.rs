//! Contact centre pages.

pub(crate) mod caller_lists;
pub(crate) mod desk;
pub(crate) mod voicemail;
pub(crate) mod wallboard;
