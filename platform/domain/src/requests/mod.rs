//! Parsing and redaction of API requests.

pub mod click_to_call_parameter;
pub mod parameter;
pub mod redact;
