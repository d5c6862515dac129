//! Callback signatures according to Standard Webhooks: HMAC-SHA-256 over `id.timestamp.body`, sent
//! as `v1,` and base64. While a secret is rotated, several signatures are sent, separated by
//! spaces.

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use yunling_app::secrets::WebhookSecret;
use yunling_domain::Micros;

/// The maximum difference between a receiver's clock and ours.
pub const TOLERANCE_S: i64 = 300;

/// Returns the value of `webhook-signature`: one signature per secret, newest first.
pub fn sign(secrets: &[WebhookSecret], id: &str, timestamp_s: i64, body: &[u8]) -> String {
    let signatures = secrets.iter().map(|secret| {
        let tag = hmac::sign(&key(secret), &signed_content(id, &timestamp_s.to_string(), body));
        format!("v1,{}", BASE64.encode(tag))
    });
    signatures.collect::<Vec<_>>().join(" ")
}

/// The reason that a callback failed verification.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    #[error("webhook-timestamp is not a number of seconds")]
    BadTimestamp,
    /// The timestamp is too old or too far in the future.
    #[error("webhook-timestamp differs from the current time by more than {TOLERANCE_S} s")]
    OutsideTolerance,
    #[error("no signature in webhook-signature matches")]
    NoMatch,
}

/// Verifies a callback as its receiver would.
///
/// # Errors
/// The timestamp is invalid or outside the tolerance, or no signature matches.
pub fn verify(
    secret: &WebhookSecret,
    id: &str,
    timestamp: &str,
    signatures: &str,
    body: &[u8],
    now: Micros,
) -> Result<(), SignatureError> {
    let timestamp_s: i64 = timestamp.parse().map_err(|_| SignatureError::BadTimestamp)?;
    if timestamp_s.abs_diff(now.second()) > TOLERANCE_S.unsigned_abs() {
        return Err(SignatureError::OutsideTolerance);
    }
    let (key, signed) = (key(secret), signed_content(id, timestamp, body));
    let is_match = signatures
        .split(' ')
        .filter_map(|signature| BASE64.decode(signature.strip_prefix("v1,")?).ok())
        .any(|tag| hmac::verify(&key, &signed, &tag).is_ok());
    if is_match { Ok(()) } else { Err(SignatureError::NoMatch) }
}

fn key(secret: &WebhookSecret) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, secret.key())
}

fn signed_content(id: &str, timestamp: &str, body: &[u8]) -> Vec<u8> {
    [id.as_bytes(), b".", timestamp.as_bytes(), b".", body].concat()
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    /// The example from the Standard Webhooks specification.
    const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    const ID: &str = "msg_p5jXN8AQM9LWM0D4loKWxJek";
    const TIMESTAMP: i64 = 1_614_265_330;
    const BODY: &[u8] = br#"{"test": 2432232314}"#;
    const SIGNATURE: &str = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";

    #[test]
    fn signs_the_specifications_example() {
        let secret: WebhookSecret = SECRET.parse().unwrap();
        assert_eq!(sign(std::slice::from_ref(&secret), ID, TIMESTAMP, BODY), SIGNATURE);
    }

    #[test]
    fn verify_checks_signature_and_timestamp() {
        let secret: WebhookSecret = SECRET.parse().unwrap();
        let other: WebhookSecret = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3".parse().unwrap();
        let both = sign(&[other.clone(), secret.clone()], ID, TIMESTAMP, BODY);
        let now = Micros(TIMESTAMP * 1_000_000);
        let at = TIMESTAMP.to_string();
        type Case<'a> = (&'a WebhookSecret, &'a str, &'a str, &'a [u8], i64, Verdict);
        type Verdict = Result<(), SignatureError>;
        let cases: [Case<'_>; 7] = [
            (&secret, &at, SIGNATURE, BODY, 0, Ok(())),
            (&secret, &at, &both, BODY, 299_000, Ok(())),
            (&other, &at, SIGNATURE, BODY, 0, Err(SignatureError::NoMatch)),
            (&secret, &at, SIGNATURE, b"{}", 0, Err(SignatureError::NoMatch)),
            (&secret, &at, "v2,xyz v1,%%%", BODY, 0, Err(SignatureError::NoMatch)),
            (&secret, &at, SIGNATURE, BODY, 301_000, Err(SignatureError::OutsideTolerance)),
            (&secret, "soon", SIGNATURE, BODY, 0, Err(SignatureError::BadTimestamp)),
        ];
        for (secret, at, signatures, body, later_ms, expected) in cases {
            let verdict = verify(secret, ID, at, signatures, body, now.plus_ms(later_ms));
            assert_eq!(verdict, expected, "{at} {signatures}");
        }
    }

    /// Signing and verification agree with the vectors that test the SDKs' verifiers.
    #[test]
    fn matches_the_sdk_test_vectors() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../openapi/sdk/vectors/callbacks.json");
        let cases: serde_json::Value =
            serde_json::from_str(&std::fs::read_to_string(file).unwrap()).unwrap();
        for case in cases.as_array().unwrap() {
            let name = case["name"].as_str().unwrap();
            let secrets = |field: &str| -> Vec<WebhookSecret> {
                let secrets = case[field].as_array().unwrap().iter();
                secrets.map(|secret| secret.as_str().unwrap().parse().unwrap()).collect()
            };
            let header = |name: &str| case["headers"][name].as_str().unwrap_or_default();
            let (id, timestamp) = (header("webhook-id"), header("webhook-timestamp"));
            let (given, body) = (header("webhook-signature"), case["body"].as_str().unwrap());
            let signers = secrets("signedWith");
            if !signers.is_empty() {
                let signed = sign(&signers, id, timestamp.parse().unwrap(), body.as_bytes());
                assert_eq!(signed, given, "{name}");
            }
            let now = Micros(case["now"].as_i64().unwrap() * 1_000_000);
            let verdicts: Vec<&str> = secrets("secrets")
                .iter()
                .map(|secret| match verify(secret, id, timestamp, given, body.as_bytes(), now) {
                    Ok(()) => "ok",
                    Err(SignatureError::BadTimestamp) => "bad_timestamp",
                    Err(SignatureError::OutsideTolerance) => "outside_tolerance",
                    Err(SignatureError::NoMatch) => "no_match",
                })
                .collect();
            let expected = match case["verdict"].as_str().unwrap() {
                "missing_header" => "no_match", // an empty header never matches
                expected => expected,
            };
            let actual = if verdicts.contains(&"ok") { "ok" } else { verdicts[0] };
            assert_eq!(actual, expected, "{name}");
        }
    }
}
