//! Callbacks of an account and how their delivery went, newest first.

use crate::auth::{Granted, ReadDeliveries};
use crate::{App, AppError};
use yunling_store::deliveries::{self, Delivery, DeliveryFilter};
use yunling_store::{Page, PageRequest};

/// One page of the deliveries that the filter picks.
///
/// # Errors
/// `BAD_PARAMETER` for a cursor that is none of ours.
pub async fn list(
    app: &App,
    caller: &Granted<ReadDeliveries>,
    filter: &DeliveryFilter,
    page: &PageRequest,
) -> Result<Page<Delivery>, AppError> {
    Ok(deliveries::list(app.store().reader(), caller.account(), filter, page).await?)
}
