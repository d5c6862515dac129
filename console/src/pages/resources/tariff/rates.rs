//! A tariff's rates as a paged table, where they are edited one at a time.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::fields::split_problem;
use yunling_console_pure::matches_rate;

use super::import::ImportForm;
use crate::api::Failure;
use crate::api::operations::download_tariff;
use crate::api::types::{RateDirection, TariffRate};
use crate::components::{
    Confirm, Dialog, Form, Listing, Load, Mutation, column_with, icon, page_of, toast,
};
use crate::forms::{self, SchemaForm};
use crate::lang::t;
use crate::pages::billing::rates;
use crate::pages::reports::XlsxButton;
use crate::pages::resources::{Resource, ResourceKind, WriteResult};
use crate::router;

const DEFAULT_BLOCK_S: u32 = 60;

#[derive(Clone, Copy)]
struct Editor {
    kind: ResourceKind,
    resource: Load<Resource>,
    /// The rate in the dialog, or `None` for a new one.
    edited: StoredValue<Option<TariffRate>>,
    is_open: RwSignal<bool>,
}

#[component]
pub fn RatesTab(
    kind: ResourceKind,
    key: StoredValue<String>,
    resource: Load<Resource>,
) -> impl IntoView {
    let (edited, is_open, is_importing) =
        (StoredValue::new(None), RwSignal::new(false), RwSignal::new(false));
    let editor = Editor { kind, resource, edited, is_open };
    let rows = |tariff: Resource| {
        let query = router::query_param("prefix");
        page_of(
            rates_of(&tariff)
                .iter()
                .map(with_defaults)
                .filter(|rate| matches_rate(&rate.prefix, &query)),
        )
    };
    let columns = move || {
        let mut columns = rates::columns();
        columns.push(column_with("", "", move |rate| editor.row_actions(rate)));
        columns
    };
    let import_title = t("导入费率", "Import rates");
    view! {
        <div class="spaced report-tools">
            {rates::filter()}
            <span class="stack">
                <XlsxButton request=move || download_tariff(&key.get_value())/>
                <button type="button" on:click=move |_| is_importing.set(true)>{icon("upload")}{import_title}</button>
                <button type="button" class="main" on:click=move |_| editor.open(None)>{icon("plus")}{t("添加费率", "Add a rate")}</button>
            </span>
        </div>
        <Listing data=resource rows columns>{rates::empty()}</Listing>
        <Dialog open=is_open title=t("设置费率", "Set the rate")>{editor.form()}</Dialog>
        <Dialog open=is_importing title=import_title wide=true><ImportForm key resource open=is_importing/></Dialog>
    }
}

fn rates_of(tariff: &Resource) -> &[Value] {
    tariff.document["rates"].as_array().map_or(&[], Vec::as_slice)
}

fn with_defaults(rate: &Value) -> TariffRate {
    let text = |field: &str| rate[field].as_str().map(str::to_owned);
    let seconds = |field: &str| rate[field].as_u64().map_or(DEFAULT_BLOCK_S, |value| value as u32);
    let is_inbound = rate["direction"] == "inbound";
    TariffRate {
        prefix: text("prefix").unwrap_or_default(),
        direction: if is_inbound { RateDirection::Inbound } else { RateDirection::Outbound },
        price: text("price").unwrap_or_default(),
        connection_fee: text("connection_fee").unwrap_or_else(|| "0".to_owned()),
        first_block_s: seconds("first_block_s"),
        increment_s: seconds("increment_s"),
        effective_from: text("effective_from"),
    }
}

fn position(rates: &[Value], wanted: Option<&TariffRate>) -> Option<usize> {
    let wanted = wanted?;
    rates.iter().position(|rate| with_defaults(rate) == *wanted)
}

/// Rewords a failure for the dialog, which shows one rate: `rates[3].price` becomes `price`.
fn without_position(mut failure: Failure) -> Failure {
    let (message, problem) = (failure.message(), &mut failure.problem);
    if let Some((_, field)) = problem.field.as_deref().and_then(|path| path.split_once("].")) {
        let text = split_problem(&message).map_or(&*message, |(_, text)| text);
        problem.field = Some(field.to_owned());
        problem.detail = text.split(t("，见 rates[", ", at rates[")).next().map(str::to_owned);
    }
    failure
}

impl Editor {
    fn open(self, rate: Option<TariffRate>) {
        self.edited.set_value(rate);
        self.is_open.set(true);
    }

    fn row_actions(self, rate: &TariffRate) -> AnyView {
        let message = format!(
            "{}{} · {}{}",
            t("将删除费率“", "This deletes the rate “"),
            rates::prefix_label(&rate.prefix),
            rates::direction_label(rate.direction),
            t(
                "”。没有其他费率适用的号码将无法呼出。",
                "”. Numbers that no other rate covers cannot be called."
            ),
        );
        let rate = StoredValue::new(Some(rate.clone()));
        let on_confirm = move |mutation, open| self.save(mutation, open, rate.get_value(), None);
        view! {
            <span class="row-actions">
                <button type="button" on:click=move |_| self.open(rate.get_value())>{t("编辑", "Edit")}</button>
                <Confirm label=t("删除", "Delete") message on_confirm/>
            </span>
        }
        .into_any()
    }

    fn form(self) -> AnyView {
        forms::with_description(move |description| {
            let (mutation, tariff) =
                (Mutation::new(), self.resource.get_untracked().unwrap_or_default());
            let (rates, old) = (rates_of(&tariff), self.edited.get_value());
            let document = position(rates, old.as_ref())
                .map_or_else(|| json!({}), |index| rates[index].clone());
            let form = SchemaForm::new(mutation, description, document, "", old.is_none());
            let on_submit =
                move |_| self.save(mutation, self.is_open, old.clone(), Some(form.document()));
            view! { <Form mutation submit=t("保存", "Save") on_submit>{form.view("RateDocument")}</Form> }.into_any()
        })
    }

    /// Adds, replaces or deletes one rate, unless another user has changed the tariff.
    fn save(
        self,
        mutation: Mutation,
        open: RwSignal<bool>,
        old: Option<TariffRate>,
        new: Option<Value>,
    ) {
        let Some(mut tariff) = self.resource.get_untracked() else { return };
        let mut rates = rates_of(&tariff).to_vec();
        // A new rate goes first, where the user sees it.
        let replaced = position(&rates, old.as_ref()).map_or(0..0, |index| index..index + 1);
        rates.splice(replaced, new);
        tariff.document["rates"] = Value::Array(rates);
        let request = self.kind.item_request::<WriteResult>("PUT", &tariff.key, "");
        let request =
            request.header("If-Match", &format!("\"{}\"", tariff.version)).json(&tariff.document);
        let saving = async move { request.send().await.map_err(without_position) };
        mutation.run(saving, move |result| {
            open.set(false);
            toast(t("已保存", "Saved"));
            self.resource.set(result.resource);
            if old.is_none() {
                router::set_query(&[("page", ""), ("prefix", "")]);
            }
        });
    }
}
