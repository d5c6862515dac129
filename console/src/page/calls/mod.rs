//! Call records: searched by the address, page by page, and taken home as a file.

mod columns;
mod conditions;
mod export;
mod exports;
mod push;
mod scheduled;
mod searches;

use leptos::prelude::*;

use crate::api::operations::{list_applications, list_cdrs};
use crate::api::types::ApplicationResources;
use crate::lang::t;
use crate::page::try_it::way;
use crate::part::{cursor, empty, filters, head, link, load, pager, table};
use crate::{address, time};

pub use exports::page as exports;

pub fn page() -> AnyView {
    let found =
        load(|| conditions::picking(list_cdrs().with("limit", "50").with("cursor", &cursor())));
    let applications = load(|| list_applications().with("limit", "100"));
    let hidden = columns::hidden();
    let actions = view! { {columns::chooser(hidden)}{export::button(applications)} };
    view! {
        {head(t("话单", "Call records"), t("通话详单，按时间倒序排列。", "Call detail records (CDRs), newest first."), actions.into_any())}
        {searches::view()}
        // Drawn once the applications are known: drawn anew by them, it would lose what is typed.
        {move || applications.is_answered().then(|| filters(conditions::fields(&named(applications.get()))))}
        {found.show(move |page| {
            if page.cdrs.is_empty() && page.next_cursor.is_none() {
                return none();
            }
            let scanned = page.scanned_until.map(|until| view! {
                <p class="soft">
                    {t("本页已检索至 ", "Searched back to ")}{time::when(&until)}
                    {t("，更早的记录请查看下一页。", ". Go to the next page for earlier records.")}
                </p>
            });
            view! {
                {table(&page.cdrs, &columns::shown(hidden), Some(|cdr| format!("/conversations/{}", cdr.conversation_sid)))}
                {scanned}
                {pager(page.next_cursor)}
            }
            .into_any()
        })}
    }
    .into_any()
}

/// Applications by their names, as far as they have some.
fn named(found: Option<ApplicationResources>) -> Vec<(String, String)> {
    let named = found.map(|found| found.resources).unwrap_or_default().into_iter().map(|one| {
        let name = one.document.name.filter(|name| !name.is_empty());
        (one.key.clone(), name.unwrap_or(one.key))
    });
    named.collect()
}

fn none() -> AnyView {
    if conditions::are_there() {
        // The search box cannot tell a numeric order number from a phone number.
        let number = address::asked("to");
        let instead = (!number.is_empty()).then(|| {
            let to = format!("/calls?userData={}", address::part(&number));
            link(&to, "search", t("改为按用户数据查找", "Search user data instead"))
        });
        return empty(
            t("没有符合条件的话单", "No matching call records"),
            t("请调整或清除筛选条件。", "Change or clear the filters."),
            instead.into_any(),
        );
    }
    empty(
        t("还没有话单", "No call records yet"),
        t("每次通话结束后会生成一条话单。", "A record is created when a call ends."),
        way(t("发起测试呼叫", "Make a test call")),
    )
}
