//! Checks the object store by writing, reading and deleting a probe object.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use tokio::io::AsyncReadExt as _;
use yunling_app::config::settings::{ObjectStore, Settings};
use yunling_app::ports::{Clock as _, ObjectStorage as _};

use super::report::{Report, bilingual};
use crate::adapters::object_store::{Deletion, S3};
use crate::clock::SystemClock;

const CHECK: &str = "object_store";
const PROBE: &[u8] = b"yunling doctor";
const TIMEOUT: Duration = Duration::from_secs(20);

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let Some(store) = settings.recordings.object_store() else { return };
    let key = format!("doctor/{}-{}", settings.node.0, SystemClock.now().0);
    let probed = tokio::time::timeout(TIMEOUT, Box::pin(probe(store, &key))).await;
    let bucket = &store.bucket;
    match probed.unwrap_or_else(|_| Err(anyhow::anyhow!("no response within {TIMEOUT:?}"))) {
        Ok(Deletion::Complete) => report.ok(
            CHECK,
            bilingual!("存储桶 {bucket} 可写入、读取和删除", "bucket {bucket}: put, get and delete work"),
        ),
        Ok(Deletion::Hidden) => report.warn(
            CHECK,
            bilingual!(
                "存储桶 {bucket} 已开启版本控制，删除后的录音仍保留在历史版本中",
                "bucket {bucket} is versioned, and deleted recordings remain as old versions"
            ),
            bilingual!(
                "授予 s3:ListBucketVersions 和 s3:DeleteObjectVersion，或添加清理历史版本的生命周期规则",
                "allow s3:ListBucketVersions and s3:DeleteObjectVersion, or add a lifecycle rule that expires noncurrent versions"
            ),
        ),
        Ok(Deletion::Retained(cause)) => report.warn(
            CHECK,
            bilingual!(
                "存储桶 {bucket} 拒绝删除 {key} 的版本：{cause}",
                "bucket {bucket} refused to delete a version of {key}: {cause}"
            ),
            bilingual!(
                "授予 s3:DeleteObjectVersion，或添加清理历史版本的生命周期规则",
                "allow s3:DeleteObjectVersion, or add a lifecycle rule that expires noncurrent versions"
            ),
        ),
        Err(error) => report.fail(
            CHECK,
            bilingual!("存储桶 {bucket}：{error:#}", "bucket {bucket}: {error:#}"),
            bilingual!(
                "检查 recordings.s3 的 endpoint、bucket、region、path_style、密钥及其权限",
                "check endpoint, bucket, region and path_style in recordings.s3, and the key and its permissions"
            ),
        ),
    }
}

async fn probe(store: &ObjectStore, key: &str) -> anyhow::Result<Deletion> {
    let s3 = S3::new(store)?;
    s3.put_bytes(key, PROBE.to_vec()).await.context("PUT")?;
    let read = read_back(&s3, key).await;
    let deletion = s3.delete_object(key).await;
    read.context("GET")?;
    deletion.context("DELETE")
}

async fn read_back(s3: &S3, key: &str) -> anyhow::Result<()> {
    let mut read = Vec::new();
    s3.get(key, None).await?.read_to_end(&mut read).await?;
    ensure!(read == PROBE, "the content differs from what was written");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::report::Verdict;
    use super::*;
    use crate::adapters::object_store::mock::{KEY_SETTINGS, serve, settings};

    #[tokio::test]
    async fn probe_detects_wrong_bucket_refused_key_and_retained_versions() {
        for (bucket, denied, verdict, found, left) in [
            ("calls", "nothing", Verdict::Ok, "put, get and delete", 0),
            ("mistyped", "nothing", Verdict::Fail, "NoSuchBucket", 0),
            ("calls", "X-Amz-Signature", Verdict::Fail, "PUT: 403", 0),
            ("calls", "versions", Verdict::Warn, "versioned", 2),
            ("calls", "versionId", Verdict::Warn, "AccessDenied", 2),
        ] {
            let (endpoint, state) = serve().await;
            state.lock().is_versioned = true;
            state.lock().denied = vec![denied];
            let mut report = Report::default();
            check(&settings(&endpoint, bucket, KEY_SETTINGS), &mut report).await;
            let result = &report.checks[0];
            assert!(result.verdict == verdict && result.found.en.contains(found), "{result:?}");
            assert_eq!(state.lock().versions.len(), left, "{result:?}");
        }
    }
}
