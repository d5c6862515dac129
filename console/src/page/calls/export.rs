//! Call records as a file: everything that the present conditions pick, written in the background, once
//! or again and again.

use leptos::prelude::*;

use super::conditions;
use super::exports::{is_under_way, size, state, way_on};
use crate::address;
use crate::api::operations::{create_cdr_export, create_cdr_export_schedule, get_cdr_export};
use crate::api::types::{
    ApplicationResources, CdrConditions, CdrExport, CdrExportFormat, CdrExportLanguage,
    CdrExportOrder, CdrExportScheduleOrder, CdrFileFormat,
};
use crate::lang::{is_english, t};
use crate::part::{Load, Values, Work, check, choice, dialog, form, icon, link, load, text};
use crate::time;

/// The button, with the dialog that shows how far the export is.
pub fn button(applications: Load<ApplicationResources>) -> AnyView {
    let open = RwSignal::new(false);
    let exporting = RwSignal::new(None::<CdrExport>);
    let content = move || {
        (move || exporting.get().map_or_else(|| order(exporting, applications), progress))
            .into_any()
    };
    let begin = move |_| {
        exporting.set(None);
        open.set(true);
    };
    view! {
        <button type="button" on:click=begin>{icon("export")}{t("导出", "Export")}</button>
        {dialog(open, t("导出话单", "Export call records"), content)}
    }
    .into_any()
}

fn order(
    exporting: RwSignal<Option<CdrExport>>,
    applications: Load<ApplicationResources>,
) -> AnyView {
    let work = Work::new();
    let comes_again = RwSignal::new(false);
    let files = [("xlsx", "Excel (XLSX)"), ("csv", "CSV"), ("jsonl", "JSON Lines")];
    let push = ("push", t("推送到应用的话单回调地址", "Push to each application's CDR URL"));
    let times = [("", t("立即导出", "One-time")), ("again", t("定期导出", "Recurring"))];
    let choose = move |event| comes_again.set(event_target_value(&event) == "again");
    // Kept where the field is drawn anew with one format more or less.
    let chosen = RwSignal::new("xlsx".to_owned());
    let keep = move |event| chosen.set(event_target_value(&event));
    let has_columns = Memo::new(move |_| is_table(&chosen.read()));
    let raw = move || {
        let hint = t(
            "适合程序读取：列名和取值与 API 一致。",
            "For programs: headers and values match the API.",
        );
        check("raw", t("使用 API 字段名", "Use API field names")).hint(hint).view(Some(work))
    };
    let fields = view! {
        <p class="soft">{t("导出符合当前筛选条件的全部话单，不限条数。", "Exports all call records that match the current filters, with no row limit.")}</p>
        <div on:change=choose>{choice("when", t("导出方式", "Frequency"), &times).required().view(Some(work))}</div>
        <div on:change=keep>{move || {
            let formats: Vec<_> = files.into_iter().chain(comes_again.get().then_some(push)).collect();
            let format = choice("format", t("格式", "Format"), &formats).required();
            format.value(&chosen.get_untracked()).view(Some(work))
        }}</div>
        {move || has_columns.get().then(raw)}
        {move || comes_again.get().then(|| rhythm(work))}
        {move || listener(applications, work)}
    };
    form(work, fields.into_any(), t("导出", "Export"), move |values: Values| {
        let chosen = values.text("format");
        let date_cells = (chosen == "xlsx").then_some(true);
        let language = if is_english() { CdrExportLanguage::En } else { CdrExportLanguage::Zh };
        let language = (is_table(&chosen) && !values.ticked("raw")).then_some(language);
        let notify_application = values.some("notifyApplication");
        if values.text("when") == "again" {
            // The time is the schedule's: each export has what began since the one before.
            let conditions = CdrConditions { since: None, until: None, ..conditions::present() };
            let order = CdrExportScheduleOrder {
                conditions: Some(conditions),
                cron: values.some("cron"),
                date_cells,
                format: CdrExportFormat::ALL.iter().copied().find(|one| one.as_str() == chosen),
                language,
                notify_application,
                zone: values.some("zone"),
            };
            work.run(create_cdr_export_schedule(&order).send(), |_| {
                address::go("/exports?tab=scheduled");
            });
        } else {
            let format = CdrFileFormat::ALL.iter().copied().find(|one| one.as_str() == chosen);
            let conditions = Some(conditions::present());
            let order =
                CdrExportOrder { conditions, date_cells, format, language, notify_application };
            work.run(create_cdr_export(&order).send(), move |export| exporting.set(Some(export)));
        }
    })
}

fn is_table(format: &str) -> bool {
    matches!(format, "xlsx" | "csv")
}

/// Which application's system is told when the file is ready: one that has an address for it.
fn listener(applications: Load<ApplicationResources>, work: Work) -> Option<AnyView> {
    let found = applications.get().map(|found| found.resources).unwrap_or_default();
    let able: Vec<_> = found.into_iter().filter(|one| one.document.cdr_url.is_some()).collect();
    let named = able.iter().map(|one| {
        let name = one.document.name.as_deref().filter(|name| !name.is_empty());
        (one.key.as_str(), name.unwrap_or(&one.key))
    });
    let options: Vec<_> =
        std::iter::once(("", t("不通知", "Do not notify"))).chain(named).collect();
    let hint = t(
        "导出完成后，向该应用的话单回调地址发送带签名的回调。",
        "Sends a signed callback to the application's CDR URL when the export completes.",
    );
    let field = choice("notifyApplication", t("完成后通知应用", "Notify on completion"), &options);
    (!able.is_empty()).then(|| field.hint(hint).view(Some(work)))
}

/// When it comes again.
fn rhythm(work: Work) -> AnyView {
    let five = t(
        "分 时 日 月 周，例如 0 2 * * * 表示每天 02:00。每次导出上次导出之后开始的通话。",
        "Minute, hour, day, month, weekday: 0 2 * * * is 02:00 daily. Each export covers the calls started since the previous one.",
    );
    view! {
        {text("cron", t("执行周期（cron）", "Schedule (cron)")).value("0 2 * * *").hint(five).required().view(Some(work))}
        {text("zone", t("时区", "Time zone")).example("Asia/Shanghai").hint(t("默认使用账号时区。", "Default: the account's time zone.")).view(Some(work))}
    }
    .into_any()
}

fn progress(export: CdrExport) -> AnyView {
    let wanted = export.id;
    let now = load(move || get_cdr_export(&wanted)).every_while(1, is_under_way);
    now.show(move |export| {
        let records = view! { <p class="num"><strong>{export.records}</strong>{t(" 条话单，", " records, ")}{size(export.octets)}</p> };
        let at = export.reached_at.clone().filter(|_| is_under_way(&export));
        view! {
            <div class="progress">
                {state(&export)}{records}
                {at.map(|at| view! { <p class="soft">{t("已导出至 ", "Exported back to ")}{time::when(&at)}</p> })}
                {is_under_way(&export).then(|| view! { <progress></progress> })}
                {export.failure.clone()}
                <footer>{way_on(&export, move || now.again())}{link("/exports", "", t("所有导出", "All exports"))}</footer>
            </div>
        }
        .into_any()
    })
}
