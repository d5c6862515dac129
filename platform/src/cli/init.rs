//! `yunling init`: writes a configuration and creates the first operator.

use std::fmt::Write as _;
use std::io::Write as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use clap::Args;
use serde_json::json;
use url::Url;
use yunling_app::Operator;
use yunling_app::accounts::users;
use yunling_app::config::documents::Email;
use yunling_app::config::settings::PortRange;
use yunling_app::ports::Clock as _;

use super::operator;
use crate::clock::SystemClock;
use crate::server;

#[derive(Debug, Args)]
pub(super) struct Init {
    /// The first operator's email address.
    #[arg(long, default_value = "admin@localhost")]
    email: Email,
    #[command(flatten)]
    config: super::ConfigFile,
    #[command(flatten)]
    values: Values,
}

// The options that go into a new configuration file.
#[derive(Debug, Default, PartialEq, Args)]
struct Values {
    /// Local IP address for SIP and RTP. Default: 127.0.0.1, which carriers cannot reach.
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// Public IP address for SIP and RTP, if the server is behind NAT.
    #[arg(long, value_name = "IP")]
    public_address: Option<IpAddr>,
    /// SIP port for UDP and TCP. Default: 5060.
    #[arg(long, value_name = "PORT")]
    sip_port: Option<u16>,
    /// RTP port range. Default: 20000-29999.
    #[arg(long, value_name = "FIRST-LAST")]
    rtp_ports: Option<PortRange>,
    /// Listen address of the console and API. Default: 127.0.0.1:8080.
    #[arg(long, value_name = "ADDRESS")]
    http: Option<SocketAddr>,
    /// URL at which users reach the console and API.
    #[arg(long, value_name = "URL")]
    public_url: Option<Url>,
    /// PEM certificate chain. Enables HTTPS.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// PEM private key of the certificate.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Data directory. Default: ./data next to the configuration file.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Database URL. Default: SQLite in the data directory.
    #[arg(long, value_name = "URL")]
    database: Option<String>,
}

impl Init {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let (path, runtime) = (&self.config.path, super::runtime()?);
        if path.exists() {
            ensure!(
                self.values == Values::default(),
                "{} already exists: edit it, or pass only --email and --config",
                path.display()
            );
            return runtime.block_on(self.create_operator());
        }
        write_new(path, &self.values.to_yaml()?)
            .with_context(|| format!("cannot write {}", path.display()))?;
        let outcome = runtime.block_on(self.create_operator());
        if outcome.is_err() {
            // Lets the user correct an option and run the command again.
            let _ = std::fs::remove_file(path);
        }
        outcome
    }

    async fn create_operator(&self) -> anyhow::Result<()> {
        let settings = self.config.load()?;
        if let Some(files) = &settings.http.tls {
            server::load_tls(files)?;
        }
        let app = operator::open(&settings, settings.open_options(SystemClock.now())).await?;
        ensure!(
            !users::an_operator_can_sign_in(&app),
            "the database already has an operator: use `yunling reset-password` to regain access, \
             or --data for a separate installation"
        );
        let (password, password_text) = operator::new_password();
        let principal = Operator::authenticated(operator::ACTOR);
        users::create_operator(&app, &principal, &self.email, password).await?;
        operator::close(app).await;

        let file = self.config.path.display();
        println!("Config:   {file}\nConsole:  {}", settings.public_url());
        println!("Operator: {}\nPassword: {password_text}\n", self.email);
        if settings.rtp.address.is_loopback() {
            println!(
                "To reach a carrier, set sip.listen and rtp.address in {file} to this machine's IP address."
            );
        }
        println!("Start the server with: yunling serve --config {file}");
        Ok(())
    }
}

