//! Logging to standard error.

use std::io::IsTerminal as _;

use anyhow::Context as _;
use tracing::Subscriber;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::registry::LookupSpan;
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{EnvFilter, Layer, Registry};
use yunling_app::config::settings::{Log, LogFormat};

use crate::telemetry::{TraceExporter, Traces};

/// Filters for libraries that are too verbose at `info`. The SIP stack logs every message.
const QUIET_LIBRARIES: &str = "rsipstack=warn,sqlx=warn,sea_orm=warn,sea_orm_migration=warn,apalis=warn,apalis_core=warn,hyper=warn";

/// Initialises logging from the settings. `YUNLING_LOG` overrides the filter.
pub(crate) fn init(log: &Log) -> anyhow::Result<()> {
    init_with_traces(log, None).map(drop)
}

/// Initialises logging and, with `traces`, span export. The returned exporter must run inside the
/// runtime.
pub(crate) fn init_with_traces(
    log: &Log,
    traces: Option<Traces>,
) -> anyhow::Result<Option<TraceExporter>> {
    let filter = env_filter(log)?;
    let (result, exporter) = match traces {
        // Per-layer filters keep tracing independent of the log filter.
        Some(traces) => {
            let (layer, exporter) = traces.split();
            let log_layer = fmt_layer(log).with_filter(filter);
            (Registry::default().with(log_layer).with(layer).try_init(), Some(exporter))
        }
        // Use a global filter: a per-layer filter loses the line after each of sqlx's `enabled!`
        // checks (github.com/tokio-rs/tracing/issues/2519).
        None => (Registry::default().with(filter).with(fmt_layer(log)).try_init(), None),
    };
    result.map_err(|error| anyhow::anyhow!("cannot initialise logging: {error}"))?;
    Ok(exporter)
}

fn env_filter(log: &Log) -> anyhow::Result<EnvFilter> {
    let filter = std::env::var("YUNLING_LOG").unwrap_or_else(|_| log.filter.clone());
    EnvFilter::try_new(format!("{QUIET_LIBRARIES},{filter}")).with_context(|| {
        format!("invalid log.filter {filter:?}: expected \"info\" or \"info,yunling_switch=debug\"")
    })
}

fn fmt_layer<S>(log: &Log) -> Box<dyn Layer<S> + Send + Sync>
where
    S: Subscriber + for<'s> LookupSpan<'s>,
{
    let layer = tracing_subscriber::fmt::layer()
        .with_ansi(std::io::stderr().is_terminal())
        .with_writer(std::io::stderr);
    match log.format {
        LogFormat::Text => layer.with_target(false).boxed(),
        LogFormat::Json => layer.json().flatten_event(true).boxed(),
    }
}
