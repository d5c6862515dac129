//! Counts the carrier announcements of a batch or campaign.

use std::collections::BTreeMap;

use sea_orm::ConnectionTrait;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::{AccountId, RequestId};

use crate::StoreError;
use crate::db::backend;

/// The count of each class that occurred.
pub type AnnouncementCounts = BTreeMap<AnnouncementClass, u32>;

/// Counts a batch's call records.
pub async fn for_batch(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<AnnouncementCounts, StoreError> {
    count(connection, "\"call\" WHERE request_id = ? AND account = ?", account, id).await
}

/// Counts a campaign's numbers by the announcement of their last call.
pub async fn for_campaign(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    id: &RequestId,
) -> Result<AnnouncementCounts, StoreError> {
    let rows = "campaign_number WHERE request_id = \
                (SELECT request_id FROM campaign WHERE request_id = ? AND account = ?)";
    count(connection, rows, account, id).await
}

async fn count(
    connection: &impl ConnectionTrait,
    rows: &str,
    account: &AccountId,
    id: &RequestId,
) -> Result<AnnouncementCounts, StoreError> {
    let sql = format!(
        "SELECT announcement, COUNT(*) FROM {rows} AND announcement IS NOT NULL \
         GROUP BY announcement"
    );
    let values = vec![id.as_str().into(), account.as_str().into()];
    let statement = backend::statement(connection.get_database_backend(), &sql, values);
    let mut counts = AnnouncementCounts::new();
    for row in connection.query_all_raw(statement).await? {
        let (name, count): (String, i64) = row.try_get_many_by_index()?;
        counts.extend(AnnouncementClass::parse(&name).zip(u32::try_from(count).ok()));
    }
    Ok(counts)
}
