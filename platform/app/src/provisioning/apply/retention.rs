//! A retention period cannot be set below the operator's minimum.

use serde_json::Value;

use super::plan::{Problem, Step, Write};
use crate::App;

const FIELDS: [&str; 2] = ["cdr_keep_days", "recording_keep_days"];

/// Returns a problem for each new value below the minimum. A value that is already stored blocks no
/// other change, because the expiry jobs apply the minimum to it.
pub(super) fn check_changed_periods(app: &App, steps: &[Step]) -> Vec<Problem> {
    let check = |step: &Step| {
        let min = app.settings().safeguards.min_keep_days?;
        let Some(Write::Put(put)) = &step.write else { return None };
        let change = step.changes.iter().find(|change| FIELDS.contains(&change.field.as_str()))?;
        let days = change.new.as_ref().and_then(Value::as_u64)?;
        (days < u64::from(min)).then(|| Problem {
            at: format!("{}.{}", put.origin, change.field),
            field: Some(change.field.clone()),
            problem: format!(
                "expected at least {min} days, the platform's minimum retention period"
            ),
        })
    };
    steps.iter().filter_map(check).collect()
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use crate::cdrs::retention::cutoffs;
    use crate::provisioning::apply::{PlanOptions, plan};
    use crate::testing::fakes::World;

    #[tokio::test]
    async fn a_stored_period_is_raised_and_blocks_no_other_change() {
        let world = World::empty().await;
        let account = |fields: &str| format!("accounts: [{{ sid: early, {fields} }}]");
        world.apply(&account("cdr_keep_days: 1")).await.unwrap();
        let mut settings = world.app.settings().clone();
        settings.safeguards.min_keep_days = Some(30);
        let app = world.reopen_with_settings(settings).await;
        assert!(cutoffs(&app).await.unwrap()[0].1 <= app.clock().now().plus_days(-30));
        for (fields, problems) in [("cdr_keep_days: 1, zone: UTC", 0), ("cdr_keep_days: 2", 1)] {
            let files = [world.document(&account(fields))];
            let plan = plan(&app, &files, PlanOptions::default()).await.unwrap();
            assert_eq!(plan.problems.len(), problems, "{fields}");
        }
    }
}
