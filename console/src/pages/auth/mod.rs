//! Pages that are shown before sign-in.

pub(crate) mod forgot_password;
pub(crate) mod sign_in;
pub(crate) mod welcome;
