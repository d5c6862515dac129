//! One row of running totals per payer. It changes only under [`lock`].

use sea_orm::{ConnectionTrait, DbBackend, EntityTrait};
use yunling_domain::billing::{Balance, Money};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::db::backend;
use crate::entity::billing::balance::{Entity, Model};

fn from_row(row: &Model) -> Balance {
    Balance {
        amount: Money(row.amount),
        reserved: Money(row.reserved),
        last_entry_at: Micros(row.last_entry_at),
        day_charges: Money(row.day_charges),
        month_charges: Money(row.month_charges),
        is_alerted: row.alerted != 0,
    }
}

/// Returns a payer's balance, which starts at zero.
pub async fn get(
    connection: &impl ConnectionTrait,
    payer: &AccountId,
) -> Result<Balance, StoreError> {
    let row = Entity::find_by_id(payer.as_str()).one(connection).await?;
    Ok(row.as_ref().map(from_row).unwrap_or_default())
}

/// Returns a balance, and blocks other changes to it until the transaction ends.
pub async fn lock(tx: &impl ConnectionTrait, payer: &AccountId) -> Result<Balance, StoreError> {
    add_reserved(tx, payer, Money::ZERO).await
}

/// Like [`lock`], but first adds to the reserved amount.
pub async fn add_reserved(
    tx: &impl ConnectionTrait,
    payer: &AccountId,
    amount: Money,
) -> Result<Balance, StoreError> {
    let database = tx.get_database_backend();
    // A transaction serves many payers in no fixed order, so row locks alone would deadlock.
    let lock = match database {
        DbBackend::Postgres => format!("FROM pg_advisory_xact_lock({})", backend::DIAL_LOCK),
        _ => String::new(),
    };
    let sql = format!(
        "INSERT INTO balance \
         (account, reserved, amount, last_entry_at, day_charges, month_charges, alerted) \
         SELECT ?, ?, 0, 0, 0, 0, 0 {lock} WHERE true \
         ON CONFLICT (account) DO UPDATE SET reserved = balance.reserved + excluded.reserved \
         RETURNING account, reserved, amount, last_entry_at, day_charges, month_charges, alerted"
    );
    let statement = backend::statement(database, &sql, backend::values![payer.as_str(), amount.0]);
    let rows = Entity::find().from_raw_sql(statement).all(tx).await?;
    rows.first().map(from_row).ok_or(StoreError::NotFound("balance"))
}

/// Stores a balance that this transaction has locked.
pub async fn save(
    tx: &impl ConnectionTrait,
    payer: &AccountId,
    balance: &Balance,
) -> Result<(), StoreError> {
    let sql = "UPDATE balance SET amount = ?, reserved = ?, last_entry_at = ?, day_charges = ?, \
               month_charges = ?, alerted = ? WHERE account = ?";
    let values = backend::values![
        balance.amount.0,
        balance.reserved.0,
        balance.last_entry_at.0,
        balance.day_charges.0,
        balance.month_charges.0,
        i64::from(balance.is_alerted),
        payer.as_str(),
    ];
    backend::execute(tx, sql, values).await.map(drop)
}

/// Cross-tenant operations.
pub mod cross_tenant {
    use std::collections::HashMap;

    use super::{AccountId, Balance, ConnectionTrait, Entity, EntityTrait, StoreError, from_row};

    /// Returns every balance that has been used.
    pub async fn all(
        connection: &impl ConnectionTrait,
    ) -> Result<HashMap<AccountId, Balance>, StoreError> {
        let rows = Entity::find().all(connection).await?;
        Ok(rows.iter().map(|row| (AccountId::new(row.account.as_str()), from_row(row))).collect())
    }
}
