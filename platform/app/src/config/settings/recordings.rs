use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::config::yaml::Parsed;
use crate::secrets::PlainSecret;

/// The default recording directory, under `data_dir`.
pub(super) const DEFAULT_FOLDER: &str = "recordings";

/// `recordings:` — storage and retention of call recordings.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Recordings {
    /// The destination of completed recordings.
    pub store: StoreKind,
    /// The directory where recordings are written, and where they stay with `store: disk`. Default:
    /// `recordings` under `data_dir`. Always `Some` after loading.
    pub folder: Option<PathBuf>,
    /// The object store, for `store: s3`.
    pub s3: Option<ObjectStore>,
    /// The retention period, unless the application sets its own.
    pub keep_days: u32,
    /// The lifetime of a link, unless the application sets its own.
    pub link_s: u32,
    /// No recording is started while free disk space is below this.
    pub min_free_mib: u32,
}

/// `recordings.store`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StoreKind {
    /// Recordings stay in `folder`.
    #[default]
    Disk,
    /// Recordings are moved to an S3-compatible object store.
    S3,
}

/// `recordings.s3`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ObjectStore {
    /// `https://s3.example.com`, without the bucket.
    pub endpoint: Parsed<url::Url>,
    /// An existing bucket.
    pub bucket: String,
    /// The region that requests are signed for.
    #[serde(default = "default_region")]
    pub region: String,
    /// The prefix of object names, such as `yunling/`.
    #[serde(default)]
    pub prefix: String,
    /// Whether the bucket is in the path (`true`) or in the host name. `None` chooses by endpoint.
    pub path_style: Option<bool>,
    /// The access key ID; empty with `credentials_file`.
    #[serde(default)]
    pub access_key: String,
    pub secret_key: Option<PlainSecret>,
    /// A file that holds the secret key.
    pub secret_key_file: Option<PathBuf>,
    /// The environment variable that holds the secret key.
    pub secret_key_env: Option<String>,
    /// The session token of a temporary key.
    pub session_token: Option<PlainSecret>,
    /// The environment variable that holds the session token.
    pub session_token_env: Option<String>,
    /// A file that holds all credentials, instead of the settings above. It is read for each
    /// request.
    pub credentials_file: Option<PathBuf>,
}

fn default_region() -> String {
    "us-east-1".to_owned()
}

impl Default for Recordings {
    fn default() -> Self {
        Self {
            store: StoreKind::Disk,
            folder: None,
            s3: None,
            keep_days: 180,
            link_s: 7 * 24 * 3_600,
            min_free_mib: 1_024,
        }
    }
}

impl Recordings {
    /// Returns the directory where recordings are written.
    pub fn folder(&self) -> &Path {
        self.folder.as_deref().unwrap_or(Path::new(DEFAULT_FOLDER))
    }

    /// Returns the object store, if recordings are moved to one.
    pub fn object_store(&self) -> Option<&ObjectStore> {
        self.s3.as_ref().filter(|_| self.store == StoreKind::S3)
    }

    /// Resolves relative paths against `dir`.
    pub(super) fn resolve_paths(&mut self, dir: &Path) {
        let Some(s3) = &mut self.s3 else { return };
        for file in s3.secret_key_file.iter_mut().chain(&mut s3.credentials_file) {
            if file.is_relative() {
                *file = dir.join(&file);
            }
        }
    }

    /// Returns the first invalid key and what was expected.
    pub(super) fn first_problem(&self) -> Option<(&'static str, String)> {
        let Some(s3) = &self.s3 else {
            let is_required = self.store == StoreKind::S3;
            return is_required.then(|| {
                let expected = "expected endpoint, bucket, access_key and secret_key for store: s3";
                ("s3", expected.to_owned())
            });
        };
        if !matches!(s3.endpoint.scheme(), "http" | "https") {
            return Some(("s3", "endpoint: expected an http:// or https:// URL".to_owned()));
        }
        let secret_sources =
            [s3.secret_key.is_some(), s3.secret_key_file.is_some(), s3.secret_key_env.is_some()];
        let token_sources = [s3.session_token.is_some(), s3.session_token_env.is_some()];
        if s3.credentials_file.is_some() {
            let has_other_credentials = !s3.access_key.is_empty()
                || secret_sources.contains(&true)
                || token_sources.contains(&true);
            let expected =
                "expected no access_key, secret_key or session_token with credentials_file";
            return has_other_credentials.then(|| ("s3", expected.to_owned()));
        }
        if s3.access_key.is_empty() {
            return Some(("s3", "expected access_key or credentials_file".to_owned()));
        }
        if token_sources == [true, true] {
            let expected = "expected only one of session_token and session_token_env";
            return Some(("s3", expected.to_owned()));
        }
        if secret_sources.into_iter().filter(|given| *given).count() != 1 {
            let expected = "expected one of secret_key, secret_key_file and secret_key_env";
            return Some(("s3", expected.to_owned()));
        }
        None
    }
}

impl ObjectStore {
    /// Whether the bucket goes in the path. By default it does, except on Aliyun OSS and Tencent
    /// COS, which require it in the host name.
    pub fn is_path_style(&self) -> bool {
        let labels: Vec<&str> = self.endpoint.host_str().unwrap_or_default().split('.').collect();
        // Service endpoints only: a host that already names the bucket must not get it twice.
        let needs_host = match labels[..] {
            [service, "aliyuncs", "com"] | ["s3", service, "aliyuncs", "com"] => {
                service.starts_with("oss")
            }
            ["cos" | "cos-internal", _, "myqcloud", "com"]
            | ["cos" | "cos-internal", _, "tencentcos", "cn"] => true,
            _ => false,
        };
        self.path_style.unwrap_or(!needs_host)
    }

