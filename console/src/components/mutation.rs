//! User-initiated API actions from forms and buttons. An action cannot be repeated while it runs,
//! and its error is shown at the field or form concerned.

use std::cell::Cell;
use std::future::Future;

use futures::future::LocalBoxFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast as _;
use web_sys::{FormData, HtmlFormElement};

use super::{error_view, icon, render, toast};
use crate::api::{Failure, Raw, Request};
use crate::names;

/// A request, which resolves to what to do after its success.
type Task = LocalBoxFuture<'static, Result<Box<dyn FnOnce()>, Failure>>;

/// An [`Action`] that runs one request at a time. A form's fields and buttons share it, whatever
/// request each of them sends.
#[derive(Clone, Copy)]
pub struct Mutation {
    action: Action<Cell<Option<Task>>, Option<Failure>>,
    busy: Memo<bool>,
    failure: Memo<Option<Failure>>,
    explain: StoredValue<Option<Callback<Failure, Option<Failure>>>>,
}

impl Default for Mutation {
    fn default() -> Self {
        Self::new()
    }
}

impl Mutation {
    pub fn new() -> Self {
        let action = Action::new_local(|task: &Cell<Option<Task>>| {
            let task = task.take();
            async move {
                let result = task?.await;
                names::invalidate();
                // In its own task, so that the action has ended and can be run again.
                result.map(|on_success| spawn_local(async { on_success() })).err()
            }
        });
        let (busy, value) = (action.pending(), action.value());
        let failure = Memo::new(move |_| value.get().flatten().filter(|_| !busy.get()));
        Self { action, busy, failure, explain: StoredValue::new(None) }
    }

    /// Lets a form reword a failure with its own labels, or hide one that it shows elsewhere.
    pub fn explain_with(self, explain: Callback<Failure, Option<Failure>>) {
        self.explain.set_value(Some(explain));
    }

    /// Runs `future` and passes its result to `on_success`. Does nothing if already busy.
    pub fn run<T: 'static>(
        self,
        future: impl Future<Output = Result<T, Failure>> + 'static,
        on_success: impl FnOnce(T) + 'static,
    ) {
        self.dispatch(Box::pin(async move {
            let value = future.await?;
            Ok(Box::new(move || on_success(value)) as Box<dyn FnOnce()>)
        }));
    }

    fn dispatch(self, task: Task) {
        if self.busy.try_get_untracked() == Some(false) {
            self.action.dispatch_local(Cell::new(Some(task)));
        }
    }

    /// Whether the action is running. Tracked: the calling view or effect re-runs when it changes.
    pub fn is_busy(self) -> bool {
        self.busy.get()
    }

    /// The last failure, tracked.
    pub fn failure(self) -> Option<Failure> {
        self.failure.get()
    }

    /// The API's error message for a field, tracked.
    pub(super) fn field_error(self, field: &str) -> Option<String> {
        self.failure.with(|failure| failure.as_ref()?.field_message(field))
    }

    /// Renders the failure, unless a field of the form shows it.
    pub fn error_view(self) -> AnyView {
        (move || {
            let failure = self.failure.get()?;
            let is_shown_at_field = failure.problem.field.as_deref().is_some_and(|field| {
                let selector =
                    format!("[name=\"{}\"]", field.rsplit(['.', '/']).next().unwrap_or(field));
                document().query_selector(&selector).is_ok_and(|found| found.is_some())
            });
            let explained =
                self.explain.get_value().and_then(|explain| explain.try_run(failure.clone()));
            let failure = explained.unwrap_or(Some(failure))?;
            (!is_shown_at_field).then(|| error_view(&failure, None))
        })
        .into_any()
    }
}

/// A snapshot of a form's input.
pub struct FormValues(FormData);

impl FormValues {
    /// Reads the form that is handling the event.
    pub fn from_event(event: &web_sys::Event) -> Self {
        let form = event.current_target().and_then(|form| form.dyn_into::<HtmlFormElement>().ok());
        let values = form.and_then(|form| FormData::new_with_form(&form).ok());
        Self(values.unwrap_or_else(|| FormData::new().expect("every browser has forms")))
    }

    /// A field's trimmed text; `""` if it is empty.
    pub fn text(&self, name: &str) -> String {
        self.0.get(name).as_string().unwrap_or_default().trim().to_owned()
    }

    /// A field's untrimmed text, for example a password.
    pub fn raw(&self, name: &str) -> String {
        self.0.get(name).as_string().unwrap_or_default()
    }

