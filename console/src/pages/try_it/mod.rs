//! The "Try it" page: places a real call and shows its progress live.

mod call_form;
mod inbound;
mod outcome;

pub use inbound::link as inbound_link;
use leptos::prelude::*;
use outcome::LastCall;

use crate::api::operations::{list_applications, list_caller_ids};
use crate::api::types::{ApplicationResources, CallerIdResources};
use crate::components::{ButtonLink, EmptyState, Load, PageHeader, icon, load, nothing, skeleton};
use crate::lang::t;
use crate::{router, session};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CallKind {
    Notice,
    Captcha,
    ClickToCall,
}

impl CallKind {
    /// The kinds of call that the user may place, each with its query value and label.
    fn available() -> Vec<(Self, &'static str, &'static str)> {
        let notices = [
            (Self::Notice, "", t("语音通知", "Voice notification")),
            (Self::Captcha, "captcha", t("语音验证码", "Voice verification code")),
        ];
        let click = (Self::ClickToCall, "click", t("点击呼叫", "Click-to-call"));
        let notices = notices.into_iter().filter(|_| session::has_scope("notices:send"));
        notices.chain(std::iter::once(click)).collect()
    }

    fn from_query() -> Self {
        let (all, requested) = (Self::available(), router::query_param("call"));
        let selected = all.iter().find(|(_, param, _)| *param == requested).or(all.first());
        selected.map_or(Self::ClickToCall, |(call_kind, ..)| *call_kind)
    }
}

/// The choices that the form offers.
#[derive(Clone, Default)]
struct FormOptions {
    /// Empty for an agent, who cannot read settings.
    applications: Vec<(String, String)>,
    numbers: Vec<String>,
    /// Whether callbacks go to the inbox of `yunling dev`, in which case the phones are simulated
    /// too.
    is_dev: bool,
}

#[component]
pub fn TryItPage() -> impl IntoView {
    let last_call = LastCall::new();
    let call_kind = Memo::new(|_| CallKind::from_query());
    let header = |actions: AnyView| {
        let subtitle = t(
            "发起真实呼叫，实时查看通话过程。",
            "Place a real call and follow its progress live.",
        );
        view! { <PageHeader title=t("试一试", "Try it") subtitle>{actions}</PageHeader> }.into_any()
    };
    if !session::has_scope("settings:read") {
        return view! { {header(nothing())}<TestCall call_kind options=FormOptions::default() last_call/> }
            .into_any();
    }
    let applications = load(|| list_applications().param("limit", "100"));
    let numbers = load(|| list_caller_ids().param("limit", "100"));
    let content = move |applications: ApplicationResources| {
        if applications.resources.is_empty() {
            return view! {
                <EmptyState
                    title=t("请先创建应用", "Create an application first")
                    advice=t("每次呼叫都需要指定应用。", "Every call belongs to an application.")
                >
                    <ButtonLink to="/applications" icon="app" label=t("应用", "Applications")/>
                </EmptyState>
            }
            .into_any();
        }
        // Wait for the numbers too: re-rendering when they arrive would lose the user's input.
        if !numbers.is_loaded() {
            return skeleton();
        }
        let options = form_options(applications, numbers.get());
        view! { <TestCall call_kind options last_call/> }.into_any()
    };
    let back = super::platform::setup::return_path().map(|to| {
        view! { <ButtonLink to icon="left" label=t("返回初始设置", "Back to setup")/> }.into_any()
    });
    let actions = view! { {back}{inbox(applications)} };
    view! { {header(actions.into_any())}{applications.show(content)} }.into_any()
}

/// A link to this page, if the user may place calls.
pub fn test_call_link(text: &'static str) -> AnyView {
    if session::has_scope("calls:dial") {
        view! { <ButtonLink to="/try" icon="try" label=text/> }.into_any()
    } else {
        nothing()
    }
}

/// The form on the left and the call's progress on the right.
#[component]
fn TestCall(call_kind: Memo<CallKind>, options: FormOptions, last_call: LastCall) -> impl IntoView {
    let demo = inbound::demo();
    let is_inbound_tab = Memo::new(|_| router::query_param("call") == inbound::TAB);
    let inbound_demo = Memo::new(move |_| demo.get().filter(|_| is_inbound_tab.get()));
    let form = move || match inbound_demo.get() {
        Some(demo) => view! { <inbound::InboundForm demo last_call/> }.into_any(),
        None => {
            let (call_kind, options) = (call_kind.get(), options.clone());
            crate::forms::with_description(move |description| {
                view! { <call_form::CallForm call_kind options=options.clone() last_call description/> }.into_any()
            })
        }
    };
    let selected_kind =
        Signal::derive(move || inbound_demo.read().is_none().then(|| call_kind.get()));
    view! {
        {move || chooser(selected_kind, demo.read().is_some())}
        <div class="try">
            <div>{form}</div>
            <div class="try-result" aria-live="polite">{move || outcome::view(last_call)}</div>
        </div>
    }
}

/// Whether callbacks go to the inbox of `yunling dev`.
fn has_inbox(applications: &ApplicationResources) -> bool {
    let urls = applications
        .resources
        .iter()
        .filter_map(|application| application.document.notice_url.as_deref());
    urls.into_iter().any(|url| url.contains("/dev/inbox"))
}

/// A link to that inbox, if there is one.
fn inbox(applications: Load<ApplicationResources>) -> AnyView {
    (move || {
        let has_link = applications.get().is_some_and(|applications| has_inbox(&applications));
        has_link.then(|| {
            let text = t("回调收件箱", "Callback inbox");
            view! { <a class="button" href=router::href("/dev/inbox/") target="_blank">{icon("callback")}{text}</a> }
        })
    })
    .into_any()
}

fn form_options(
    applications: ApplicationResources,
    numbers: Option<CallerIdResources>,
) -> FormOptions {
    let name = |name: Option<String>, key: &str| {
        name.filter(|name| !name.is_empty()).unwrap_or_else(|| key.to_owned())
    };
    let numbers = numbers.map(|numbers| numbers.resources).unwrap_or_default();
    let is_dev = has_inbox(&applications);
    FormOptions {
        is_dev,
        applications: applications
            .resources
            .into_iter()
            .map(|application| {
                (application.key.clone(), name(application.document.name, &application.key))
            })
            .collect(),
        numbers: numbers.into_iter().map(|number| number.key).collect(),
    }
}

/// `call_kind` is `None` for the simulated inbound call.
fn chooser(call_kind: Signal<Option<CallKind>>, has_inbound: bool) -> AnyView {
    let outbound =
        CallKind::available().into_iter().map(|(kind, param, name)| (Some(kind), param, name));
    let inbound = has_inbound.then(|| (None, inbound::TAB, t("呼入", "Inbound")));
    let buttons = outbound.chain(inbound).map(|(kind, param, name)| {
        let is_selected = move || (call_kind.get() == kind).to_string();
        view! { <button type="button" role="tab" aria-selected=is_selected on:click=move |_| router::set_query(&[("call", param)])>{name}</button> }.into_any()
    });
    view! { <div class="tabs" role="tablist">{buttons.collect_view()}</div> }.into_any()
}
