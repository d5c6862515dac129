#![expect(clippy::unwrap_used, reason = "tests")]

use rusty_s3::Method;
use tokio::io::AsyncReadExt as _;
use yunling_app::ports::{ByteStream, ObjectError, ObjectStorage as _};

use super::mock::{KEY_SETTINGS, serve, settings};
use super::request::Request;
use super::{Deletion, S3};

/// The environment variable that names a real server to test instead of the mock.
const REAL_ENDPOINT_VARIABLE: &str = "YUNLING_TEST_S3";

fn store(endpoint: &str, bucket: &str, key_settings: &str) -> S3 {
    S3::new(settings(endpoint, bucket, key_settings).recordings.object_store().unwrap()).unwrap()
}

async fn read_all(stream: Result<ByteStream, ObjectError>) -> Vec<u8> {
    let mut data = Vec::new();
    stream.unwrap().read_to_end(&mut data).await.unwrap();
    data
}

fn assert_unavailable(result: Result<(), ObjectError>, cause: &str) {
    assert!(
        matches!(&result, Err(ObjectError::Unavailable(error))
            if error.contains(cause) && !error.contains("Signature") && !error.contains("echoed")),
        "expected {cause}: {result:?}"
    );
}

#[tokio::test]
async fn puts_gets_ranges_and_deletes() {
    let endpoint = match std::env::var(REAL_ENDPOINT_VARIABLE) {
        Ok(real) => real,
        Err(_) => serve().await.0,
    };
    let s3 = store(&endpoint, "calls", KEY_SETTINGS);
    s3.send(Request::new(Method::Put, s3.bucket.base_url().clone())).await.unwrap();
    let dir = tempfile::tempdir().unwrap();
    let (file, key) = (dir.path().join("x.wav"), "10000/20261124/RE1_D_2_1.wav");
    let audio: Vec<u8> = (0..200_000_u32).map(|n| n as u8).collect();
    std::fs::write(&file, &audio).unwrap();
    let size = audio.len() as u64;
    assert_eq!(s3.get(key, None).await.err(), Some(ObjectError::NotFound));
    for _ in 0..2 {
        s3.put(key, &file, size).await.unwrap();
    }
    assert_eq!(read_all(s3.get(key, None).await).await, audio);
    assert_eq!(read_all(s3.get(key, Some((1_000, 1_999))).await).await, audio[1_000..2_000]);
    s3.delete(key).await.unwrap();
    assert_eq!(s3.get(key, None).await.err(), Some(ObjectError::NotFound));

    let missing_file = dir.path().join("gone.wav");
    assert_eq!(s3.put(key, &missing_file, 1).await, Err(ObjectError::NotFound));
    let closed_address = yunling_test_ports::tcp_address();
    let unreachable = store(&format!("http://{closed_address}"), "calls", KEY_SETTINGS);
    assert_unavailable(unreachable.delete(key).await, "refused");
}

#[tokio::test]
async fn a_missing_bucket_is_not_a_missing_file() {
    let s3 = store(&serve().await.0, "mistyped", KEY_SETTINGS);
    assert_unavailable(s3.delete("a.wav").await, "NoSuchBucket");
    assert_unavailable(s3.get("a.wav", None).await.map(drop), "NoSuchBucket");
    assert_unavailable(s3.put_bytes("a.wav", vec![1]).await, "NoSuchBucket");
}

#[tokio::test]
async fn every_version_is_deleted_and_other_objects_stay() {
    let (endpoint, state) = serve().await;
    let s3 = store(&endpoint, "calls", KEY_SETTINGS);
    s3.put_bytes("before-versioning.wav", vec![1]).await.unwrap();
    state.lock().is_versioned = true;
    for key in ["a.wav", "a.wav", "a.wav.copy"] {
        s3.put_bytes(key, vec![1]).await.unwrap();
    }
    for key in ["before-versioning.wav", "a.wav", "never-stored.wav"] {
        assert_eq!(s3.delete_object(key).await, Ok(Deletion::Complete), "{key}");
    }
    let remaining_keys: Vec<String> =
        state.lock().versions.iter().map(|version| version.key.clone()).collect();
    assert_eq!(remaining_keys, ["yl/a.wav.copy"]);
}

