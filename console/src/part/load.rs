//! What a page reads from the API: asked anew whenever what it is asked by changes.

use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde::de::DeserializeOwned;

use super::{icon, nothing};
use crate::api::{Failure, Request};
use crate::lang::t;
use crate::time;

/// Before a server that was away is asked again.
const PAUSE: Duration = Duration::from_secs(5);

/// An answer that may still be under way. The last one stays in sight until the next is there.
#[derive(Debug)]
pub struct Load<T: 'static> {
    answer: RwSignal<Option<Result<T, Failure>>>,
    busy: RwSignal<bool>,
    turn: RwSignal<u32>,
}

impl<T> Clone for Load<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Load<T> {}

/// Sends the request that `ask` makes, and again when a signal changes that it reads, as the address
/// bar is.
pub fn load<T>(ask: impl Fn() -> Request<T> + 'static) -> Load<T>
where
    T: DeserializeOwned + Clone + PartialEq + Send + Sync + 'static,
{
    let load =
        Load { answer: RwSignal::new(None), busy: RwSignal::new(true), turn: RwSignal::new(0) };
    let asked = StoredValue::new(String::new());
    // The address whose answer is in sight.
    let shown = StoredValue::new(String::new());
    Effect::new(move |_| {
        let turn = load.turn.get();
        let request = ask();
        let address = request.address().to_owned();
        let now = format!("{turn} {address} {}", request.text());
        if asked.get_value() == now {
            return;
        }
        asked.set_value(now.clone());
        load.busy.set(true);
        spawn_local(async move {
            let answer = request.send().await;
            // A later request has overtaken this one, or nobody waits any more.
            if asked.try_get_value().is_none_or(|asked| asked != now) {
                return;
            }
            // A server that is away for a moment takes nothing from the reader: what is there stays,
            // as something that is being asked for.
            let is_there = matches!(*load.answer.read_untracked(), Some(Ok(_)));
            if is_there
                && shown.get_value() == address
                && answer.as_ref().is_err_and(Failure::is_passing)
            {
                let again = move || {
                    if asked.try_get_value().is_some_and(|asked| asked == now) {
                        load.again();
                    }
                };
                set_timeout(again, PAUSE);
                return;
            }
            shown.set_value(address);
            // What is the same stays as it is drawn, and keeps the reader's place in it.
            let answer = Some(answer);
            if *load.answer.read_untracked() != answer {
                load.answer.set(answer);
            }
            load.busy.set(false);
        });
    });
    load
}

impl<T: Clone + Send + Sync + 'static> Load<T> {
    /// Asks again.
    pub fn again(self) {
        self.turn.update(|turn| *turn += 1);
    }

    /// Asks again every so many seconds, while the reader looks.
    pub fn every(self, seconds: u32) -> Self {
        self.every_while(seconds, |_| true)
    }

    /// The same, for as long as the last good answer says that there is more to come.
    pub fn every_while(self, seconds: u32, goes_on: fn(&T) -> bool) -> Self {
        time::every(seconds, move || {
            // What is under way is waited for: overtaken again and again, a server that is slower than
            // this would never be heard.
            let is_due = !self.busy.get_untracked()
                && self.answer.with_untracked(|answer| match answer {
                    Some(Ok(value)) => goes_on(value),
                    // What was refused would be again.
                    Some(Err(failure)) => failure.is_passing(),
                    None => true,
                });
            if is_due {
                self.again();
            }
        });
        self
    }

    /// Whether there is an answer, be it a failure, tracked.
    pub fn is_answered(self) -> bool {
        self.answer.with(Option::is_some)
    }

    /// Whether a request is in flight, tracked.
    pub fn is_busy(self) -> bool {
        self.busy.get()
    }

    /// The last good answer, tracked.
    pub fn get(self) -> Option<T> {
        self.answer.get()?.ok()
    }

    /// The same, untracked.
    pub fn get_untracked(self) -> Option<T> {
        self.answer.get_untracked()?.ok()
    }

    /// Why there is none, tracked.
    pub fn failure(self) -> Option<Failure> {
        self.answer.get()?.err()
    }

    /// Puts in what another request has answered.
    pub fn put(self, value: T) {
        self.answer.set(Some(Ok(value)));
    }

    /// The answer as `show` draws it; before it a sign of waiting, in its place a failure.
    pub fn show(self, show: impl Fn(T) -> AnyView + Send + Sync + 'static) -> AnyView {
        let content = move || match self.answer.get() {
            None => waiting(),
            Some(Ok(value)) => show(value),
            Some(Err(failure)) => trouble(&failure, Some(Box::new(move || self.again()))),
        };
        view! { <div class="load" class:busy=move || self.busy.get() aria-busy=move || self.busy.get().to_string()>{content}</div> }
            .into_any()
    }
}

/// Lines that stand where contents will.
pub fn waiting() -> AnyView {
    view! { <div class="waiting" role="status"><span class="unseen">{t("加载中", "Loading")}</span><i></i><i></i><i></i></div> }
        .into_any()
}

/// A failure: what happened, what to do, and by which row and request to ask about it.
pub fn trouble(failure: &Failure, again: Option<Box<dyn Fn() + Send + Sync>>) -> AnyView {
    let problem = failure.problem.clone();
    let detail = problem.detail.filter(|detail| *detail != problem.title);
    let code = (!problem.error_code.is_empty()).then(|| {
        let docs = crate::address::href(&format!("/docs/errors#{}", problem.code));
        view! { <a href=docs target="_blank">{problem.error_code}</a> }
    });
    let request = (!problem.request_id.is_empty()).then(
        || view! { <span class="mono faint">{t("请求 ", "request ")}{problem.request_id}</span> },
    );
    let again = again.map(|again| {
        view! { <button type="button" on:click=move |_| again()>{icon("again")}{t("重试", "Retry")}</button> }
    });
    let foot = code.is_some() || request.is_some();
    view! {
        <div class="trouble" role="alert">
            {icon("warn")}
            <div>
                <strong>{problem.title}</strong>
                {detail.map(|detail| view! { <p>{detail}</p> })}
                {if foot { view! { <p class="foot">{code}{request}</p> }.into_any() } else { nothing() }}
            </div>
            {again}
        </div>
    }
    .into_any()
}
