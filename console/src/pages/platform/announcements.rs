//! Carrier announcements: the operator listens to captured clips and labels them.

use leptos::prelude::*;

use crate::api::operations::{
    add_announcement_sample, delete_announcement_sample, export_announcement_samples,
    import_announcement_samples, label_announcement_sample, list_announcement_samples,
    play_announcement_sample,
};
use crate::api::types::{AnnouncementSample, AnnouncementSampleLabel, AnnouncementSampleList};
use crate::components::{
    Callout, Confirm, Dialog, Download, EmptyState, Form, FormValues, Load, Mutation, PageHeader,
    Section, Tone, badge, choice, column, column_with, file, icon, listen, load, table, toast,
    toast_warnings,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::{labels, time};

const NOT_AN_ANNOUNCEMENT: &str = "not_an_announcement";
const BINARY: &str = "application/octet-stream";

type Samples = Load<AnnouncementSampleList>;

pub fn label_name(label: &str) -> &'static str {
    match label {
        NOT_AN_ANNOUNCEMENT => t("不是提示音", "Not an announcement"),
        class => labels::announcement(class),
    }
}

fn label_options() -> impl Iterator<Item = (&'static str, &'static str)> {
    let all = labels::ANNOUNCEMENTS.iter().map(|(name, ..)| *name).chain([NOT_AN_ANNOUNCEMENT]);
    all.map(|label| (label, label_name(label)))
}

#[component]
pub fn AnnouncementsPage() -> impl IntoView {
    // Polls only while nothing awaits a label, because new counts would reorder the rows and stop
    // the player.
    let list = load(list_announcement_samples)
        .poll_while(3, |list| list.samples.iter().all(|sample| sample.label.is_some()));
    let [is_adding, is_importing, is_labelling] = [false; 3].map(RwSignal::new);
    let chosen = StoredValue::new(String::new());
    let choose = Callback::new(move |id| {
        chosen.set_value(id);
        is_labelling.set(true);
    });
    let (add, import) = (t("添加录音", "Add recording"), t("导入样本", "Import samples"));
    let subtitle = t(
        "试听并标注一次，之后所有账号的呼叫都能识别空号、停机、关机等未接通原因。",
        "Label an announcement once, and later calls of every account report why they failed.",
    );
    view! {
        <PageHeader title=t("运营商提示音", "Carrier announcements") subtitle>
            <button type="button" on:click=move |_| list.reload()>{t("刷新", "Refresh")}</button>
            <Download label=t("导出样本", "Export samples") request=export_announcement_samples/>
            <button type="button" on:click=move |_| is_importing.set(true)>{icon("upload")}{import}</button>
            <button type="button" on:click=move |_| is_adding.set(true)>{icon("plus")}{add}</button>
        </PageHeader>
        {list.show(move |page| sections(page, list, choose))}
        <Dialog open=is_labelling title=t("这段录音说的是什么？", "What does it say?")><LabelButtons id=chosen list open=is_labelling/></Dialog>
        <Dialog open=is_adding title=add><AddForm list open=is_adding/></Dialog>
        <Dialog open=is_importing title=import><ImportForm list open=is_importing/></Dialog>
    }
}

fn sections(page: AnnouncementSampleList, list: Samples, choose: Callback<String>) -> AnyView {
    let (clips, labelled) =
        page.samples.split_at(page.samples.partition_point(|sample| sample.label.is_none()));
    let has_conflict = labelled.iter().any(|sample| !sample.conflicts_with.is_empty());
    let capture_off = t(
        "采集已关闭（announcements.capture），不会出现新的录音。已标注的样本仍然生效。",
        "Capture is off (announcements.capture), so no new clips appear. Labelled samples still apply.",
    );
    let warning =
        |text: &'static str| view! { <Callout tone=Tone::Warn>{text}</Callout> }.into_any();
    let section = |title: &'static str, note: String, samples: &[AnnouncementSample]| {
        let rows = sample_table(samples, list, choose);
        view! { <Section title><p class="soft">{note}</p>{rows}</Section> }.into_any()
    };
    let mut views = Vec::new();
    views.extend((!page.capture).then(|| warning(capture_off)));
    views.extend(has_conflict.then(|| warning(conflict_advice())));
    views.push(if clips.is_empty() {
        let advice = t(
            "呼叫未接通且提示音无法识别时，录音会出现在这里。可以先拨打一个已知的空号或关机号码，也可以导入样本。",
            "A clip appears here when an unanswered call plays something unknown. Call a number that you know is unallocated or switched off, or import samples.",
        );
        view! { <EmptyState title=t("没有待标注的录音", "Nothing to label") advice/> }.into_any()
    } else {
        let note = format!(
            "{}{}{}",
            t("相似的录音已合并，", "Similar clips are grouped. A clip is deleted if it is not heard for "),
            page.keep_days,
            t(" 天内未再出现的会自动删除。", " days.")
        );
        section(t("待标注", "To label"), note, clips)
    });
    if !labelled.is_empty() {
        let note = t(
            "同一句话由不同的声音播报时，需要分别标注。",
            "Each voice and wording needs its own sample.",
        );
        views.push(section(t("已标注", "Labelled"), note.to_owned(), labelled));
    }
    view! { <div class="announcements">{views}</div> }.into_any()
}

