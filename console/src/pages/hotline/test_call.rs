//! Waits for the hotline's first call, and shows where it went.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::national;

use super::Guide;
use super::agents::staffing;
use crate::api::Request;
use crate::api::operations::list_cdrs;
use crate::api::types::CallDetailRecord;
use crate::components::{
    ButtonLink, Callout, Form, FormValues, Mutation, Tone, badge, choice, copy, description_list,
    load, toast,
};
use crate::lang::t;
use crate::{labels, router, session, time};

/// Long enough for two keys and for an agent's phone to ring.
const SIMULATED_CALL_S: u32 = 8;

#[component]
pub(super) fn TestCallStep(guide: Guide) -> impl IntoView {
    let flow = guide.choices.read_untracked().flow.clone();
    let number = guide
        .account
        .read_untracked()
        .number_of(&flow)
        .map(|number| national(&number.key))
        .unwrap_or_default();
    let desk =
        format!("{}/desk?company={}", router::base_url(), session::account().unwrap_or_default());
    let editor = format!("/flows/{flow}");
    let calls =
        load(move || list_cdrs().param("flow", &flow).param("summary", "true").param("limit", "1"))
            .poll(2);
    Effect::new(move |_| {
        guide.is_called.set(calls.get().is_some_and(|page| !page.cdrs.is_empty()))
    });
    // Only `yunling dev` has this file, and a simulated carrier.
    let demo = load(|| Request::<Value>::to("GET", "/dev/crm.json"));
    let to = number.clone();
    view! {
        {staffing(guide)}
        <ol class="guide-tasks">
            <li>{t("请一位坐席打开下面的地址，用坐席工号登录并签入。", "Have an agent sign in with their agent number at this address, and go on duty.")}<p><code>{desk.clone()}</code>{copy(&desk)}</p></li>
            <li>{t("用手机拨打 ", "Call ")}<strong class="num">{number}</strong>{t("，按提示操作后挂机。非工作时间会直接转留言。", " from your phone, follow the prompts and hang up. Outside business hours, you reach voicemail.")}</li>
        </ol>
        {move || demo.get().map(|_| view! { <SimulatedCall guide to=to.clone()/> })}
        <div role="status">{calls.show(|page| last_call(page.cdrs.into_iter().next()))}</div>
        <div class="stack">
            <ButtonLink to=editor icon="flow" label=t("调整语音导航", "Edit the flow")/>
            <ButtonLink to="/today" icon="right" label=t("查看今日队列", "See today's queues")/>
        </div>
    }
}

fn last_call(record: Option<CallDetailRecord>) -> AnyView {
    let Some(record) = record else {
        let advice = t(
            "挂机后，结果会显示在这里。如果打不通，请平台运营方检查线路和号码。",
            "It appears here once it ends. If you cannot get through, ask the platform operator to check the trunk and the number.",
        );
        return view! { <p class="stack soft">{badge(Tone::Busy, t("等待来电", "Waiting for a call"))}{advice}</p> }.into_any();
    };
    let call = record.summary.unwrap_or_default();
    let text = |text: String| if text.is_empty() { "—".into_any() } else { text.into_any() };
    let outcome =
        record.inbound_outcome.map(|outcome| labels::inbound_outcome_badge(outcome.as_str()));
    let details = description_list(vec![
        (t("最近来电", "Latest call"), text(time::format_stamp(&call.start_time))),
        (t("客户号码", "Customer"), text(call.customer)),
        (t("队列", "Queue"), text(call.queues)),
        (t("结果", "Outcome"), outcome.into_any()),
    ]);
    let timeline = router::href(&format!("/conversations/{}", record.conversation_sid));
    view! {
        <Callout tone=Tone::Good>{t("热线已开通，并收到了来电。", "The hotline is live and has received a call. ")}<a href=timeline>{t("查看通话过程", "See its timeline")}</a></Callout>
        {details}
    }
    .into_any()
}

#[component]
fn SimulatedCall(guide: Guide, to: String) -> impl IntoView {
    let (mutation, hotline) = (Mutation::new(), guide.choices.get_untracked().hotline);
    let routes = hotline.routes();
    let options: Vec<_> =
        routes.iter().map(|(keys, option)| (keys.as_str(), option.label.as_str())).collect();
    let field = choice(
        "keys",
        t("演示环境：让模拟客户来电并选择", "Demo: have a simulated customer call and choose"),
        &options,
    );
    let on_submit = move |values: FormValues| {
        let call = json!({ "to": to, "keys": values.text("keys"), "seconds": SIMULATED_CALL_S });
        mutation.run(Request::<Value>::to("POST", "/dev/call-in").json(&call).send(), |_| {
            toast(t(
                "模拟客户已呼入，几秒后挂机",
                "The simulated customer is calling, and hangs up in a few seconds",
            ));
        });
    };
    view! { <div class="guide-demo"><Form mutation submit=t("模拟来电", "Simulate inbound call") on_submit>{field.view(None)}</Form></div> }
}
