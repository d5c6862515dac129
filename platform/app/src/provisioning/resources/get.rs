use super::{ResourceReader, ResourceView};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};

/// Returns one resource.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn get(
    app: &App,
    reader: &ResourceReader,
    kind: ResourceKind,
    key: &str,
) -> Result<ResourceView, AppError> {
    let row = reader.load_row(app, kind, key).await?;
    ResourceView::from_row(row.ok_or_else(|| reader.not_found(kind, key))?)
}
