//! Downloads of recordings and exports, with byte ranges and signed links.

pub(crate) mod download;
pub(crate) mod export_link;
pub(crate) mod file_headers;
pub(crate) mod recording_link;
pub(crate) mod recording_response;
pub(crate) mod signed_file;
