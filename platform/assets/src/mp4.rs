//! Checks that an MP4 file is one whole file, by its top-level boxes (ISO/IEC 14496-12, 4.2).

use crate::audio_error::AudioError;

/// Whether the file starts with an MP4 `ftyp` box.
pub(crate) fn is_mp4(bytes: &[u8]) -> bool {
    bytes.get(4..8) == Some(b"ftyp")
}

/// # Errors
/// The audio data or its index is cut short, or a second file follows.
pub(crate) fn check(bytes: &[u8]) -> Result<(), AudioError> {
    let mut rest = bytes;
    while let Some((head, body)) = rest.split_first_chunk::<8>() {
        let [a, b, c, d, name @ ..] = *head;
        let declared = match u32::from_be_bytes([a, b, c, d]) {
            1 => body.first_chunk::<8>().map_or(u64::MAX, |long| u64::from_be_bytes(*long)),
            short => u64::from(short),
        };
        // 0 means that the box runs to the end of the file.
        if declared < 8 {
            break;
        }
        match usize::try_from(declared).ok().and_then(|length| rest.get(length..)) {
            Some(after) if is_mp4(after) => return Err(AudioError::Joined { format: "MP4" }),
            Some(after) => rest = after,
            None if matches!(&name, b"mdat" | b"moov" | b"moof") => {
                return Err(AudioError::Truncated {
                    format: "MP4",
                    section: "last box",
                    unit: "bytes",
                    declared,
                    present: rest.len() as u64,
                });
            }
            // Some phones append data of their own.
            None => break,
        }
    }
    Ok(())
}
