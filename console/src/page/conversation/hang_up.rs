//! Hanging up a live call, after a confirmation.

use leptos::prelude::*;

use crate::address::part;
use crate::api::Request;
use crate::lang::t;
use crate::part::{Work, dialog, form, nothing, toast};
use crate::session;

/// The buttons are redrawn as calls change, so they share one dialog that stands outside them.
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
        if !session::may("calls:dial") {
            return nothing();
        }
        let call = (conversation.to_owned(), yunling_console_pure::national(callee));
        let ask = move |_| {
            self.call.set_value(call.clone());
            self.open.set(true);
        };
        view! { <button type="button" class="danger" on:click=ask>{t("挂断", "Hang up")}</button> }
            .into_any()
    }

    pub fn dialog(self) -> AnyView {
        dialog(self.open, t("挂断通话", "Hang up call"), move || {
            let (work, (id, callee)) = (Work::new(), self.call.get_value());
            let what = t(
                "通话各方将立即被挂断。被叫：",
                "All parties will be disconnected immediately. Callee: ",
            );
            let what = view! { <p>{what}<strong class="num">{callee}</strong></p> };
            form(work, what.into_any(), t("挂断", "Hang up"), move |_| {
                let address = format!("/api/v1/conversations/{}/hang-up", part(&id));
                work.run(Request::<()>::to("POST", &address).send(), move |()| {
                    self.open.set(false);
                    toast(t("已挂断", "Call ended"));
                });
            })
        })
    }
}
