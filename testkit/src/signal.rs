//! Inner loops of audio checks. They are here because this crate is optimised and tests are not.

/// The dot product of two signals of equal length.
#[inline(never)] // an inlined copy would not be optimised
pub fn dot(a: &[f32], b: &[f32]) -> f32 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}