fn conflict_advice() -> &'static str {
    t(
        "有样本声音相同但类别不同，可能导致无法识别。请修改或删除标错的样本。",
        "Some samples sound the same but have different labels, which can prevent recognition. Relabel or delete the wrong one.",
    )
}

/// A table of either clips or labelled samples.
fn sample_table(
    samples: &[AnnouncementSample],
    list: Samples,
    choose: Callback<String>,
) -> AnyView {
    let mut columns = vec![
        column(t("编号", "ID"), "mono", |sample: &AnnouncementSample| {
            short_id(&sample.id).to_owned().into_any()
        }),
        column(t("录音", "Audio"), "clip", |sample| player(sample.id.clone())),
        column(t("线路", "Trunks"), "wide", |sample| {
            let trunks = sample.trunks.clone();
            (move || {
                let names: Vec<_> =
                    trunks.iter().map(|trunk| names::of(Kind::Trunk, trunk)).collect();
                if names.is_empty() { "—".to_owned() } else { names.join(t("、", ", ")) }
            })
            .into_any()
        }),
        column(t("收录时间", "Added"), "num", |sample| time::timestamp(&sample.created_at)),
    ];
    if samples.iter().any(|sample| sample.label.is_some()) {
        columns.insert(1, column(t("类别", "Label"), "", label_cell));
    } else {
        columns.insert(
            1,
            column(t("出现次数", "Times heard"), "num", |clip| {
                clip.heard.to_string().into_any()
            }),
        );
        columns.push(column(t("最近出现", "Last heard"), "num", |clip| {
            time::timestamp_opt(clip.last_heard_at.as_ref())
        }));
    }
    columns.push(column_with("", "", move |sample| actions(sample, list, choose)));
    table(samples, &columns, None)
}

pub fn short_id(id: &str) -> &str {
    id.get(..6).unwrap_or(id)
}

fn player(id: String) -> AnyView {
    listen(move || play_announcement_sample(&id))
}

fn label_cell(sample: &AnnouncementSample) -> AnyView {
    let conflict = sample.conflicts_with.first().map(|id| {
        badge(
            Tone::Warn,
            &format!("{}{}{}", t("与 ", "Conflicts with "), short_id(id), t(" 冲突", "")),
        )
    });
    view! { {sample.label.as_deref().map(label_name)}" "{conflict} }.into_any()
}

fn actions(sample: &AnnouncementSample, list: Samples, choose: Callback<String>) -> AnyView {
    let (label, message) = match sample.label {
        Some(_) => (
            t("修改类别", "Relabel"),
            t(
                "之后的呼叫不再使用此样本识别，已有的话单不变。",
                "Later calls are not matched against this sample. Existing call records stay.",
            ),
        ),
        None => (
            t("标注", "Label"),
            t(
                "再次出现时仍会采集。如不想再看到，请标注为“不是提示音”。",
                "It returns if it is heard again. To prevent that, label it Not an announcement.",
            ),
        ),
    };
    let id = StoredValue::new(sample.id.clone());
    let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(delete_announcement_sample(&id.get_value()).send(), move |()| {
            open.set(false);
            list.reload();
        });
    };
    view! {
        <span class="area-actions">
            <button type="button" on:click=move |_| choose.run(id.get_value())>{label}</button>
            <Confirm label=t("删除", "Delete") message on_confirm/>
        </span>
    }
    .into_any()
}

