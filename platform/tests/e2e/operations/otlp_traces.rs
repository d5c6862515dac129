//! OTLP traces. Each request has one trace, from the customer's span through the call to the
//! callback, even across a restart. An unreachable collector loses only spans.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::HashMap;
use std::time::Instant;

use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::trace::v1::Span;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use prost::Message as _;
use reqwest::Method;
use serde_json::json;

use crate::support::clients::api::{AcceptedNotice, notice_body};
use crate::support::customer::{CustomerServer, Verify as _};
use crate::support::tenant::ACCOUNT;
use crate::support::world::{World, WorldConfig};
use crate::support::{POLL_INTERVAL, TIMEOUT};

/// The customer's trace and span IDs.
const TRACE_ID: &str = "0af7651916cd43dd8448eb211c80319c";
const PARENT_SPAN_ID: &str = "b7ad6b7169203331";
/// The name of a notice request's span.
const REQUEST_SPAN: &str = "POST /Accounts/{accountSid}/VoiceNotices";

async fn start_world(collector: &str) -> World {
    let settings = json!({
        "telemetry": { "otlp": collector, "service_name": "yunling-test" },
        // An ordinary call logs nothing at `info`.
        "log": { "filter": "info,yunling::calls::runtime=debug" },
    });
    World::start(WorldConfig { settings, ..WorldConfig::default() }).await
}

/// Places a notice within the customer's trace.
async fn traced_notice(world: &World, to: &str) -> AcceptedNotice {
    let path = format!("/Accounts/{ACCOUNT}/VoiceNotices");
    let body = notice_body(to, &json!({ "times": 1 }));
    let parent = format!("00-{TRACE_ID}-{PARENT_SPAN_ID}-01");
    let headers = [("traceparent", parent.as_str())];
    let reply = world.api.try_send(Method::POST, &path, Some(&body), &headers).await.unwrap();
    AcceptedNotice::from_reply(to, &reply)
}

/// Returns a span's name, or "callback" for the callback's span, which is named only by its method.
fn name_of(span: &Span) -> String {
    let is_callback = span.kind == i32::from(SpanKind::Client) && span.name == "POST";
    if is_callback { "callback".to_owned() } else { span.name.clone() }
}

/// Returns the collected spans of the customer's trace, by name.
fn spans(collector: &CustomerServer) -> HashMap<String, Span> {
    let mut found = HashMap::new();
    for request in collector.callbacks() {
        assert_eq!((request.method.as_str(), request.path.as_str()), ("POST", "/v1/traces"));
        assert_eq!(request.header("content-type"), "application/x-protobuf");
        let request = ExportTraceServiceRequest::decode(request.body.as_slice()).unwrap();
        for resource in request.resource_spans {
            let attributes = resource.resource.unwrap().attributes;
            let service = attributes.iter().find(|pair| pair.key == "service.name").unwrap();
            assert!(format!("{service:?}").contains("yunling-test"), "{service:?}");
            let instance =
                attributes.iter().find(|pair| pair.key == "service.instance.id").unwrap();
            assert!(format!("{instance:?}").contains("10000"), "{instance:?}");
            let spans = resource.scope_spans.into_iter().flat_map(|scope| scope.spans);
            let trace_spans = spans.filter(|span| hex::encode(&span.trace_id) == TRACE_ID);
            found.extend(trace_spans.map(|span| (name_of(&span), span)));
        }
    }
    found
}

