//! Reactive API reads, which reload when their inputs change.

use std::time::Duration;

use futures::future::{AbortHandle, abortable};
use leptos::prelude::*;
use leptos::reactive::computed::ScopedFuture;
use serde::de::DeserializeOwned;

use super::{icon, nothing};
use crate::api::{Failure, Raw, Request, parse};
use crate::lang::t;
use crate::time;

/// The delay before retrying after a transient failure.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// A response that may still be loading. The previous one stays visible until the next arrives.
#[derive(Debug)]
pub struct Load<T: 'static> {
    result: RwSignal<Option<Result<T, Failure>>>,
    busy: Memo<bool>,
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
    let (result, generation) = (RwSignal::new(None), RwSignal::new(0));
    let on_response = move |body: Body| {
        // An identical response is not re-rendered, which preserves the user's position in it.
        let parsed = Some(body.and_then(|text| parse(&text)));
        if *result.read_untracked() != parsed {
            result.set(parsed);
        }
    };
    let make_request = Box::new(move || make_request().with_response_type());
    Load { result, generation, busy: watch(make_request, generation, Box::new(on_response)) }
}

type Body = Result<String, Failure>;

/// Identifies a request. A new one is sent only when this changes.
#[derive(Clone, PartialEq)]
struct RequestKey {
    generation: u32,
    url: String,
    body: String,
}

/// The part of [`load`] that does not depend on the response type, so that it is compiled once.
/// Returns whether the latest request is still unanswered.
fn watch(
    make_request: Box<dyn Fn() -> Request<Raw>>,
    generation: RwSignal<u32>,
    on_response: Box<dyn Fn(Body)>,
) -> Memo<bool> {
    let make_request = StoredValue::new_local(make_request);
    let latest = Memo::new(move |_| {
        let request = make_request.read_value()();
        RequestKey {
            generation: generation.get(),
            url: request.url().to_owned(),
            body: request.body_text(),
        }
    });
    let in_flight = StoredValue::new(None::<(RequestKey, AbortHandle)>);
    // Nothing may subscribe to the resource. A subscriber's check for changes clears its dirty flag,
    // and a request that was due after the one in flight would never be sent.
    let response = RwSignal::new(None::<(RequestKey, Body)>);
    let resource = LocalResource::new(move || {
        let key = latest.try_get();
        ScopedFuture::new_untracked(async move {
            // The page may have closed, or its inputs changed, since this was scheduled.
            let key = key.filter(|key| latest.try_get_untracked().as_ref() == Some(key))?;
            let (body, handle) = abortable(make_request.try_with_value(|make| make())?.text());
            in_flight.set_value(Some((key.clone(), handle)));
            response.try_set(body.await.ok().map(|body| (key, body)));
            Some(())
        })
    });
    let answered = RwSignal::new(None::<RequestKey>);
    // The URL whose successful response is shown.
    let mut displayed_url = None;
    Effect::new(move |_| {
        let key = latest.get();
        // A resource runs one request at a time, so a slow one would delay its successor.
        if let Some((_, handle)) = in_flight.get_value().filter(|(sent, _)| *sent != key) {
            handle.abort();
        }
        let Some((_, body)) = response.get().filter(|(sent, _)| *sent == key) else {
            return;
        };
        // On a transient failure, leave the current data visible and marked as busy, and retry.
        if displayed_url.as_ref() == Some(&key.url)
            && body.as_ref().is_err_and(Failure::is_transient)
        {
            let retry = move || {
                if latest.try_get_untracked() == Some(key) {
                    resource.refetch();
                }
            };
            return set_timeout(retry, RETRY_DELAY);
        }
        displayed_url = body.is_ok().then(|| key.url.clone());
        on_response(body);
        answered.set(Some(key));
    });
    Memo::new(move |_| answered.get() != Some(latest.get()))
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
        dim_while(self.busy, Box::new(content))
    }
}

fn dim_while(busy: Memo<bool>, content: Box<dyn Fn() -> AnyView + Send + Sync>) -> AnyView {
    view! { <div class="load" class:busy=move || busy.get() aria-busy=move || busy.get().to_string()>{move || content()}</div> }
        .into_any()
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
