//! Exports traces to an OpenTelemetry collector (`telemetry:` in deploy/yunling.yaml). Each request
//! has one trace, from the HTTP exchange through the conversation and its legs to the callback.
//!
//! The spans are the `tracing` spans named in [`SPANS`], which the log shows too. One task exports
//! them from a bounded queue, so a slow or unreachable collector only causes dropped spans, which
//! are counted.

mod export;
pub(crate) mod prometheus;
mod sampling;
mod spans;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use anyhow::Context as _;
use opentelemetry::KeyValue;
use opentelemetry::trace::TracerProvider as _;
use opentelemetry_otlp::{WithExportConfig as _, WithHttpConfig as _};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::trace::{SdkTracerProvider, SpanExporter as _};
use tracing::Subscriber;
use tracing_subscriber::Layer;
use tracing_subscriber::filter::filter_fn;
use tracing_subscriber::registry::LookupSpan;
use yunling_app::config::settings::Telemetry as Settings;
use yunling_app::requests::trace_context;
use yunling_domain::NodeNumber;

use self::export::SpanQueue;
pub(crate) use self::export::TraceExporter;
use self::sampling::Sampling;

/// The names of the exported spans. Spans of libraries and of the call engine are not exported.
const SPANS: &[&str] = &["http", "conversation", "leg", "recovery", "callback"];
/// The crates whose spans are exported. The engine has its own `leg` span, for logging only.
const CRATES: &[&str] = &["yunling", "yunling_workers"];
/// The traces path under a collector's base URL (OTLP, "OTLP/HTTP request").
const TRACES_PATH: &str = "v1/traces";

/// A configured trace pipeline that has not started yet.
pub(crate) struct Traces {
    provider: SdkTracerProvider,
    export: TraceExporter,
}

impl Traces {
    /// Prepares the export if the settings name a collector.
    ///
    /// # Errors
    /// Fails if the headers variable is unset or malformed, or the client cannot be created.
    pub(crate) fn prepare(settings: &Settings, node: NodeNumber) -> anyhow::Result<Option<Self>> {
        let Some(collector) = &settings.otlp else { return Ok(None) };
        let headers = match &settings.headers_env {
            Some(name) => headers_from_env(name)?,
            None => HashMap::new(),
        };
        let base = collector.0.as_str().trim_end_matches('/');
        let mut exporter = opentelemetry_otlp::SpanExporter::builder()
            .with_http()
            .with_endpoint(format!("{base}/{TRACES_PATH}"))
            .with_headers(headers)
            .with_timeout(export::EXPORT_TIMEOUT)
            .build()
            .context("telemetry.otlp: cannot create the exporter")?;
        let resource = Resource::builder_empty()
            .with_attributes([
                KeyValue::new("service.name", settings.service_name.clone()),
                KeyValue::new("service.instance.id", node.to_string()),
                KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
            ])
            .build();
        exporter.set_resource(&resource);
        let (queue, export) = SpanQueue::new(exporter);
        let provider = SdkTracerProvider::builder()
            .with_span_processor(queue)
            .with_sampler(Sampling::new(settings.sample_ratio))
            .with_resource(resource)
            .build();
        Ok(Some(Self { provider, export }))
    }

    /// Returns the `tracing` layer, and the exporter, which must be started inside the runtime.
    pub(crate) fn split<S>(self) -> (impl Layer<S> + Send + Sync, TraceExporter)
    where
        S: Subscriber + for<'s> LookupSpan<'s> + Send + Sync,
    {
        trace_context::enable();
        let layer = tracing_opentelemetry::layer()
            .with_tracer(self.provider.tracer("yunling"))
            .with_location(false)
            .with_threads(false)
            .with_target(false)
            .with_level(false)
            .with_tracked_inactivity(false)
            .with_filter(filter_fn(|metadata| {
                let target = metadata.target();
                metadata.is_span()
                    && SPANS.contains(&metadata.name())
                    && CRATES.contains(&target.split("::").next().unwrap_or_default())
            }));
        (layer, self.export)
    }
}

/// Parses `name=value,name=value` from an environment variable.
fn headers_from_env(variable: &str) -> anyhow::Result<HashMap<String, String>> {
    let text = std::env::var(variable)
        .with_context(|| format!("telemetry.headers_env: the variable {variable}"))?;
    let entries = text.split(',').map(str::trim).filter(|entry| !entry.is_empty());
    let headers = entries.map(|entry| {
        let (name, value) = entry.split_once('=')?;
        Some((name.trim().to_owned(), value.trim().to_owned()))
    });
    headers.collect::<Option<_>>().with_context(|| {
        format!("telemetry.headers_env: the variable {variable}: expected name=value,name=value")
    })
}