fn on_saved(list: Samples, open: RwSignal<bool>) -> impl FnOnce(AnnouncementSample) {
    move |sample| {
        open.set(false);
        list.reload();
        let name = label_name(sample.label.as_deref().unwrap_or_default());
        toast(&format!("{}{name}", t("已标注为：", "Labelled: ")));
        if !sample.conflicts_with.is_empty() {
            toast_warnings(&[conflict_advice().to_owned()]);
        }
    }
}

#[component]
fn LabelButtons(id: StoredValue<String>, list: Samples, open: RwSignal<bool>) -> impl IntoView {
    let mutation = Mutation::new();
    let buttons = label_options().map(|(label, name)| {
        let save = move |_| {
            let body = AnnouncementSampleLabel { label: label.to_owned() };
            mutation.run(
                label_announcement_sample(&id.get_value(), &body).send(),
                on_saved(list, open),
            );
        };
        view! { <button type="button" on:click=save>{name}</button> }.into_any()
    });
    let hint = t(
        "彩铃和广告请选“不是提示音”。还没说到原因就中断的录音，请不要标注。",
        "Ringback music and adverts are not announcements. Do not label a clip that ends before it gives the reason.",
    );
    view! {
        {player(id.get_value())}
        <div class="announcement-labels">{buttons.collect_view()}</div>
        <p class="soft">{hint}</p>
        {mutation.error_view()}
    }
}

/// An empty file is sent too, so that the server says what is wrong with it.
fn chosen_file(values: &FormValues) -> wasm_bindgen::JsValue {
    values.file("body").map_or_else(|| "".into(), Into::into)
}

#[component]
fn AddForm(list: Samples, open: RwSignal<bool>) -> impl IntoView {
    let mutation = Mutation::new();
    let on_submit = move |values: FormValues| {
        let Some(label) = values.optional("label") else {
            return toast_warnings(&[t("请选择类别", "Choose a label").to_owned()]);
        };
        let request = add_announcement_sample().param("label", &label);
        mutation.run(request.body(&chosen_file(&values), BINARY).send(), on_saved(list, open));
    };
    let audio = file("body", t("录音文件", "Audio file")).required().hint(t(
        "须为运营商的原声，自行朗读的无效。支持 WAV、MP3、M4A、Ogg 和 FLAC。",
        "The carrier's own recording, not the same words in another voice. WAV, MP3, M4A, Ogg or FLAC.",
    ));
    let options: Vec<_> =
        [("", t("请选择", "Choose"))].into_iter().chain(label_options()).collect();
    let label = choice("label", t("类别", "Label"), &options).required();
    view! { <Form mutation submit=t("添加", "Add") on_submit>{audio.view(Some(mutation))}{label.view(Some(mutation))}</Form> }
}

#[component]
fn ImportForm(list: Samples, open: RwSignal<bool>) -> impl IntoView {
    let mutation = Mutation::new();
    let on_submit = move |values: FormValues| {
        let request = import_announcement_samples().body(&chosen_file(&values), BINARY);
        mutation.run(request.send(), move |report| {
            open.set(false);
            list.reload();
            let (added, existing) =
                (t("新增样本：", "Samples added: "), t("，已存在：", ". Already here: "));
            toast(&format!("{added}{}{existing}{}", report.added, report.unchanged));
            if !report.skipped.is_empty() {
                let ids: Vec<_> = report.skipped.iter().map(|id| short_id(id)).collect();
                let text = t(
                    "以下样本在文件中的类别不同，已保留现有类别：",
                    "The file labels these samples differently. Your labels stay: ",
                );
                toast_warnings(&[format!("{text}{}", ids.join(", "))]);
            }
        });
    };
    let field = file("body", t("样本文件", "Sample file")).required().hint(t(
        "通过“导出样本”得到的 JSON 文件。现有样本保持不变。",
        "A JSON file from Export samples. Your existing samples stay as they are.",
    ));
    let position = move || {
        let path = mutation.failure()?.problem.field.clone().filter(|field| field != "body")?;
        Some(format!("{}{path}", t("文件中出错的位置：", "The error in the file is at ")))
    };
    view! { <Form mutation submit=t("导入", "Import") on_submit>{field.view(Some(mutation))}{position}</Form> }
}
