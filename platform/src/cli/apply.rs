//! `yunling apply`: applies resource documents through a running server's admin API.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use clap::Args;
use serde_json::{Value, json};
use yunling_app::config::documents;
use yunling_app::config::settings::Settings;

/// The file in the data directory that holds the node's generated operator token.
const OPERATOR_TOKEN_FILE: &str = "operator.token";
const DEFAULT_SERVER: &str = "http://127.0.0.1:8080";

/// Apply resource files to a running server.
#[derive(Debug, Args)]
pub(super) struct Apply {
    /// Resource file. Can be repeated.
    #[arg(short, long = "file", value_name = "FILE", required = true)]
    file: Vec<PathBuf>,
    /// Show the changes without applying them.
    #[arg(long)]
    plan: bool,
    /// Delete resources that were removed from these files.
    #[arg(long)]
    prune: bool,
    /// Resolve conflicts in favour of the file.
    #[arg(long)]
    force: bool,
    /// Configuration file that gives the server's address and data directory. Default: yunling.yaml,
    /// if it exists.
    #[arg(long, value_name = "FILE", env = "YUNLING_CONFIG")]
    config: Option<PathBuf>,
    /// Server URL. Default: from the configuration, or `http://127.0.0.1:8080`.
    #[arg(long, value_name = "URL")]
    server: Option<String>,
    #[arg(long, value_name = "TOKEN", env = "YUNLING_OPERATOR_TOKEN", hide_env_values = true)]
    #[arg(
        help = "Operator token. Default: read from the data directory. Also accepts [env: YUNLING_TOKEN]"
    )]
    token: Option<String>,
    /// Data directory that holds operator.token. Default: from the configuration, or ./data.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

impl Apply {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let files = documents::load(&self.file)?;
        let settings = self.settings()?;
        let server = self.server.clone().or_else(|| settings.as_ref().map(server_url));
        let server = server.unwrap_or_else(|| DEFAULT_SERVER.to_owned());
        let data = self.data.clone().or_else(|| settings.map(|settings| settings.data_dir));
        let data = data.unwrap_or_else(|| super::DEFAULT_DATA_DIR.into());
        let token = self.operator_token(&data, std::env::var("YUNLING_TOKEN").ok())?;
        let request = json!({
            "files": files.iter().map(documents::DocumentFile::to_wire).collect::<Vec<_>>(),
            "options": { "force": self.force, "prune": self.prune },
        });
        let url = format!("{}/api/v1/apply", server.trim_end_matches('/'));
        let response = super::runtime()?.block_on(send(&url, &token, self.plan, &request))?;
        print!("{}", response["text"].as_str().unwrap_or_default());
        // Generated secrets are shown only once, so print them before anything that may fail.
        for generated in response["minted"].as_array().into_iter().flatten() {
            let field = |name: &str| generated[name].as_str().unwrap_or_default();
            println!(
                "{} {}: {} {} (generated, shown once)",
                field("kind"),
                field("key"),
                field("name"),
                field("secret")
            );
        }
        if response["plan"]["problems"].as_array().is_some_and(|problems| !problems.is_empty()) {
            bail!("nothing was applied: fix the problems marked ✗");
        }
        if response["conflicts"].as_bool() == Some(true) {
            bail!(
                "some fields were changed on both sides and keep their stored values; --force uses the files' values"
            );
        }
        Ok(())
    }

    /// The configuration given with `--config`, or the default file if no option names a server.
    fn settings(&self) -> anyhow::Result<Option<Settings>> {
        if let Some(file) = &self.config {
            return Ok(Some(Settings::load(file)?));
        }
        if self.server.is_some() || self.data.is_some() {
            return Ok(None);
        }
        // If ./data belongs to another server, such as `yunling dev`, that server stays the default.
        let data = std::fs::canonicalize(super::DEFAULT_DATA_DIR).ok();
        let settings = Settings::load(Path::new(super::DEFAULT_CONFIG)).ok();
        Ok(settings.filter(|found| data.is_none() || data == found.data_dir.canonicalize().ok()))
    }

    /// `env_token` is `YUNLING_TOKEN`, where the SDKs expect a tenant's token. Unless it has the
    /// form of an operator token, a local server's token file takes precedence over it.
    fn operator_token(&self, data: &Path, env_token: Option<String>) -> anyhow::Result<String> {
        if let Some(token) = self.token.as_ref().filter(|token| !token.is_empty()) {
            return Ok(token.clone());
        }
        let is_local = self.server.is_none() || self.data.is_some();
        match env_token {
            Some(token) if token.starts_with("ylo_") || !is_local => Ok(token),
            Some(token) => Ok(read_token(data).unwrap_or(token)),
            None => read_token(data),
        }
    }
}

