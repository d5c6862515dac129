//! Adds audio to a library: several files at once, or a recording from the microphone.

use js_sys::Uint8Array;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;
use web_sys::HtmlInputElement;

use super::recorder::Recorder;
use super::{destination, name_taken, warnings};
use crate::api::operations::upload_media;
use crate::api::types::Media;
use crate::api::{Failure, Request};
use crate::components::{Form, FormValues, Mutation, Tone, badge, checkbox, text, toast_warnings};
use crate::lang::t;
use crate::time;

#[derive(Clone)]
enum State {
    Waiting,
    Sending,
    Stored(Media),
    Failed(Failure),
}

/// One chosen file. It outlives the component, so that closing a dialog does not stop an upload.
#[derive(Clone)]
struct Upload {
    name: String,
    request: Request<Media>,
    state: ArcRwSignal<State>,
}

fn request(application: &str, name: &str, audio: &JsValue, normalise: bool) -> Request<Media> {
    let request = upload_media(application, name);
    let request = request.param("normalise", if normalise { "" } else { "false" });
    request.body(audio, "application/octet-stream")
}

async fn send(request: Request<Media>, replace: bool) -> Result<Media, Failure> {
    let request = if replace { request } else { request.header("If-None-Match", "*") };
    request.send().await
}

/// Uploads files as soon as they are chosen. It has no form of its own, so that it fits into one.
#[component]
pub fn AudioUpload(
    #[prop(into)] application: Signal<String>,
    /// Receives the name of each stored file.
    #[prop(into)]
    on_upload: Callback<String>,
    /// Offers another name and the original loudness.
    #[prop(optional)]
    with_options: bool,
) -> impl IntoView {
    let uploads = RwSignal::new_local(Vec::<Upload>::new());
    let (new_name, normalise) = (RwSignal::new(String::new()), RwSignal::new(true));
    // One at a time, because the server refuses more than a few at once.
    let start = move |queue: Vec<Upload>, replace: bool| {
        spawn_local(async move {
            for Upload { name, request, state } in queue {
                state.set(State::Sending);
                match send(request, replace).await {
                    Ok(media) => {
                        on_upload.try_run(media.name.clone());
                        state.set(State::Stored(media));
                    }
                    Err(_) if uploads.is_disposed() => {
                        toast_warnings(&[format!("{}{name}", t("未能上传：", "Not uploaded: "))]);
                    }
                    Err(failure) => state.set(State::Failed(failure)),
                }
            }
        });
    };
    let choose = move |event: web_sys::Event| {
        let input = event_target::<HtmlInputElement>(&event);
        let Some(files) = input.files() else { return };
        let chosen = (0..files.length()).filter_map(|index| files.get(index)).map(|file| {
            let name = new_name.get_untracked();
            let name = if name.is_empty() { file.name() } else { name };
            let request =
                request(&application.get_untracked(), &name, &file, normalise.get_untracked());
            Upload { name, request, state: ArcRwSignal::new(State::Waiting) }
        });
        let chosen: Vec<Upload> = chosen.collect();
        // Choosing the same file again fires no change otherwise.
        input.set_value("");
        uploads.update(|uploads| {
            uploads.retain(|old| chosen.iter().all(|new| new.name != old.name));
            uploads.extend(chosen.clone());
        });
        start(chosen, false);
    };
    let resend = Callback::new(move |(index, replace): (usize, bool)| {
        start(Vec::from_iter(uploads.read_untracked().get(index).cloned()), replace);
    });
    let rows = move || {
        let rows = uploads.get().into_iter().enumerate().map(|(index, Upload { name, state, .. })| {
            view! { <li><span class="name">{name}</span>{move || status(state.get(), index, resend)}</li> }
        });
        rows.collect_view()
    };
    let options = with_options.then(|| {
        let name = text("name", t("另存为", "Save as")).hint(t(
            "默认使用文件名。填写后一次只能上传一个文件。",
            "Default: the file name. With a name, you upload one file at a time.",
        ));
        view! {
            <details class="more">
                <summary>{t("上传选项", "Upload options")}</summary>
                <div on:input=move |event| new_name.set(event_target_value(&event).trim().to_owned())>{name.view(None)}</div>
                <div on:change=move |event| normalise.set(event_target_checked(&event))>{normalise_field()}</div>
            </details>
        }
    });
    let hint = t(
        "可多选，或拖放到此处，选择后立即上传。支持 WAV、MP3、M4A、Ogg 和 FLAC。",
        "Choose several or drop them here, and they upload at once. WAV, MP3, M4A, Ogg or FLAC.",
    );
    view! {
        <div class="audio-upload">
            {destination(application)}
            {options}
            <div class="drop-zone">
                <label for="audio-files">{t("选择语音文件", "Choose audio files")}</label>
                <small id="audio-files-hint">{hint}</small>
                <input type="file" id="audio-files" aria-describedby="audio-files-hint"
                    multiple=move || new_name.read().is_empty() on:change=choose/>
            </div>
            <ul aria-live="polite">{rows}</ul>
        </div>
    }
}