#[tokio::test]
async fn a_locked_version_is_hidden_and_reported_as_retained() {
    let (endpoint, state) = serve().await;
    let s3 = store(&endpoint, "calls", KEY_SETTINGS);
    state.lock().is_versioned = true;
    state.lock().denied = vec!["versionId"];
    s3.put_bytes("a.wav", vec![7]).await.unwrap();
    assert!(matches!(s3.delete_object("a.wav").await, Ok(Deletion::Retained(_))));
    assert!(matches!(s3.get("a.wav", None).await, Err(ObjectError::NotFound)));
}

#[tokio::test]
async fn listing_versions_is_needed_only_in_a_versioned_bucket() {
    let (endpoint, state) = serve().await;
    let s3 = store(&endpoint, "calls", KEY_SETTINGS);
    state.lock().denied = vec!["versions"];
    for (is_versioned, expected) in [(false, Deletion::Complete), (true, Deletion::Hidden)] {
        state.lock().is_versioned = is_versioned;
        s3.put_bytes("a.wav", vec![1]).await.unwrap();
        assert_eq!(s3.delete_object("a.wav").await, Ok(expected));
    }
}

#[tokio::test]
async fn an_upload_has_a_checksum_and_a_type_and_is_retried() {
    let (endpoint, state) = serve().await;
    let s3 = store(&endpoint, "calls", KEY_SETTINGS);
    state.lock().outages = 2;
    // The mock refuses a body without the right checksum.
    s3.put_bytes("a.wav", vec![1, 2]).await.unwrap();
    assert_eq!(state.lock().content_type, "audio/wav");
    assert_eq!(state.lock().versions[0].data, Some(vec![1, 2]));
    state.lock().outages = 4;
    assert_unavailable(s3.put_bytes("b.wav", vec![1]).await, "SlowDown");
}

#[tokio::test]
async fn a_large_file_is_uploaded_in_parts_or_aborted() {
    let (endpoint, state) = serve().await;
    let s3 = S3 { part_bytes: 1_000, ..store(&endpoint, "calls", KEY_SETTINGS) };
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("export");
    for size in [2_000_u64, 2_501] {
        let data: Vec<u8> = (0..size).map(|n| (n % 251) as u8).collect();
        std::fs::write(&file, &data).unwrap();
        s3.put("a.csv", &file, size).await.unwrap();
        assert_eq!(read_all(s3.get("a.csv", None).await).await, data);
    }
    assert_eq!(state.lock().content_type, "text/csv; charset=utf-8");
    state.lock().fails_to_complete = true;
    assert_unavailable(s3.put("b.csv", &file, 2_501).await, "InternalError");
    assert!(state.lock().parts.is_empty());
}

#[tokio::test]
async fn temporary_credentials_are_sent_and_reloaded() {
    let (endpoint, state) = serve().await;
    let signer = |key: &str, token: &str| (key.to_owned(), Some(token.to_owned()));
    let fixed_key_store = store(&endpoint, "calls", &format!("{KEY_SETTINGS}, session_token: T0"));
    fixed_key_store.put_bytes("a.wav", vec![1]).await.unwrap();
    assert_eq!(state.lock().signer, signer("AK", "T0"));

    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("credentials");
    let aws = r#"{"AccessKeyId": "A1", "SecretAccessKey": "S", "SessionToken": "T1"}"#;
    let aliyun =
        r#"{"Credentials": {"AccessKeyId": "A2", "AccessKeySecret": "S", "SecurityToken": "T2"}}"#;
    let profiles = "[other]\naws_access_key_id = X\n[default]\naws_access_key_id = A3\n\
                    aws_secret_access_key = S\naws_session_token = T+3==\n";
    std::fs::write(&file, aws).unwrap();
    let s3 = store(&endpoint, "calls", &format!("credentials_file: \"{}\"", file.display()));
    for (text, key, token) in
        [(aws, "A1", "T1"), (aliyun, "A2", "T2"), (profiles, "A3", "T+3=="), ("", "A3", "T+3==")]
    {
        std::fs::write(&file, text).unwrap();
        s3.put_bytes("a.wav", vec![1]).await.unwrap();
        assert_eq!(state.lock().signer, signer(key, token));
    }
}