    /// A field's trimmed text, or `None` if it is empty.
    pub fn optional(&self, name: &str) -> Option<String> {
        Some(self.text(name)).filter(|text| !text.is_empty())
    }

    /// A field's number, or `None` if it does not parse.
    pub fn number<N: std::str::FromStr>(&self, name: &str) -> Option<N> {
        self.text(name).parse().ok()
    }

    pub fn is_checked(&self, name: &str) -> bool {
        self.0.has(name)
    }

    /// A field's file, or `None` if it is missing or empty.
    pub fn file(&self, name: &str) -> Option<web_sys::File> {
        self.0.get(name).dyn_into::<web_sys::File>().ok().filter(|file| file.size() > 0.0)
    }
}

/// A form with a submit button. Its fields must be built with the same `mutation`.
#[component]
pub fn Form(
    mutation: Mutation,
    submit: &'static str,
    on_submit: impl Fn(FormValues) + 'static,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    form(mutation, render(children), submit, Box::new(on_submit))
}

fn form(
    mutation: Mutation,
    fields: AnyView,
    button: &'static str,
    send: Box<dyn Fn(FormValues)>,
) -> AnyView {
    view! {
        <form class="form" on:submit=move |event| {
            event.prevent_default();
            send(FormValues::from_event(&event));
        }>
            {fields}
            {mutation.error_view()}
            <footer><button type="submit" class="main" disabled=move || mutation.is_busy() aria-busy=move || mutation.is_busy().to_string()>{button}</button></footer>
        </form>
    }
    .into_any()
}

/// A button that runs an action and shows its failure as a toast.
#[component]
pub fn ActionButton(
    label: &'static str,
    #[prop(optional)] icon: &'static str,
    #[prop(optional)] primary: bool,
    on_click: impl Fn(Mutation) + 'static,
) -> impl IntoView {
    action_button(icon, label, primary, Box::new(on_click))
}

fn action_button(
    icon_name: &'static str,
    text: &'static str,
    primary: bool,
    on_click: Box<dyn Fn(Mutation)>,
) -> AnyView {
    let mutation = Mutation::new();
    Effect::new(move |_| {
        if let Some(failure) = mutation.failure() {
            toast::error(&failure.message());
        }
    });
    // The second half of a double click may land on the button that has replaced the first.
    let click = move |event: web_sys::MouseEvent| {
        if event.detail() < 2 {
            on_click(mutation);
        }
    };
    view! { <button type="button" class:main=primary disabled=move || mutation.is_busy() on:click=click>{icon(icon_name)}{text}</button> }
        .into_any()
}

/// Saves bytes as a browser download.
pub fn save_file(name: &str, bytes: &[u8], content_type: &str) {
    let url = object_url(bytes, content_type);
    if let Ok(link) = document()
        .create_element("a")
        .map(|link| link.unchecked_into::<web_sys::HtmlAnchorElement>())
    {
        link.set_href(&url);
        link.set_download(name);
        link.click();
    }
    revoke_object_url(url);
}

/// Revokes an object URL after a delay. The browser reads it asynchronously, even for a player that
/// has just been removed.
pub fn revoke_object_url(url: String) {
    let revoke = move || drop(web_sys::Url::revoke_object_url(&url));
    set_timeout(revoke, std::time::Duration::from_secs(60));
}

/// Creates an object URL, which is valid until it is revoked.
pub fn object_url(bytes: &[u8], content_type: &str) -> String {
    let parts = js_sys::Array::of1(&js_sys::Uint8Array::from(bytes));
    let options = web_sys::BlobPropertyBag::new();
    options.set_type(content_type);
    web_sys::Blob::new_with_u8_array_sequence_and_options(&parts, &options)
        .and_then(|blob| web_sys::Url::create_object_url_with_blob(&blob))
        .unwrap_or_default()
}

/// A button that fetches a file with the user's credential and saves it.
#[component]
pub fn Download(
    label: &'static str,
    request: impl Fn() -> Request<Raw> + 'static,
    /// Replaces the name that the server gives the file.
    #[prop(optional, into)]
    file_name: Option<String>,
) -> impl IntoView {
    let on_click = move |mutation| download(mutation, request(), file_name.clone());
    action_button("export", label, false, Box::new(on_click))
}

fn download(mutation: Mutation, request: Request<Raw>, name: Option<String>) {
    mutation.run(request.file(), move |file| {
        save_file(&name.unwrap_or(file.name), &file.bytes, &file.content_type);
    });
}
