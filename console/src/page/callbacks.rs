//! Callbacks: what was told to the customer's programs, and what did not get there.

use leptos::prelude::*;

use super::conversation::callbacks as story;
use crate::address::asked;
use crate::api::operations::{
    get_callback_delivery, list_callback_deliveries, resend_callback_deliveries,
};
use crate::api::types::{CallbackDelivery, DeliveryPage, DeliveryState, ResendRequest};
use crate::lang::t;
use crate::part::{
    Column, Load, Values, Work, choice, column, cursor, dialog, empty, filters, form, head, icon,
    link, listing, load, moment, nothing, text, toast,
};
use crate::{session, time};

pub fn page() -> AnyView {
    let found = load(|| {
        let request = list_callback_deliveries().with("limit", "50").with("cursor", &cursor());
        let choice = asked("state");
        let (state, failing) = state_filter(&choice);
        let request =
            request.with("state", state).with("failing", if failing { "true" } else { "" });
        request.with_asked(&["conversationId"]).with_instants(&["since", "until"])
    });
    let open = RwSignal::new(false);
    let again = session::may("deliveries:resend").then(|| {
        view! {
            {super::test_event::button(None)}
            <button type="button" on:click=move |_| open.set(true)>{icon("again")}{t("批量重发", "Bulk resend")}</button>
            {dialog(open, t("批量重发", "Bulk resend"), move || range(open, found))}
        }
    });
    let fields = vec![
        choice("state", t("状态", "Status"), &states()),
        moment("since", t("开始时间", "From")),
        moment("until", t("结束时间", "To")),
        text("conversationId", t("通话 ID", "Conversation ID")),
    ];
    let none = || {
        if asked("state").is_empty() {
            return empty(
                t("暂无回调", "No callbacks"),
                t(
                    "在应用中设置回调地址，即可接收通话结果。",
                    "Set an application's callback URLs to receive call results.",
                ),
                link("/applications", "app", t("应用", "Applications")),
            );
        }
        empty(t("没有该状态的回调", "No callbacks with this status"), "", nothing())
    };
    view! {
        {head(t("回调", "Callbacks"), t("推送给业务系统的事件。", "Events sent to your callback URLs."), again.into_any())}
        {failing()}
        {filters(fields)}
        {listing(found, |page| (page.deliveries, page.next_cursor), columns, Some(|one| format!("/callbacks/{}", one.id)), none)}
    }
    .into_any()
}

/// Those that did not get there stand first, whatever the list shows.
fn failing() -> AnyView {
    let lost = load(|| list_callback_deliveries().with("failing", "true").with("limit", "10"));
    (move || {
        if !asked("state").is_empty() || !cursor().is_empty() {
            return nothing();
        }
        let lost = lost.get().map(|page| page.deliveries).unwrap_or_default();
        if lost.is_empty() {
            return nothing();
        }
        let table = crate::part::table(&lost, &columns(), Some(|one| format!("/callbacks/{}", one.id)));
        view! {
            <section class="part first"><header class="between"><h2>{t("未送达", "Not delivered")}</h2>{link("/callbacks?state=failing", "", t("查看全部未送达", "View all failing"))}</header>{table}</section>
            <h2 class="above">{t("全部回调", "All callbacks")}</h2>
        }
        .into_any()
    })
    .into_any()
}

/// The API's `state` and `failing` for one of [`states`].
fn state_filter(choice: &str) -> (&str, bool) {
    match choice {
        "failing" => ("", true),
        "retrying" => ("pending", true),
        state => (state, matches!(state, "failed" | "disabled")),
    }
}

fn states() -> [(&'static str, &'static str); 7] {
    [
        ("", t("全部", "All")),
        ("failing", t("全部未送达", "All failing")),
        ("retrying", t("等待重试", "Retrying")),
        ("failed", t("失败", "Failed")),
        ("disabled", t("地址已停用", "URL disabled")),
        ("pending", t("待发送", "Pending")),
        ("delivered", t("已送达", "Delivered")),
    ]
}

fn columns() -> Vec<Column<CallbackDelivery>> {
    vec![
        column(t("创建时间", "Created"), "num", |one: &CallbackDelivery| {
            time::when(&one.created_at)
        }),
        column(t("状态", "Status"), "", |one| story::state(one.state, one.tries)),
        column(t("类型", "Type"), "mono", |one| one.kind.clone().into_any()),
        column(t("回调地址", "URL"), "wide", |one| {
            view! { <code>{one.url.clone()}</code> }.into_any()
        }),
        column(t("尝试次数", "Attempts"), "num", |one| one.tries.into_any()),
        column(t("下次", "Next"), "num", |one| time::when_some(one.next_at.as_ref())),
    ]
}

fn range(open: RwSignal<bool>, found: Load<DeliveryPage>) -> AnyView {
    let work = Work::new();
    let fields = view! {
        <p class="soft">{t("业务系统可根据 webhook-id 去重。", "Receivers can detect duplicates by webhook-id.")}</p>
        {choice("state", t("状态", "Status"), &states()[1..]).value("failing").required().view(Some(work))}
        {moment("since", t("开始时间", "From")).view(Some(work))}
        {moment("until", t("结束时间", "To")).view(Some(work))}
    };
    form(work, fields.into_any(), t("重新发送", "Resend"), move |values: Values| {
        let choice = values.text("state");
        let (state, failing) = state_filter(&choice);
        let wanted = ResendRequest {
            conversation_id: None,
            failing: Some(failing),
            // Failing callbacks of any age, as in the list. Other states need a start time.
            since: time::of_field(&values.text("since"))
                .or(failing.then(|| "1970-01-01T00:00:00Z".to_owned())),
            state: DeliveryState::ALL.iter().copied().find(|one| one.as_str() == state),
            until: time::of_field(&values.text("until")),
        };
        work.run(resend_callback_deliveries(&wanted).send(), move |done| {
            open.set(false);
            toast(&format!(
                "{}{}",
                done.resent,
                t(" 个回调正在重新发送", " callbacks queued for resending")
            ));
            found.again();
        });
    })
}

/// One callback: every attempt, its body, and sending it again.
pub fn one(wanted: &str) -> AnyView {
    let wanted = wanted.to_owned();
    let delivery = load(move || get_callback_delivery(&wanted));
    delivery.show(|delivery| {
        let call = delivery.conversation_id.as_ref().map(|conversation| {
            link(&format!("/conversations/{conversation}"), "phone", t("通话详情", "Call details"))
        });
        view! { {head(t("回调", "Callback"), "", call.into_any())}{story::one(delivery)} }
            .into_any()
    })
}
