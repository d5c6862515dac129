//! Tests of resource documents, media and text to speech.

mod accounts;
mod announcements;
mod content_review;
mod display_names;
pub(crate) mod media;
mod reference_tables;
pub(crate) mod resource_limits;
pub(crate) mod resources;
mod safeguards;
pub(crate) mod speech;
mod typed_values;
