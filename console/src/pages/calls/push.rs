//! Resends call records to the customer's system after an outage or data loss.

use leptos::prelude::*;

use crate::api::operations::push_cdrs;
use crate::api::types::CdrPush;
use crate::components::{FormValues, Mutation, datetime, dialog, form, icon, nothing, toast};
use crate::lang::t;
use crate::{router, session, time};

/// The button and its dialog, for users who may resend callbacks.
pub fn button() -> AnyView {
    if !session::has_scope("deliveries:resend") {
        return nothing();
    }
    let open = RwSignal::new(false);
    let title = t("重新推送话单", "Resend call records");
    view! {
        <button type="button" on:click=move |_| open.set(true)>{icon("again")}{title}</button>
        {dialog(open, title, move || push_form(open))}
    }
    .into_any()
}

fn push_form(open: RwSignal<bool>) -> AnyView {
    let mutation = Mutation::new();
    let day = time::format_datetime(time::now() - 86_400_000.0).replace(' ', "T");
    let message = t(
        "将该时段内开始的通话的话单重新推送到各应用的 cdr_url，每个回调最多 500 条。未设置 cdr_url 的应用将被跳过。",
        "Resends the records of calls started in this period to each application's cdr_url, up to 500 per callback. Applications without a cdr_url are skipped.",
    );
    let fields = view! {
        <p class="soft">{message}</p>
        {datetime("since", t("开始时间", "From")).value(day.get(..16).unwrap_or_default()).required().view(Some(mutation))}
        {datetime("until", t("结束时间", "To")).view(Some(mutation))}
    };
    form(mutation, fields.into_any(), t("推送", "Push"), move |values: FormValues| {
        let request = CdrPush {
            since: time::from_input(&values.text("since")),
            until: time::from_input(&values.text("until")),
            ..CdrPush::default()
        };
        mutation.run(push_cdrs(&request).send(), move |_| {
            open.set(false);
            toast(t(
                "已开始推送，可在列表中查看进度",
                "Push started. The list shows its progress.",
            ));
            router::navigate("/exports");
        });
    })
}
