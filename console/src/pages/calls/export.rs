//! Exports the call records that match the current filters, in the background, once or on a
//! schedule.

use leptos::prelude::*;

use super::conditions;
use super::exports::{action_button, format_size, is_in_progress, state};
use crate::api::operations::{create_cdr_export, create_cdr_export_schedule, get_cdr_export};
use crate::api::types::{
    CdrConditions, CdrExport, CdrExportFormat, CdrExportLanguage, CdrExportOrder,
    CdrExportScheduleOrder, CdrFileFormat,
};
use crate::components::{ButtonLink, Dialog, Form, FormValues, Mutation, choice, icon, load, text};
use crate::lang::{is_english, t};
use crate::names::{self, Kind};
use crate::{router, session, time};

/// The export button, with a dialog for the options and the progress.
#[component]
pub fn ExportButton() -> impl IntoView {
    let open = RwSignal::new(false);
    let current_export = RwSignal::new(None::<CdrExport>);
    let content = move || match current_export.get() {
        Some(export) => view! { <ExportProgress export/> }.into_any(),
        None => view! { <ExportForm current_export/> }.into_any(),
    };
    let open_dialog = move |_| {
        current_export.set(None);
        open.set(true);
    };
    view! {
        <button type="button" on:click=open_dialog>{icon("export")}{t("导出", "Export")}</button>
        <Dialog open title=t("导出话单", "Export call records")>{content}</Dialog>
    }
}

#[component]
fn ExportForm(current_export: RwSignal<Option<CdrExport>>) -> impl IntoView {
    let mutation = Mutation::new();
    let is_recurring = RwSignal::new(false);
    let files = [("xlsx", "Excel (XLSX)"), ("csv", "CSV"), ("jsonl", "JSON Lines")];
    let push = ("push", t("推送到应用的话单回调地址", "Push to each application's CDR URL"));
    let frequencies = [("", t("立即导出", "One-time")), ("again", t("定期导出", "Recurring"))];
    let choose = move |event| is_recurring.set(event_target_value(&event) == "again");
    // Preserves the selection when the field is re-rendered with different formats.
    let selected_format = RwSignal::new("xlsx".to_owned());
    let save_format = move |event| selected_format.set(event_target_value(&event));
    let layout = move || {
        let layouts = [
            ("calls", t("每通电话一行", "One row per call")),
            ("legs", t("每个通话方一行", "One row per party")),
            ("raw", t("API 字段，供程序读取", "API fields, for programs")),
        ];
        let layouts = match selected_format.read().as_str() {
            "xlsx" => &layouts[..],
            "csv" => &layouts[1..],
            _ => return None,
        };
        Some(choice("layout", t("内容", "Contents"), layouts).required().view(Some(mutation)))
    };
    let fields = view! {
        <p class="soft">{t("导出符合当前筛选条件的全部话单，不限条数。", "Exports all call records that match the current filters, with no row limit.")}</p>
        <div on:change=choose>{choice("when", t("导出方式", "Frequency"), &frequencies).required().view(Some(mutation))}</div>
        <div on:change=save_format>{move || {
            let formats: Vec<_> = files.into_iter().chain(is_recurring.get().then_some(push)).collect();
            let format = choice("format", t("格式", "Format"), &formats).required();
            format.value(&selected_format.get_untracked()).view(Some(mutation))
        }}</div>
        {layout}
        {move || is_recurring.get().then(|| schedule_fields(mutation))}
        {move || notify_field(mutation)}
    };
    let on_submit = move |values: FormValues| {
        let selected_format = values.text("format");
        let date_cells = (selected_format == "xlsx").then_some(true);
        let language = if is_english() { CdrExportLanguage::En } else { CdrExportLanguage::Zh };
        let layout = values.text("layout");
        let language = matches!(layout.as_str(), "calls" | "legs").then_some(language);
        let per_conversation = (layout == "calls").then_some(true);
        let notify_application = values.optional("notifyApplication");
        if values.text("when") == "again" {
            // The schedule sets the period: each export covers the calls started since the previous
            // one.
            let conditions = CdrConditions { since: None, until: None, ..conditions::current() };
            let body = CdrExportScheduleOrder {
                conditions: Some(conditions),
                cron: values.optional("cron"),
                date_cells,
                format: CdrExportFormat::ALL
                    .iter()
                    .copied()
                    .find(|item| item.as_str() == selected_format),
                language,
                notify_application,
                per_conversation,
                zone: values.optional("zone"),
            };
            mutation.run(create_cdr_export_schedule(&body).send(), |_| {
                router::navigate("/exports?tab=scheduled");
            });
        } else {
            let format =
                CdrFileFormat::ALL.iter().copied().find(|item| item.as_str() == selected_format);
            let conditions = Some(conditions::current());
            let body = CdrExportOrder {
                conditions,
                date_cells,
                format,
                language,
                notify_application,
                per_conversation,
            };
            mutation.run(create_cdr_export(&body).send(), move |export| {
                current_export.set(Some(export))
            });
        }
    };
    view! { <Form mutation submit=t("导出", "Export") on_submit>{fields}</Form> }
}

