//! Call records that are sent to the customer's own system again: it was away, or has lost some.

use leptos::prelude::*;

use crate::address;
use crate::api::operations::push_cdrs;
use crate::api::types::CdrPush;
use crate::lang::t;
use crate::part::{Values, Work, dialog, form, icon, moment, nothing, toast};
use crate::{session, time};

/// The button, for whoever may have callbacks sent again.
pub fn button() -> AnyView {
    if !session::may("deliveries:resend") {
        return nothing();
    }
    let open = RwSignal::new(false);
    let title = t("重新推送话单", "Resend call records");
    view! {
        <button type="button" on:click=move |_| open.set(true)>{icon("again")}{title}</button>
        {dialog(open, title, move || order(open))}
    }
    .into_any()
}

fn order(open: RwSignal<bool>) -> AnyView {
    let work = Work::new();
    let day = time::full(time::now() - 86_400_000.0).replace(' ', "T");
    let what = t(
        "将该时段内开始的通话的话单重新推送到各应用的 cdr_url，每个回调最多 500 条。未设置 cdr_url 的应用将被跳过。",
        "Resends the records of calls started in this period to each application's cdr_url, up to 500 per callback. Applications without a cdr_url are skipped.",
    );
    let fields = view! {
        <p class="soft">{what}</p>
        {moment("since", t("开始时间", "From")).value(day.get(..16).unwrap_or_default()).required().view(Some(work))}
        {moment("until", t("结束时间", "To")).view(Some(work))}
    };
    form(work, fields.into_any(), t("推送", "Push"), move |values: Values| {
        let wanted = CdrPush {
            since: time::of_field(&values.text("since")),
            until: time::of_field(&values.text("until")),
            ..CdrPush::default()
        };
        work.run(push_cdrs(&wanted).send(), move |_| {
            open.set(false);
            toast(t(
                "已开始推送，可在列表中查看进度",
                "Push started. The list shows its progress.",
            ));
            address::go("/exports");
        });
    })
}
