//! A leg's reservation. It counts towards its payer's reserved total until the attempt ends.

use sea_orm::ConnectionTrait;
use yunling_domain::billing::Reservation;
use yunling_domain::{AccountId, NodeNumber};

use crate::StoreError;
use crate::db::backend;

pub(super) fn encode(reservation: &Reservation) -> String {
    serde_json::to_string(reservation).expect("a reservation has only strings and integers")
}

pub(super) fn decode(json: &str) -> Result<Reservation, StoreError> {
    serde_json::from_str(json)
        .map_err(|error| StoreError::Undecodable { table: "attempt", detail: error.to_string() })
}

pub(super) fn decode_all(columns: Vec<Option<String>>) -> Result<Vec<Reservation>, StoreError> {
    columns.into_iter().flatten().map(|json| decode(&json)).collect()
}

/// Replaces a leg's reservation. Returns false if the attempt has ended or is another node's.
pub async fn set_reservation(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: i64,
    node: NodeNumber,
    reservation: &Reservation,
) -> Result<bool, StoreError> {
    let sql = "UPDATE attempt SET reservation = ? \
               WHERE id = ? AND account || '' = ? AND node || '' = ? AND +state <> 4";
    let values = backend::values![encode(reservation), id, account.as_str(), node.to_string()];
    Ok(backend::execute(tx, sql, values).await? == 1)
}