fn status(state: State, index: usize, resend: Callback<(usize, bool)>) -> AnyView {
    let button = |label: &'static str, replace: bool| {
        view! { <button type="button" on:click=move |_| resend.run((index, replace))>{label}</button> }
    };
    match state {
        State::Waiting => badge(Tone::Neutral, t("等待上传", "Waiting")),
        State::Sending => badge(Tone::Busy, t("正在上传", "Uploading")),
        State::Stored(media) => {
            view! { {warnings(&media)}{badge(Tone::Good, t("已上传", "Uploaded"))} }.into_any()
        }
        State::Failed(failure) if failure.has_code("media_exists") => {
            let taken = badge(Tone::Warn, &name_taken("").problem.title);
            view! { {taken}{button(t("替换", "Replace"), true)} }.into_any()
        }
        State::Failed(failure) => view! {
            {badge(Tone::Bad, t("上传失败", "Failed"))}
            {failure.is_transient().then(|| button(t("重试", "Retry"), false))}
            <small class="wrong" role="alert">{failure.message()}</small>
        }
        .into_any(),
    }
}

fn normalise_field() -> AnyView {
    checkbox("normalise", t("响度标准化", "Normalise loudness")).value("true").view(None)
}

#[component]
pub(super) fn RecordingForm(application: Signal<String>, on_save: Callback<()>) -> impl IntoView {
    let (mutation, recorded) = (Mutation::new(), RwSignal::new(None::<Vec<u8>>));
    let is_taken = RwSignal::new(false);
    let replace = || checkbox("replace", t("替换同名文件", "Replace the existing file")).view(None);
    let save = move |values: FormValues| {
        let Some(bytes) = recorded.get_untracked() else {
            return toast_warnings(&[t("请先录音", "Record the audio first").to_owned()]);
        };
        let now = time::format_datetime(time::now()).replace([' ', ':'], "-");
        let name = values.optional("mediaName").unwrap_or(format!("{now}.wav"));
        let (audio, normalise) =
            (Uint8Array::from(bytes.as_slice()), values.is_checked("normalise"));
        let request = request(&application.get_untracked(), &name, &audio, normalise);
        let submission = async move {
            match send(request, values.is_checked("replace")).await {
                Err(failure) if failure.has_code("media_exists") => {
                    let _ = is_taken.try_set(true);
                    Err(name_taken(t(
                        "请更换名称，或勾选“替换同名文件”。",
                        "Enter another name, or select Replace the existing file.",
                    )))
                }
                other => other,
            }
        };
        mutation.run(submission, move |_| on_save.try_run(()).unwrap_or_default());
    };
    let name = text("mediaName", t("名称", "Name")).placeholder(t("欢迎语.wav", "welcome.wav"));
    view! {
        <Form mutation submit=t("保存", "Save") on_submit=save>
            {destination(application)}
            <Recorder recorded/>
            {name.hint(t("默认使用当前时间。", "Default: the current time.")).view(Some(mutation))}
            {normalise_field()}
            {move || is_taken.get().then(replace)}
        </Form>
    }
}
