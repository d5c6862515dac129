//! An application's media library: the recordings that notices, campaigns and queues play.

mod recorder;
mod speech;
mod voices;

use js_sys::Uint8Array;
use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::api::Failure;
use crate::api::operations::{
    delete_media, download_media, list_applications, list_media, preview_media, upload_media,
};
use crate::api::types::{Media, MediaPage};
use crate::components::{
    Column, FormValues, Load, Mutation, Tone, badge, checkbox, choice, column, column_with,
    confirm, cursor, dialog, download, empty_state, file, filters, form, icon, link, listen,
    listing, load, nothing, page_header, text, toast,
};
use crate::lang::t;
use crate::router::query_param;
use crate::{session, time};

pub fn page() -> AnyView {
    let applications = load(|| list_applications().param("limit", "100"));
    let subtitle = t(
        "用于语音通知、外呼任务和队列的语音文件。",
        "Audio for voice notifications, campaigns and queues.",
    );
    let speech = session::has_scope("settings:read").then(|| {
        view! {
            {link("/message-templates", "list", t("播报模板", "Message templates"))}
            {link("/pronunciations", "settings", t("读音纠正", "Pronunciations"))}
        }
    });
    let links = view! { {speech}{link("/media-documents", "docs", "YAML")} };
    view! {
        {page_header(t("语音文件", "Audio files"), subtitle, links.into_any())}
        {applications.show(|list| {
            let id_name_pairs: Vec<(String, String)> = list.resources.into_iter().map(|resource| {
                let name = resource.document.name.filter(|name| !name.is_empty());
                (resource.key.clone(), name.unwrap_or(resource.key))
            }).collect();
            let Some((first, _)) = id_name_pairs.first().cloned() else {
                return empty_state(
                    t("请先创建应用", "Create an application first"),
                    t("语音文件属于应用。", "Each audio file belongs to an application."),
                    link("/applications", "app", t("应用", "Applications")),
                );
            };
            let application = Signal::derive(move || {
                Some(query_param("application")).filter(|param| !param.is_empty()).unwrap_or_else(|| first.clone())
            });
            library(&id_name_pairs, application)
        })}
        {voices::view()}
    }
    .into_any()
}

fn library(applications: &[(String, String)], application: Signal<String>) -> AnyView {
    let options: Vec<(&str, &str)> =
        applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
    let files = load(move || {
        list_media(&application.get()).param("limit", "50").param("cursor", &cursor())
    });
    let can_edit = session::has_scope("media:write");
    let (open, speech_open) = (RwSignal::new(false), RwSignal::new(false));
    let title = t("语音合成", "Text to speech");
    let on_save = move || {
        speech_open.set(false);
        files.reload();
    };
    let add = can_edit.then(|| {
        view! {
            <span class="stack">
                <button type="button" on:click=move |_| speech_open.set(true)>{icon("media")}{title}</button>
                <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{t("添加", "Add")}</button>
            </span>
            {dialog(speech_open, title, move || speech::view(application, on_save))}
            {dialog(open, t("添加语音文件", "Add audio file"), move || upload_form(application, open, files))}
        }
    });
    let empty_view = || {
        empty_state(
            t("还没有语音文件", "No audio files yet"),
            t(
                "上传 WAV、MP3、M4A（AAC）、Ogg 或 FLAC 文件，或使用麦克风录制。",
                "Upload WAV, MP3, M4A (AAC), Ogg or FLAC, or record with the microphone.",
            ),
            nothing(),
        )
    };
    let application_filter =
        filters(vec![choice("application", t("应用", "Application"), &options)]);
    view! {
        <div class="spaced">{application_filter}{add}</div>
        {listing(files, |page| (page.media, page.next_cursor), move || columns(can_edit, files), None, empty_view)}
    }
    .into_any()
}