/// Loopback if the server listens there without TLS; otherwise the public URL.
fn server_url(settings: &Settings) -> String {
    let local = settings.http.local_address();
    if settings.http.tls.is_none() && local.ip().is_loopback() {
        format!("http://{local}")
    } else {
        settings.public_url()
    }
}

async fn send(url: &str, token: &str, plan: bool, request: &Value) -> anyhow::Result<Value> {
    check_server(url)?;
    // The request carries secrets, so use no proxy and follow no redirect.
    let client = reqwest::Client::builder()
        .no_proxy()
        .redirect(reqwest::redirect::Policy::none())
        .build()
        .context("cannot start an HTTP client")?;
    let response = client
        .post(format!("{url}?plan={plan}"))
        .bearer_auth(token)
        .json(request)
        .send()
        .await
        .with_context(|| format!("{url} cannot be reached: is the server running? (--server)"))?;
    let status = response.status();
    let body: Value =
        response.json().await.with_context(|| format!("{url} returned {status} without JSON"))?;
    if status.is_success() {
        return Ok(body);
    }
    let detail = body["detail"].as_str().or(body["title"].as_str()).unwrap_or("no reason given");
    bail!("{url} returned {status}: {detail}")
}

/// Requires HTTPS or loopback, because the request contains plaintext secrets.
fn check_server(url: &str) -> anyhow::Result<()> {
    let parsed = url::Url::parse(url).with_context(|| format!("--server: {url:?} is not a URL"))?;
    let is_loopback = match parsed.host() {
        Some(url::Host::Domain(name)) => name == "localhost",
        Some(url::Host::Ipv4(ip)) => ip.is_loopback(),
        Some(url::Host::Ipv6(ip)) => ip.is_loopback(),
        None => false,
    };
    match parsed.scheme() {
        "https" => Ok(()),
        "http" if is_loopback => Ok(()),
        "http" => bail!("--server: {url} would send secrets unencrypted: expected https://"),
        _ => bail!("--server: expected an http or https URL, found {url}"),
    }
}

fn read_token(data: &Path) -> anyhow::Result<String> {
    let file = data.join(OPERATOR_TOKEN_FILE);
    let token = std::fs::read_to_string(&file).with_context(|| {
        format!(
            "cannot read {}: pass --config or --data, or set YUNLING_OPERATOR_TOKEN",
            file.display()
        )
    })?;
    Ok(token.trim().to_owned())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn a_tenant_token_in_the_environment_does_not_hide_the_token_file() {
        let data = tempfile::tempdir().unwrap();
        std::fs::write(data.path().join(OPERATOR_TOKEN_FILE), "ylo_file\n").unwrap();
        let remote = Some("https://voice.example.com");
        for (flag_token, server, env_token, expected) in [
            (None, None, None, "ylo_file"),
            (None, None, Some("tenant"), "ylo_file"),
            (None, None, Some("ylo_shared"), "ylo_shared"),
            (None, remote, Some("any"), "any"),
            (Some("ylo_own"), None, Some("ylo_shared"), "ylo_own"),
        ] {
            let apply = Apply {
                file: Vec::new(),
                plan: false,
                prune: false,
                force: false,
                config: None,
                server: server.map(str::to_owned),
                token: flag_token.map(str::to_owned),
                data: None,
            };
            let token = apply.operator_token(data.path(), env_token.map(str::to_owned));
            assert_eq!(token.unwrap(), expected);
        }
    }

    #[test]
    fn secrets_leave_this_machine_only_over_tls() {
        let cases = [
            ("https://voice.example.com/api/v1/apply", true),
            ("http://127.0.0.1:8080/api/v1/apply", true),
            ("http://[::1]:8080/api/v1/apply", true),
            ("http://localhost:8080/api/v1/apply", true),
            ("http://voice.example.com/api/v1/apply", false),
            ("http://10.0.0.7/api/v1/apply", false),
            ("ftp://127.0.0.1/", false),
            ("voice.example.com", false),
        ];
        for (url, is_allowed) in cases {
            assert_eq!(check_server(url).is_ok(), is_allowed, "{url}");
        }
    }
}
