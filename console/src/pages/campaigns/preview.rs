//! Previews a draft's message, in the browser or with a test call.

use leptos::prelude::*;
use serde_json::{Map, Value, json};
use yunling_console_pure::lists;

use crate::api::types::{Campaign, Envelope};
use crate::api::{Failure, Raw, Request};
use crate::components::{
    Form, FormValues, Load, Mutation, icon, nothing, object_url, revoke_object_url, spoken_words,
    text, words_view,
};
use crate::lang::t;
use crate::pages::conversation::Timeline;
use crate::router::encode_component;
use crate::session;

/// Sample values by column.
type Sample = RwSignal<Map<String, Value>>;

#[component]
pub fn Rehearsal(campaign: Load<Campaign>) -> impl IntoView {
    let Some(current) = campaign.get_untracked() else { return nothing() };
    let columns = super::list_columns(&current);
    let sample: Sample =
        RwSignal::new(columns.iter().map(|name| (name.clone(), json!(""))).collect());
    let (mutation, audio_url, request_id) =
        (Mutation::new(), RwSignal::new(None::<String>), RwSignal::new(None::<String>));
    let revoke_audio = move || {
        if let Some(Some(address)) = audio_url.try_update(Option::take) {
            revoke_object_url(address);
        }
    };
    on_cleanup(revoke_audio);
    let inputs = columns.into_iter().map(|name| {
        let label = format!("{}{name}", t("示例值：", "Sample value: "));
        let on_input = move |event| {
            sample.update(|sample| sample[&name] = event_target_value(&event).trim().into());
        };
        view! { <div class="field"><label>{label}<input type="text" required autocomplete="off" on:input=on_input/></label></div> }
    });
    let address = format!(
        "/api/v1/campaigns/{}/preview.wav",
        encode_component(&current.progress.campaign_id)
    );
    let words = RwSignal::new(String::new());
    let listen = move |_| {
        let Some(campaign) = campaign.get_untracked() else { return };
        let body = json!({ "variables": sample.get_untracked() });
        revoke_audio();
        words.set(String::new());
        let audio = Request::<Raw>::query(&address, &body);
        let message = notice(&campaign, &sample.get_untracked(), "");
        let preview = async move { Ok((audio.bytes().await?, words_of(&message).await?)) };
        mutation.run(preview, move |(bytes, spoken)| {
            if !audio_url.is_disposed() {
                words.set(spoken);
                audio_url.set(Some(object_url(&bytes, "audio/wav")));
            }
        });
    };
    let hint = t(
        "按语音通知真实呼叫一次，不计入本任务，也不转入队列。",
        "Places one real voice notification. It is not counted in this campaign or sent to a queue.",
    );
    let fields = view! {
        <div class="pair">{inputs.collect_view()}</div>
        <div class="recorder">
            <button type="button" disabled=move || mutation.is_busy() on:click=listen>{icon("try")}{t("试听", "Listen")}</button>
            {move || audio_url.get().map(|address| view! { <audio controls autoplay src=address></audio> })}
        </div>
        {words_view(words)}
        {text("to", t("测试号码", "Test number")).placeholder("138…").hint(hint).required().view(Some(mutation))}
    };
    let send = move |values: FormValues| {
        let Some(campaign) = campaign.get_untracked() else { return };
        let body = notice(&campaign, &sample.get_untracked(), &values.text("to"));
        let address = format!("/Accounts/{}/VoiceNotices", session::account().unwrap_or_default());
        let request = Request::<Envelope>::to("POST", &address).json(&body);
        let submission = async move { Failure::check_envelope(request.send().await?) };
        mutation.run(submission, move |response| request_id.set(response.requestid));
    };
    view! {
        <div class="try rehearsal">
            <Form mutation submit=t("测试呼叫", "Test call") on_submit=send>{fields}</Form>
            <div>{move || request_id.get().map(|id| view! { <Timeline id/> })}</div>
        </div>
    }
    .into_any()
}

/// The words of a notification's texts, with its other items in brackets. Empty without a text.
async fn words_of(notice: &Value) -> Result<String, Failure> {
    let items = notice["contents"].as_array().map_or(&[][..], Vec::as_slice);
    if !session::has_scope("media:write") || items.iter().all(|item| item["type"] != "text") {
        return Ok(String::new());
    }
    let mut parts = Vec::new();
    for item in items {
        parts.push(if item["type"] == "text" {
            let lang = item["lang"].as_str().or(notice["lang"].as_str()).unwrap_or("zh");
            spoken_words(
                json!({ "text": item["content"], "lang": lang, "variables": notice["variables"] }),
            )
            .await?
        } else {
            format!("[{}]", item["content"].as_str().unwrap_or_default())
        });
    }
    Ok(parts.join(" "))
}

/// The voice notification that one row of the list would get.
fn notice(campaign: &Campaign, sample: &Map<String, Value>, to: &str) -> Value {
    let definition = serde_json::to_value(&campaign.definition).unwrap_or_default();
    let caller_ids = &definition["callerIds"];
    let mut notice = json!({ "to": to, "from": caller_ids["numbers"][0], "variables": sample });
    for field in ["appid", "contents", "lang", "times", "finishkey", "repeatkey", "finishvoice"] {
        notice[field] = definition[field].clone();
    }
    let value =
        |name: &str| sample.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    // The server fills in the texts, because it knows which `$` belongs to a placeholder.
    let items = notice["contents"].as_array_mut().into_iter().flatten();
    for item in items.filter(|item| item["type"] != "text") {
        item["content"] = lists::fill(item["content"].as_str().unwrap_or_default(), value).into();
    }
    if let Some(fields) = notice.as_object_mut() {
        fields.retain(|_, value| !value.is_null());
    }
    notice
}
