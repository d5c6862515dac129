use super::{Reader, ResourceView};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};

/// One resource.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn get(
    app: &App,
    reader: &Reader,
    kind: ResourceKind,
    key: &str,
) -> Result<ResourceView, AppError> {
    let row = reader.row(app, kind, key).await?;
    ResourceView::of(row.ok_or_else(|| reader.not_found(kind, key))?)
}
