//! The files in Shares and in apps, for the dashboard and the command line. [`share`] and [`app`] decide who may read and
//! change them.

use std::path::Path;

use axum::extract::{Query, State};
use axum::http::HeaderMap;
use axum::{Extension, Json, Router};
use hearth_api::endpoints::files as api;
use hearth_api::files::{
    FileEntry, FileListQuery, FileOrder, FilePage, FileQuery, FileShares, FoundFiles, PurgedFiles,
};
use hearth_backends::files::{FileInfo, FilePath, Listing, MAX_FOUND, Order, Page, not_found};
use hearth_wire::{ApiError, Caller};

use super::state::ServerAuthorizer;
use crate::app_settings::load_local_time_zone;
use crate::auth::tickets::Tickets;
use crate::endpoint::Routes;
use crate::files::dates::{Dates, TakenAt, with_date};
use crate::files::thumbnails::{Thumbnails, list_missing_programs};
use crate::files::{cache, formats, refusal};

mod app;
mod archive;
mod batch;
mod changes;
mod content;
pub(super) mod links;
mod mount_points;
mod phone_backups;
mod place;
mod progress;
mod query;
mod room;
pub(super) mod share;
mod shares;
mod smb_blocks;
mod text;
mod thumbnails;
mod upload;
mod versions;

use query::SharedQuery;
use share::{OpenShare, Readable};

const DEFAULT_PAGE: usize = 100;
const MAX_SEARCH_BYTES: usize = 255;

/// The paths for callers, and those for the visitors of links.
pub(super) fn routes(
    tickets: Tickets,
    links: &links::ShareLinks,
    data_dir: &Path,
) -> (Router<ServerAuthorizer>, Router) {
    let cache_dir = &cache::prepare_directory(data_dir);
    let caches =
        (Extension(Thumbnails::new(cache_dir)), Extension(Dates::new(cache_dir, load_local_time_zone())));
    let own = Router::new()
        .endpoint::<api::ListFileShares, _>(list_shares)
        .endpoint::<api::ListFiles, _>(list)
        .endpoint::<api::ShowFileEntry, _>(show_entry)
        .endpoint::<api::SearchFiles, _>(search)
        .endpoint::<api::DownloadFile, _>(content::download)
        .endpoint::<api::ShowThumbnail, _>(thumbnails::show)
        .endpoint::<api::ShowFilePreview, _>(thumbnails::show_preview)
        .endpoint::<api::DownloadArchive, _>(archive::download)
        .endpoint::<api::ShowUpload, _>(upload::show)
        .endpoint::<api::UploadFile, _>(upload::receive)
        .endpoint::<api::UploadBatch, _>(batch::receive)
        .endpoint::<api::DiscardUpload, _>(upload::discard)
        .endpoint::<api::CreateFolder, _>(changes::create_folder)
        .endpoint::<api::MoveFile, _>(changes::move_file)
        .endpoint::<api::CopyFile, _>(changes::copy)
        .endpoint::<api::DeleteFile, _>(changes::delete)
        .endpoint::<api::RestoreDeletedFile, _>(changes::restore)
        .endpoint::<api::ListAppMounts, _>(app::list_mounts)
        .endpoint::<api::ShowFileText, _>(text::show)
        .endpoint::<api::SaveFileText, _>(text::save)
        .endpoint::<api::ListPhoneBackups, _>(phone_backups::list)
        .endpoint::<api::SetPhoneBackup, _>(phone_backups::set)
        .endpoint::<api::RemovePhoneBackup, _>(phone_backups::remove)
        .endpoint::<api::ListSharedWithMe, _>(shares::list_shared)
        .endpoint::<api::ListShareConnections, _>(shares::list_connections)
        .endpoint::<api::ListSmbBlocks, _>(smb_blocks::list)
        .endpoint::<api::UnblockSmbAddress, _>(smb_blocks::unblock)
        .endpoint::<api::ProposeTimeMachineSize, _>(shares::propose_size)
        .layer((Extension(tickets), Extension(room::Reservations::default()), caches.clone()))
        .merge(versions::routes())
        .merge(links.own_routes());
    (own, links.visitor_routes().layer(caches))
}

async fn list_shares(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Extension(tickets): Extension<Tickets>,
    headers: HeaderMap,
) -> Result<Json<FileShares>, ApiError> {
    let access = share::authorize(&authorizer, &caller)?;
    let ticket = tickets.ensure(access.store(), &caller, &headers);
    Ok(Json(FileShares { items: share::list(&access), ticket }))
}