fn columns(can_edit: bool, files: Load<MediaPage>) -> Vec<Column<Media>> {
    vec![
        column(t("名称", "Name"), "", |media: &Media| {
            view! { <code>{media.name.clone()}</code> }.into_any()
        }),
        column(t("时长", "Duration"), "num", |media| {
            time::format_duration(f64::from(media.length_ms) / 1_000.0).into_any()
        }),
        column(t("响度", "Loudness"), "num", |media| {
            media
                .loudness
                .as_ref()
                .map(|loudness| format!("{:.0} LUFS", loudness.after_lufs))
                .into_any()
        }),
        column(t("警告", "Warnings"), "wide", |media| {
            let notes = media.warnings.iter().map(|warning| {
                view! { <span title=warning.text.clone()>{badge(Tone::Warn, warning_label(&warning.code))}</span> }
            });
            view! { <span class="stack">{notes.collect_view()}</span> }.into_any()
        }),
        column(t("更新时间", "Updated"), "num", |media| time::timestamp(&media.updated_at)),
        column_with("", "", move |media: &Media| {
            let play_key = (media.appid.clone(), media.name.clone());
            let (download_key, delete_key) = (play_key.clone(), play_key.clone());
            let message = t(
                "将删除该语音文件。仍被外呼任务或队列使用的文件无法删除。",
                "This deletes the audio file. A file that a campaign or queue still uses cannot be deleted.",
            );
            let delete = can_edit.then(|| {
                confirm(t("删除", "Delete"), message, move |mutation, open| {
                    mutation.run(delete_media(&delete_key.0, &delete_key.1).send(), move |()| {
                        open.set(false);
                        files.reload();
                    });
                })
            });
            view! {
                <span class="stack">{listen(move || preview_media(&play_key.0, &play_key.1))}
                {download(download_key.1.clone(), t("下载", "Download"), "application/octet-stream", move || download_media(&download_key.0, &download_key.1))}{delete}</span>
            }
            .into_any()
        }),
    ]
}

fn upload_form(
    application: Signal<String>,
    open: RwSignal<bool>,
    files: Load<MediaPage>,
) -> AnyView {
    let (mutation, recorded) = (Mutation::new(), RwSignal::new(None::<Vec<u8>>));
    let is_taken = RwSignal::new(false);
    let replace = move || {
        is_taken
            .get()
            .then(|| checkbox("replace", t("替换同名文件", "Replace the existing file")).view(None))
    };
    let file_field = move || {
        recorded.get().is_none().then(|| {
            file("file", t("文件", "File"))
                .hint(t(
                    "WAV、MP3、M4A（AAC）、Ogg Vorbis 或 FLAC。",
                    "WAV, MP3, M4A (AAC), Ogg Vorbis or FLAC.",
                ))
                .view(Some(mutation))
        })
    };
    let fields = view! {
        {file_field}
        {recorder::recorder(recorded)}
        {text("name", t("名称", "Name")).hint(t("在 contents 中引用的名称，默认为文件名。", "The name used in contents. Default: the file name.")).placeholder("prompt1.wav").view(Some(mutation))}
        {checkbox("normalise", t("响度标准化", "Normalise loudness")).value("true").view(Some(mutation))}
        {replace}
    };
    form(mutation, fields.into_any(), t("保存", "Save"), move |values: FormValues| {
        let file = values.file("file");
        let (body, default_name): (JsValue, String) = match (recorded.get_untracked(), file) {
            (Some(bytes), _) => {
                let now = time::format_datetime(time::now()).replace([' ', ':'], "-");
                (Uint8Array::from(bytes.as_slice()).into(), format!("{now}.wav"))
            }
            (None, Some(file)) => (file.clone().into(), file.name()),
            (None, None) => {
                return toast(t("请选择文件或录音", "Choose a file or record audio"));
            }
        };
        let name = values.optional("name").unwrap_or(default_name);
        let normalise = if values.is_checked("normalise") { "" } else { "false" };
        let request =
            upload_media(&application.get_untracked(), &name).param("normalise", normalise);
        let request = if values.is_checked("replace") {
            request
        } else {
            request.header("If-None-Match", "*")
        };
        let request = request.body(&body, "application/octet-stream");
        let submission = async move {
            match request.send().await {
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
        mutation.run(submission, move |_| {
            open.set(false);
            files.reload();
        });
    })
}

fn name_taken(advice: &'static str) -> Failure {
    Failure::new(t("同名语音文件已存在", "An audio file with this name already exists"), advice)
}

fn warning_label(code: &str) -> &str {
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
