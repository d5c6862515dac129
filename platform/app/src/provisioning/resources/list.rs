use super::{Area, Reader, ResourceView, family};
use crate::config::documents::ResourceKind;
use crate::{App, AppError};
use yunling_domain::error_code::NOT_FOUND;
use yunling_store::{Page, PageRequest, resources};

/// A page of the resources of a kind, by key. One that this release cannot read is left out.
///
/// # Errors
/// `NOT_FOUND` for a kind that is not the reader's.
pub async fn list(
    app: &App,
    reader: &Reader,
    kind: ResourceKind,
    page: &PageRequest,
) -> Result<Page<ResourceView>, AppError> {
    if !reader.area.holds(kind) {
        return Err(AppError::new(NOT_FOUND));
    }
    let connection = app.store().reader();
    let found = match kind {
        ResourceKind::Account if reader.area == Area::SubAccounts => {
            return family::list(app, reader, page).await;
        }
        ResourceKind::Account => {
            resources::page_of_all_accounts(connection, kind.as_str(), page).await?
        }
        _ => resources::page(connection, kind.as_str(), &reader.account, page).await?,
    };
    let rows = found.rows.into_iter().filter_map(|row| ResourceView::of(row).ok()).collect();
    Ok(Page { rows, next: found.next })
}
