//! Hanging up a live call, after a confirmation.

use leptos::prelude::*;

use crate::api::Request;
use crate::components::{Dialog, Form, Mutation, nothing, toast};
use crate::lang::t;
use crate::router::encode_component;
use crate::session;

/// The buttons are re-rendered as calls change, so they share one dialog outside them.
#[derive(Clone, Copy)]
pub struct HangUp {
    open: RwSignal<bool>,
    /// The conversation's ID and its customer.
    call: StoredValue<(String, String)>,
}

impl HangUp {
    pub fn new() -> Self {
        Self { open: RwSignal::new(false), call: StoredValue::new(Default::default()) }
    }

    pub fn button(self, conversation: &str, customer: &str) -> AnyView {
        if !session::has_scope("calls:dial") {
            return nothing();
        }
        let call = (conversation.to_owned(), yunling_console_pure::national(customer));
        let open_confirmation = move |_| {
            self.call.set_value(call.clone());
            self.open.set(true);
        };
        view! { <button type="button" class="danger" on:click=open_confirmation>{t("挂断", "Hang up")}</button> }
            .into_any()
    }
}

#[component]
pub fn HangUpDialog(hang_up: HangUp) -> impl IntoView {
    let content = move || {
        let (mutation, (id, customer)) = (Mutation::new(), hang_up.call.get_value());
        let message = t(
            "通话各方将立即被挂断。客户号码：",
            "All parties will be disconnected immediately. Customer: ",
        );
        let on_submit = move |_| {
            let address = format!("/api/v1/conversations/{}/hang-up", encode_component(&id));
            mutation.run(Request::<()>::to("POST", &address).send(), move |()| {
                hang_up.open.set(false);
                toast(t("已挂断", "Call ended"));
            });
        };
        view! {
            <Form mutation submit=t("挂断", "Hang up") on_submit>
                <p>{message}<strong class="num">{customer}</strong></p>
            </Form>
        }
    };
    view! { <Dialog open=hang_up.open title=t("挂断通话", "Hang up call")>{content()}</Dialog> }
}
