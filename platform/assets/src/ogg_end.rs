//! Whether an Ogg file is whole. What decodes it plays what is there, and a file that broke off
//! between two pages lacks nothing that a decoder asks for: only the mark on the last page tells
//! (RFC 3533, section 6). ffmpeg, oggenc and their like all set it.

use crate::audio_error::AudioError;
use crate::sniff::AudioFormat;

/// The bytes of a page's head before the lengths of its segments.
const HEAD: usize = 27;
/// The flag of the page that ends its stream.
const ENDS_STREAM: u8 = 4;

/// Checks that the last page of a file is whole and ends its stream. One without sound may do so; of
/// streams that follow one another the last one counts; what stands behind the pages, as tags of
/// other formats do, is no page.
///
/// # Errors
/// [`AudioError::NoEnd`]: the file broke off.
pub(crate) fn check(format: AudioFormat, bytes: &[u8]) -> Result<(), AudioError> {
    let found = match last_page(bytes) {
        None => "none",
        Some(page) if length(page).is_none_or(|length| length > page.len()) => "a partial page",
        Some(page) if page[5] & ENDS_STREAM == 0 => "a page without that flag",
        Some(_) => return Ok(()),
    };
    Err(AudioError::NoEnd { format: format.name(), found })
}

/// The file from its last page on.
fn last_page(bytes: &[u8]) -> Option<&[u8]> {
    // Sound may hold the four letters by chance, but hardly a version and flags behind them.
    let is_head = |six: &[u8]| six.starts_with(b"OggS\0") && six[5] <= 7;
    let at = bytes.windows(6).rposition(is_head)?;
    Some(&bytes[at..])
}

/// How long a page says it is.
fn length(page: &[u8]) -> Option<usize> {
    let segments = usize::from(*page.get(HEAD - 1)?);
    let lengths = page.get(HEAD..HEAD + segments)?;
    Some(HEAD + segments + lengths.iter().map(|&length| usize::from(length)).sum::<usize>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_last_page_with_the_mark_ends_a_file() {
        let page = |flags: u8| [&b"OggS\0"[..], &[flags], &[0; 20], &[1, 3], b"Ogg"].concat();
        let (first, middle, last) = (page(2), page(0), page(4));
        let without_sound = [&b"OggS\0"[..], &[4], &[0; 21]].concat();
        let whole = [&first[..], &middle, &last].concat();
        let cases: [(&str, Vec<u8>, Option<&str>); 9] = [
            ("whole", whole.clone(), None),
            ("one page", page(6), None),
            ("ended by a page without sound", [&first[..], &without_sound].concat(), None),
            ("with a tag behind it", [&whole[..], b"TAG and so on"].concat(), None),
            ("two streams", [&whole[..], &whole].concat(), None),
            ("the second one cut", [&whole[..], &first].concat(), Some("a page without that flag")),
            ("cut between pages", [&first[..], &middle].concat(), Some("a page without that flag")),
            ("cut by a byte", whole[..whole.len() - 1].to_vec(), Some("a partial page")),
            ("cut in a head", [&first[..], &last[..20]].concat(), Some("a partial page")),
        ];
        for (what, file, found) in cases {
            let expected = match found {
                None => Ok(()),
                Some(found) => Err(AudioError::NoEnd { format: "Ogg Vorbis", found }),
            };
            assert_eq!(check(AudioFormat::OggVorbis, &file), expected, "{what}");
        }
    }
}
