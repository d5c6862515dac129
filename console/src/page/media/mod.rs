//! An application's media library: the recordings that notices, campaigns and queues play.

mod recorder;
mod speech;
mod voices;

use js_sys::Uint8Array;
use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::address::asked;
use crate::api::Failure;
use crate::api::operations::{
    delete_media, download_media, list_applications, list_media, preview_media, upload_media,
};
use crate::api::types::{Media, MediaPage};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, Values, Work, badge, check, choice, column, column_with, confirm, cursor,
    dialog, download, empty, file, filters, form, head, icon, link, listen, listing, load, nothing,
    text, toast,
};
use crate::{session, time};

pub fn page() -> AnyView {
    let applications = load(|| list_applications().with("limit", "100"));
    let about = t(
        "用于语音通知、外呼任务和队列的语音文件。",
        "Audio for voice notifications, campaigns and queues.",
    );
    let speech = session::may("settings:read").then(|| {
        view! {
            {link("/message-templates", "list", t("播报模板", "Message templates"))}
            {link("/pronunciations", "settings", t("读音纠正", "Pronunciations"))}
        }
    });
    let links = view! { {speech}{link("/media-documents", "docs", "YAML")} };
    view! {
        {head(t("语音文件", "Audio files"), about, links.into_any())}
        {applications.show(|found| {
            let named: Vec<(String, String)> = found.resources.into_iter().map(|one| {
                let name = one.document.name.filter(|name| !name.is_empty());
                (one.key.clone(), name.unwrap_or(one.key))
            }).collect();
            let Some((first, _)) = named.first().cloned() else {
                return empty(
                    t("请先创建应用", "Create an application first"),
                    t("语音文件属于应用。", "Each audio file belongs to an application."),
                    link("/applications", "app", t("应用", "Applications")),
                );
            };
            let application = Signal::derive(move || {
                Some(asked("application")).filter(|asked| !asked.is_empty()).unwrap_or_else(|| first.clone())
            });
            library(&named, application)
        })}
        {voices::view()}
    }
    .into_any()
}

fn library(applications: &[(String, String)], application: Signal<String>) -> AnyView {
    let options: Vec<(&str, &str)> =
        applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
    let found =
        load(move || list_media(&application.get()).with("limit", "50").with("cursor", &cursor()));
    let may = session::may("media:write");
    let (open, speaks) = (RwSignal::new(false), RwSignal::new(false));
    let title = t("语音合成", "Text to speech");
    let saved = move || {
        speaks.set(false);
        found.again();
    };
    let add = may.then(|| {
        view! {
            <span class="stack">
                <button type="button" on:click=move |_| speaks.set(true)>{icon("media")}{title}</button>
                <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("添加", "Add")}</button>
            </span>
            {dialog(speaks, title, move || speech::view(application, saved))}
            {dialog(open, t("添加语音文件", "Add audio file"), move || upload(application, open, found))}
        }
    });
    let none = || {
        empty(
            t("还没有语音文件", "No audio files yet"),
            t(
                "上传 WAV、MP3、M4A（AAC）、Ogg 或 FLAC 文件，或使用麦克风录制。",
                "Upload WAV, MP3, M4A (AAC), Ogg or FLAC, or record with the microphone.",
            ),
            nothing(),
        )
    };
    let chosen = filters(vec![choice("application", t("应用", "Application"), &options)]);
    view! {
        <div class="between">{chosen}{add}</div>
        {listing(found, |page| (page.media, page.next_cursor), move || columns(may, found), None, none)}
    }
    .into_any()
}

