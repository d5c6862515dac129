//! Fakes and fuzz targets for the crate's tests.

pub(crate) mod fakes;
mod fuzzing;
