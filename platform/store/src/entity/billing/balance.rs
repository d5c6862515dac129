//! Each payer's running totals, in millionths of a yuan.
use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "balance")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) account: String,
    pub(crate) amount: i64,
    pub(crate) reserved: i64,
    pub(crate) last_entry_at: i64,
    pub(crate) day_charges: i64,
    pub(crate) month_charges: i64,
    /// 0 or 1.
    pub(crate) alerted: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
