use std::fmt;
use std::ops::Deref;

use yunling_domain::centre::operation::{BadParam, Refused};
use yunling_domain::error_code::{
    CONFLICT, DATABASE_UNAVAILABLE, INTERNAL, NOT_FOUND, OVERLOADED, SHUTTING_DOWN,
};
use yunling_domain::{ErrorCode, Fault};
use yunling_store::StoreError;

/// The `Retry-After` when the platform is overloaded.
const OVERLOADED_RETRY_S: u32 = 2;

/// A use case's error. The details are boxed to keep results small.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AppError(Box<ErrorDetails>);

/// An error code and the details of this occurrence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ErrorDetails {
    pub code: ErrorCode,
    /// The invalid field, as the client wrote it (`contents[2].content`).
    pub field: Option<String>,
    /// The problem and what was expected, in English. For a platform fault, internal details go
    /// only to the log.
    pub detail: String,
    /// Seconds after which a retry may succeed.
    pub retry_after_s: Option<u32>,
    /// Tells programs which of the code's causes applies.
    pub cause: Option<&'static str>,
}

impl Deref for AppError {
    type Target = ErrorDetails;

    fn deref(&self) -> &ErrorDetails {
        &self.0
    }
}

impl AppError {
    /// Creates an error with the code's default message.
    pub fn new(code: ErrorCode) -> Self {
        let detail = code.en.to_owned();
        Self(Box::new(ErrorDetails { code, field: None, detail, retry_after_s: None, cause: None }))
    }

    /// Creates an error about one field.
    pub fn field(code: ErrorCode, field: impl Into<String>, detail: impl Into<String>) -> Self {
        let (field, detail) = (Some(field.into()), detail.into());
        Self(Box::new(ErrorDetails { code, field, detail, retry_after_s: None, cause: None }))
    }

    /// Replaces the message.
    #[must_use]
    pub fn with_detail(mut self, detail: impl Into<String>) -> Self {
        self.0.detail = detail.into();
        self
    }

    #[must_use]
    pub fn with_cause(mut self, cause: &'static str) -> Self {
        self.0.cause = Some(cause);
        self
    }

    /// Sets the retry delay.
    #[must_use]
    pub fn retry_after(mut self, seconds: u32) -> Self {
        self.0.retry_after_s = Some(seconds);
        self
    }
}

impl fmt::Display for AppError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.field {
            Some(field) => {
                write!(f, "{} ({}): {field}: {}", self.code.number, self.code.name, self.detail)
            }
            None => write!(f, "{} ({}): {}", self.code.number, self.code.name, self.detail),
        }
    }
}

impl std::error::Error for AppError {}

impl From<StoreError> for AppError {
    fn from(error: StoreError) -> Self {
        let app_error = match &error {
            StoreError::NotFound(_) => Self::new(NOT_FOUND),
            StoreError::BadCursor => {
                return Self::field(
                    yunling_domain::error_code::BAD_PARAMETER,
                    "cursor",
                    error.to_string(),
                );
            }
            StoreError::Conflict(_) => Self::new(CONFLICT),
            StoreError::Overloaded { .. } | StoreError::TooSlow { .. } => {
                Self::new(OVERLOADED).retry_after(OVERLOADED_RETRY_S)
            }
            StoreError::Full(_) | StoreError::Unavailable { .. } => {
                Self::new(DATABASE_UNAVAILABLE).retry_after(OVERLOADED_RETRY_S)
            }
            StoreError::Closed => Self::new(SHUTTING_DOWN).retry_after(OVERLOADED_RETRY_S),
            _ => Self::new(INTERNAL),
        };
        if error.fault() == Fault::Platform {
            tracing::error!(%error, "database operation failed");
        }
        app_error
    }
}

impl From<Refused> for AppError {
    fn from(refused: Refused) -> Self {
        Self::new(refused.code())
    }
}

impl From<BadParam> for AppError {
    fn from(error: BadParam) -> Self {
        Self::field(yunling_domain::error_code::BAD_PARAMETER, error.field, error.problem)
    }
}
