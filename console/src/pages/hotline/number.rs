//! Connects a number to the flow. Only an operator can give the account a new one.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure::fields::split_problem;
use yunling_console_pure::national;

use super::state::{Account, Item};
use super::{Guide, continue_label, invalid};
use crate::components::{
    ActionButton, Callout, Form, FormValues, Mutation, Tone, choice, copy, text,
};
use crate::lang::t;
use crate::session;

/// The option with which an operator assigns a number.
const NEW: &str = "new";

#[component]
pub(super) fn NumberStep(guide: Guide) -> impl IntoView {
    let has_numbers = !guide.account.read_untracked().numbers.items.is_empty();
    let is_operator = session::is_operator();
    view! {
        {(has_numbers || is_operator).then(|| view! { <NumberForm guide/> })}
        {(!is_operator).then(|| view! { <NumberRequest guide has_numbers/> })}
    }
}

#[component]
fn NumberForm(guide: Guide) -> impl IntoView {
    let (account, mutation) = (guide.account.get_untracked(), Mutation::new());
    let (flow, numbers) = (guide.choices.read_untracked().flow.clone(), &account.numbers.items);
    let label = |number: &Item| {
        format!(
            "{} {}",
            national(&number.key),
            number.document["name"].as_str().unwrap_or_default()
        )
    };
    let labels: Vec<_> = numbers.iter().map(label).collect();
    let mut options = vec![("", t("请选择", "Select"))];
    options.extend(
        numbers.iter().zip(&labels).map(|(number, label)| (number.key.as_str(), label.trim_end())),
    );
    options.extend(session::is_operator().then_some((NEW, t("分配新号码", "Assign a new number"))));
    let unused = account
        .number_of(&flow)
        .or_else(|| numbers.iter().find(|number| !is_in_use(number, &account)));
    let chosen = unused.map_or(if session::is_operator() { NEW } else { "" }, |number| &number.key);
    let selector = choice("key", t("客户拨打的号码", "The number that customers call"), &options)
        .value(chosen)
        .required();
    let chosen = RwSignal::new(chosen.to_owned());
    let new_number = move || {
        let hint = t(
            "须是运营商已开通、并通过线路送到本平台的号码。固话请带区号。",
            "Your carrier must deliver its calls over a trunk. Include a landline's area code.",
        );
        (*chosen.read() == NEW).then(|| {
            text("number", t("新号码", "New number")).hint(hint).required().view(Some(mutation))
        })
    };
    let warning = move || {
        let account = guide.account.read();
        let number = account.numbers.get(&chosen.read())?;
        (is_in_use(number, &account) && number.document["to"]["flow"] != flow).then(|| {
            view! { <Callout tone=Tone::Warn>{t("这个号码正在使用。保存后，它的来电会立即改由这条热线接听。", "This number is in use. Once you save, its calls go to this hotline instead.")}</Callout> }
        })
    };
    let on_submit = move |values: FormValues| {
        let (choices, numbers) =
            (guide.choices.get_untracked(), guide.account.read_untracked().numbers.clone());
        let changes = async move {
            let (key, name, to) =
                (values.text("key"), choices.hotline.title, json!({ "flow": choices.flow }));
            if key == NEW {
                // The key must be in the form in which the server stores the number.
                let number = national(&values.text("number").replace([' ', '-', '(', ')'], ""));
                let document = json!({ "number": number, "name": name, "application": choices.application, "to": to });
                return numbers.create(&number, &document).await.map_err(|failure| {
                    if failure.has_code("already_exists") {
                        return invalid(
                            "number",
                            t(
                                "本账号已有这个号码，请直接选择。",
                                "The account already has this number. Select it instead.",
                            ),
                        );
                    }
                    let message = failure.message();
                    invalid("number", split_problem(&message).map_or(&message, |(_, cause)| cause))
                });
            }
            let stored = numbers
                .get(&key)
                .ok_or_else(|| invalid("key", t("请选择号码。", "Select a number.")))?;
            let mut document = stored.document.clone();
            document["to"] = to;
            if document["name"].is_null() {
                document["name"] = json!(name);
            }
            numbers.put(&key, &document).await
        };
        guide.save(mutation, Box::pin(changes));
    };
    view! {
        <Form mutation submit=continue_label() on_submit>
            <div class="pair"><div on:change=move |event| chosen.set(event_target_value(&event))>{selector.view(Some(mutation))}</div>{new_number}</div>
            {warning}
        </Form>
    }
}

/// Whether the number has a destination, or a back end that chooses one.
fn is_in_use(number: &Item, account: &Account) -> bool {
    let application =
        account.applications.get(number.document["application"].as_str().unwrap_or_default());
    !number.document["to"].is_null()
        || application.is_some_and(|application| !application.document["inbound_url"].is_null())
}

/// What to ask of the operator.
#[component]
fn NumberRequest(guide: Guide, has_numbers: bool) -> impl IntoView {
    let request = format!(
        "{}{}{}{}{}",
        t("请为我们的热线“", "Please assign an inbound number for our hotline “"),
        guide.choices.read_untracked().hotline.title,
        t("”分配一个呼入号码。账号 SID：", "”. Account SID: "),
        session::account().unwrap_or_default(),
        t("。", "."),
    );
    let (tone, situation) = match has_numbers {
        true => (Tone::Neutral, t("需要别的号码？", "Need another number? ")),
        false => (Tone::Warn, t("本账号还没有号码。", "This account has no number yet. ")),
    };
    view! {
        <Callout tone>
            <p>{situation}{t("只有平台运营方能接入线路和分配号码，请把这段话发给运营方：", "Only the platform operator can connect trunks and assign numbers. Send them this:")}</p>
            <p>{request.clone()}{copy(&request)}</p>
        </Callout>
        <div><ActionButton icon="again" label=t("已分配，重新检查", "Check again") on_click=move |mutation: Mutation| guide.resume(mutation)/></div>
    }
}
