//! Shows review statuses on the pages of files and resources.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::decision;
use crate::api::Failure;
use crate::api::operations::list_content_reviews;
use crate::api::types::{ReviewItem, ReviewKind, ReviewStatus};
use crate::components::{Callout, Column, Tone, column_with};
use crate::lang::t;
use crate::shell::Features;

/// The account's review items of one kind. There are none unless it is under review.
#[derive(Clone, Copy)]
pub struct Reviews {
    is_required: Memo<bool>,
    items: RwSignal<Vec<ReviewItem>>,
    reloads: RwSignal<u32>,
}

impl Reviews {
    /// Loads the items with this name, or all for `""`.
    pub fn load(kind: ReviewKind, name: &str) -> Self {
        let (is_required, name) = (Features::current().has_review, name.to_owned());
        let (items, reloads) = (RwSignal::new(Vec::new()), RwSignal::new(0));
        Effect::new(move |_| {
            let (name, generation) = (name.clone(), reloads.get());
            if is_required.get() {
                spawn_local(async move {
                    // After a failure, no status is better than an outdated one.
                    let fetched = fetch(kind, &name).await.unwrap_or_default();
                    if reloads.try_get_untracked() == Some(generation) {
                        items.set(fetched);
                    }
                });
            }
        });
        Self { is_required, items, reloads }
    }

    pub fn reload(self) {
        self.reloads.update(|count| *count += 1);
    }

    /// The status of an application's file, or the worst status of a resource's texts.
    pub fn status(self, name: &str, application: Option<&str>) -> AnyView {
        let (name, application) = (name.to_owned(), application.map(str::to_owned));
        (move || {
            let items = self.items.read();
            let own = items.iter().filter(|item| item.name == name && item.appid == application);
            let worst = own.max_by_key(|item| match item.status {
                ReviewStatus::Approved => 0,
                ReviewStatus::Pending => 1,
                ReviewStatus::Rejected => 2,
            });
            worst.map(decision)
        })
        .into_any()
    }

    /// A column of statuses, if the account is under review. Tracked.
    pub fn column<R>(self, identify: fn(&R) -> (&str, Option<&str>)) -> Option<Column<R>> {
        self.is_required.get().then(|| {
            column_with(t("审核状态", "Review"), "brief", move |row| {
                let (name, application) = identify(row);
                self.status(name, application)
            })
        })
    }
}

async fn fetch(kind: ReviewKind, name: &str) -> Result<Vec<ReviewItem>, Failure> {
    let (mut items, mut cursor) = (Vec::new(), Some(String::new()));
    while let Some(next) = cursor {
        let request = list_content_reviews().param("kind", kind.as_str()).param("name", name);
        let page = request.param("limit", "500").param("cursor", &next).send().await?;
        items.extend(page.items);
        cursor = page.next_cursor;
    }
    Ok(items)
}

/// Lists the texts of one resource that cannot be played yet.
#[component]
pub fn ReviewNotice(kind: ReviewKind, name: String) -> impl IntoView {
    let reviews = Reviews::load(kind, &name);
    move || {
        let mut items = Some(reviews.items.get()).filter(|items| !items.is_empty())?;
        items.retain(|item| item.status != ReviewStatus::Approved);
        let consequence = (kind == ReviewKind::Template && items.is_empty()).then(|| {
            t(
                "修改或删除模板会暂停使用它的批量通知和外呼任务。",
                " Changing or deleting it pauses the batches and campaigns that use it.",
            )
        });
        let (tone, text) = if items.is_empty() {
            (
                Tone::Good,
                t(
                    "文本已通过审核，修改后需重新审核。",
                    "The text is approved. A change needs a new review.",
                ),
            )
        } else {
            (
                Tone::Warn,
                t(
                    "以下文本通过审核后才能播放：",
                    "These texts cannot be played until they are approved:",
                ),
            )
        };
        let lines =
            items.iter().map(|item| view! { <li><q>{item.text.clone()}</q>{decision(item)}</li> });
        let lines = lines.collect_view();
        Some(view! { <Callout tone>{text}{consequence}<ul class="lines">{lines}</ul></Callout> })
    }
}