async fn wait_for_spans(collector: &CustomerServer, names: &[&str]) -> HashMap<String, Span> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let found = spans(collector);
        if names.iter().all(|name| found.contains_key(*name)) {
            return found;
        }
        let received: Vec<_> = found.keys().collect();
        assert!(Instant::now() < deadline, "expected {names:?} in {TIMEOUT:?}, got {received:?}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn attribute(span: &Span, key: &str) -> String {
    use opentelemetry_proto::tonic::common::v1::any_value::Value;
    let found = span.attributes.iter().find(|pair| pair.key == key);
    match found.and_then(|pair| pair.value.clone()).and_then(|value| value.value) {
        Some(Value::StringValue(text)) => text,
        Some(Value::IntValue(number)) => number.to_string(),
        other => format!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_notice_is_one_trace_from_the_customer_to_the_callback() {
    let collector = CustomerServer::start().await;
    let mut world = start_world(&collector.url("")).await;
    let accepted = traced_notice(&world, "13800770000").await;
    let callback = world.customer.wait_for_result(&accepted.request_id).await;
    callback.verify().unwrap();

    let spans = wait_for_spans(&collector, &[REQUEST_SPAN, "conversation", "leg"]).await;
    let (http, conversation, leg) = (&spans[REQUEST_SPAN], &spans["conversation"], &spans["leg"]);
    assert_eq!(hex::encode(&http.parent_span_id), PARENT_SPAN_ID);
    assert_eq!(http.kind, i32::from(SpanKind::Server));
    assert_eq!(attribute(http, "http.response.status_code"), "200");
    assert_eq!(attribute(http, "http.route"), "/Accounts/{accountSid}/VoiceNotices");
    assert_eq!(attribute(http, "url.scheme"), "http");
    assert_eq!(attribute(http, "server.address"), "127.0.0.1");
    assert_eq!(attribute(http, "yunling.requestid"), accepted.request_id);
    assert_eq!(conversation.parent_span_id, http.span_id);
    assert_eq!(attribute(conversation, "yunling.account"), ACCOUNT);
    assert_eq!(attribute(conversation, "yunling.result"), "0");
    let events: Vec<&str> = conversation.events.iter().map(|event| event.name.as_str()).collect();
    for name in ["dialling", "ringing", "answered", "finished"] {
        assert!(events.contains(&name), "{name}: {events:?}");
    }
    assert_eq!(leg.parent_span_id, conversation.span_id);
    assert_eq!(attribute(leg, "yunling.trunk"), "carrier-a");
    assert_eq!(attribute(leg, "yunling.end"), "LocalBye");

    let traceparent = callback.header("traceparent").to_owned();
    let span = wait_for_spans(&collector, &["callback"]).await.remove("callback").unwrap();
    let id = hex::encode(&span.span_id);
    assert_eq!(traceparent, format!("00-{TRACE_ID}-{id}-01"));
    assert_eq!(span.parent_span_id, conversation.span_id);
    assert_eq!(attribute(&span, "http.response.status_code"), "200");

    let log = world.node.log();
    let negotiated = log.lines().find(|line| line.contains("media negotiated"));
    assert!(negotiated.is_some_and(|line| line.contains(TRACE_ID)), "{log}");
    assert!(world.node.terminate().await.success());
}

/// The callback is created before the node stops and delivered after it restarts.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trace_continues_after_a_restart() {
    let collector = CustomerServer::start().await;
    let mut world = start_world(&collector.url("")).await;
    world.customer.stop_listening();
    let accepted = traced_notice(&world, "13800770010").await;
    crate::support::clients::states::wait_for_state(&world.api, &accepted, "ended").await;
    let spans = wait_for_spans(&collector, &["conversation"]).await;
    world.node.kill_9();
    world.customer.resume_listening();
    world.node.restart().await;
    let callback = world.customer.wait_for_result(&accepted.request_id).await;
    let traceparent = callback.header("traceparent").to_owned();
    let span = wait_for_spans(&collector, &["callback"]).await.remove("callback").unwrap();
    assert_eq!(span.parent_span_id, spans["conversation"].span_id);
    assert!(traceparent.starts_with(&format!("00-{TRACE_ID}-")), "{traceparent}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_unreachable_collector_loses_only_spans() {
    let collector = CustomerServer::start().await;
    collector.stop_listening();
    let mut world = start_world(&collector.url("")).await;
    for index in 0..3 {
        let accepted = traced_notice(&world, &format!("138007800{index}0")).await;
        world.customer.wait_for_result(&accepted.request_id).await;
    }
    let deadline = Instant::now() + TIMEOUT;
    let has_dropped = |line: &str| {
        line.strip_prefix("yunling_trace_spans_dropped_total ").is_some_and(|count| count != "0")
    };
    while !world.node.metrics().await.lines().any(has_dropped) {
        assert!(Instant::now() < deadline, "no spans were dropped");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let started = Instant::now();
    assert!(world.node.terminate().await.success());
    assert!(started.elapsed().as_secs() < 20, "stopped after {:?}", started.elapsed());
    let log = world.node.log();
    assert_eq!(log.matches("failed to export some spans").count(), 1, "{log}");
}
