//! The key that signs requests. Its files are read for each request, so it can be rotated.

use std::sync::Arc;

use parking_lot::Mutex;
use rusty_s3::Credentials;
use serde_json::Value;
use yunling_app::config::settings::ObjectStore;

pub(super) struct CredentialSource {
    settings: Arc<ObjectStore>,
    /// Used while the file cannot be read, as when it is being rewritten.
    last: Mutex<Credentials>,
}

impl CredentialSource {
    pub(super) fn new(settings: &ObjectStore) -> Result<Self, String> {
        Ok(Self { last: Mutex::new(read(settings)?), settings: Arc::new(settings.clone()) })
    }

    pub(super) async fn current(&self) -> Credentials {
        if self.settings.credentials_file.is_some() || self.settings.secret_key_file.is_some() {
            let settings = Arc::clone(&self.settings);
            let reread = tokio::task::spawn_blocking(move || read(&settings)).await;
            match reread.unwrap_or_else(|error| Err(error.to_string())) {
                Ok(fresh) if fresh.secret().is_empty() => {}
                Ok(fresh) => *self.last.lock() = fresh,
                Err(problem) => {
                    tracing::warn!(%problem, "using the object store's previous credentials");
                }
            }
        }
        self.last.lock().clone()
    }
}

fn read(settings: &ObjectStore) -> Result<Credentials, String> {
    if let Some(file) = &settings.credentials_file {
        let location = format!("recordings.s3.credentials_file: {}", file.display());
        let text = std::fs::read_to_string(file)
            .map_err(|error| format!("{location} cannot be read: {error}"))?;
        let text = text.trim_start_matches('\u{feff}');
        return from_json(text).or_else(|| from_profile(text)).ok_or_else(|| {
            format!(
                "{location}: expected JSON with AccessKeyId and SecretAccessKey, or a [default] \
                 profile with aws_access_key_id and aws_secret_access_key"
            )
        });
    }
    let env = |name: &str| std::env::var(name).ok();
    let (secret, token) = (settings.secret(&env)?, settings.token(&env)?);
    Ok(credentials(
        &settings.access_key,
        secret.expose(),
        token.as_ref().map(|token| token.expose()),
    ))
}

fn credentials(key: &str, secret: &str, token: Option<&str>) -> Credentials {
    match token {
        Some(token) => Credentials::new_with_token(key, secret, token),
        None => Credentials::new(key, secret),
    }
}

/// Parses the JSON of AWS's and Aliyun's token services.
fn from_json(text: &str) -> Option<Credentials> {
    let json: Value = serde_json::from_str(text).ok()?;
    let json = json.get("Credentials").unwrap_or(&json);
    let secret = json["SecretAccessKey"].as_str().or(json["AccessKeySecret"].as_str())?;
    let token = json["SessionToken"].as_str().or(json["SecurityToken"].as_str());
    Some(credentials(json["AccessKeyId"].as_str()?, secret, token))
}

/// Parses the `[default]` profile of an AWS shared credentials file.
fn from_profile(text: &str) -> Option<Credentials> {
    let lines = text.lines().map(str::trim).skip_while(|line| *line != "[default]").skip(1);
    let lines = lines.take_while(|line| !line.starts_with('['));
    let pairs: Vec<(&str, &str)> = lines.filter_map(|line| line.split_once('=')).collect();
    let value =
        |name: &str| pairs.iter().find(|pair| pair.0.trim() == name).map(|pair| pair.1.trim());
    let (key, secret) = (value("aws_access_key_id")?, value("aws_secret_access_key")?);
    Some(credentials(key, secret, value("aws_session_token")))
}
