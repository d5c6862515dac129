//! Hanging up a live call, after a confirmation.

use leptos::prelude::*;

use crate::api::Request;
use crate::components::{Mutation, dialog, form, nothing, toast};
use crate::lang::t;
use crate::router::encode_component;
use crate::session;

/// The buttons are re-rendered as calls change, so they share one dialog outside them.
#[derive(Clone, Copy)]
pub struct HangUp {
    open: RwSignal<bool>,
    /// The conversation's ID and its callee.
    call: StoredValue<(String, String)>,
}

impl HangUp {
    pub fn new() -> Self {
        Self { open: RwSignal::new(false), call: StoredValue::new(Default::default()) }
    }

    pub fn button(self, conversation: &str, callee: &str) -> AnyView {
        if !session::has_scope("calls:dial") {
            return nothing();
        }
        let call = (conversation.to_owned(), yunling_console_pure::national(callee));
        let open_confirmation = move |_| {
            self.call.set_value(call.clone());
            self.open.set(true);
        };
        view! { <button type="button" class="danger" on:click=open_confirmation>{t("挂断", "Hang up")}</button> }
            .into_any()
    }

    pub fn dialog(self) -> AnyView {
        dialog(self.open, t("挂断通话", "Hang up call"), move || {
            let (mutation, (id, callee)) = (Mutation::new(), self.call.get_value());
            let message = t(
                "通话各方将立即被挂断。被叫：",
                "All parties will be disconnected immediately. Callee: ",
            );
            let message = view! { <p>{message}<strong class="num">{callee}</strong></p> };
            form(mutation, message.into_any(), t("挂断", "Hang up"), move |_| {
                let address = format!("/api/v1/conversations/{}/hang-up", encode_component(&id));
                mutation.run(Request::<()>::to("POST", &address).send(), move |()| {
                    self.open.set(false);
                    toast(t("已挂断", "Call ended"));
                });
            })
        })
    }
}
