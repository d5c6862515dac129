//! An application's media library: the recordings that notices, campaigns and queues play.

pub mod application;
mod recorder;
pub mod review;
mod speech;
mod upload;
mod voices;

use leptos::prelude::*;
pub use recorder::Recorder;
pub use upload::AudioUpload;

use self::review::Reviews;
use self::speech::SpeechForm;
use self::upload::RecordingForm;
use self::voices::BuiltInVoices;
use crate::api::Failure;
use crate::api::operations::{
    delete_media, download_media, list_applications, list_media, preview_media,
};
use crate::api::types::{Media, MediaPage as Files, ReviewKind};
use crate::components::{
    ButtonLink, Column, Confirm, Dialog, Download, EmptyState, Listing, Load, Mutation, PageHeader,
    Tone, badge, choice, column, column_with, cursor, icon, listen, load,
};
use crate::lang::t;
use crate::{names, router, session, time};

#[component]
pub fn MediaPage() -> impl IntoView {
    let applications = load(|| list_applications().param("limit", "500"));
    let subtitle = t(
        "用于语音导航、队列、语音通知和外呼任务的语音文件。",
        "Audio for flows, queues, voice notifications and campaigns.",
    );
    let library = applications.show(|list| {
        let applications = list.resources.into_iter().map(|resource| {
            let name = resource.document.name.filter(|name| !name.is_empty());
            (resource.key.clone(), name.unwrap_or(resource.key))
        });
        let applications: Vec<_> = applications.collect();
        if !applications.is_empty() {
            return view! { <Library applications/> }.into_any();
        }
        let advice = t("语音文件属于应用。", "Each audio file belongs to an application.");
        view! {
            <EmptyState title=t("请先创建应用", "Create an application first") advice>
                <ButtonLink to="/applications" icon="app" label=t("应用", "Applications")/>
            </EmptyState>
        }
        .into_any()
    });
    let can_read_settings = || session::has_scope("settings:read");
    view! {
        <PageHeader title=t("语音文件", "Audio files") subtitle>
            <Show when=can_read_settings>
                <ButtonLink to="/message-templates" icon="list" label=t("播报模板", "Message templates")/>
                <ButtonLink to="/pronunciations" icon="settings" label=t("读音纠正", "Pronunciations")/>
            </Show>
            <ButtonLink to="/media-documents" icon="docs" label="YAML"/>
        </PageHeader>
        {library}
        <Show when=can_read_settings><BuiltInVoices/></Show>
    }
}

/// `applications` are IDs with their names.
#[component]
fn Library(applications: Vec<(String, String)>) -> impl IntoView {
    let ids: Vec<String> = applications.iter().map(|(id, _)| id.clone()).collect();
    let initial = application::preferred(&ids).unwrap_or_default();
    let selected = Memo::new(move |_| {
        let requested = router::query_param("application");
        if ids.contains(&requested) { requested } else { initial.clone() }
    });
    let files =
        load(move || list_media(&selected.get()).param("limit", "50").param("cursor", &cursor()));
    let reviews = Reviews::load(ReviewKind::Audio, "");
    Effect::watch(move || files.get(), move |_, _, _| reviews.reload(), false);
    let choose = move |event| {
        let id = event_target_value(&event);
        application::remember(&id);
        router::set_query(&[("application", &id), ("page", "")]);
    };
    let picker = move || {
        let options: Vec<_> = applications.iter().map(|(id, name)| (&**id, &**name)).collect();
        choice("application", t("应用", "Application"), &options).value(&selected.get()).view(None)
    };
    let can_edit = session::has_scope("media:write");
    let advice = t(
        "上传 WAV、MP3、M4A（AAC）、Ogg 或 FLAC 文件，或使用麦克风录制。",
        "Upload WAV, MP3, M4A (AAC), Ogg or FLAC, or record with the microphone.",
    );
    view! {
        <div class="spaced">
            <div class="filters" on:change=choose>{picker}</div>
            {can_edit.then(|| view! { <AddButtons application=selected.into() files/> })}
        </div>
        <Listing data=files rows=|page: Files| (page.media, page.next_cursor) columns=move || columns(can_edit, files, reviews)>
            <EmptyState title=t("该应用还没有语音文件", "This application has no audio files yet") advice/>
        </Listing>
    }
}

