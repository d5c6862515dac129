//! Sends a test event to a callback URL and shows the response.

use leptos::prelude::*;
use serde_json::Value;

use crate::api::operations::{list_applications, send_test_event};
use crate::api::types::{
    ApplicationResources, TestEventOutcome, TestEventRequest, TestEventResult, TestEventTarget,
};
use crate::components::{
    Dialog, Form, FormValues, Mutation, Tone, badge, choice, description_list, icon, json, load,
    nothing,
};
use crate::lang::t;
use crate::session;

/// The button and its dialog, for one application or for any.
pub fn button(only_application: Option<&str>) -> AnyView {
    if !session::has_scope("deliveries:resend") {
        return nothing();
    }
    let (open, only_application) = (RwSignal::new(false), only_application.map(str::to_owned));
    let content = move || {
        let only_application = only_application.clone();
        load(|| list_applications().param("limit", "500")).show(move |applications| {
            view! { <SendForm targets=targets(applications, only_application.as_deref())/> }
                .into_any()
        })
    };
    let title = t("发送测试事件", "Send test event");
    view! {
        <button type="button" on:click=move |_| open.set(true)>{icon("try")}{title}</button>
        <Dialog open title>{content()}</Dialog>
    }
    .into_any()
}

/// The saved URLs, as `target appid` and a label.
fn targets(
    applications: ApplicationResources,
    only_application: Option<&str>,
) -> Vec<(String, String)> {
    let mut targets = Vec::new();
    for application in applications
        .resources
        .into_iter()
        .filter(|application| only_application.is_none_or(|key| key == application.key))
    {
        let document = &application.document;
        let name =
            document.name.as_deref().filter(|name| !name.is_empty()).unwrap_or(&application.key);
        for (target, url, label) in [
            ("notice_url", &document.notice_url, t("通知结果回调地址", "Result callback URL")),
            ("cdr_url", &document.cdr_url, t("话单回调地址", "CDR callback URL")),
            ("status_url", &document.status_url, t("状态回调地址", "Status callback URL")),
            ("recording_url", &document.recording_url, t("录音回调地址", "Recording callback URL")),
            ("agent_url", &document.agent_url, t("坐席事件回调地址", "Agent events URL")),
            ("note_url", &document.note_url, t("小结与备注回调地址", "Notes callback URL")),
            (
                "balance_url",
                &document.balance_url,
                t("余额预警回调地址", "Low-balance callback URL"),
            ),
        ] {
            if url.is_some() {
                targets
                    .push((format!("{target} {}", application.key), format!("{name} · {label}")));
            }
        }
    }
    targets
}

#[component]
fn SendForm(targets: Vec<(String, String)>) -> impl IntoView {
    if targets.is_empty() {
        return view! { <p>{t("请先在应用中保存回调地址。", "Save a callback URL in the application first.")}</p> }
            .into_any();
    }
    let (mutation, result) = (Mutation::new(), RwSignal::new(None::<TestEventResult>));
    let options: Vec<_> = targets.iter().map(|(value, label)| (&**value, &**label)).collect();
    let hint = t(
        "测试事件的签名方式与正式回调相同，只发送一次，不会重试。",
        "The event is signed like a real callback. It is sent once and not retried.",
    );
    let fields = view! {
        {choice("target", t("回调地址", "Callback URL"), &options).hint(hint).required().view(Some(mutation))}
        <div role="status">{move || result.get().map(response)}</div>
    };
    let on_submit = move |values: FormValues| {
        let chosen = values.text("target");
        let Some((target, application)) = chosen.split_once(' ') else { return };
        let target = TestEventTarget::ALL.iter().copied().find(|option| option.as_str() == target);
        let Some(target) = target else { return };
        result.set(None);
        mutation.run(
            send_test_event(application, &TestEventRequest { target }).send(),
            move |test_result| {
                let _ = result.try_set(Some(test_result));
            },
        );
    };
    view! { <Form mutation submit=t("发送", "Send") on_submit>{fields}</Form> }.into_any()
}

fn response(test_result: TestEventResult) -> AnyView {
    let (tone, label, advice) = match test_result.outcome {
        TestEventOutcome::Delivered => (Tone::Good, t("已送达", "Delivered"), ""),
        TestEventOutcome::Rejected => (
            Tone::Bad,
            t("被拒绝", "Rejected"),
            t(
                "业务系统需返回 2xx。请检查路径和签名密钥。",
                "Your server must return 2xx. Check the path and the signing secret.",
            ),
        ),
        TestEventOutcome::Blocked => (
            Tone::Bad,
            t("已拦截", "Blocked"),
            t(
                "该地址不是公网地址。请改用公网地址，或请平台运营方将其加入 callbacks.allow。",
                "The address is not public. Use a public one, or ask the operator to add it to callbacks.allow.",
            ),
        ),
        TestEventOutcome::Failed => (
            Tone::Bad,
            t("无响应", "No response"),
            t(
                "请检查域名、端口、证书和防火墙。",
                "Check the host name, port, certificate and firewall.",
            ),
        ),
    };
    let attempt = test_result.attempt;
    let status = attempt.status.map_or_else(|| "—".to_owned(), |status| status.to_string());
    let entries = vec![
        (t("结果", "Result"), badge(tone, label)),
        (t("HTTP 状态码", "HTTP status"), status.into_any()),
        (t("耗时", "Latency"), format!("{} ms", attempt.latency_ms).into_any()),
    ];
    let body = attempt.answer_head.map(|body| {
        view! { <h3>{t("响应", "Response")}</h3><div class="code"><pre tabindex="0">{body}</pre></div> }
    });
    let error = attempt.error.filter(|_| attempt.status.is_none()).map(|error| {
        view! { <details><summary>{t("错误详情", "Error details")}</summary><code>{error}</code></details> }
    });
    view! {
        <div class="panel test-event">
            <code>{test_result.url}</code>{description_list(entries)}
            {(!advice.is_empty()).then(|| view! { <p>{advice}</p> })}
            {body}{error}
            <details><summary>{t("请求内容", "Request body")}</summary>{json(&Value::String(test_result.body))}</details>
        </div>
    }
    .into_any()
}
