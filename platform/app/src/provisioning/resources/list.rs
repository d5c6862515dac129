use yunling_domain::error_code::NOT_FOUND;
use yunling_store::config::resources;
use yunling_store::{Page, PageRequest};

use super::{Area, ResourceReader, ResourceView, sub_accounts};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};

/// Returns a page of one kind of resource, ordered by key. Resources that this release cannot read
/// are skipped.
///
/// # Errors
/// `NOT_FOUND` for a kind outside the reader's area.
pub async fn list(
    app: &App,
    reader: &ResourceReader,
    kind: ResourceKind,
    page: &PageRequest,
) -> Result<Page<ResourceView>, AppError> {
    if !reader.area.contains(kind) {
        return Err(AppError::new(NOT_FOUND));
    }
    let connection = app.store().reader();
    let found = match kind {
        ResourceKind::Account if reader.area == Area::SubAccounts => {
            return sub_accounts::list(app, reader, page).await;
        }
        ResourceKind::Account => {
            resources::page_of_all_accounts(connection, kind.as_str(), page).await?
        }
        _ => resources::page(connection, kind.as_str(), &reader.account, page).await?,
    };
    let rows = found.rows.into_iter().filter_map(|row| ResourceView::from_row(row).ok()).collect();
    Ok(Page { rows, next: found.next })
}
