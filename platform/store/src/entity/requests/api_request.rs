//! The log of accounts' API requests.
use sea_orm::entity::prelude::*;

/// One row of `api_request`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "api_request")]
pub(crate) struct Model {
    /// The response's `x-request-id`.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) account: String,
    pub(crate) at: i64,
    pub(crate) method: String,
    #[sea_orm(column_type = "Text")]
    pub(crate) path: String,
    pub(crate) status: i16,
    /// The API's result: a `statusCode`, or a problem's name.
    pub(crate) code: Option<String>,
    /// The five-digit catalogue code of a failure.
    pub(crate) error_code: Option<String>,
    pub(crate) latency_ms: i64,
    /// The ID of the credential presented, never its secret.
    pub(crate) credential: Option<String>,
    /// The client's IP address.
    pub(crate) address: String,
    /// The `requestid` or `conversationSid` in the response.
    pub(crate) request_id: Option<String>,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) request_body: Option<String>,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) response_body: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
