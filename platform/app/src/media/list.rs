//! Lists an application's media library by name.

use std::ops::Bound;

use yunling_domain::error_code::UNKNOWN_APPLICATION;
use yunling_domain::{ApplicationId, Micros};
use yunling_store::config::{media_blobs, resources};
use yunling_store::{Cursor, MAX_PAGE_SIZE, Page, PageRequest};

use super::get::MediaView;
use crate::auth::{Granted, ReadMedia};
use crate::config::documents::ResourceKind;
use crate::{App, AppError, media};

/// Returns the page of files after the cursor's name. Files added or removed between pages do not
/// shift the others.
///
/// # Errors
/// `UNKNOWN_APPLICATION` if the account has no such application.
pub async fn list(
    app: &App,
    caller: &Granted<ReadMedia>,
    application: &ApplicationId,
    page: &PageRequest,
) -> Result<Page<MediaView>, AppError> {
    let directory = app.directory();
    let library = &directory
        .application(caller.account(), application)
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?
        .media;
    let limit = page.limit.clamp(1, MAX_PAGE_SIZE) as usize;
    let after = page.after.as_ref().map_or(Bound::Unbounded, |after| Bound::Excluded(&*after.id));
    let mut names = library.range::<str, _>((after, Bound::Unbounded)).map(|(name, _)| name);
    let page_names: Vec<&String> = names.by_ref().take(limit).collect();
    let has_more = names.next().is_some();

    let keys = page_names.iter().map(|name| media::get::resource_key(application, name)).collect();
    let reader = app.store().reader();
    let (kind, account) = (ResourceKind::Media.as_str(), caller.account().as_str());
    let rows = resources::get_many(reader, kind, account, keys).await?;
    let mut found: Vec<_> = rows.into_iter().filter_map(media::get::parse_row).collect();
    found.sort_by(|(_, a), (_, b)| a.name.as_str().cmp(b.name.as_str()));
    let stored_names = found.iter().map(|(_, doc)| doc.stored_name()).collect();
    let details = media_blobs::load_info(reader, stored_names).await?;

    let rows = found.into_iter().map(|(row, doc)| MediaView::new(application, row, doc, &details));
    // The cursor is the last name examined, even if its row has since been deleted.
    let last = page_names.last().filter(|_| has_more);
    let next = last.map(|name| Cursor { at: Micros(0), id: (*name).clone() });
    Ok(Page { rows: rows.collect(), next })
}
