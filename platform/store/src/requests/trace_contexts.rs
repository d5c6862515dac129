//! The W3C Trace Context of each request and callback, so that a distributed trace continues
//! through the database and across restarts. Written only while traces are exported.
//!
//! The keys are IDs that the platform generates, and tenants never read these rows.

/// Cross-tenant operations.
pub mod cross_tenant {
    use sea_orm::ActiveValue::Set;
    use sea_orm::sea_query::OnConflict;
    use sea_orm::{ConnectionTrait, EntityTrait};
    use yunling_domain::Micros;

    use crate::StoreError;
    use crate::db::backend::with_read_timeout;
    use crate::entity::requests::trace_context::{ActiveModel, Column, Entity};

    /// Stores the traceparent of a request or delivery, unless it already has one.
    pub async fn insert(
        tx: &impl ConnectionTrait,
        key: &str,
        traceparent: &str,
        at: Micros,
    ) -> Result<(), StoreError> {
        let row = ActiveModel {
            key: Set(key.to_owned()),
            traceparent: Set(traceparent.to_owned()),
            created_at: Set(at.0),
        };
        let skip_existing = OnConflict::column(Column::Key).do_nothing().to_owned();
        Entity::insert(row).on_conflict(skip_existing).exec_without_returning(tx).await?;
        Ok(())
    }

    /// Returns the stored traceparent. A call waits for this read, so it has a timeout.
    pub async fn get(
        connection: &impl ConnectionTrait,
        key: &str,
    ) -> Result<Option<String>, StoreError> {
        let row =
            with_read_timeout(async { Ok(Entity::find_by_id(key).one(connection).await?) }).await?;
        Ok(row.map(|row| row.traceparent))
    }

    /// Deletes up to `limit` rows older than `before`. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM trace_context WHERE key IN (\
                   SELECT key FROM trace_context WHERE created_at < ? \
                   ORDER BY created_at LIMIT ?)";
        let values = vec![before.0.into(), i64::from(limit).into()];
        let statement = crate::db::backend::statement(tx.get_database_backend(), sql, values);
        Ok(tx.execute_raw(statement).await?.rows_affected())
    }
}
