//! Amounts of money.

use leptos::prelude::*;
use yunling_console_pure::money::yuan;

/// Renders one of the API's decimal amounts, exactly.
pub fn money(amount: &str) -> AnyView {
    view! { <span class="num money">{yuan(amount)}</span> }.into_any()
}

/// Renders an amount, or a dash for `None`.
pub fn money_opt(amount: Option<&str>) -> AnyView {
    amount.map_or_else(|| "—".into_any(), money)
}