async fn list(
    Readable(share): Readable,
    Extension(dates): Extension<Dates>,
    SharedQuery(query): SharedQuery<FileListQuery>,
) -> Result<Json<FilePage>, ApiError> {
    let (shown, limit) = (share::parse(&query.path)?, query.limit.unwrap_or(DEFAULT_PAGE));
    let order = match query.order {
        FileOrder::Name => Order::Name,
        FileOrder::Modified => Order::Modified,
        FileOrder::Size => Order::Size,
        FileOrder::Taken => Order::Taken,
    };
    let after = query.after.as_deref().map(str::parse).transpose().map_err(|()| {
        ApiError::bad_request(hearth_meta::text!(
            FilePositionInvalid,
            "`after` is not valid; pass the value of `next` from the previous page"
        ))
    })?;
    let page = Page { after, offset: query.offset, limit, order, is_descending: query.descending };
    let (listing, taken) = if let Some(tops) = share.find_tops_below(&shown) {
        (page.select(app::list_above_data(&shown, &tops).into()), TakenAt::default())
    } else {
        let at = share.locate(&query.path, query.trash)?;
        let (listing, taken) = match page.order {
            Order::Taken => dates.list(&share, &at, page).await?,
            _ => (share.backends.files.list(&at, page).await.map_err(refusal)?, TakenAt::default()),
        };
        // A bin is created with its first file, and a folder in it is removed when its last file is restored.
        let listing = listing.or_else(|| at.path.below(&FilePath::trash()).map(|_| Listing::default()));
        (listing.ok_or_else(|| refusal(not_found(&at.path)))?, taken)
    };
    let missing_programs = list_missing_programs(&share, &listing.entries).await;
    let describe = |file: FileInfo| {
        let lacks_program = missing_programs.iter().any(|package| formats::needs_package(&file, package));
        let (taken, entry) = (taken.find(&file), formats::describe(&shown, file));
        with_date(FileEntry { has_thumbnail: entry.has_thumbnail && !lacks_program, ..entry }, taken)
    };
    let items = listing.entries.into_iter().map(describe).collect();
    let purged = if query.trash { find_purged(&share).await } else { None };
    let next = listing.next.map(|position| position.to_string());
    Ok(Json(FilePage {
        items,
        next,
        total: listing.total,
        skipped: listing.skipped,
        missing_programs,
        purged,
    }))
}

async fn show_entry(
    Readable(share): Readable,
    Extension(dates): Extension<Dates>,
    Query(query): Query<FileQuery>,
) -> Result<Json<FileEntry>, ApiError> {
    let (shown, at) = (share::parse(&query.path)?, share.locate(&query.path, query.trash)?);
    let file = FileInfo { name: shown.name().to_owned(), ..share.get(&at).await? };
    let taken = dates.find(&share, &at.at(at.path.parent().unwrap_or_default()), &file).await?;
    Ok(Json(with_date(formats::describe(&shown.parent().unwrap_or_default(), file), taken)))
}

/// The bin is listed even if its purges cannot be read, which Health reports.
async fn find_purged(share: &OpenShare) -> Option<PurgedFiles> {
    let top = share.locate("", true).ok()?;
    let mount = top.shared().map(|(folder, subfolder)| folder.mount_name(subfolder)).ok()?;
    let mut purges = share.backends.files.list_purges().await.ok()?;
    purges.retain(|purge| purge.mount == mount);
    Some(PurgedFiles {
        last_at: purges.last()?.at,
        files: purges.iter().map(|purge| purge.files).sum(),
        bytes: purges.iter().map(|purge| purge.bytes).sum(),
    })
}

async fn search(
    Readable(share): Readable,
    Query(query): Query<FileListQuery>,
) -> Result<Json<FoundFiles>, ApiError> {
    if query.text.trim().is_empty() || query.text.len() > MAX_SEARCH_BYTES {
        return Err(ApiError::bad_request(hearth_meta::text!(
            FileSearchInvalid,
            "enter part of a filename to search for, at most {limit} bytes",
            limit = MAX_SEARCH_BYTES
        )));
    }
    let (start, mut all) = (share::parse(&query.path)?, FoundFiles { items: Vec::new(), is_complete: true });
    for shown in share.find_tops_below(&start).unwrap_or_else(|| vec![start]) {
        if all.items.len() >= MAX_FOUND {
            return Ok(Json(FoundFiles { is_complete: false, ..all }));
        }
        let at = share.locate(shown.as_str(), query.trash)?;
        let found = share.backends.files.search(&at, &query.text).await.map_err(refusal)?;
        all.items.extend(found.files.into_iter().map(|file| formats::describe(&shown, file)));
        all.is_complete &= !found.is_cut_short;
    }
    Ok(Json(all))
}
