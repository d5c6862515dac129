//! An S3 server for tests: one bucket, with versions, ranges, checksums and multipart uploads.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use md5::{Digest as _, Md5};
use parking_lot::Mutex;
use poem::http::{Method, StatusCode};
use poem::listener::{Acceptor as _, Listener as _, TcpListener};
use poem::{EndpointExt as _, Request, Response, ResponseBuilder, Server, endpoint};
use yunling_app::config::settings::Settings;

use super::xml;

/// The settings of a fixed key.
pub(crate) const KEY_SETTINGS: &str = "access_key: AK, secret_key: SK";

/// A version of an object; a delete marker if it has no data.
pub(crate) struct Version {
    pub(crate) key: String,
    id: String,
    pub(crate) data: Option<Vec<u8>>,
}

/// The contents of the bucket `calls`, and the server's behaviour.
#[derive(Default)]
pub(crate) struct State {
    pub(crate) versions: Vec<Version>,
    pub(crate) is_versioned: bool,
    /// Requests with one of these query parameters are denied.
    pub(crate) denied: Vec<&'static str>,
    /// How many of the next requests get a 503.
    pub(crate) outages: u32,
    pub(crate) fails_to_complete: bool,
    /// The parts of the multipart upload in progress.
    pub(crate) parts: Vec<Vec<u8>>,
    /// The content type of the last object created.
    pub(crate) content_type: String,
    /// The access key and session token of the last request.
    pub(crate) signer: (String, Option<String>),
    requests: u32,
}

fn status(code: u16) -> ResponseBuilder {
    Response::builder().status(StatusCode::from_u16(code).unwrap())
}

fn error(http_status: u16, code: &str) -> Response {
    status(http_status).body(format!("<Error><Code>{code}</Code><Token-0>echoed</Token-0></Error>"))
}

impl State {
    fn store(&mut self, key: &str, data: Option<Vec<u8>>) {
        let id = if self.is_versioned { format!("v+{}", self.requests) } else { "null".to_owned() };
        self.versions.retain(|version| version.key != key || version.id != id);
        if self.is_versioned || data.is_some() {
            self.versions.push(Version { key: key.to_owned(), id, data });
        }
    }

    fn list(&self, prefix: &str) -> Response {
        let mut page = String::new();
        for Version { key, id, data } in self.versions.iter().rev() {
            if key.starts_with(prefix) {
                let kind = if data.is_some() { "Version" } else { "DeleteMarker" };
                page += &format!("<{kind}><Key>{key}</Key><VersionId>{id}</VersionId></{kind}>");
            }
        }
        status(200).body(format!("<ListVersionsResult>{page}</ListVersionsResult>"))
    }

    fn read(&self, key: &str, range: Option<&str>) -> Response {
        let newest = self.versions.iter().rfind(|version| version.key == key);
        let Some(data) = newest.and_then(|version| version.data.as_ref()) else {
            return error(404, "NoSuchKey");
        };
        let Some(range) = range else { return status(200).body(data.clone()) };
        let (first, last) = range.strip_prefix("bytes=").unwrap().split_once('-').unwrap();
        let (first, last): (usize, usize) = (first.parse().unwrap(), last.parse().unwrap());
        status(206).body(data[first..=last].to_vec())
    }

    fn complete_upload(&mut self, key: &str, list: &str) -> Response {
        if self.fails_to_complete {
            return error(200, "InternalError");
        }
        let tags: Vec<_> = (1..=self.parts.len()).map(|number| format!("\"{number}\"")).collect();
        assert_eq!(xml::elements(list, "ETag"), tags);
        let data = std::mem::take(&mut self.parts).concat();
        self.store(key, Some(data));
        status(200).body("<CompleteMultipartUploadResult></CompleteMultipartUploadResult>")
    }

