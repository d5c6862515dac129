//! Warnings about saved URLs that `callbacks.allow` will block.

use futures_util::future::join_all;
use serde_json::Value;
use yunling_app::App;
use yunling_workers::blocked_address;

use crate::api::language::localized;
use crate::placeholders::{host_of, is_placeholder};

/// Bounds the DNS lookups of one request.
const MAX_URLS: usize = 16;

/// Returns a warning for each blocked URL in a document, in the request's language.
pub(crate) async fn for_document(app: &App, document: &Value) -> Vec<String> {
    let mut urls = Vec::new();
    collect("", document, &mut urls);
    urls.truncate(MAX_URLS);
    let blocked_addresses = join_all(urls.iter().map(|(_, url)| blocked_address(app, url))).await;
    let warnings = urls.iter().zip(blocked_addresses).filter_map(|((field, _), address)| {
        let address = address?;
        Some(localized(format!(
            "{field}: callbacks will be blocked because {address} is not a public address. Use a \
             public one, or ask the operator to add it to callbacks.allow."
        )))
    });
    warnings.collect()
}

/// Finds the fields named `url`, `…_url` or `…Url`, with their paths.
fn collect<'a>(path: &str, value: &'a Value, urls: &mut Vec<(String, &'a str)>) {
    match value {
        Value::String(url) if path.ends_with("url") || path.ends_with("Url") => {
            // An example domain is never a receiver, so it is not looked up.
            let host = host_of(url);
            if host.parse::<std::net::IpAddr>().is_ok() || !is_placeholder(&host) {
                urls.push((path.to_owned(), url));
            }
        }
        Value::Object(fields) => {
            for (name, value) in fields {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                collect(&path, value, urls);
            }
        }
        _ => {}
    }
}
