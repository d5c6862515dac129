//! Callbacks that follow their application's URL.

use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, QueryFilter};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::deliveries::endpoints;
use crate::entity::deliveries::delivery::{Column, Entity};

/// The field of an application that a callback inherited its URL from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UrlSource {
    Notice,
    Status,
    Cdr,
    Recording,
    Agent,
}

impl UrlSource {
    /// Returns the field's name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Notice => "notice_url",
            Self::Status => "status_url",
            Self::Cdr => "cdr_url",
            Self::Agent => "agent_url",
            Self::Recording => "recording_url",
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        let all = [Self::Notice, Self::Status, Self::Cdr, Self::Recording, Self::Agent];
        all.into_iter().find(|source| source.as_str() == text)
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
