//! The S3 object store for recordings and exports.

mod credentials;
mod delete;
#[cfg(test)]
pub(crate) mod mock;
mod request;
#[cfg(test)]
mod tests;
mod upload;
mod xml;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use credentials::CredentialSource;
pub(crate) use delete::Deletion;
use futures_util::TryStreamExt as _;
use request::Request;
use reqwest::{Client, ClientBuilder, StatusCode};
use rusty_s3::{Bucket, Method, UrlStyle};
use tokio_util::io::StreamReader;
use yunling_app::config::settings::ObjectStore;
use yunling_app::ports::{ByteStream, ObjectError, ObjectFuture, ObjectStorage};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// The timeout for uploading one part.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// Larger files are uploaded in parts of this size. An upload holds one part in memory.
const PART_BYTES: u64 = 16 * 1024 * 1024;

/// A client for one bucket.
pub(crate) struct S3 {
    client: Client,
    upload_client: Client,
    bucket: Bucket,
    credentials: CredentialSource,
    prefix: String,
    part_bytes: u64,
}

impl S3 {
    /// Creates a client without sending any request.
    ///
    /// # Errors
    /// Fails if the credentials cannot be read, or the endpoint and bucket form no URL.
    pub(crate) fn new(settings: &ObjectStore) -> anyhow::Result<Self> {
        let credentials =
            CredentialSource::new(settings).map_err(|problem| anyhow!("{problem}"))?;
        let style = if settings.is_path_style() { UrlStyle::Path } else { UrlStyle::VirtualHost };
        let (endpoint, name) = (settings.endpoint.0.clone(), settings.bucket.clone());
        let bucket = Bucket::new(endpoint, style, name, settings.region.clone())
            .context("recordings.s3: endpoint and bucket do not form a valid URL")?;
        let build = |client: ClientBuilder| {
            let client = client.connect_timeout(CONNECT_TIMEOUT);
            let client = client.redirect(reqwest::redirect::Policy::none());
            client.build().context("recordings.s3: cannot create the HTTP client")
        };
        let client = build(Client::builder().read_timeout(READ_TIMEOUT))?;
        // The store sends nothing until an upload ends, so uploads need a total timeout instead of
        // a read timeout.
        let uploads = build(Client::builder().timeout(UPLOAD_TIMEOUT))?;
        let prefix = settings.prefix.clone();
        Ok(Self {
            client,
            upload_client: uploads,
            bucket,
            credentials,
            prefix,
            part_bytes: PART_BYTES,
        })
    }

    fn object_name(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }

    fn request(&self, method: Method, key: &str) -> Request {
        Request::new(method, self.bucket.object_url(&self.object_name(key)))
    }
}

impl ObjectStorage for S3 {
    fn put<'a>(&'a self, key: &'a str, file: &'a Path, bytes: u64) -> ObjectFuture<'a, ()> {
        Box::pin(self.upload(key, file, bytes))
    }

    fn get<'a>(&'a self, key: &'a str, range: Option<(u64, u64)>) -> ObjectFuture<'a, ByteStream> {
        Box::pin(async move {
            let response = self.send(self.request(Method::Get, key).range(range)).await?;
            if range.is_some() && response.status() != StatusCode::PARTIAL_CONTENT {
                let problem = "the store ignored the Range header".to_owned();
                return Err(ObjectError::Unavailable(problem));
            }
            // The URL carries the signature.
            let stream =
                response.bytes_stream().map_err(|error| std::io::Error::other(error.without_url()));
            Ok(Box::pin(StreamReader::new(stream)) as ByteStream)
        })
    }

    fn delete<'a>(&'a self, key: &'a str) -> ObjectFuture<'a, ()> {
        Box::pin(async move {
            match self.delete_object(key).await? {
                Deletion::Complete => Ok(()),
                Deletion::Hidden => {
                    tracing::warn!(
                        key,
                        "a deleted file remains in the versioned bucket: allow s3:ListBucketVersions and s3:DeleteObjectVersion, or add a lifecycle rule that expires noncurrent versions"
                    );
                    Ok(())
                }
                Deletion::Retained(cause) => {
                    tracing::warn!(
                        key,
                        cause,
                        "a deleted file remains as an old version: allow s3:DeleteObjectVersion, or add a lifecycle rule that expires noncurrent versions"
                    );
                    Ok(())
                }
            }
        })
    }
}
