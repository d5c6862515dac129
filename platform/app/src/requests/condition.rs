//! Preconditions for a PUT (RFC 9110 §13.1).

use yunling_domain::error_code::{ALREADY_EXISTS, CONFLICT, NOT_FOUND};

use crate::AppError;

/// The required state of the existing resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Precondition {
    Unconditional,
    /// `If-None-Match: *`.
    MustNotExist,
    /// `If-Match: *`.
    MustExist,
    /// `If-Match` with an `ETag`.
    Version(i64),
}

impl Precondition {
    /// Checks the precondition against the stored version, if any.
    ///
    /// # Errors
    /// `ALREADY_EXISTS`, `NOT_FOUND` or `CONFLICT`, with the header's name.
    pub fn check(self, stored_version: Option<i64>) -> Result<(), AppError> {
        match (self, stored_version) {
            (Self::Unconditional, _) | (Self::MustNotExist, None) | (Self::MustExist, Some(_)) => {
                Ok(())
            }
            (Self::MustNotExist, Some(version)) => Err(AppError::field(
                ALREADY_EXISTS,
                "If-None-Match",
                format!(
                    "this name is already in use (version {version}): choose another name, or edit the existing resource"
                ),
            )),
            (Self::MustExist | Self::Version(_), None) => Err(AppError::new(NOT_FOUND)),
            (Self::Version(expected), Some(stored_version)) if expected == stored_version => Ok(()),
            (Self::Version(expected), Some(stored_version)) => Err(AppError::field(
                CONFLICT,
                "If-Match",
                format!(
                    "expected version {expected}, found version {stored_version}: reload and try again"
                ),
            )),
        }
    }
}
