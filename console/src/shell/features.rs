//! What the operator has turned on for the current account: billing and content review.

use leptos::prelude::*;

use crate::api::operations::{get_balance, list_content_reviews};
use crate::api::types::AccountBalance;
use crate::components::{Load, load};
use crate::{router, session};

#[derive(Clone, Copy)]
pub struct Features {
    /// `None` if the user may not read it.
    pub balance: Option<Load<AccountBalance>>,
    /// Whether the account is billed, or still has a balance.
    pub has_billing: Memo<bool>,
    pub has_review: Memo<bool>,
}

impl Features {
    /// Loads the features for the navigation and every page.
    pub(super) fn provide() {
        let can_read = |scope| session::has_scope(scope) && session::account().is_some();
        let balance = can_read("billing:read")
            .then(|| load(get_balance).poll_while(15, |balance| balance.enabled));
        let reviews =
            can_read("media:read").then(|| load(|| list_content_reviews().param("limit", "1")));
        Effect::watch(
            router::path,
            move |_, _, _| {
                balance.into_iter().for_each(Load::reload);
                reviews.into_iter().for_each(Load::reload);
            },
            false,
        );
        provide_context(Self {
            balance,
            has_billing: Memo::new(move |_| {
                balance.and_then(Load::get).is_some_and(|own| own.enabled || own.amount.is_some())
            }),
            has_review: Memo::new(move |_| {
                reviews.and_then(Load::get).is_some_and(|page| page.required)
            }),
        });
    }

    /// For a component inside the layout.
    pub fn current() -> Self {
        expect_context()
    }
}
