//! Checks that an Ogg file is complete. A file cut between two pages decodes without error, so only
//! the last page's end-of-stream flag reveals truncation (RFC 3533, section 6). ffmpeg, oggenc and
//! similar encoders all set it.

use crate::audio_error::AudioError;
use crate::sniff::AudioFormat;

/// The size of a page header, without its segment table.
const HEADER_BYTES: usize = 27;
const END_OF_STREAM_FLAG: u8 = 4;

/// Checks that the file's last page is complete and ends its stream. That page may have no audio.
/// Of chained streams, only the last is checked, and trailing data such as tags is ignored.
///
/// # Errors
/// [`AudioError::MissingEndOfStream`] if the file is truncated.
pub(crate) fn check(format: AudioFormat, bytes: &[u8]) -> Result<(), AudioError> {
    let found = match last_page(bytes) {
        None => "none",
        Some(page) if page_length(page).is_none_or(|length| length > page.len()) => {
            "a partial page"
        }
        Some(page) if page[5] & END_OF_STREAM_FLAG == 0 => "a page without that flag",
        Some(_) => return Ok(()),
    };
    Err(AudioError::MissingEndOfStream { format: format.name(), found })
}

/// Returns the file from the start of its last page.
fn last_page(bytes: &[u8]) -> Option<&[u8]> {
    // Audio data may contain "OggS" by chance, but is unlikely to have a valid version and flags
    // after it.
    let is_page_header = |six: &[u8]| six.starts_with(b"OggS\0") && six[5] <= 7;
    let at = bytes.windows(6).rposition(is_page_header)?;
    Some(&bytes[at..])
}

/// Returns a page's declared length.
fn page_length(page: &[u8]) -> Option<usize> {
    let segments = usize::from(*page.get(HEADER_BYTES - 1)?);
    let lengths = page.get(HEADER_BYTES..HEADER_BYTES + segments)?;
    Some(HEADER_BYTES + segments + lengths.iter().map(|&length| usize::from(length)).sum::<usize>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requires_a_complete_last_page_with_the_end_flag() {
        let page = |flags: u8| [&b"OggS\0"[..], &[flags], &[0; 20], &[1, 3], b"Ogg"].concat();
        let (first, middle, last) = (page(2), page(0), page(4));
        let without_sound = [&b"OggS\0"[..], &[4], &[0; 21]].concat();
        let whole = [&first[..], &middle, &last].concat();
        let cases: [(&str, Vec<u8>, Option<&str>); 9] = [
            ("whole", whole.clone(), None),
            ("one page", page(6), None),
            ("final page without audio", [&first[..], &without_sound].concat(), None),
            ("with a trailing tag", [&whole[..], b"TAG and so on"].concat(), None),
            ("two streams", [&whole[..], &whole].concat(), None),
            (
                "second stream truncated",
                [&whole[..], &first].concat(),
                Some("a page without that flag"),
            ),
            (
                "truncated between pages",
                [&first[..], &middle].concat(),
                Some("a page without that flag"),
            ),
            ("truncated by one byte", whole[..whole.len() - 1].to_vec(), Some("a partial page")),
            ("truncated in a header", [&first[..], &last[..20]].concat(), Some("a partial page")),
        ];
        for (case, file, found) in cases {
            let expected = match found {
                None => Ok(()),
                Some(found) => Err(AudioError::MissingEndOfStream { format: "Ogg Vorbis", found }),
            };
            assert_eq!(check(AudioFormat::OggVorbis, &file), expected, "{case}");
        }
    }
}
