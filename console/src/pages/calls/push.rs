//! Resends call records to the customer's system after an outage or data loss.

use leptos::prelude::*;

use crate::api::operations::push_cdrs;
use crate::api::types::CdrPush;
use crate::components::{Dialog, Form, FormValues, Mutation, datetime, icon, toast};
use crate::lang::t;
use crate::{router, time};

#[component]
pub fn PushButton() -> impl IntoView {
    let open = RwSignal::new(false);
    let title = t("重新推送话单", "Resend call records");
    view! {
        <button type="button" on:click=move |_| open.set(true)>{icon("again")}{title}</button>
        <Dialog open title><PushForm open/></Dialog>
    }
}

#[component]
fn PushForm(open: RwSignal<bool>) -> impl IntoView {
    let mutation = Mutation::new();
    let day = time::format_datetime(time::now() - 86_400_000.0).replace(' ', "T");
    let message = t(
        "将该时段内开始的通话的话单重新推送到各应用的话单回调地址，每个回调最多 500 条。未设置该地址的应用将被跳过。",
        "Resends the records of calls started in this period to each application's CDR URL, up to 500 per callback. Applications without one are skipped.",
    );
    let fields = view! {
        <p class="soft">{message}</p>
        {datetime("since", t("开始时间", "Started after")).value(day.get(..16).unwrap_or_default()).required().view(Some(mutation))}
        {datetime("until", t("结束时间", "Started before")).view(Some(mutation))}
    };
    let on_submit = move |values: FormValues| {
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
    };
    view! { <Form mutation submit=t("推送", "Push") on_submit>{fields}</Form> }
}
