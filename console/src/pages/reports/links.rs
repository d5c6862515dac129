//! Links from report counts to their calls.

use leptos::prelude::*;

use crate::{router, time};

/// A search of the call records.
#[derive(Clone, Default)]
pub struct Calls(Vec<(String, String)>);

impl Calls {
    pub fn today() -> Self {
        Self::default().with("period", "today")
    }

    /// The calls from a report's start to the end in the page's URL, if there is one.
    pub fn since(start: &str) -> Self {
        Self::default().with("since", &input_time(start)).with_page_filter("until")
    }

    /// Sets a filter, or with `""` removes it.
    pub fn with(&self, name: &str, value: &str) -> Self {
        let mut query = self.0.clone();
        query.retain(|(other, _)| other != name);
        if !value.is_empty() {
            query.push((name.to_owned(), value.to_owned()));
        }
        Self(query)
    }

    /// Copies one of the page's filters.
    pub fn with_page_filter(&self, name: &str) -> Self {
        self.with(name, &untrack(|| router::query_param(name)))
    }

    /// Narrows the search to a report's interval. Only empty intervals lie between it and `next`.
    pub fn in_interval(&self, start: &str, next: Option<&String>) -> Self {
        let calls = self.with("since", &input_time(start));
        next.map_or_else(|| calls.clone(), |next| calls.with("until", &input_time(next)))
    }

    pub fn url(&self) -> String {
        router::with_query("/calls", &self.0)
    }

    /// Renders the number of these calls as a link to them.
    pub fn count(&self, count: i64) -> AnyView {
        if count == 0 { "0".into_any() } else { link(&self.url(), count.into_any()) }
    }
}

pub fn link(url: &str, content: AnyView) -> AnyView {
    view! { <a class="drill" href=router::href(url)>{content}</a> }.into_any()
}

/// Converts RFC 3339 to the value of a `datetime-local` field.
pub fn input_time(instant: &str) -> String {
    time::format_datetime(time::parse_ms(instant)).replace(' ', "T").chars().take(16).collect()
}
