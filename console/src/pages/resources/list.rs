//! The list of one kind of resource.

use leptos::prelude::*;
use serde_json::Value;

use super::kinds::{ResourceKind, find_kind};
use super::{Resource, Resources, extra};
use crate::components::{
    ButtonLink, Column, EmptyState, Listing, PageHeader, Tone, badge, column, column_with, cursor,
    id_chip, load,
};
use crate::forms::{self, SchemaForm, field_label};
use crate::lang::t;
use crate::pages::errors::NotFound;
use crate::pages::media::review::{self, Reviews};
use crate::router::encode_component;
use crate::time;

/// A resource with its collection.
type Row = (&'static str, Resource);

#[component]
pub fn ResourcesPage(collection: String) -> impl IntoView {
    let Some(kind) = find_kind(&collection) else { return view! { <NotFound/> }.into_any() };
    let data = load(move || {
        kind.collection_request::<Resources>("GET").param("limit", "50").param("cursor", &cursor())
    });
    let reviews = review::kind_of(kind.path).map(|kind| Reviews::load(kind, ""));
    let new_link = move || {
        let to = format!("/{}/~new", kind.path);
        kind.can_create()
            .then(|| view! { <ButtonLink to icon="plus" label=t("新建", "New") primary=true/> })
    };
    let guide_link = move || {
        let is_guided = matches!(kind.path, "queues" | "flows" | "schedules") && kind.can_create();
        is_guided.then(|| view! { <ButtonLink to="/hotline" icon="guide" label=t("按向导设置", "Follow the guide")/> })
    };
    let advice = match (kind.can_create(), kind.is_operator_assigned()) {
        (true, _) => t("点击“新建”添加第一项。", "Select New to add the first one."),
        (false, true) => t(
            "号码由平台运营方分配。如需号码，请联系运营方。",
            "The platform operator assigns numbers. Contact your operator to get one.",
        ),
        (false, false) => "",
    };
    let rows = move |page: Resources| {
        let rows = page.resources.into_iter().map(|item| (kind.path, item));
        (rows.collect::<Vec<Row>>(), page.next_cursor)
    };
    let open: fn(&Row) -> String =
        |(path, item)| format!("/{path}/{}", encode_component(&item.key));
    let list = forms::with_description(move |description| {
        let form = SchemaForm::read_only(description, Value::Null);
        view! {
            <Listing data rows columns=move || columns(kind, form, reviews) open>
                <EmptyState title=t("暂无数据", "No items yet") advice><div class="stack">{new_link()}{guide_link()}</div></EmptyState>
            </Listing>
        }
        .into_any()
    });
    view! { <PageHeader title=kind.plural subtitle=kind.description>{new_link()}</PageHeader>{list} }.into_any()
}

fn columns(kind: ResourceKind, form: SchemaForm, reviews: Option<Reviews>) -> Vec<Column<Row>> {
    let fields = kind.list_fields.iter().filter(|field| **field != "trunks" || kind.shows_trunks());
    let columns = fields.enumerate().map(|(index, field)| {
        column_with(field_label(kind.schema, field), "brief", move |(_, item): &Row| {
            let value = item.document[*field].clone();
            match *field {
                "title" | "name" if index == 0 => item.title().into_any(),
                "email" => item.key_label().into_any(),
                "sid" => id_chip(&item.key),
                "steps" => value.as_object().map_or(0, |steps| steps.len()).into_any(),
                _ => (move || match form.field_text(kind.schema, field, &value) {
                    text if text.is_empty() => "—".to_owned(),
                    text => text,
                })
                .into_any(),
            }
        })
    });
    let mut columns: Vec<_> = columns.collect();
    columns.extend(reviews.and_then(|reviews| reviews.column(|(_, item): &Row| (&item.key, None))));
    columns.push(column(t("更新时间", "Updated"), "num", |(_, item)| {
        view! { <span class="stack">{time::timestamp(&item.updated_at)}{file_badge(item)}</span> }.into_any()
    }));
    if kind.is_account() {
        columns.push(column("", "", |(_, item)| extra::switch_button(item)));
    }
    columns
}

fn file_badge(item: &Resource) -> Option<AnyView> {
    item.file_set().map(|_| badge(Tone::Neutral, t("由配置文件管理", "Managed by a file")))
}
