//! Values stored as deflated JSON.
use std::io::{Read, Write};

use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::StoreError;

/// Stops a corrupt blob from exhausting memory. Real values are far smaller.
const MAX_UNPACKED_BYTES: u64 = 64 * 1024 * 1024;

/// Serialises and compresses a value. This takes tens of microseconds per 10 kB, so it runs in the
/// caller's task and not in the writer.
///
/// # Errors
/// [`StoreError::Undecodable`] if the value cannot be serialised as JSON.
pub(crate) fn pack(table: &'static str, value: &impl Serialize) -> Result<Vec<u8>, StoreError> {
    let mut packed = DeflateEncoder::new(Vec::new(), Compression::fast());
    // Serialising into the encoder would call it once per token.
    let json = serde_json::to_vec(value).map_err(|error| undecodable(table, error))?;
    let packed = packed.write_all(&json).and_then(|()| packed.finish());
    packed.map_err(|error| undecodable(table, error))
}

/// Decompresses and deserialises a value.
///
/// # Errors
/// [`StoreError::Undecodable`] if the blob is corrupt or holds another type.
pub(crate) fn unpack<T: DeserializeOwned>(
    table: &'static str,
    packed: &[u8],
) -> Result<T, StoreError> {
    let mut json = Vec::new();
    DeflateDecoder::new(packed)
        .take(MAX_UNPACKED_BYTES)
        .read_to_end(&mut json)
        .map_err(|error| undecodable(table, error))?;
    serde_json::from_slice(&json).map_err(|error| undecodable(table, error))
}

fn undecodable(table: &'static str, error: impl ToString) -> StoreError {
    StoreError::Undecodable { table, detail: format!("a packed value: {}", error.to_string()) }
}
