//! "Try it": makes a real call and shows what happens to it, while it happens.

mod inbound;
mod outcome;
mod wish;

use leptos::prelude::*;

use crate::address;
use crate::api::operations::{list_applications, list_caller_ids};
use crate::api::types::{ApplicationResources, CallerIdResources};
use crate::lang::t;
use crate::part::{Load, empty, head, icon, link, load, nothing, waiting};
use crate::session;

pub use inbound::link as inbound_link;
use outcome::Made;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum What {
    Notice,
    Captcha,
    Click,
}

impl What {
    /// What this reader may have done, each with its word in the address and its name.
    fn all() -> Vec<(Self, &'static str, &'static str)> {
        let notices = [
            (Self::Notice, "", t("语音通知", "Voice notification")),
            (Self::Captcha, "captcha", t("语音验证码", "Voice verification code")),
        ];
        let click = (Self::Click, "click", t("点击呼叫", "Click-to-call"));
        let notices = notices.into_iter().filter(|_| session::may("notices:send"));
        notices.chain(std::iter::once(click)).collect()
    }

    fn asked() -> Self {
        let (all, asked) = (Self::all(), address::asked("call"));
        let found = all.iter().find(|(_, word, _)| *word == asked).or(all.first());
        found.map_or(Self::Click, |(what, ..)| *what)
    }
}

/// What the page is made with.
#[derive(Clone, Default)]
struct Known {
    /// Nothing for an agent, who sees no settings.
    applications: Vec<(String, String)>,
    numbers: Vec<String>,
    /// Whether callbacks go to the inbox of `yunling dev`: then the telephones are its own, too.
    is_dev: bool,
}

pub fn page() -> AnyView {
    let made = Made::new();
    let what = Memo::new(|_| What::asked());
    let top = |actions| {
        let about = t(
            "发起真实呼叫，实时查看通话过程。",
            "Place a real call and follow its progress live.",
        );
        head(t("试一试", "Try it"), about, actions)
    };
    if !session::may("settings:read") {
        return view! { {top(nothing())}{desk(what, Known::default(), made)} }.into_any();
    }
    let applications = load(|| list_applications().with("limit", "100"));
    let numbers = load(|| list_caller_ids().with("limit", "100"));
    let inside = move |applications: ApplicationResources| {
        if applications.resources.is_empty() {
            return empty(
                t("请先创建应用", "Create an application first"),
                t("每次呼叫都需要指定应用。", "Every call belongs to an application."),
                link("/applications", "app", t("应用", "Applications")),
            );
        }
        // The form waits for them, too: drawn anew by them, it would lose what is typed.
        if !numbers.is_answered() {
            return waiting();
        }
        desk(what, known(applications, numbers.get()), made)
    };
    let back =
        super::setup::way_back().map(|to| link(to, "left", t("返回初始设置", "Back to setup")));
    let actions = view! { {back}{inbox(applications)} };
    view! { {top(actions.into_any())}{applications.show(inside)} }.into_any()
}

/// The way here, for whoever may make calls.
pub fn way(text: &'static str) -> AnyView {
    if session::may("calls:dial") { link("/try", "try", text) } else { nothing() }
}

/// What is asked for at the left, what comes of it at the right.
fn desk(what: Memo<What>, known: Known, made: Made) -> AnyView {
    let demo = inbound::demo();
    let asks_inbound = Memo::new(|_| address::asked("call") == inbound::TAB);
    let hotline = Memo::new(move |_| demo.get().filter(|_| asks_inbound.get()));
    let form = move || match hotline.get() {
        Some(demo) => inbound::view(&demo, made),
        None => {
            let (what, known) = (what.get(), known.clone());
            crate::sheet::described(move |description| wish::view(what, &known, made, description))
        }
    };
    let chosen = Signal::derive(move || hotline.read().is_none().then(|| what.get()));
    view! {
        <div class="try">
            <div>{move || chooser(chosen, demo.read().is_some())}{form}</div>
            <div class="shown" aria-live="polite">{move || outcome::view(made)}</div>
        </div>
    }
    .into_any()
}

/// Whether callbacks go to the inbox of `yunling dev`.
fn has_inbox(applications: &ApplicationResources) -> bool {
    let urls = applications.resources.iter().filter_map(|one| one.document.notice_url.as_deref());
    urls.into_iter().any(|url| url.contains("/dev/inbox"))
}

/// The way to that inbox, where there is one.
fn inbox(applications: Load<ApplicationResources>) -> AnyView {
    (move || {
        let is_there = applications.get().is_some_and(|applications| has_inbox(&applications));
        is_there.then(|| {
            let text = t("回调收件箱", "Callback inbox");
            view! { <a class="button" href=address::href("/dev/inbox/") target="_blank">{icon("callback")}{text}</a> }
        })
    })
    .into_any()
}

fn known(applications: ApplicationResources, numbers: Option<CallerIdResources>) -> Known {
    let name = |name: Option<String>, key: &str| {
        name.filter(|name| !name.is_empty()).unwrap_or_else(|| key.to_owned())
    };
    let numbers = numbers.map(|numbers| numbers.resources).unwrap_or_default();
    let is_dev = has_inbox(&applications);
    Known {
        is_dev,
        applications: applications
            .resources
            .into_iter()
            .map(|one| (one.key.clone(), name(one.document.name, &one.key)))
            .collect(),
        numbers: numbers.into_iter().map(|number| number.key).collect(),
    }
}

/// `what` is `None` for the simulated inbound call.
fn chooser(what: Signal<Option<What>>, has_inbound: bool) -> AnyView {
    let outbound = What::all().into_iter().map(|(kind, word, name)| (Some(kind), word, name));
    let inbound = has_inbound.then(|| (None, inbound::TAB, t("呼入", "Inbound")));
    let buttons = outbound.chain(inbound).map(|(kind, word, name)| {
        let is_it = move || (what.get() == kind).to_string();
        view! { <button type="button" role="tab" aria-selected=is_it on:click=move |_| address::ask(&[("call", word)])>{name}</button> }.into_any()
    });
    view! { <div class="tabs" role="tablist">{buttons.collect_view()}</div> }.into_any()
}
