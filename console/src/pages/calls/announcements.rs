//! Carrier announcements on the pages of calls, batches and campaigns.

use leptos::prelude::*;

use crate::api::types::AnnouncementCount;
use crate::components::{Field, choice, description_list};
use crate::lang::t;
use crate::{labels, router};

pub fn title() -> &'static str {
    t("运营商提示", "Carrier announcement")
}

pub fn filter() -> Field {
    let mut options = vec![("", t("全部", "All"))];
    options.extend(labels::ANNOUNCEMENTS.iter().map(|(name, zh, en)| (*name, t(zh, en))));
    choice("announcement", title(), &options)
}

/// The line under a result.
pub fn note(class: Option<&str>) -> Option<AnyView> {
    let text = format!("{}{}", t("运营商提示：", "Carrier: "), labels::announcement(class?));
    Some(view! { <span class="soft">{text}</span> }.into_any())
}

/// A result, with the class under it if there is one.
pub fn with_note(result: AnyView, class: Option<&str>) -> AnyView {
    match note(class) {
        Some(note) => view! { <span class="stack">{result}{note}</span> }.into_any(),
        None => result,
    }
}

/// The counts by class. Each links to `list`, a URL with a query, filtered by its class.
pub fn counts(counts: Option<Vec<AnnouncementCount>>, list: &str) -> Option<AnyView> {
    let entries = counts.filter(|counts| !counts.is_empty())?.into_iter().map(|entry| {
        let class = entry.announcement.as_str();
        let href = router::href(&format!("{list}&announcement={class}"));
        (
            labels::announcement(class),
            view! { <a class="num" href=href>{entry.count}</a> }.into_any(),
        )
    });
    let entries = description_list(entries.collect());
    let heading = t("运营商提示（号码数）", "Numbers by carrier announcement");
    Some(view! { <section class="part"><header><h2>{heading}</h2></header><div class="panel">{entries}</div></section> }.into_any())
}