#[component]
fn AddButtons(application: Signal<String>, files: Load<Files>) -> impl IntoView {
    let [is_speaking, is_recording, is_uploading] = [false; 3].map(RwSignal::new);
    let (speak, record) = (t("语音合成", "Text to speech"), t("录制", "Record"));
    let on_upload = Callback::new(move |_: String| files.reload());
    let on_save = Callback::new(move |()| {
        is_speaking.set(false);
        is_recording.set(false);
        files.reload();
    });
    view! {
        <span class="stack">
            <button type="button" on:click=move |_| is_speaking.set(true)>{icon("media")}{speak}</button>
            <button type="button" on:click=move |_| is_recording.set(true)>{icon("record")}{record}</button>
            <button type="button" class="main" on:click=move |_| is_uploading.set(true)>{icon("upload")}{t("上传", "Upload")}</button>
        </span>
        <Dialog open=is_speaking title=speak><SpeechForm application on_save/></Dialog>
        <Dialog open=is_recording title=record><RecordingForm application on_save/></Dialog>
        <Dialog open=is_uploading title=t("上传语音文件", "Upload audio files")>
            <AudioUpload application on_upload with_options=true/>
            <footer><button type="button" on:click=move |_| is_uploading.set(false)>{t("完成", "Done")}</button></footer>
        </Dialog>
    }
}

/// Names the application that new audio goes to.
fn destination(application: Signal<String>) -> AnyView {
    let name = move || names::of(names::Kind::Application, &application.get());
    view! { <p>{t("保存到应用：", "Saves to the application: ")}<strong>{name}</strong></p> }
        .into_any()
}

fn columns(can_edit: bool, files: Load<Files>, reviews: Reviews) -> Vec<Column<Media>> {
    let mut columns = vec![
        column(t("名称", "Name"), "", |media: &Media| media.name.clone().into_any()),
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
        column(t("警告", "Warnings"), "wide", warnings),
        column(t("更新时间", "Updated"), "num", |media| time::timestamp(&media.updated_at)),
        column_with("", "", move |media: &Media| {
            view! { <FileActions media=media.clone() can_edit files/> }.into_any()
        }),
    ];
    columns.splice(1..1, reviews.column(|media: &Media| (&media.name, Some(&media.appid))));
    columns
}

#[component]
fn FileActions(media: Media, can_edit: bool, files: Load<Files>) -> impl IntoView {
    let (application, name) = (StoredValue::new(media.appid), StoredValue::new(media.name));
    let play = move || preview_media(&application.get_value(), &name.get_value());
    let request = move || download_media(&application.get_value(), &name.get_value());
    let delete = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(delete_media(&application.get_value(), &name.get_value()).send(), move |()| {
            open.set(false);
            files.reload();
        });
    };
    let consequence = t(
        "”。仍被外呼任务或队列使用的文件无法删除。",
        "”. A file that a campaign or queue still uses cannot be deleted.",
    );
    let message = [t("将删除“", "This deletes “"), &name.get_value(), consequence].concat();
    view! {
        <span class="stack">
            {listen(play)}
            <Download file_name=name.get_value() label=t("下载", "Download") request/>
            {can_edit.then(|| view! { <Confirm label=t("删除", "Delete") message on_confirm=delete/> })}
        </span>
    }
}

fn warnings(media: &Media) -> AnyView {
    let notes = media.warnings.iter().map(|warning| {
        view! { <span title=warning.text.clone()>{badge(Tone::Warn, warning_label(&warning.code))}</span> }
    });
    view! { <span class="stack">{notes.collect_view()}</span> }.into_any()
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