    /// The session token, if the key is temporary.
    ///
    /// # Errors
    /// The environment variable is not set.
    pub fn token(
        &self,
        env: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Option<PlainSecret>, String> {
        let Some(name) = &self.session_token_env else { return Ok(self.session_token.clone()) };
        env(name).map(|token| Some(PlainSecret::new(token))).ok_or_else(|| {
            format!("recordings.s3.session_token_env: the environment variable {name:?} is not set")
        })
    }

    /// Returns the secret key.
    ///
    /// # Errors
    /// A message for the operator if the file or variable is missing.
    pub fn secret(&self, env: &dyn Fn(&str) -> Option<String>) -> Result<PlainSecret, String> {
        if let Some(secret) = &self.secret_key {
            return Ok(secret.clone());
        }
        if let Some(file) = &self.secret_key_file {
            let text = std::fs::read_to_string(file).map_err(|error| {
                format!("recordings.s3.secret_key_file: {} cannot be read: {error}", file.display())
            })?;
            return Ok(PlainSecret::new(text.trim()));
        }
        let name = self.secret_key_env.as_deref().unwrap_or_default();
        env(name).map(PlainSecret::new).ok_or_else(|| {
            format!("recordings.s3.secret_key_env: the environment variable {name:?} is not set")
        })
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::path::Path;

    use crate::config::settings::{Settings, StoreKind};

    const MINIMAL: &str = "node: \"10000\"\ndata_dir: ./data\ndatabase: { url: \"sqlite://x.db\" }\n\
        http: { listen: \"127.0.0.1:8080\" }\nsip: { listen: [\"udp:127.0.0.1:5060\"] }\n\
        rtp: { address: 127.0.0.1, ports: 20000-20999 }\n";

    fn read(recordings: &str) -> Result<Settings, String> {
        let text = format!("{MINIMAL}{recordings}");
        Settings::from_text("yunling.yaml", &text, Path::new("/etc/yunling"))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn defaults_to_disk_and_resolves_paths_against_the_file() {
        let settings = read("").unwrap().recordings;
        assert_eq!(settings.store, StoreKind::Disk);
        assert_eq!(settings.folder(), Path::new("/etc/yunling/./data/recordings"));
        assert!(settings.object_store().is_none());
        let settings = read("recordings: { folder: rec, keep_days: 30 }\n").unwrap().recordings;
        assert_eq!(settings.folder(), Path::new("/etc/yunling/rec"));
        assert_eq!((settings.keep_days, settings.link_s), (30, 604_800));
    }

    #[test]
    fn only_oss_and_cos_default_to_the_bucket_in_the_host_name() {
        for (host, extra, expected) in [
            ("oss-cn-hangzhou.aliyuncs.com", "", false),
            ("s3.oss-cn-hangzhou-internal.aliyuncs.com", "", false),
            ("cos.ap-guangzhou.myqcloud.com", "", false),
            ("cos.ap-guangzhou.myqcloud.com", ", path_style: true", true),
            ("calls.oss-cn-hangzhou.aliyuncs.com", "", true),
            ("s3.eu-west-1.amazonaws.com", "", true),
            ("minio:9000", "", true),
            ("minio:9000", ", path_style: false", false),
        ] {
            let text = format!(
                "recordings: {{ store: s3, s3: {{ endpoint: \"https://{host}\", bucket: calls, \
                 credentials_file: key{extra} }} }}\n"
            );
            let s3 = read(&text).unwrap().recordings.s3.unwrap();
            assert_eq!(s3.is_path_style(), expected, "{host}{extra}");
            assert_eq!(s3.credentials_file.unwrap(), Path::new("/etc/yunling/key"));
        }
    }

    #[test]
    fn incomplete_object_store_is_rejected_naming_the_key() {
        let valid = "recordings: { store: s3, s3: { endpoint: \"https://s3.example.com\", \
                     bucket: calls, access_key: AK, secret_key: SK } }\n";
        let settings = read(valid).unwrap().recordings;
        let s3 = settings.object_store().unwrap();
        assert_eq!((s3.region.as_str(), s3.is_path_style()), ("us-east-1", true));
        assert_eq!(s3.secret(&|_| None).unwrap().expose(), "SK");
        assert!(!format!("{settings:?}").contains("SK"), "secrets are never shown");
        for (text, expected) in [
            ("recordings: { store: s3 }\n", "expected endpoint, bucket"),
            (&valid.replace(", secret_key: SK", ""), "expected one of secret_key"),
            (&valid.replace("access_key: AK, ", ""), "expected access_key or credentials_file"),
            (&valid.replace("secret_key: SK", "credentials_file: k"), "expected no access_key"),
            (&valid.replace("https://s3", "ftp://s3"), "http:// or https://"),
            (&valid.replace("store: s3", "store: tape"), "recordings.store"),
            ("recordings: { link_s: 5 }\n", "expected 60 to"),
        ] {
            let error = read(text).unwrap_err();
            assert!(error.contains(expected), "{text} gave {error}");
        }
        let env = valid.replace("secret_key: SK", "secret_key_env: YL_S3");
        let settings = read(&env).unwrap().recordings;
        let s3 = settings.object_store().unwrap();
        assert_eq!(s3.secret(&|name| Some(format!("of {name}"))).unwrap().expose(), "of YL_S3");
        assert!(s3.secret(&|_| None).unwrap_err().contains("\"YL_S3\""));
    }
}
