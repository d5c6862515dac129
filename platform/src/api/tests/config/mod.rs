//! Tests of resource documents, media and text to speech.

mod accounts;
pub(crate) mod media;
pub(crate) mod resource_limits;
pub(crate) mod resources;
pub(crate) mod speech;
