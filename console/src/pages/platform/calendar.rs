//! The national calendar: each year's holidays and make-up workdays, typed in or imported.

use leptos::prelude::*;

use super::calendar_switch::summary;
use crate::api::Failure;
use crate::api::operations::{
    delete_calendar_year, get_national_calendar, import_national_calendar, put_calendar_year,
};
use crate::api::types::{
    CalendarDayKind, CalendarImport, CalendarPeriod, CalendarYear, NationalCalendar,
    NewCalendarYear,
};
use crate::components::{
    Callout, Confirm, Dialog, Form, FormValues, Load, Mutation, PageHeader, Tone, Unsaved, badge,
    column, icon, load, table, toast,
};
use crate::lang::t;
use crate::pages::import::{Import, ImportPreview, ListField};
use crate::time;

#[component]
pub fn CalendarPage() -> impl IntoView {
    let calendar = load(get_national_calendar);
    let (is_importing, editing) = (RwSignal::new(false), RwSignal::new(None));
    let import_title = t("导入节假日", "Import holidays");
    let subtitle = t(
        "开启“遵循法定节假日”的工作时间和外呼任务按此执行，保存后立即生效。",
        "For schedules and campaigns that follow the national calendar. Changes apply at once.",
    );
    let years = calendar.show(move |loaded| {
        let NationalCalendar { mut years, coverage, version, .. } = loaded;
        let this_year =
            time::format_datetime(time::now()).get(..4).and_then(|year| year.parse().ok());
        let this_year = this_year.unwrap_or(coverage.missing_year);
        for year in [this_year, this_year + 1] {
            if years.iter().all(|known| known.year != year) {
                years.push(CalendarYear { year, ..CalendarYear::default() });
            }
        }
        // This year and the coming ones, then the past.
        years.sort_by_key(|known| (known.year < this_year, known.year.abs_diff(this_year)));
        let (tone, advice) = if coverage.state == "current" {
            (Tone::Good, t("。", "."))
        } else {
            (
                Tone::Warn,
                t(
                    "。请按国务院办公厅的放假通知填写全年安排，或从文件导入。",
                    ". Enter or import the whole year from the State Council's notice.",
                ),
            )
        };
        let status = summary(&coverage) + advice;
        let years = years
            .into_iter()
            .map(|year| view! { <Year year version calendar editing/> })
            .collect_view();
        view! { <Callout tone>{status}</Callout>{years} }.into_any()
    });
    view! {
        <PageHeader title=t("法定节假日", "National calendar") subtitle>
            <button type="button" disabled=move || editing.read().is_some() on:click=move |_| is_importing.set(true)>{icon("upload")}{import_title}</button>
        </PageHeader>
        {years}
        <Dialog open=is_importing title=import_title wide=true><ImportForm calendar open=is_importing/></Dialog>
    }
}

fn year_title(year: i64) -> String {
    format!("{year}{}", t(" 年", ""))
}

/// One year is edited at a time, because saving redraws them all.
#[component]
fn Year(
    year: CalendarYear,
    version: i64,
    calendar: Load<NationalCalendar>,
    editing: RwSignal<Option<i64>>,
) -> impl IntoView {
    let CalendarYear { year, periods, stored, configured } = year;
    let source = configured.then(|| {
        badge(
            Tone::Neutral,
            if stored {
                t("已覆盖配置文件中的日期", "Overrides the settings file")
            } else {
                t("来自配置文件", "From the settings file")
            },
        )
    });
    let message = if configured {
        t(
            "该年将恢复使用配置文件中的日期。",
            "The year goes back to the dates in the settings file.",
        )
    } else {
        t(
            "该年的节假日将按平日处理。如果没有其他年份，遵循法定节假日的外呼任务将暂停呼叫。",
            "The year's holidays will count as ordinary days. If no other year is set, campaigns that follow the calendar stop calling.",
        )
    };
    let delete = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(delete_calendar_year(&year.to_string()).send(), move |()| {
            open.set(false);
            calendar.reload();
        });
    };
    let edit_label =
        if periods.is_empty() { t("填写日期", "Enter dates") } else { t("编辑", "Edit") };
    let actions = move || {
        editing.read().is_none().then(|| view! {
        <button type="button" on:click=move |_| editing.set(Some(year))>{icon("edit")}{edit_label}</button>
        {stored.then(|| view! { <Confirm label=t("删除全年", "Delete year") message on_confirm=delete/> })}
    })
    };
    let content = move || {
        if editing.get() == Some(year) {
            view! { <YearForm year periods=periods.clone() version calendar editing/> }.into_any()
        } else if periods.is_empty() {
            view! { <p class="panel soft">{t("尚未设置。", "No dates yet.")}</p> }.into_any()
        } else {
            period_table(&periods)
        }
    };
    view! {
        <section class="part calendar-year" aria-label=year_title(year)>
            <header><h2>{year_title(year)}</h2>{source}<div class="stack">{actions}</div></header>
            {content}
        </section>
    }
}

