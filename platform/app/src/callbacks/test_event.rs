//! A test event for one of an application's callback URLs.

use serde_json::json;
use yunling_domain::ApplicationId;
use yunling_domain::error_code::{BAD_PARAMETER, NOT_FOUND};
use yunling_store::WritePriority;
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::deliveries::UrlSource;

use super::urls;
use crate::auth::{Granted, ResendDeliveries};
use crate::secrets::WebhookSecret;
use crate::{App, AppError};

/// An event that is ready to be sent.
#[derive(Debug)]
pub struct TestEvent {
    /// The application's saved URL.
    pub url: String,
    /// The `webhook-id`.
    pub id: String,
    /// The JSON body.
    pub body: String,
    /// The application's signing secrets.
    pub secrets: Vec<WebhookSecret>,
}

/// Composes the event and audits the request.
///
/// # Errors
/// `NOT_FOUND` for an unknown application; `BAD_PARAMETER` if it has no such URL.
pub async fn prepare(
    app: &App,
    principal: &Granted<ResendDeliveries>,
    id: &ApplicationId,
    source: UrlSource,
) -> Result<TestEvent, AppError> {
    let (account, config) = (principal.account(), app.config());
    let application = config
        .application(account, id)
        .ok_or_else(|| AppError::new(NOT_FOUND).with_detail("application not found"))?;
    let field = source.as_str();
    let url = urls::application_url(application, source).ok_or_else(|| {
        AppError::field(BAD_PARAMETER, "target", format!("the application has no {field}"))
    })?;
    let mut id_bytes = [0; 12];
    app.random().fill(&mut id_bytes);
    let body = json!({ "type": "test", "accountSid": account, "appSid": id, "target": field });
    let event = TestEvent {
        url: url.to_owned(),
        id: format!("msg_test_{}", hex::encode(id_bytes)),
        body: body.to_string(),
        secrets: application.webhook_secrets.clone(),
    };
    let entry = AuditEntry {
        at: app.clock().now(),
        account: account.clone(),
        actor: principal.actor().to_owned(),
        action: "delivery.test".to_owned(),
        object: format!("application/{id}"),
        detail: json!({ "target": field }),
    };
    app.store()
        .writer()
        .write(WritePriority::Live, move |tx| {
            Box::pin(async move { audit::append(tx, &entry).await })
        })
        .await?;
    Ok(event)
}
