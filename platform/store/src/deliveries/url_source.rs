//! Callbacks that follow their application's URL.

use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::deliveries::endpoints;
use crate::entity::deliveries::delivery::{Column, Entity};

/// The field of an application that a callback inherited its URL from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumString, IntoStaticStr)]
pub enum UrlSource {
    #[strum(serialize = "notice_url")]
    Notice,
    #[strum(serialize = "status_url")]
    Status,
    #[strum(serialize = "cdr_url")]
    Cdr,
    #[strum(serialize = "recording_url")]
    Recording,
    #[strum(serialize = "agent_url")]
    Agent,
    #[strum(serialize = "note_url")]
    Note,
    #[strum(serialize = "balance_url")]
    Balance,
}

impl UrlSource {
    /// Returns the field's name.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// Changes a delivery's URL. Returns the ID of its new endpoint.
pub async fn set_url(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
    url: &str,
    now: Micros,
) -> Result<i64, StoreError> {
    let (endpoint_id, _) = endpoints::resolve_receiver(tx, account, url, now).await?;
    Entity::update_many()
        .col_expr(Column::Url, Expr::value(url))
        .col_expr(Column::EndpointId, Expr::value(endpoint_id))
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(endpoint_id)
}