fn period_table(periods: &[CalendarPeriod]) -> AnyView {
    fn last_day(period: &CalendarPeriod) -> &str {
        period.to.as_ref().unwrap_or(&period.from)
    }
    let columns = vec![
        column(t("名称", "Name"), "", |period: &CalendarPeriod| {
            period
                .name
                .as_deref()
                .filter(|name| !name.is_empty())
                .unwrap_or("—")
                .to_owned()
                .into_any()
        }),
        column(t("类型", "Type"), "", |period| match period.kind {
            CalendarDayKind::Holiday => badge(Tone::Neutral, t("放假", "Holiday")),
            CalendarDayKind::Workday => badge(Tone::Busy, t("调休上班", "Make-up workday")),
        }),
        column(t("开始日期", "First day"), "num", |period| with_weekday(&period.from)),
        column(t("结束日期", "Last day"), "num", |period| with_weekday(last_day(period))),
        column(t("天数", "Days"), "num", |period| {
            (epoch_day(last_day(period)) - epoch_day(&period.from) + 1).into_any()
        }),
    ];
    table(periods, &columns, None)
}

fn epoch_day(date: &str) -> i64 {
    (time::parse_ms(date) / 86_400_000.0) as i64
}

/// The official notice gives weekdays, which make a mistyped date easy to see.
fn with_weekday(date: &str) -> AnyView {
    let mut from_epoch =
        t("周四 周五 周六 周日 周一 周二 周三", "Thu Fri Sat Sun Mon Tue Wed").split(' ');
    let weekday = from_epoch.nth(epoch_day(date).rem_euclid(7) as usize);
    view! { {date.to_owned()}" "<span class="soft">{weekday}</span> }.into_any()
}

#[component]
fn YearForm(
    year: i64,
    mut periods: Vec<CalendarPeriod>,
    version: i64,
    calendar: Load<NationalCalendar>,
    editing: RwSignal<Option<i64>>,
) -> impl IntoView {
    let blank = |name: &str, kind| CalendarPeriod {
        name: Some(name.to_owned()),
        kind,
        ..CalendarPeriod::default()
    };
    if periods.is_empty() {
        let names = t(
            "元旦,春节,清明节,劳动节,端午节,中秋节,国庆节",
            "New Year's Day,Spring Festival,Qingming Festival,Labour Day,Dragon Boat Festival,Mid-Autumn Festival,National Day",
        );
        periods.extend(names.split(',').map(|name| blank(name, CalendarDayKind::Holiday)));
    }
    let (mutation, changed) = (Mutation::new(), RwSignal::new(false));
    let (next_id, sent_ids) =
        (StoredValue::new(periods.len()), StoredValue::new(Vec::<usize>::new()));
    let rows = RwSignal::new(periods.into_iter().enumerate().collect::<Vec<_>>());
    let add = move |kind| {
        rows.write().push((next_id.get_value(), blank("", kind)));
        next_id.update_value(|id| *id += 1);
    };
    // The API's error, with the ID of the row that it is about.
    let row_error = Memo::new(move |_| {
        let failure = mutation.failure()?;
        let field = failure.problem.field.as_ref()?;
        let index: usize = field.split(['[', ']']).nth(1)?.parse().ok()?;
        Some((*sent_ids.read_value().get(index)?, failure.field_message(field)?))
    });
    let save = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        let values = FormValues::from_event(&event);
        let filled = rows.get_untracked().into_iter().filter_map(|(id, _)| {
            let value = |name: &str| values.optional(&format!("{name}-{id}"));
            let kind = if value("kind").is_some() {
                CalendarDayKind::Workday
            } else {
                CalendarDayKind::Holiday
            };
            Some((
                id,
                CalendarPeriod { name: value("name"), kind, from: value("from")?, to: value("to") },
            ))
        });
        let (ids, periods) = filled.unzip();
        sent_ids.set_value(ids);
        let request = put_calendar_year(&year.to_string(), &NewCalendarYear { periods })
            .header("If-Match", &version.to_string());
        mutation.run(request.send(), move |saved| {
            changed.set(false);
            editing.set(None);
            calendar.set(saved);
            toast(t("已保存", "Saved"));
        });
    };
    let row = move |(id, period): (usize, CalendarPeriod)| {
        let error = Signal::derive(move || Some(row_error.get().filter(|(row, _)| *row == id)?.1));
        view! {
            <PeriodRow id period error>
                <button type="button" class="ghost" aria-label=t("移除此行", "Remove this row") on:click=move |_| {
                    changed.set(true);
                    rows.write().retain(|(row, _)| *row != id);
                }>{icon("trash")}</button>
            </PeriodRow>
        }
    };
    let form_error = move || {
        let message = failure_message(&mutation.failure().filter(|_| row_error.read().is_none())?);
        Some(view! { <Callout tone=Tone::Bad>{message}</Callout> })
    };
    view! {
        <Unsaved changed>
            <form class="panel periods" on:submit=save>
                <p class="soft">{t("只有一天时，结束日期可以留空。未填日期的行不会保存。", "Leave the last day empty for a single day. Rows without dates are not saved.")}</p>
                <For each=move || rows.get() key=|(id, _)| *id children=row/>
                {form_error}
                <footer>
                    <button type="button" on:click=move |_| add(CalendarDayKind::Holiday)>{icon("plus")}{t("添加假期", "Add holiday")}</button>
                    <button type="button" on:click=move |_| add(CalendarDayKind::Workday)>{icon("plus")}{t("添加调休上班日", "Add make-up workday")}</button>
                    <span></span>
                    <button type="button" on:click=move |_| { editing.set(None); calendar.reload(); }>{t("取消", "Cancel")}</button>
                    <button type="submit" class="main" disabled=move || mutation.is_busy()>{t("保存", "Save")}</button>
                </footer>
            </form>
        </Unsaved>
    }
}

