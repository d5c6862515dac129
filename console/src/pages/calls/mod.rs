//! Call records: search, pagination and export.

pub mod announcements;
mod columns;
mod conditions;
mod export;
mod exports;
mod push;
mod scheduled;
mod searches;

pub use columns::customer;
pub use conditions::describe as describe_conditions;
pub use conditions::number_field;
pub use export::ExportProgress;
pub use exports::ExportsPage;
use leptos::prelude::*;

use self::columns::ColumnChooser;
use self::export::ExportButton;
use self::searches::SavedSearches;
use crate::api::operations::list_cdrs;
use crate::components::{ButtonLink, EmptyState, Filters, PageHeader, cursor, load, pager, table};
use crate::lang::t;
use crate::pages::conversation::{Playback, PlayerDialog};
use crate::pages::try_it::test_call_link;
use crate::router::{encode_component, query_param};
use crate::time;

#[component]
pub fn CallsPage() -> impl IntoView {
    let records = load(|| {
        let request = list_cdrs().param("limit", "50").param("summary", "true");
        conditions::apply(request.param("cursor", &cursor()))
    });
    let (hidden, playback) = (columns::hidden(), Playback::new());
    let step = Memo::new(|_| {
        let step = Some(query_param("step")).filter(|step| !step.is_empty())?;
        let name = conditions::step_name(&query_param("flow"), &step);
        Some((step, name))
    });
    let filters = move || {
        let more = conditions::more_fields(step.get());
        view! { <Filters fields=untrack(conditions::common_fields) more/> }
    };
    let list = records.show(move |page| {
        if page.cdrs.is_empty() && page.next_cursor.is_none() {
            return empty_view();
        }
        let scan_note = page.scanned_until.map(|until| {
            view! {
                <p class="soft">
                    {t("本页已检索至 ", "Searched back to ")}{time::timestamp(&until)}
                    {t("，更早的记录请查看下一页。", ". Go to the next page for earlier records.")}
                </p>
            }
        });
        let columns = columns::visible(hidden, &page.cdrs, playback);
        let rows = table(
            &page.cdrs,
            &columns,
            Some(|cdr| format!("/conversations/{}", cdr.conversation_sid)),
        );
        view! { <div class="call-list">{rows}</div>{scan_note}{pager(page.next_cursor)} }.into_any()
    });
    view! {
        <PageHeader title=t("话单", "Call records") subtitle=t("每通电话一行，按时间倒序排列。", "One row per call, newest first.")>
            <ColumnChooser hidden/>
            <ExportButton/>
        </PageHeader>
        {filters}
        <SavedSearches/>
        {list}
        <PlayerDialog playback/>
    }
}

fn empty_view() -> AnyView {
    if !conditions::any_set() {
        return view! {
            <EmptyState title=t("还没有话单", "No call records yet") advice=t("每次通话结束后会生成一条话单。", "A record is created when a call ends.")>
                {test_call_link(t("发起测试呼叫", "Make a test call"))}
            </EmptyState>
        }
        .into_any();
    }
    // The search box cannot tell a numeric order number from a phone number.
    let number = query_param("number");
    let alternative = (!number.is_empty()).then(|| {
        let to = format!("/calls?userData={}", encode_component(&number));
        view! { <ButtonLink to icon="search" label=t("改为按用户数据查找", "Search user data instead")/> }
    });
    view! {
        <EmptyState title=t("没有符合条件的话单", "No matching call records") advice=t("请调整或清除筛选条件。", "Change or clear the filters.")>
            {alternative}
        </EmptyState>
    }
    .into_any()
}
