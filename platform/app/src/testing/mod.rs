//! Fakes, fixtures and fuzz targets.

#[cfg(test)]
pub(crate) mod fakes;
#[cfg(test)]
mod fuzzing;
pub mod shared_fakes;
