//! Creates the runs of recurring campaigns. A fire time is skipped if the previous run is still
//! active. After downtime, a campaign fires only once.

use yunling_domain::time::cron::Cron;
use yunling_domain::{IdKind, Micros, RequestId};
use yunling_store::campaigns::cross_tenant::{
    NewRun, begin_run, copy_entries, end_recurring, finish_copy, has_unfinished_run,
    skip_occurrence,
};
use yunling_store::campaigns::{Campaign, CampaignState};
use yunling_store::{BULK_ROWS, StoreError, WritePriority};

use crate::App;

/// Limits the list copying in one feed pass, so that other campaigns are served too.
const MAX_CHUNKS_PER_PASS: usize = 20;

pub(super) async fn advance(app: &App, campaign: &Campaign) -> Result<(), StoreError> {
    match (campaign.state, &campaign.parent, &campaign.cron) {
        (CampaignState::Loading, Some(parent), _) => copy_list(app, campaign, parent).await,
        (CampaignState::Running, _, Some(cron)) => fire_if_due(app, campaign, cron).await,
        _ => Ok(()),
    }
}

async fn fire_if_due(app: &App, campaign: &Campaign, cron: &str) -> Result<(), StoreError> {
    let now = app.clock().now();
    let Some(due) = campaign.next_fire_at else {
        return finish_recurring(app, campaign, now).await;
    };
    if due > now {
        return Ok(());
    }
    let next = next_fire_time(campaign, cron, now);
    if has_unfinished_run(app.store().reader(), &campaign.id).await? {
        tracing::warn!(request = %campaign.id, "skipped a recurring campaign's run because the previous run is still active");
        let id = campaign.id.clone();
        let skipped =
            app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move { skip_occurrence(tx, &id, due, next).await })
            });
        return skipped.await;
    }
    let run = NewRun {
        id: RequestId::new(app.ids().generate(IdKind::Request)),
        fires_at: due,
        next_fire_at: next,
        created_at: now,
    };
    let parent = campaign.clone();
    let started = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { begin_run(tx, &parent, &run).await })
        })
        .await?;
    if started {
        tracing::info!(request = %campaign.id, "started a recurring campaign's run");
    }
    Ok(())
}

/// Returns the next fire time, if there is one before the campaign's end.
pub(super) fn next_fire_time(campaign: &Campaign, cron: &str, now: Micros) -> Option<Micros> {
    let cron: Cron = cron
        .parse()
        .inspect_err(|error| {
            tracing::error!(%error, request = %campaign.id, "invalid stored recurrence");
        })
        .ok()?;
    let rules = &campaign.rules;
    let next = cron.next_after(rules.zones.default_zone(), now)?;
    rules.schedule.ends_at.is_none_or(|end| next < end).then_some(next)
}

/// Finishes a campaign that has no further fire time.
async fn finish_recurring(app: &App, campaign: &Campaign, now: Micros) -> Result<(), StoreError> {
    let id = campaign.id.clone();
    let ended = app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
        Box::pin(async move { end_recurring(tx, &id, now).await })
    });
    ended.await
}

async fn copy_list(app: &App, run: &Campaign, parent: &RequestId) -> Result<(), StoreError> {
    let max_rows = u32::try_from(BULK_ROWS).unwrap_or(u32::MAX);
    for _ in 0..MAX_CHUNKS_PER_PASS {
        let (id, from, account) = (run.id.clone(), parent.clone(), run.account.clone());
        let copied = app
            .store()
            .writer()
            .write_with_backpressure(WritePriority::Bulk, move |tx| {
                Box::pin(async move {
                    let copied = copy_entries(tx, &id, &from, max_rows).await?;
                    if copied == 0 {
                        finish_copy(tx, &account, &id).await?;
                    }
                    Ok::<_, StoreError>(copied)
                })
            })
            .await?;
        if copied == 0 {
            return Ok(());
        }
    }
    Ok(())
}
