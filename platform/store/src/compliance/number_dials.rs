//! Recent calls to each number, for the operator's per-number limits. The rows belong to no
//! account, so no tenant's retention or deletion affects them.

pub mod cross_tenant {
    use std::collections::HashMap;

    use sea_orm::{ConnectionTrait, Value};
    use yunling_domain::{CallId, Micros};

    use crate::StoreError;
    use crate::db::backend;

    /// Records calls to numbers in stored form. A call that is already recorded is ignored.
    pub async fn record(
        tx: &impl ConnectionTrait,
        calls: &[(&str, &CallId, Micros)],
    ) -> Result<(), StoreError> {
        if calls.is_empty() {
            return Ok(());
        }
        let rows = vec!["(?, ?, ?)"; calls.len()].join(", ");
        let sql = format!(
            "INSERT INTO number_dial (number, call_id, dialled_at) VALUES {rows} \
             ON CONFLICT DO NOTHING"
        );
        let values = calls.iter().flat_map(|(number, call, at)| {
            [Value::from(*number), call.as_str().into(), at.0.into()]
        });
        backend::execute(tx, &sql, values.collect()).await?;
        Ok(())
    }

    /// Returns the times after `since` at which each of `numbers` was dialled, in no order.
    pub async fn dialled_after(
        connection: &impl ConnectionTrait,
        numbers: &[&str],
        since: Micros,
    ) -> Result<HashMap<String, Vec<Micros>>, StoreError> {
        let mut history: HashMap<String, Vec<Micros>> = HashMap::new();
        if numbers.is_empty() {
            return Ok(history);
        }
        let rows = numbers.iter().map(|number| [Value::from(*number)]);
        let (rows, mut values) = backend::values_list(rows, &[None::<String>.into()]);
        values.push(since.0.into());
        // `+ 0` keeps the planner off the time index, which matches almost every row.
        let sql = format!(
            "SELECT number, dialled_at FROM number_dial \
             WHERE number IN (VALUES {rows}) AND dialled_at + 0 > ?"
        );
        for (number, at) in backend::query::<(String, i64)>(connection, &sql, values).await? {
            history.entry(number).or_default().push(Micros(at));
        }
        Ok(history)
    }

    /// Deletes up to `limit` calls older than `before`. Returns the number deleted.
    pub async fn purge(
        tx: &impl ConnectionTrait,
        before: Micros,
        limit: u32,
    ) -> Result<u64, StoreError> {
        let sql = "DELETE FROM number_dial WHERE (number, call_id) IN (\
                   SELECT number, call_id FROM number_dial WHERE dialled_at < ? \
                   ORDER BY dialled_at LIMIT ?)";
        backend::execute(tx, sql, vec![before.0.into(), i64::from(limit).into()]).await
    }
}
