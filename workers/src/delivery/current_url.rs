//! Points a callback that inherited its URL at the application's current one.

use yunling_app::{App, callbacks};
use yunling_store::deliveries::{self, Delivery};
use yunling_store::{StoreError, WritePriority};

/// Updates the row and `delivery`. If the application has no such URL any more, the old one stays.
pub(super) async fn refresh(app: &App, delivery: &mut Delivery) -> Result<(), StoreError> {
    let config = app.config();
    let current = delivery.event.url_source.and_then(|source| {
        let application = config.application(&delivery.account, &delivery.event.application)?;
        callbacks::urls::application_url(application, source)
    });
    let Some(current) = current.filter(|url| *url != delivery.event.url) else { return Ok(()) };
    let (account, id) = (delivery.account.clone(), delivery.event.id.clone());
    let (url, now) = (current.to_owned(), app.clock().now());
    delivery.endpoint_id = app
        .store()
        .writer()
        .write_with_backpressure(WritePriority::Normal, move |tx| {
            Box::pin(async move { deliveries::set_url(tx, &account, &id, &url, now).await })
        })
        .await?;
    current.clone_into(&mut delivery.event.url);
    Ok(())
}
