//! Parsing and redaction of API requests.

pub mod click_parameter;
pub mod parameter;
pub mod redact;
