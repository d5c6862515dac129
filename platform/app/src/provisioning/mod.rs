//! Changing resources, from files and through the API.

pub mod apply;
pub mod delete_media;
pub mod resources;

pub use delete_media::delete_media;