impl Values {
    /// Renders the configuration file. Values are written as JSON, which is valid YAML.
    fn to_yaml(&self) -> anyhow::Result<String> {
        let address = self.address.unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST));
        let listen = self.http.unwrap_or(SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8080));
        ensure!(
            !address.is_unspecified() || self.public_address.is_some(),
            "--address {address} requires --public-address, which carriers send packets to"
        );
        ensure!(
            !listen.ip().is_unspecified() || self.public_url.is_some(),
            "--http {listen} requires --public-url, which is the base of links"
        );
        ensure!(
            self.public_url.as_ref().is_none_or(|url| matches!(url.scheme(), "http" | "https")),
            "--public-url: expected an http:// or https:// URL"
        );
        let data = match &self.data {
            Some(data) => absolute(data)?,
            None => super::DEFAULT_DATA_DIR.to_owned(),
        };
        let database =
            self.database.clone().unwrap_or_else(|| format!("sqlite://{data}/yunling.db"));
        let sip = SocketAddr::new(address, self.sip_port.unwrap_or(5060));
        let ports = self.rtp_ports.unwrap_or(PortRange { first: 20_000, last: 29_999 });
        let public = self.public_address.map(|ip| format!("  public_address: \"{ip}\"\n"));
        let public = public.unwrap_or_default();

        let mut text = String::new();
        writeln!(text, "# Yunling configuration. deploy/yunling.yaml describes every key.")?;
        writeln!(text, "node: \"10000\"\ndata_dir: {}", json!(data))?;
        writeln!(text, "database:\n  url: {}", json!(database))?;
        writeln!(text, "http:\n  listen: \"{listen}\"")?;
        if let Some(url) = &self.public_url {
            writeln!(text, "  public_url: {}", json!(url.as_str()))?;
        }
        if let (Some(certificate), Some(key)) = (&self.tls_cert, &self.tls_key) {
            let (certificate, key) = (absolute(certificate)?, absolute(key)?);
            writeln!(text, "  tls:\n    certificate: {}", json!(certificate))?;
            writeln!(text, "    key: {}", json!(key))?;
        }
        if !listen.ip().is_loopback() {
            writeln!(text, "  # /metrics needs no credentials, so it stays on this machine.")?;
            writeln!(text, "  metrics_listen: \"127.0.0.1:9464\"")?;
        }
        write!(text, "sip:\n  listen: [\"udp:{sip}\", \"tcp:{sip}\"]\n{public}")?;
        write!(text, "rtp:\n  address: \"{address}\"\n  ports: \"{ports}\"\n{public}")?;
        Ok(text)
    }
}

/// Options are relative to the working directory, but paths in the file are relative to the file.
fn absolute(path: &Path) -> anyhow::Result<String> {
    let resolved = std::path::absolute(path)?;
    let text =
        resolved.to_str().with_context(|| format!("{} is not valid UTF-8", path.display()))?;
    Ok(text.to_owned())
}

/// Only the owner can read the file: a database URL may contain a password.
fn write_new(path: &Path, text: &str) -> std::io::Result<()> {
    if let Some(dir) = path.parent() {
        std::fs::create_dir_all(dir)?;
    }
    let mut file = std::fs::File::options().write(true).create_new(true).mode(0o600).open(path)?;
    file.write_all(text.as_bytes())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_app::config::settings::Settings;

    use super::*;

    fn read(values: &Values) -> Settings {
        Settings::from_text("yunling.yaml", &values.to_yaml().unwrap(), Path::new("/srv")).unwrap()
    }

    #[test]
    fn the_defaults_and_every_option_give_a_valid_configuration() {
        let settings = read(&Values::default());
        assert_eq!(settings.public_url(), "http://127.0.0.1:8080");
        assert_eq!(settings.data_dir, Path::new("/srv/data"));

        let settings = read(&Values {
            address: "fd00::5".parse().ok(),
            public_address: "2001:db8::5".parse().ok(),
            sip_port: Some(5080),
            rtp_ports: "30000-30999".parse().ok(),
            http: "[::]:8443".parse().ok(),
            public_url: "https://voice.example.com:8443".parse().ok(),
            tls_cert: Some("/tls/a: b.pem".into()),
            tls_key: Some("/tls/#.key".into()),
            data: Some("/var/lib/云铃".into()),
            database: None,
        });
        assert_eq!(settings.public_url(), "https://voice.example.com:8443");
        assert_eq!(settings.database.url, "sqlite:///var/lib/云铃/yunling.db");
        assert_eq!(settings.sip.listen[1].0.address.to_string(), "[fd00::5]:5080");
        assert!(settings.sip.public_address.is_some() && settings.rtp.public_address.is_some());
        assert!(settings.http.metrics_listen.is_some());
        assert_eq!(settings.http.tls.unwrap().certificate, Path::new("/tls/a: b.pem"));
    }

    #[test]
    fn a_wildcard_requires_a_public_address() {
        for (values, option) in [
            (Values { address: "0.0.0.0".parse().ok(), ..Values::default() }, "--public-address"),
            (Values { http: "0.0.0.0:80".parse().ok(), ..Values::default() }, "--public-url"),
        ] {
            assert!(values.to_yaml().unwrap_err().to_string().contains(option));
        }
    }
}
