//! Reads an account's callback deliveries.

use yunling_domain::error_code::NOT_FOUND;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;
use yunling_store::deliveries::{Delivery, DeliveryFilter};
use yunling_store::{Page, PageRequest, deliveries};

use crate::auth::{Granted, ReadDeliveries};
use crate::{App, AppError};

/// Returns the delivery with this `webhook-id`, and its attempts, oldest first.
///
/// # Errors
/// `NOT_FOUND`, also for another account's delivery.
pub async fn get(
    app: &App,
    principal: &Granted<ReadDeliveries>,
    id: &str,
) -> Result<(Delivery, Vec<DeliveryAttempt>), AppError> {
    let delivery = deliveries::get(app.store().reader(), principal.account(), id).await?;
    delivery.ok_or_else(|| {
        AppError::new(NOT_FOUND).with_detail(format!("callback delivery {id} not found"))
    })
}

/// Returns one page of the deliveries that match the filter, newest first.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    principal: &Granted<ReadDeliveries>,
    filter: &DeliveryFilter,
    page: &PageRequest,
) -> Result<Page<Delivery>, AppError> {
    Ok(deliveries::list(app.store().reader(), principal.account(), filter, page).await?)
}