/// Selects the application to notify when the file is ready, from those that have a CDR URL.
fn notify_field(mutation: Mutation) -> Option<AnyView> {
    let applications = names::documents(Kind::Application);
    let eligible: Vec<_> = applications
        .iter()
        .filter(|(_, document)| document["cdr_url"].is_string())
        .map(|(sid, _)| (sid.as_str(), names::of(Kind::Application, sid)))
        .collect();
    let application_options = eligible.iter().map(|(sid, name)| (*sid, name.as_str()));
    let options: Vec<_> =
        std::iter::once(("", t("不通知", "Do not notify"))).chain(application_options).collect();
    let hint = t(
        "导出完成后，向该应用的话单回调地址发送带签名的回调。",
        "Sends a signed callback to the application's CDR URL when the export completes.",
    );
    let field = choice("notifyApplication", t("完成后通知应用", "Notify on completion"), &options);
    (!eligible.is_empty() && session::has_scope("deliveries:resend"))
        .then(|| field.hint(hint).view(Some(mutation)))
}

fn schedule_fields(mutation: Mutation) -> AnyView {
    let hint = t(
        "分 时 日 月 周，例如 0 2 * * * 表示每天 02:00。每次导出上次导出之后开始的通话。",
        "Minute, hour, day, month, weekday: 0 2 * * * is 02:00 daily. Each export covers the calls started since the previous one.",
    );
    view! {
        {text("cron", t("执行周期（cron）", "Schedule (cron)")).value("0 2 * * *").hint(hint).required().view(Some(mutation))}
        {text("zone", t("时区", "Time zone")).placeholder("Asia/Shanghai").hint(t("默认使用账号时区。", "Default: the account's time zone.")).view(Some(mutation))}
    }
    .into_any()
}

/// A running export, and its download link once it is ready.
#[component]
pub fn ExportProgress(export: CdrExport) -> impl IntoView {
    let id = export.id;
    let polled = load(move || get_cdr_export(&id)).poll_while(1, is_in_progress);
    polled.show(move |export| {
        let records = view! { <p class="num"><strong>{export.records}</strong>{t(" 条话单，", if export.records == 1 { " record, " } else { " records, " })}{format_size(export.octets)}</p> };
        let at = export.reached_at.clone().filter(|_| is_in_progress(&export));
        view! {
            <div class="progress">
                {state(&export)}{records}
                {at.map(|at| view! { <p class="soft">{t("已导出至 ", "Exported back to ")}{time::timestamp(&at)}</p> })}
                {is_in_progress(&export).then(|| view! { <progress></progress> })}
                {export.failure.clone()}
                <footer>{action_button(&export, move || polled.reload())}<ButtonLink to="/exports" label=t("所有导出", "All exports")/></footer>
            </div>
        }
        .into_any()
    })
}
