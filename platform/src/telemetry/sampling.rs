use opentelemetry::trace::{Link, SpanKind, TraceContextExt as _};
use opentelemetry::{Context, KeyValue, TraceId};
use opentelemetry_sdk::trace::{Sampler, SamplingDecision, SamplingResult, ShouldSample};

/// Health and metrics requests are never traced.
const UNTRACED_PATHS: &[&str] = &["/healthz", "/metrics"];

/// Samples the configured ratio of traces by trace ID, so that all parts of a trace get the same
/// decision, even after a restart.
///
/// An unsampled parent is honoured, but a sampled remote parent cannot raise the ratio.
#[derive(Debug, Clone)]
pub(super) struct Sampling {
    ratio_sampler: Sampler,
}

impl Sampling {
    pub(super) fn new(ratio: f64) -> Self {
        Self { ratio_sampler: Sampler::TraceIdRatioBased(ratio) }
    }
}

impl ShouldSample for Sampling {
    fn should_sample(
        &self,
        parent: Option<&Context>,
        trace_id: TraceId,
        name: &str,
        kind: &SpanKind,
        attributes: &[KeyValue],
        links: &[Link],
    ) -> SamplingResult {
        let is_untraced = attributes.iter().any(|attribute| {
            attribute.key.as_str() == "path"
                && UNTRACED_PATHS.contains(&attribute.value.as_str().as_ref())
        });
        let mut result =
            self.ratio_sampler.should_sample(parent, trace_id, name, kind, attributes, links);
        let parent = parent.map(|context| context.span().span_context().clone());
        result.decision = match parent.filter(opentelemetry::trace::SpanContext::is_valid) {
            _ if is_untraced => SamplingDecision::Drop,
            Some(parent) if !parent.is_sampled() => SamplingDecision::Drop,
            Some(parent) if !parent.is_remote() => SamplingDecision::RecordAndSample,
            Some(_) | None => result.decision,
        };
        result
    }
}
