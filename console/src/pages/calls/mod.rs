//! Call records: search, pagination and export.

mod columns;
mod conditions;
mod export;
mod exports;
mod push;
mod scheduled;
mod searches;

pub use exports::page as exports;
use leptos::prelude::*;

use crate::api::operations::{list_applications, list_cdrs};
use crate::api::types::ApplicationResources;
use crate::components::{cursor, empty_state, filters, link, load, page_header, pager, table};
use crate::lang::t;
use crate::pages::try_it::test_call_link;
use crate::{router, time};

pub fn page() -> AnyView {
    let records =
        load(|| conditions::apply(list_cdrs().param("limit", "50").param("cursor", &cursor())));
    let applications = load(|| list_applications().param("limit", "100"));
    let hidden = columns::hidden();
    let actions = view! { {columns::chooser(hidden)}{export::button(applications)} };
    view! {
        {page_header(t("话单", "Call records"), t("通话详单，按时间倒序排列。", "Call detail records (CDRs), newest first."), actions.into_any())}
        {searches::view()}
        // Wait for the applications: re-rendering when they arrive would lose the user's input.
        {move || applications.is_loaded().then(|| filters(conditions::fields(&application_names(applications.get()))))}
        {records.show(move |page| {
            if page.cdrs.is_empty() && page.next_cursor.is_none() {
                return empty_view();
            }
            let scan_note = page.scanned_until.map(|until| view! {
                <p class="soft">
                    {t("本页已检索至 ", "Searched back to ")}{time::timestamp(&until)}
                    {t("，更早的记录请查看下一页。", ". Go to the next page for earlier records.")}
                </p>
            });
            view! {
                {table(&page.cdrs, &columns::visible(hidden), Some(|cdr| format!("/conversations/{}", cdr.conversation_sid)))}
                {scan_note}
                {pager(page.next_cursor)}
            }
            .into_any()
        })}
    }
    .into_any()
}

/// Returns each application's SID and its name, or the SID again if it has none.
fn application_names(applications: Option<ApplicationResources>) -> Vec<(String, String)> {
    let names = applications
        .map(|applications| applications.resources)
        .unwrap_or_default()
        .into_iter()
        .map(|application| {
            let name = application.document.name.filter(|name| !name.is_empty());
            (application.key.clone(), name.unwrap_or(application.key))
        });
    names.collect()
}

fn empty_view() -> AnyView {
    if conditions::any_set() {
        // The search box cannot tell a numeric order number from a phone number.
        let number = router::query_param("to");
        let alternative = (!number.is_empty()).then(|| {
            let to = format!("/calls?userData={}", router::encode_component(&number));
            link(&to, "search", t("改为按用户数据查找", "Search user data instead"))
        });
        return empty_state(
            t("没有符合条件的话单", "No matching call records"),
            t("请调整或清除筛选条件。", "Change or clear the filters."),
            alternative.into_any(),
        );
    }
    empty_state(
        t("还没有话单", "No call records yet"),
        t("每次通话结束后会生成一条话单。", "A record is created when a call ends."),
        test_call_link(t("发起测试呼叫", "Make a test call")),
    )
}
