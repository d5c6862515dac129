//! `yunling dev`: an offline demo with a simulated carrier.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::Args;
use yunling_app::config::settings::Settings;
use yunling_app::config::yaml;
use yunling_assets::PromptPacks;

use super::serve::stop_signal;
use crate::dev::inbox::Inbox;
use crate::dev::network::{self, SimulatedCarrier};
use crate::dev::{banner, demo, event_log};
use crate::node::Node;
use crate::roles::Roles;
use crate::{logging, server};

/// Start a local demo with a sample account, a simulated carrier and a callback inbox.
#[derive(Debug, Args)]
pub(super) struct Dev {
    /// Data directory. Delete it to reset the demo.
    #[arg(long, value_name = "DIR", default_value = super::DEFAULT_DATA_DIR)]
    data: PathBuf,
    /// HTTP listen address.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
    http: SocketAddr,
    /// The `speech` section of yunling.yaml, such as '{command: [/path/to/program]}'.
    #[arg(long, value_name = "YAML", default_value = "{}")]
    speech: String,
}

impl Dev {
    pub(super) fn run(self) -> anyhow::Result<()> {
        std::fs::create_dir_all(&self.data)
            .with_context(|| format!("--data {}: cannot create it", self.data.display()))?;
        super::runtime()?.block_on(self.serve())
    }

    async fn serve(self) -> anyhow::Result<()> {
        // Bind first: a port in use is the likeliest failure, and nothing has started yet.
        let listener = server::bind(self.http).await?;
        let address = listener.address();
        // A wildcard address cannot be used in a URL.
        let url = match address.ip() {
            ip if ip.is_unspecified() => format!("http://127.0.0.1:{}", address.port()),
            _ => format!("http://{address}"),
        };
        let network = SimulatedCarrier::start(&self.data.join("heard")).await?;
        let packs = PromptPacks::load(None)?;
        let inbox_url = format!("{url}/dev/inbox");
        let resources = demo::write(&self.data.join("demo"), &packs, network.address, &inbox_url)?;
        let settings = settings(&self.data, address, &resources, &self.speech)?;
        logging::init(&settings.log)?;
        let stop = stop_signal()?;
        let mut node = Box::pin(Node::start(settings, Roles::ALL)).await?;
        tokio::spawn(demo::seed_announcements(node.app.clone()));
        let lang = event_log::language();
        let zone = node.app.settings().zone.0;
        let inbox = Inbox::new(node.app.clone(), demo::WEBHOOK_SECRET.parse()?);
        let pages = crate::dev::hotline::routes(network.address).nest("/inbox", inbox.routes());
        let server = listener.serve(&node, Some(pages)).await?;
        node.start_dialling().await;
        println!("{}", banner::render(&url, lang));
        tokio::spawn(event_log::print_events(node.broadcaster.clone(), lang, zone));
        stop.cancelled().await;
        println!();
        node.stop(server.stop()).await;
        Ok(())
    }
}

/// Writes the demo's configuration file and loads it.
fn settings(
    data: &Path,
    http: SocketAddr,
    resources: &[PathBuf],
    speech: &str,
) -> anyhow::Result<Settings> {
    let (speech, _) = yaml::parse::<serde_json::Value>("--speech", speech)?;
    let data =
        std::path::absolute(data).context("--data cannot be resolved to an absolute path")?;
    let sip = network::free_port(5060)?;
    let yaml = serde_json::json!({
        "node": "10000",
        "data_dir": data,
        "database": { "url": format!("sqlite://{}", data.join("yunling.db").display()) },
        "http": { "listen": http.to_string() },
        "sip": { "listen": [format!("udp:{sip}"), format!("tcp:{sip}")] },
        "rtp": { "address": "127.0.0.1", "ports": "20000-29999" },
        "callbacks": { "allow": ["127.0.0.0/8", "::1/128"] },
        "resources": resources.iter().map(std::path::absolute).collect::<Result<Vec<_>, _>>()?,
        // The simulated network disturbs no real callee, so campaigns may run at any hour.
        "calls": { "drain_s": 3, "campaign_hours": { "from": "00:00", "to": "24:00" } },
        // Developers want the SIP trace of successful calls too.
        "sip_trace": { "keep": "all" },
        "speech": speech,
        "log": { "filter": "warn" },
    });
    let file = data.join("yunling.yaml");
    let text =
        format!("# Regenerated at each start of `yunling dev`.\n{}", serde_yaml::to_string(&yaml)?);
    std::fs::write(&file, &text).with_context(|| format!("cannot write {}", file.display()))?;
    Ok(Settings::load(&file)?)
}
