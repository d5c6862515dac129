//! Reads one of an account's requests.

use yunling_domain::RequestId;
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::requests::{self, Request};

use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::{App, AppError};

/// Returns the request with this ID.
///
/// # Errors
/// `NOT_FOUND`, also for another account's request.
pub async fn get(
    app: &App,
    caller: &Granted<ReadCalls>,
    id: &RequestId,
) -> Result<Request, AppError> {
    let found = requests::get(app.store().reader(), caller.account(), id).await?;
    let mut found = found
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail(format!("request {id} not found")))?;
    number_privacy::mask_request(caller, &mut found);
    Ok(found)
}
