//! Files sent as a form upload (`curl -F`, RFC 7578) instead of as the body itself.

use crate::AppError;
use crate::requests::fields::bad_field;

/// `--`, a boundary of at most 70 characters (RFC 2046 §5.1.1) and the line end.
const MAX_FIRST_LINE_BYTES: usize = 74;
const MAX_HEADER_BYTES: usize = 2_048;

/// Returns the first line if the body is multipart. Content-Type is not used: clients often
/// overwrite it.
pub(super) fn delimiter(body: &[u8]) -> Option<&[u8]> {
    let start = body.starts_with(b"--").then(|| &body[..body.len().min(MAX_HEADER_BYTES)])?;
    let end = find(&start[..start.len().min(MAX_FIRST_LINE_BYTES)], b"\r\n")?;
    find(&start.to_ascii_lowercase(), b"content-disposition:").map(|_| &body[..end])
}

/// Returns the single file of a multipart body, or any other body unchanged.
///
/// # Errors
/// `BAD_PARAMETER` for a form that is incomplete or has no single file.
pub fn extract_file(body: &[u8]) -> Result<&[u8], AppError> {
    let Some(first_line) = delimiter(body) else { return Ok(body) };
    let invalid = || bad_field("body", "expected a complete multipart form with exactly one file");
    let delimiter = [&b"\r\n"[..], first_line].concat();
    let (mut rest, mut parts, mut files, mut file_content) =
        (&body[first_line.len()..], 0, 0, &body[..0]);
    while !rest.starts_with(b"--") {
        let part = &rest[..find(rest, &delimiter).ok_or_else(invalid)?];
        rest = &rest[part.len() + delimiter.len()..];
        let (headers, content) = part.split_at(find(part, b"\r\n\r\n").ok_or_else(invalid)?);
        let is_file = find(&headers.to_ascii_lowercase(), b"filename").is_some();
        parts += 1;
        files += usize::from(is_file);
        if is_file || parts == 1 {
            file_content = &content[4..];
        }
    }
    if files == 1 || parts == 1 { Ok(file_content) } else { Err(invalid()) }
}

fn find(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes.windows(wanted.len()).position(|window| window[0] == wanted[0] && window == wanted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extracts_the_single_file_of_a_form() {
        let part = |name: &str, text: &str| {
            format!("--b\r\nContent-Disposition: form-data; {name}\r\n\r\n{text}\r\n")
        };
        let (field, upload) = (part("name=a", "1"), part("name=b; filename=c", "x\r\ny"));
        let cases = [
            ("--\r\n1".to_owned(), Some("--\r\n1")),
            (format!("{field}--b--"), Some("1")),
            (format!("{field}{upload}{field}--b--\r\n"), Some("x\r\ny")),
            (format!("{upload}{upload}--b--\r\n"), None),
            (upload.clone(), None),
        ];
        for (body, expected) in cases {
            assert_eq!(extract_file(body.as_bytes()).ok(), expected.map(str::as_bytes), "{body}");
        }
    }
}