    fn respond(&mut self, request: &Request, body: Vec<u8>) -> Response {
        self.requests += 1;
        let query = request.uri().query().unwrap_or_default().as_bytes();
        let query: HashMap<String, String> =
            url::form_urlencoded::parse(query).into_owned().collect();
        let has = |name: &str| query.contains_key(name);
        if !has("X-Amz-Signature") || self.denied.iter().any(|name| has(name)) {
            return error(403, "AccessDenied");
        }
        let signer = query["X-Amz-Credential"].split('/').next().unwrap().to_owned();
        self.signer = (signer, query.get("X-Amz-Security-Token").cloned());
        if self.outages > 0 {
            self.outages -= 1;
            return error(503, "SlowDown");
        }
        let Some(key) = request.uri().path().strip_prefix("/calls/") else {
            return error(404, "NoSuchBucket");
        };
        let checksum = BASE64.encode(Md5::digest(&body));
        if !body.is_empty() && request.header("content-md5") != Some(checksum.as_str()) {
            return error(400, "BadDigest");
        }
        if !has("uploadId")
            && let Some(media_type) = request.header("content-type")
        {
            self.content_type = media_type.to_owned();
        }
        match *request.method() {
            Method::GET if has("versions") => self.list(&query["prefix"]),
            Method::GET => self.read(key, request.header("range")),
            Method::POST if has("uploads") => status(200).body("<R><UploadId>u/1</UploadId></R>"),
            Method::POST => self.complete_upload(key, &String::from_utf8(body).unwrap()),
            Method::PUT if has("uploadId") => {
                assert_eq!(query["uploadId"], "u/1");
                self.parts.push(body);
                status(200).header("etag", format!("\"{}\"", query["partNumber"])).finish()
            }
            // Creates the bucket.
            Method::PUT if key.is_empty() => status(200).finish(),
            Method::PUT => {
                self.store(key, Some(body));
                status(200).finish()
            }
            Method::DELETE if has("uploadId") => {
                self.parts.clear();
                status(204).finish()
            }
            Method::DELETE if has("versionId") => {
                self.versions
                    .retain(|version| version.key != key || version.id != query["versionId"]);
                status(204).finish()
            }
            Method::DELETE => {
                self.store(key, None);
                status(204).header("x-amz-delete-marker", self.is_versioned.to_string()).finish()
            }
            _ => error(405, "MethodNotAllowed"),
        }
    }
}

/// Starts a server. Returns its endpoint and its state.
pub(crate) async fn serve() -> (String, Arc<Mutex<State>>) {
    let state = Arc::<Mutex<State>>::default();
    let shared = Arc::clone(&state);
    let handler = endpoint::make(move |mut request: Request| {
        let state = Arc::clone(&shared);
        async move {
            let body = request.take_body().into_vec().await.unwrap();
            state.lock().respond(&request, body)
        }
    });
    let acceptor = TcpListener::bind("127.0.0.1:0").into_acceptor().await.unwrap();
    let address = *acceptor.local_addr()[0].as_socket_addr().unwrap();
    tokio::spawn(Server::new_with_acceptor(acceptor).run(handler.map_to_response().boxed()));
    (format!("http://{address}"), state)
}

/// A node's settings with this object store.
pub(crate) fn settings(endpoint: &str, bucket: &str, key_settings: &str) -> Settings {
    let text = format!(
        "node: \"10000\"\ndata_dir: ./data\ndatabase: {{ url: \"sqlite://x.db\" }}\n\
         http: {{ listen: \"127.0.0.1:8080\" }}\nsip: {{ listen: [\"udp:127.0.0.1:5060\"] }}\n\
         rtp: {{ address: 127.0.0.1, ports: 20000-20999 }}\n\
         recordings: {{ store: s3, s3: {{ endpoint: \"{endpoint}\", bucket: {bucket}, \
         prefix: \"yl/\", {key_settings} }} }}\n"
    );
    Settings::from_text("yunling.yaml", &text, Path::new("/")).unwrap()
}
