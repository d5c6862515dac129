//! Code blocks with syntax highlighting and a copy button.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::{TokenKind, tokenize};

use super::copy;

/// Renders JSON, YAML or a shell command.
pub fn code(text: &str) -> AnyView {
    let tokens = tokenize(text).into_iter().map(|(kind, text)| {
        let class = match kind {
            TokenKind::Plain => return text.to_owned().into_any(),
            TokenKind::Key => "key",
            TokenKind::Text => "text",
            TokenKind::Number => "figure",
            TokenKind::Comment => "faint",
        };
        view! { <span class=class>{text.to_owned()}</span> }.into_any()
    });
    view! { <div class="code"><pre tabindex="0">{tokens.collect_view()}</pre>{copy(text)}</div> }
        .into_any()
}

/// Pretty-prints a value. A string that contains JSON, such as a callback body, is pretty-printed
/// too.
pub fn json(value: &Value) -> AnyView {
    let embedded = value.as_str().and_then(|text| serde_json::from_str::<Value>(text).ok());
    code(&serde_json::to_string_pretty(embedded.as_ref().unwrap_or(value)).unwrap_or_default())
}
