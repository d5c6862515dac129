//! Tests of resource documents, media and text to speech.

mod accounts;
mod announcements;
mod display_names;
pub(crate) mod media;
mod reference_tables;
pub(crate) mod resource_limits;
pub(crate) mod resources;
pub(crate) mod speech;
mod typed_values;