fn columns(may: bool, found: Load<MediaPage>) -> Vec<Column<Media>> {
    vec![
        column(t("名称", "Name"), "", |one: &Media| {
            view! { <code>{one.name.clone()}</code> }.into_any()
        }),
        column(t("时长", "Duration"), "num", |one| {
            time::length(f64::from(one.length_ms) / 1_000.0).into_any()
        }),
        column(t("响度", "Loudness"), "num", |one| {
            one.loudness.as_ref().map(|loud| format!("{:.0} LUFS", loud.after_lufs)).into_any()
        }),
        column(t("警告", "Warnings"), "wide", |one| {
            let notes = one.warnings.iter().map(|warning| {
                view! { <span title=warning.text.clone()>{badge(Tone::Warn, note(&warning.code))}</span> }
            });
            view! { <span class="stack">{notes.collect_view()}</span> }.into_any()
        }),
        column(t("更新时间", "Updated"), "num", |one| time::when(&one.updated_at)),
        column_with("", "", move |one: &Media| {
            let heard = (one.appid.clone(), one.name.clone());
            let (taken, gone) = (heard.clone(), heard.clone());
            let what = t(
                "将删除该语音文件。仍被外呼任务或队列使用的文件无法删除。",
                "This deletes the audio file. A file that a campaign or queue still uses cannot be deleted.",
            );
            let delete = may.then(|| {
                confirm(t("删除", "Delete"), what, move |work, open| {
                    work.run(delete_media(&gone.0, &gone.1).send(), move |()| {
                        open.set(false);
                        found.again();
                    });
                })
            });
            view! {
                <span class="stack">{listen(move || preview_media(&heard.0, &heard.1))}
                {download(taken.1.clone(), t("下载", "Download"), "application/octet-stream", move || download_media(&taken.0, &taken.1))}{delete}</span>
            }
            .into_any()
        }),
    ]
}

fn upload(application: Signal<String>, open: RwSignal<bool>, found: Load<MediaPage>) -> AnyView {
    let (work, recorded) = (Work::new(), RwSignal::new(None::<Vec<u8>>));
    let is_taken = RwSignal::new(false);
    let replace = move || {
        is_taken
            .get()
            .then(|| check("replace", t("替换同名文件", "Replace the existing file")).view(None))
    };
    let chosen = move || {
        recorded.get().is_none().then(|| {
            file("file", t("文件", "File"))
                .hint(t(
                    "WAV、MP3、M4A（AAC）、Ogg Vorbis 或 FLAC。",
                    "WAV, MP3, M4A (AAC), Ogg Vorbis or FLAC.",
                ))
                .view(Some(work))
        })
    };
    let fields = view! {
        {chosen}
        {recorder::recorder(recorded)}
        {text("name", t("名称", "Name")).hint(t("在 contents 中引用的名称，默认为文件名。", "The name used in contents. Default: the file name.")).example("prompt1.wav").view(Some(work))}
        {check("normalise", t("响度标准化", "Normalise loudness")).value("true").view(Some(work))}
        {replace}
    };
    form(work, fields.into_any(), t("保存", "Save"), move |values: Values| {
        let file = values.file("file");
        let (body, own): (JsValue, String) = match (recorded.get_untracked(), file) {
            (Some(bytes), _) => {
                let now = time::full(time::now()).replace([' ', ':'], "-");
                (Uint8Array::from(bytes.as_slice()).into(), format!("{now}.wav"))
            }
            (None, Some(file)) => (file.clone().into(), file.name()),
            (None, None) => {
                return toast(t("请选择文件或录音", "Choose a file or record audio"));
            }
        };
        let name = values.some("name").unwrap_or(own);
        let normalise = if values.ticked("normalise") { "" } else { "false" };
        let request =
            upload_media(&application.get_untracked(), &name).with("normalise", normalise);
        let request =
            if values.ticked("replace") { request } else { request.header("If-None-Match", "*") };
        let request = request.body(&body, "application/octet-stream");
        let sent = async move {
            match request.send().await {
                Err(failure) if failure.is("media_exists") => {
                    let _ = is_taken.try_set(true);
                    Err(name_taken(t(
                        "请更换名称，或勾选“替换同名文件”。",
                        "Enter another name, or select Replace the existing file.",
                    )))
                }
                other => other,
            }
        };
        work.run(sent, move |_| {
            open.set(false);
            found.again();
        });
    })
}

fn name_taken(advice: &'static str) -> Failure {
    Failure::told(t("同名语音文件已存在", "An audio file with this name already exists"), advice)
}

/// What the owner of a recording should know, in a word.
fn note(code: &str) -> &str {
    match code {
        "clipped" => t("有削波", "Clipped"),
        "silent" => t("没有声音", "Silent"),
        "long_silence" => t("有长静音", "Long silence"),
        "mixed_to_mono" => t("已合成单声道", "Mixed to mono"),
        "channels_cancel" => t("声道互相抵消", "Channels cancel out"),
        "too_quiet" => t("声音太小", "Too quiet"),
        "peaks_limited" => t("峰值已压低", "Peaks limited"),
        "damaged_parts_left_out" => t("已跳过损坏部分", "Corrupt parts skipped"),
        other => other,
    }
}
