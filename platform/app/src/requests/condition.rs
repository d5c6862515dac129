//! What has to be there for a PUT to be taken (RFC 9110 §13.1).

use crate::AppError;
use yunling_domain::error_code::{ALREADY_EXISTS, CONFLICT, NOT_FOUND};

/// What has to be there.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Condition {
    /// Anything, or nothing.
    Whatever,
    /// Nothing of that name: `If-None-Match: *`.
    Nothing,
    /// Something of that name: `If-Match: *`.
    Something,
    /// This version of it: `If-Match` with an `ETag`.
    Version(i64),
}

impl Condition {
    /// Compares it with the version that is there, if any.
    ///
    /// # Errors
    /// `ALREADY_EXISTS`, `NOT_FOUND` or `CONFLICT`, with the header's name.
    pub fn check(self, found: Option<i64>) -> Result<(), AppError> {
        match (self, found) {
            (Self::Whatever, _) | (Self::Nothing, None) | (Self::Something, Some(_)) => Ok(()),
            (Self::Nothing, Some(version)) => Err(AppError::field(
                ALREADY_EXISTS,
                "If-None-Match",
                format!(
                    "this name is already in use (version {version}): choose another name, or edit the existing resource"
                ),
            )),
            (Self::Something | Self::Version(_), None) => Err(AppError::new(NOT_FOUND)),
            (Self::Version(expected), Some(found)) if expected == found => Ok(()),
            (Self::Version(expected), Some(found)) => Err(AppError::field(
                CONFLICT,
                "If-Match",
                format!("expected version {expected}, found version {found}: reload and try again"),
            )),
        }
    }
}
