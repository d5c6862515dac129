//! Tariffs. One can have thousands of rates, so they have their own list, table and import.

mod import;
mod rates;

use leptos::prelude::*;
pub(super) use rates::RatesTab;
use serde_json::Value;

use super::kinds::find_kind;
use crate::api::operations::list_tariff_summaries;
use crate::api::types::{TariffSummaries, TariffSummary};
use crate::components::{
    ButtonLink, Column, EmptyState, Listing, PageHeader, column, load, page_of,
};
use crate::lang::t;
use crate::router::encode_component;

const MAX_FORM_RATES: usize = 20;

/// Whether a document has too many rates to show each as a group of fields.
pub(super) fn is_too_long_for_form(document: &Value) -> bool {
    document["rates"].as_array().is_some_and(|rates| rates.len() > MAX_FORM_RATES)
}

#[component]
pub fn TariffsPage() -> impl IntoView {
    let (kind, data) = (find_kind("tariffs")?, load(list_tariff_summaries));
    let new_link = || view! { <ButtonLink to="/tariffs/~new" icon="plus" label=t("新建", "New") primary=true/> };
    let advice = t(
        "新建资费，填写或导入费率，然后在账号或线路的设置中选用。",
        "Create a tariff, enter or import its rates, then choose it for an account or a trunk.",
    );
    Some(view! {
        <PageHeader title=kind.plural subtitle=kind.description>{new_link()}</PageHeader>
        <Listing data rows=|list: TariffSummaries| page_of(list.tariffs.into_iter()) columns
            open=|tariff: &TariffSummary| format!("/tariffs/{}", encode_component(&tariff.name))>
            <EmptyState title=t("还没有资费", "No tariffs yet") advice>{new_link()}</EmptyState>
        </Listing>
    })
}

fn columns() -> Vec<Column<TariffSummary>> {
    vec![
        column(t("名称", "Name"), "brief", |tariff: &TariffSummary| {
            tariff
                .title
                .as_ref()
                .filter(|title| !title.is_empty())
                .unwrap_or(&tariff.name)
                .clone()
                .into_any()
        }),
        column(t("费率条数", "Rates"), "num", |tariff| tariff.rates.into_any()),
        column(t("使用的账号", "Accounts"), "num", |tariff| tariff.accounts.into_any()),
        column(t("使用的线路", "Trunks"), "num", |tariff| tariff.trunks.into_any()),
    ]
}
