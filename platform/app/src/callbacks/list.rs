//! Lists an account's callback deliveries, newest first.

use yunling_store::deliveries::{self, Delivery, DeliveryFilter};
use yunling_store::{Page, PageRequest};

use crate::auth::{Granted, ReadDeliveries};
use crate::{App, AppError};

/// Returns one page of the deliveries that match the filter.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    caller: &Granted<ReadDeliveries>,
    filter: &DeliveryFilter,
    page: &PageRequest,
) -> Result<Page<Delivery>, AppError> {
    Ok(deliveries::list(app.store().reader(), caller.account(), filter, page).await?)
}
