//! Uploads: one PUT for a small file, a multipart upload for a large one.

use std::path::Path;

use reqwest::StatusCode;
use reqwest::header::ETAG;
use rusty_s3::Method;
use tokio::fs::File;
use tokio::io::AsyncReadExt as _;
use yunling_app::ports::ObjectError;

use super::request::Failure;
use super::{S3, xml};

/// S3's limit for one upload.
const MAX_PARTS: u64 = 10_000;

impl S3 {
    pub(super) async fn upload(
        &self,
        key: &str,
        path: &Path,
        size: u64,
    ) -> Result<(), ObjectError> {
        let mut file = File::open(path).await.map_err(|error| match error.kind() {
            std::io::ErrorKind::NotFound => ObjectError::NotFound,
            _ => ObjectError::Unavailable(format!("{}: {error}", path.display())),
        })?;
        if size <= self.part_bytes {
            let body = read(&mut file, size).await?;
            return self.put_bytes(key, body).await;
        }
        let create = self.request(Method::Post, key).query("uploads", "");
        let response = self.fetch(create.content_type(media_type(key))).await?;
        let id = xml::text(&response, "UploadId").ok_or_else(|| missing_element("UploadId"))?;
        let result = self.upload_parts(key, &id, &mut file, size).await;
        if result.is_err() {
            // The store retains, and bills for, the parts until the upload is aborted.
            let abort = self.request(Method::Delete, key).query("uploadId", &id);
            if let Err(error) = self.send(abort).await {
                tracing::warn!(key, %error, "failed to abort a multipart upload");
            }
        }
        result
    }

    /// Stores an object with one PUT.
    pub(crate) async fn put_bytes(&self, key: &str, body: Vec<u8>) -> Result<(), ObjectError> {
        let put = self.request(Method::Put, key).content_type(media_type(key)).body(body).await?;
        self.send(put).await?;
        Ok(())
    }

    async fn upload_parts(
        &self,
        key: &str,
        id: &str,
        file: &mut File,
        size: u64,
    ) -> Result<(), ObjectError> {
        let part_bytes = self.part_bytes.max(size.div_ceil(MAX_PARTS));
        let mut parts = String::new();
        for index in 0..size.div_ceil(part_bytes) {
            let body = read(file, part_bytes.min(size - index * part_bytes)).await?;
            let number = (index + 1).to_string();
            let put = self.request(Method::Put, key).query("partNumber", &number);
            let put = put.query("uploadId", id).body(body).await?;
            let response = self.send(put).await?;
            let tag = response.headers().get(ETAG).and_then(|tag| tag.to_str().ok());
            let tag = tag.ok_or_else(|| missing_element("ETag"))?;
            parts += &format!("<Part><PartNumber>{number}</PartNumber><ETag>{tag}</ETag></Part>");
        }
        let list = format!("<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>");
        let complete = self.request(Method::Post, key).query("uploadId", id);
        let complete = complete.content_type("application/xml").body(list.into_bytes()).await?;
        let result = self.fetch(complete).await?;
        // The store sends 200 before it joins the parts, so a failure shows only in the body.
        if !result.contains("<CompleteMultipartUploadResult") {
            return Err(Failure::from_response(StatusCode::OK, &result).into());
        }
        Ok(())
    }
}

async fn read(file: &mut File, size: u64) -> Result<Vec<u8>, ObjectError> {
    let mut bytes = vec![0; size as usize];
    file.read_exact(&mut bytes).await.map_err(|error| {
        ObjectError::Unavailable(format!("the file to upload cannot be read: {error}"))
    })?;
    Ok(bytes)
}

fn missing_element(element: &str) -> ObjectError {
    ObjectError::Unavailable(format!("the store's response has no {element}"))
}

fn media_type(key: &str) -> &'static str {
    match key.rsplit('.').next() {
        Some("wav") => "audio/wav",
        Some("csv") => "text/csv; charset=utf-8",
        Some("jsonl") => "application/jsonl; charset=utf-8",
        Some("xlsx") => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        _ => "application/octet-stream",
    }
}