fn failure_message(failure: &Failure) -> String {
    match failure.problem.field.as_deref() {
        Some("If-Match") => t(
            "其他人刚刚修改了法定节假日。请取消编辑，查看最新内容后再修改。",
            "The calendar was changed while you were editing. Cancel to see the changes, then edit it again.",
        ).to_owned(),
        field => field.and_then(|field| failure.field_message(field)).unwrap_or_else(|| failure.message()),
    }
}

#[component]
fn PeriodRow(
    id: usize,
    period: CalendarPeriod,
    error: Signal<Option<String>>,
    children: Children,
) -> impl IntoView {
    let last_day = period.to.filter(|to| *to != period.from);
    let has_end = RwSignal::new(last_day.is_some());
    let is_workday = period.kind == CalendarDayKind::Workday;
    view! {
        <div class="period" role="group">
            <label><span>{t("名称", "Name")}</span><input type="text" name=format!("name-{id}") maxlength="32" value=period.name/></label>
            <label>
                <span>{t("类型", "Type")}</span>
                <select name=format!("kind-{id}")>
                    <option value="">{t("放假", "Holiday")}</option>
                    <option value="workday" selected=is_workday>{t("调休上班", "Make-up workday")}</option>
                </select>
            </label>
            <label><span>{t("开始日期", "First day")}</span><input type="date" name=format!("from-{id}") max="2099-12-31" required=move || has_end.get() value=period.from/></label>
            <label>
                <span>{t("结束日期", "Last day")}</span>
                <input type="date" name=format!("to-{id}") max="2099-12-31" value=last_day on:input=move |event| has_end.set(!event_target_value(&event).is_empty())/>
            </label>
            {children()}
            {move || error.get().map(|error| view! { <small class="wrong" role="alert">{error}</small> })}
        </div>
    }
}

#[component]
fn ImportForm(calendar: Load<NationalCalendar>, open: RwSignal<bool>) -> impl IntoView {
    let (mutation, import) = (Mutation::new(), Import::new());
    let columns = t("名称,类型,开始日期,结束日期", "Name,Type,First day,Last day")
        .split(',')
        .map(str::to_owned)
        .collect::<Vec<_>>();
    let on_submit = move |_: FormValues| {
        let Some(request) = import.attach(import_national_calendar()) else { return };
        mutation.run(request.send(), move |imported| {
            open.set(false);
            calendar.reload();
            super::toast_imported(imported.rejected);
        });
    };
    view! {
        <Form mutation submit=t("导入", "Import") on_submit>
            <p class="soft">{t("每行一个假期或调休上班日，类型填“放假”或“调休上班”。文件涉及的年份将整年替换。", "One row per holiday or make-up workday, with the type Holiday or Workday. Each year in the file is replaced in full.")}</p>
            <ListField import mutation label=t("节假日表", "Holiday list") template_name=t("节假日模板.csv", "holidays-template.csv") columns/>
            {import.show_preview(|| import_national_calendar().param("preview", "true"), preview)}
        </Form>
    }
}

fn preview(file: CalendarImport) -> AnyView {
    let periods = file.years.iter().map(|year| year.periods.len() as u64).sum();
    let counts = vec![
        (t("假期和调休", "Holidays and workdays"), periods),
        (t("重复", "Duplicates"), file.duplicates),
    ];
    let years = file.years.iter().map(|year| {
        let replaces = (year.stored || year.configured).then(|| badge(Tone::Warn, t("将替换该年的现有日期", "Replaces the year's current dates")));
        view! { <h3 class="stack">{year_title(year.year)}{replaces}</h3>{period_table(&year.periods)} }
    }).collect_view();
    view! { <ImportPreview counts rejected=file.rejected reasons=file.reasons warnings=file.warnings>{years}</ImportPreview> }.into_any()
}
