//! W3C Trace Context propagation: read from a request, stored with the work that it causes, and
//! sent with callbacks.
//!
//! Unless traces are exported ([`is_enabled`]), nothing is read, stored or sent. `tracestate` is
//! not propagated.

use std::sync::atomic::{AtomicBool, Ordering};

use opentelemetry::Context;
use opentelemetry::trace::{
    SpanContext, SpanId, TraceContextExt as _, TraceFlags, TraceId, TraceState,
};
use tracing::Span;
use tracing_opentelemetry::OpenTelemetrySpanExt as _;

/// The header's name, in lower case.
pub const HEADER: &str = "traceparent";
/// The span field that shows the trace ID in the log. The span must declare it.
pub const FIELD: &str = "trace_id";

/// Whether spans are exported as traces. Global, like the log subscriber that exports them.
static ENABLED: AtomicBool = AtomicBool::new(false);

/// Enables trace propagation.
pub fn enable() {
    ENABLED.store(true, Ordering::Relaxed);
}

/// Whether spans are exported as traces.
pub fn is_enabled() -> bool {
    ENABLED.load(Ordering::Relaxed)
}

/// Makes a new span a child of the span that `traceparent` names. The header is untrusted, and
/// ignored if invalid.
pub fn set_parent(span: &Span, traceparent: Option<&str>) {
    if !is_enabled() {
        return;
    }
    if let Some(parent) = traceparent.and_then(parse) {
        // Fails for a span that the filter has disabled.
        let _ignored = span.set_parent(Context::new().with_remote_span_context(parent));
    }
    if let Some(context) = context(span) {
        span.record(FIELD, context.trace_id().to_string());
    }
}

/// Returns a span's `traceparent` value, or `None` if traces are not exported.
pub fn traceparent(span: &Span) -> Option<String> {
    let context = context(span)?;
    let flags = context.trace_flags().to_u8();
    Some(format!("00-{}-{}-{flags:02x}", context.trace_id(), context.span_id()))
}

/// Adds an event to the current span.
pub fn event(name: &'static str) {
    if is_enabled() {
        Span::current().add_event(name, Vec::new());
    }
}

/// Returns the current span's `traceparent` value.
pub fn current() -> Option<String> {
    traceparent(&Span::current())
}

fn context(span: &Span) -> Option<SpanContext> {
    if !is_enabled() {
        return None;
    }
    let context = span.context().span().span_context().clone();
    context.is_valid().then_some(context)
}

/// Parses a header value: version 00, or the fields that a later version shares with it (W3C Trace
/// Context, §3.2 and §4.3).
fn parse(text: &str) -> Option<SpanContext> {
    let text = text.trim();
    let (version, rest) = text.split_at_checked(2)?;
    let has_valid_length = match version {
        "ff" => return None,
        "00" => text.len() == 55,
        _ => text.len() == 55 || text.as_bytes().get(55) == Some(&b'-'),
    };
    let mut parts = rest.strip_prefix('-')?.split('-');
    let (trace, span, flags) = (parts.next()?, parts.next()?, parts.next()?);
    let is_hex = |part: &str, length| {
        part.len() == length && part.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
    };
    if !has_valid_length
        || !is_hex(version, 2)
        || !is_hex(trace, 32)
        || !is_hex(span, 16)
        || !is_hex(flags, 2)
    {
        return None;
    }
    let context = SpanContext::new(
        TraceId::from_hex(trace).ok()?,
        SpanId::from_hex(span).ok()?,
        TraceFlags::new(u8::from_str_radix(flags, 16).ok()?) & TraceFlags::SAMPLED,
        true,
        TraceState::default(),
    );
    context.is_valid().then_some(context)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TRACE: &str = "0af7651916cd43dd8448eb211c80319c";
    const SPAN: &str = "b7ad6b7169203331";

    #[test]
    fn parses_valid_traceparent_and_ignores_invalid() {
        let rows = [
            (format!("00-{TRACE}-{SPAN}-01"), Some(true)),
            (format!(" 00-{TRACE}-{SPAN}-00 "), Some(false)),
            (format!("00-{TRACE}-{SPAN}-03"), Some(true)),
            (format!("01-{TRACE}-{SPAN}-01"), Some(true)),
            (format!("01-{TRACE}-{SPAN}-01-more"), Some(true)),
            (format!("00-{TRACE}-{SPAN}-01-more"), None),
            (format!("01-{TRACE}-{SPAN}-01more"), None),
            (format!("ff-{TRACE}-{SPAN}-01"), None),
            (format!("00-{}-{SPAN}-01", TRACE.to_uppercase()), None),
            (format!("00-{}-{SPAN}-01", "0".repeat(32)), None),
            (format!("00-{TRACE}-{}-01", "0".repeat(16)), None),
            (format!("00-{TRACE}-{SPAN}"), None),
            (format!("00-{SPAN}-{TRACE}-01"), None),
            ("é".repeat(40), None),
            (String::new(), None),
        ];
        for (text, expected) in rows {
            let parsed = parse(&text);
            assert_eq!(parsed.as_ref().map(SpanContext::is_sampled), expected, "{text:?}");
            if let Some(context) = parsed {
                assert_eq!(context.trace_id().to_string(), TRACE);
                assert_eq!(context.span_id().to_string(), SPAN);
            }
        }
    }

    #[test]
    fn propagates_nothing_when_disabled() {
        assert!(!is_enabled());
        let span = tracing::info_span!("x", trace_id = tracing::field::Empty);
        set_parent(&span, Some(&format!("00-{TRACE}-{SPAN}-01")));
        assert_eq!(traceparent(&span), None);
        assert_eq!(current(), None);
    }
}
