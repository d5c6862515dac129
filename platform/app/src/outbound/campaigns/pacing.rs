//! Paces a queue campaign: one customer per free agent.

use yunling_domain::centre::acd::QueueView;
use yunling_store::campaigns::Campaign;
use yunling_store::campaigns::cross_tenant::list_live;
use yunling_store::{ConnectionTrait, StoreError, attempts};

use crate::App;
use crate::centre::agents::flow_calls::has_flow;

/// Returns how many more customers the campaign may dial now: unlimited if it has no queue, and
/// none while its flow is missing.
pub(super) async fn dial_capacity(
    app: &App,
    connection: &impl ConnectionTrait,
    campaign: &Campaign,
) -> Result<usize, StoreError> {
    if campaign.rules.flow.as_ref().is_some_and(|flow| !has_flow(app, &campaign.account, flow)) {
        return Ok(0);
    }
    let Some(queue) = &campaign.rules.queue else { return Ok(usize::MAX) };
    let spare_agents = || {
        let centre = app.centre().filter(|centre| centre.accepts_calls(&campaign.account));
        let views: Vec<QueueView> =
            centre.map(|centre| centre.queues(&campaign.account)).unwrap_or_default();
        let view = views.iter().find(|view| view.queue.name == *queue && view.is_open);
        view.map_or(0, |view| view.free.saturating_sub(view.waiting))
    };
    if spare_agents() == 0 {
        return Ok(0);
    }
    let mut same_queue_campaigns = list_live(connection, Some(&campaign.account)).await?;
    same_queue_campaigns.retain(|other| other.rules.queue == campaign.rules.queue);
    let mut unconnected = attempts::unconnected_requests(connection, &campaign.account).await?;
    unconnected.retain(|request| same_queue_campaigns.iter().any(|other| other.id == *request));
    // Agents are read last: a customer connected meanwhile is counted twice, never missed.
    Ok(spare_agents().saturating_sub(unconnected.len()))
}
