//! Reactive API reads, which reload when their inputs change.

use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde::de::DeserializeOwned;

use super::{icon, nothing};
use crate::api::{Failure, Request};
use crate::lang::t;
use crate::time;

/// The delay before retrying after a transient failure.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// A response that may still be loading. The previous one stays visible until the next arrives.
#[derive(Debug)]
pub struct Load<T: 'static> {
    result: RwSignal<Option<Result<T, Failure>>>,
    busy: RwSignal<bool>,
    generation: RwSignal<u32>,
}

impl<T> Clone for Load<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Load<T> {}

/// Sends the request that `make_request` builds, and again whenever a signal that it reads changes,
/// such as the URL.
pub fn load<T>(make_request: impl Fn() -> Request<T> + 'static) -> Load<T>
where
    T: DeserializeOwned + Clone + PartialEq + Send + Sync + 'static,
{
    let load = Load {
        result: RwSignal::new(None),
        busy: RwSignal::new(true),
        generation: RwSignal::new(0),
    };
    let latest_key = StoredValue::new(String::new());
    // The URL whose response is shown.
    let displayed_url = StoredValue::new(String::new());
    Effect::new(move |_| {
        let generation = load.generation.get();
        let request = make_request();
        let url = request.url().to_owned();
        let key = format!("{generation} {url} {}", request.body_text());
        if latest_key.get_value() == key {
            return;
        }
        latest_key.set_value(key.clone());
        load.busy.set(true);
        spawn_local(async move {
            let result = request.send().await;
            // A later request has superseded this one, or the view is disposed.
            if latest_key.try_get_value().is_none_or(|latest_key| latest_key != key) {
                return;
            }
            // On a transient failure, leave the current data visible and marked as busy, and retry.
            let has_value = matches!(*load.result.read_untracked(), Some(Ok(_)));
            if has_value
                && displayed_url.get_value() == url
                && result.as_ref().is_err_and(Failure::is_transient)
            {
                let retry = move || {
                    if latest_key.try_get_value().is_some_and(|latest_key| latest_key == key) {
                        load.reload();
                    }
                };
                set_timeout(retry, RETRY_DELAY);
                return;
            }
            displayed_url.set_value(url);
            // An identical response is not re-rendered, which preserves the user's position in it.
            let result = Some(result);
            if *load.result.read_untracked() != result {
                load.result.set(result);
            }
            load.busy.set(false);
        });
    });
    load
}

impl<T: Clone + Send + Sync + 'static> Load<T> {
    pub fn reload(self) {
        self.generation.update(|generation| *generation += 1);
    }

    /// Reloads every `seconds` while the page is visible.
    pub fn poll(self, seconds: u32) -> Self {
        self.poll_while(seconds, |_| true)
    }

    /// Like [`Load::poll`], but only while `should_poll` is true for the last successful response.
    pub fn poll_while(self, seconds: u32, should_poll: fn(&T) -> bool) -> Self {
        time::on_interval(seconds, move || {
            // Wait for a request in flight. Otherwise every response of a server slower than the
            // interval would be superseded.
            let is_due = !self.busy.get_untracked()
                && self.result.with_untracked(|result| match result {
                    Some(Ok(value)) => should_poll(value),
                    // A rejected request would be rejected again.
                    Some(Err(failure)) => failure.is_transient(),
                    None => true,
                });
            if is_due {
                self.reload();
            }
        });
        self
    }

    /// Whether a response or a failure has arrived. Tracked: the calling view or effect re-runs
    /// when it changes.
    pub fn is_loaded(self) -> bool {
        self.result.with(Option::is_some)
    }

    /// Whether a request is in flight or waiting for a retry, tracked.
    pub fn is_busy(self) -> bool {
        self.busy.get()
    }

    /// The response, if it was successful, tracked.
    pub fn get(self) -> Option<T> {
        self.result.get()?.ok()
    }

    /// The response, if it was successful, untracked.
    pub fn get_untracked(self) -> Option<T> {
        self.result.get_untracked()?.ok()
    }

    /// The failure, if any, tracked.
    pub fn failure(self) -> Option<Failure> {
        self.result.get()?.err()
    }

    /// Replaces the value with the response to another request.
    pub fn set(self, value: T) {
        self.result.set(Some(Ok(value)));
    }

    /// Renders the response with `show`, a skeleton while it first loads, or the error.
    pub fn show(self, show: impl Fn(T) -> AnyView + Send + Sync + 'static) -> AnyView {
        let content = move || match self.result.get() {
            None => skeleton(),
            Some(Ok(value)) => show(value),
            Some(Err(failure)) => error_view(&failure, Some(Box::new(move || self.reload()))),
        };
        view! { <div class="load" class:busy=move || self.busy.get() aria-busy=move || self.busy.get().to_string()>{content}</div> }
            .into_any()
    }
}

/// Placeholder lines, shown while content loads.
pub fn skeleton() -> AnyView {
    view! { <div class="waiting" role="status"><span class="sr-only">{t("加载中", "Loading")}</span><i></i><i></i><i></i></div> }
        .into_any()
}

/// Renders a failure with its detail, error code, request ID and an optional retry button.
pub fn error_view(failure: &Failure, retry: Option<Box<dyn Fn() + Send + Sync>>) -> AnyView {
    let problem = failure.problem.clone();
    let detail = problem.detail.filter(|detail| *detail != problem.title);
    let code = (!problem.error_code.is_empty()).then(|| {
        let docs = crate::router::href(&format!("/docs/errors#{}", problem.code));
        view! { <a href=docs target="_blank">{problem.error_code}</a> }
    });
    let request = (!problem.request_id.is_empty()).then(
        || view! { <span class="mono faint">{t("请求 ", "request ")}{problem.request_id}</span> },
    );
    let retry = retry.map(|retry| {
        view! { <button type="button" on:click=move |_| retry()>{icon("again")}{t("重试", "Retry")}</button> }
    });
    let has_footer = code.is_some() || request.is_some();
    view! {
        <div class="error-panel" role="alert">
            {icon("warn")}
            <div>
                <strong>{problem.title}</strong>
                {detail.map(|detail| view! { <p>{detail}</p> })}
                {if has_footer { view! { <p class="foot">{code}{request}</p> }.into_any() } else { nothing() }}
            </div>
            {retry}
        </div>
    }
    .into_any()
}
