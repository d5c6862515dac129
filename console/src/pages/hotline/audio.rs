//! Gives each prompt a voice: an uploaded file, a recording or text to speech. There is no way
//! past this step with a prompt that a caller would not hear.

use js_sys::Uint8Array;
use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::hotline::Prompt;

use super::{Guide, continue_label};
use crate::api::operations::{preview_media, upload_media};
use crate::components::{Callout, Dialog, Form, Mutation, Speech, Tone, copy, icon, listen};
use crate::lang::t;
use crate::pages::media::{AudioUpload, Recorder};

/// The option for text to speech. No file has a slash in its name.
const SPEECH: &str = "/speech";

fn audio_file(name: &str) -> Value {
    json!({ "type": "voice", "content": name })
}

#[component]
pub(super) fn AudioStep(guide: Guide) -> impl IntoView {
    let (choices, account, mutation) =
        (guide.choices.get_untracked(), guide.account.get_untracked(), Mutation::new());
    let (prompts, files) =
        (choices.prompts(), RwSignal::new(account.audio_files(&choices.application)));
    guide.choose(|current| {
        for Prompt { script, .. } in
            prompts.iter().filter(|prompt| !account.can_play(&choices, prompt))
        {
            match account.can_speak {
                true => current.audio.insert(script.clone(), choices.hotline.spoken(script)),
                false => current.audio.remove(script),
            };
        }
    });
    let rows = prompts
        .iter()
        .cloned()
        .map(|prompt| view! { <PromptRow guide prompt files/> })
        .collect_view();
    let on_upload = move |name: String| {
        let matching = prompts
            .iter()
            .filter(|prompt| name.to_lowercase().contains(&prompt.title.to_lowercase()));
        if let Some(prompt) = matching.max_by_key(|prompt| prompt.title.len()) {
            guide.choose(|choices| {
                drop(choices.audio.insert(prompt.script.clone(), audio_file(&name)))
            });
        }
        files.try_update(|files| {
            files.retain(|file| *file != name);
            files.push(name);
        });
    };
    let advice = if account.can_speak {
        t(
            "提示音默认由语音合成朗读，文字可以修改。也可以上传录音，或用麦克风录制。",
            "Text to speech reads these prompts, and you can edit them. You can also upload or record your own.",
        )
    } else {
        t(
            "平台未启用语音合成（只有平台运营方能开启），因此每段提示音都需要录音。请照下面的文字录制，或上传现成的文件。",
            "Text to speech is off, and only the platform operator can turn it on. Each prompt needs audio: record the scripts below, or upload files.",
        )
    };
    view! {
        <Callout tone=Tone::Neutral>{advice}{t("文件名包含提示音名称时会自动对应。", " A file that is named after a prompt is selected for it.")}</Callout>
        <AudioUpload application=choices.application on_upload/>
        <Form mutation submit=continue_label() on_submit=move |_| guide.resume(mutation)><div class="guide-prompts">{rows}</div></Form>
    }
}

#[component]
fn PromptRow(guide: Guide, prompt: Prompt, files: RwSignal<Vec<String>>) -> impl IntoView {
    let (title, script) = (prompt.title.clone(), StoredValue::new(prompt.script.clone()));
    let item = Memo::new(move |_| json!(guide.choices.read().audio.get(&*script.read_value())));
    let field = move |name: &str| item.read()[name].as_str().unwrap_or_default().to_owned();
    let source =
        Memo::new(
            move |_| if field("type") == "text" { SPEECH.to_owned() } else { field("content") },
        );
    let set = move |item: Value| {
        guide.choose(|choices| drop(choices.audio.insert(script.get_value(), item)))
    };
    let speak = move |text: String| {
        let item = guide.choices.read_untracked().hotline.spoken(&text);
        set(item);
    };
    let select = move |event| match event_target_value(&event).as_str() {
        SPEECH => speak(script.get_value()),
        file => set(audio_file(file)),
    };
    let options = move || {
        let first = match guide.account.read().can_speak {
            true => (SPEECH, t("语音合成", "Text to speech")),
            false => ("", t("请选择", "Select")),
        };
        let (files, source) = (files.get(), source.get());
        let options =
            [first].into_iter().chain(files.iter().map(|file| (file.as_str(), file.as_str())));
        options.map(|(value, label)| view! { <option value=value.to_owned() prop:selected=value == source>{label.to_owned()}</option> }).collect_view()
    };
    let text = move || {
        match source.get().as_str() {
        SPEECH => view! {
            <textarea required rows="2" maxlength="500" aria-label=t("朗读的文字", "Text to speak") prop:value=untrack(|| field("content")) on:input=move |event| speak(event_target_value(&event))></textarea>
        }
        .into_any(),
        _ => view! { <p>{script.get_value()}{copy(&script.get_value())}</p> }.into_any(),
    }
    };
    let player = move || {
        let (file, application) =
            (source.get(), guide.choices.read_untracked().application.clone());
        match file.as_str() {
            "" => None,
            SPEECH => Some(
                Speech::new(
                    Signal::derive(move || field("content")),
                    Signal::derive(move || field("lang")),
                )
                .view(),
            ),
            _ => Some(listen(move || preview_media(&application, &file))),
        }
    };
    let open = RwSignal::new(false);
    let on_save = Callback::new(move |name: String| {
        set(audio_file(&name));
        files.write().push(name);
        open.set(false);
    });
    view! {
        <div role="group" aria-label=title.clone()>
            <div><h3>{title.clone()}</h3>{text}</div>
            <div class="stack">
                <label>{t("声音", "Audio")}<select required on:change=select>{options}</select></label>
                <button type="button" on:click=move |_| open.set(true)>{icon("record")}{t("录制", "Record")}</button>
                {player}
            </div>
            <Dialog open title=t("录制提示音", "Record a prompt")><RecordPrompt guide prompt=prompt.clone() files on_save/></Dialog>
        </div>
    }
}

#[component]
fn RecordPrompt(
    guide: Guide,
    prompt: Prompt,
    files: RwSignal<Vec<String>>,
    on_save: Callback<String>,
) -> impl IntoView {
    let (recorded, mutation) = (RwSignal::new(None::<Vec<u8>>), Mutation::new());
    let save = move |_| {
        let choices = guide.choices.get_untracked();
        let stem = format!("{}-{}", choices.hotline.title, prompt.title)
            .replace(['/', '\\', '{', '}'], "-");
        // An earlier recording may be in use, so it is never replaced.
        let mut names = (1..).map(|number| format!("{stem}-{number}.wav"));
        let name = names.find(|name| !files.read_untracked().contains(name)).unwrap_or_default();
        let audio = Uint8Array::from(recorded.get_untracked().unwrap_or_default().as_slice());
        let upload = upload_media(&choices.application, &name).header("If-None-Match", "*");
        mutation.run(upload.body(&audio.into(), "application/octet-stream").send(), move |_| {
            on_save.try_run(name);
        });
    };
    view! {
        <p class="guide-script">{prompt.script}</p>
        <Recorder recorded/>
        {mutation.error_view()}
        <footer>
            <button type="button" class="main" disabled=move || recorded.read().is_none() || mutation.is_busy() on:click=save>{t("使用这段录音", "Use this recording")}</button>
        </footer>
    }
}
