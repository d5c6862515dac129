//! Reads request bodies with size and time limits.

use std::time::Duration;

use poem::Body;
use poem::error::ReadBodyError;
use yunling_app::AppError;
use yunling_domain::error_code::{BAD_PARAMETER, BODY_TOO_LARGE, MALFORMED_JSON};

/// The default body limit. The largest voice notification, with 50 items to play and 4 KiB of user
/// data, needs a fraction of it. Routes that take larger documents set a higher one.
pub(super) const MAX_REQUEST_BYTES: usize = 64 * 1024;
/// The time allowed for receiving a body.
const BASE_TIMEOUT: Duration = Duration::from_secs(30);
/// The upload rate of a slow office connection. Larger size limits get extra time at this rate.
const MIN_BYTES_PER_S: usize = 256 * 1024;

/// Reads the whole body.
///
/// # Errors
/// `BODY_TOO_LARGE` beyond the limit, `MALFORMED_JSON` if the connection breaks or times out.
pub(super) async fn read(body: Body, limit_bytes: usize) -> Result<Vec<u8>, AppError> {
    read_within(body, limit_bytes, read_timeout(limit_bytes)).await
}

/// Reads a JSON body. Rejects NUL in any string, because one of the databases cannot store it.
///
/// # Errors
/// Those of [`read`], and `BAD_PARAMETER` for a NUL.
pub(super) async fn read_json(body: Body, limit_bytes: usize) -> Result<Vec<u8>, AppError> {
    let bytes = read(body, limit_bytes).await?;
    if contains_nul(&bytes) {
        return Err(AppError::new(BAD_PARAMETER).with_detail("strings must not contain \\u0000"));
    }
    Ok(bytes)
}

/// Whether the JSON contains a NUL escape. An escape whose backslash is itself escaped does not
/// count.
fn contains_nul(json: &[u8]) -> bool {
    let escape = b"\\u0000";
    // Scans back only from a match, so each run of backslashes is scanned at most once.
    json.windows(escape.len()).enumerate().any(|(at, window)| {
        let is_backslash = |byte: &&u8| **byte == b'\\';
        window == escape && json[..at].iter().rev().take_while(is_backslash).count() % 2 == 0
    })
}

async fn read_within(
    body: Body,
    limit_bytes: usize,
    timeout: Duration,
) -> Result<Vec<u8>, AppError> {
    let Ok(read) = tokio::time::timeout(timeout, body.into_bytes_limit(limit_bytes)).await else {
        return Err(timed_out(timeout));
    };
    match read {
        Ok(bytes) => Ok(bytes.into()),
        Err(ReadBodyError::PayloadTooLarge) => Err(too_large(limit_bytes)),
        Err(error) => Err(AppError::new(MALFORMED_JSON)
            .with_detail(format!("failed to read the request body: {error}"))),
    }
}

pub(super) fn too_large(limit_bytes: usize) -> AppError {
    AppError::new(BODY_TOO_LARGE).with_detail(format!("expected at most {limit_bytes} bytes"))
}

fn read_timeout(limit_bytes: usize) -> Duration {
    let extra_s = limit_bytes.saturating_sub(MAX_REQUEST_BYTES) / MIN_BYTES_PER_S;
    BASE_TIMEOUT + Duration::from_secs(extra_s as u64)
}

fn timed_out(timeout: Duration) -> AppError {
    AppError::new(MALFORMED_JSON)
        .with_detail(format!("the request body was not received within {} s", timeout.as_secs()))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::io;

    use tokio::io::{AsyncWriteExt as _, duplex};

    use super::*;

    #[tokio::test]
    async fn stalled_body_times_out() {
        let (mut sender, receiver) = duplex(64);
        sender.write_all(b"{").await.unwrap();
        let (body, timeout) = (Body::from_async_read(receiver), Duration::from_millis(20));
        let error = read_within(body, MAX_REQUEST_BYTES, timeout).await.unwrap_err();
        assert_eq!(error.code, MALFORMED_JSON);
        assert!(error.detail.contains("was not received within"), "{error}");

        let (mut sender, receiver) = duplex(64);
        sender.write_all(b"{}").await.unwrap();
        drop(sender);
        assert_eq!(read(Body::from_async_read(receiver), MAX_REQUEST_BYTES).await.unwrap(), b"{}");
        let broken_body = Body::from_bytes_stream(futures_util::stream::iter([
            Ok(b"{".to_vec()),
            Err(io::Error::from(io::ErrorKind::ConnectionReset)),
        ]));
        let error = read(broken_body, MAX_REQUEST_BYTES).await.unwrap_err();
        assert!(error.detail.contains("failed to read"), "{error}");
    }

    #[test]
    fn detects_nul_but_not_an_escaped_backslash() {
        for (json, expected) in [
            (r#"{"a":"\u0000"}"#, true),
            (r#"{"a":"\\u0000"}"#, false),
            (r#"{"a":"\\\u0000"}"#, true),
            (r#"{"a":"u0000 \u0001"}"#, false),
            ("", false),
        ] {
            assert_eq!(contains_nul(json.as_bytes()), expected, "{json}");
        }
    }

    #[test]
    fn large_limits_get_more_time() {
        assert_eq!(read_timeout(MAX_REQUEST_BYTES).as_secs(), 30);
        assert_eq!(read_timeout(MAX_REQUEST_BYTES + 128 * 1024 * 1024).as_secs(), 30 + 512);
    }
}
