//! Sends the content of a file, in such a way that it never runs as a page or a script of the dashboard.

use std::ops::Range;
use std::sync::Arc;

use axum::body::Body;
use axum::http::header::{
    ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_LENGTH, CONTENT_RANGE,
    CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, IF_NONE_MATCH, IF_RANGE, RANGE, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use axum::http::{HeaderMap, HeaderName, StatusCode};
use axum::response::{IntoResponse, Response};
use futures::{Stream, TryStreamExt as _};
use hearth_api::files::{FilePreview, FileQuery};
use hearth_backends::files::{BLOCK_BYTES, FileInfo};
use hearth_meta::text;
use hearth_wire::ApiError;

use super::query::SharedQuery;
use super::share::Readable;
use crate::files::{formats, read_blocks, split_into_blocks};

/// Without a format, the browser saves the file.
pub(super) fn headers(name: &str, format: Option<(FilePreview, &str)>) -> [(HeaderName, String); 6] {
    let disposition = if format.is_some() { "inline" } else { "attachment" };
    // Browsers show no PDF in a sandbox. Their viewer runs apart from the page anyway.
    let sandbox = if matches!(format, Some((FilePreview::Pdf, _))) { "" } else { "sandbox; " };
    [
        (CONTENT_TYPE, format.map_or("application/octet-stream", |(_, media_type)| media_type).to_owned()),
        (
            CONTENT_DISPOSITION,
            format!("{disposition}; filename*=UTF-8''{}", hearth_api::resource::encode(name)),
        ),
        (CONTENT_SECURITY_POLICY, format!("{sandbox}script-src 'none'; frame-ancestors 'self'")),
        (X_CONTENT_TYPE_OPTIONS, "nosniff".into()),
        (REFERRER_POLICY, "no-referrer".into()),
        (HeaderName::from_static("cross-origin-resource-policy"), "same-origin".into()),
    ]
}

/// An error ends the connection, so that no client takes a part for the whole.
pub(super) fn body(stream: impl Stream<Item = Result<Vec<u8>, ApiError>> + Send + 'static) -> Body {
    Body::from_stream(stream.map_err(|error| std::io::Error::other(error.message().as_str().to_owned())))
}

pub(super) async fn download(
    Readable(share): Readable,
    SharedQuery(query): SharedQuery<FileQuery>,
    request: HeaderMap,
) -> Result<Response, ApiError> {
    let at = share.locate(&query.path, query.trash)?;
    let FileInfo { name, is_directory, bytes, version, .. } = share.get(&at).await?;
    if is_directory {
        return Err(ApiError::bad_request(text!(
            DownloadIsFolder,
            "this is a folder; download it as an archive"
        )));
    }
    let (tag, header) = (format!("\"{version}\""), |name| request.get(name).and_then(|it| it.to_str().ok()));
    let caching = [(ETAG, tag.as_str()), (CACHE_CONTROL, "private, no-cache"), (ACCEPT_RANGES, "bytes")];
    if header(IF_NONE_MATCH) == Some(tag.as_str()) {
        return Ok((StatusCode::NOT_MODIFIED, caching).into_response());
    }
    let part = header(RANGE)
        .filter(|_| header(IF_RANGE).is_none_or(|it| it == tag))
        .and_then(|it| parse_range(it, bytes));
    let (status, content_range) = match &part {
        Some(part) if part.is_empty() => {
            return Ok((StatusCode::RANGE_NOT_SATISFIABLE, [(CONTENT_RANGE, format!("bytes */{bytes}"))])
                .into_response());
        }
        Some(Range { start, end }) => (
            StatusCode::PARTIAL_CONTENT,
            Some([(CONTENT_RANGE, format!("bytes {start}-{}/{bytes}", end - 1))]),
        ),
        None => (StatusCode::OK, None),
    };
    let range = part.unwrap_or(0..bytes);
    let (length, content) =
        (range.end - range.start, read_blocks(Arc::new(share), split_into_blocks(at, version, range)));
    // A token has few streams, and a page may show many small pictures.
    let content =
        if length <= BLOCK_BYTES as u64 { Body::from(content.try_concat().await?) } else { body(content) };
    let own = headers(&name, formats::find(&name).filter(|_| !query.download));
    Ok((status, own, caching, content_range, [(CONTENT_LENGTH, length.to_string())], content).into_response())
}

/// `None` for several ranges and for an invalid one, which are answered with the whole file.
fn parse_range(text: &str, bytes: u64) -> Option<Range<u64>> {
    Some(match text.strip_prefix("bytes=")?.split_once('-')? {
        ("", last) => bytes.saturating_sub(last.parse().ok()?)..bytes,
        (first, "") => first.parse().ok()?..bytes,
        (first, last) => first.parse().ok()?..last.parse::<u64>().ok()?.saturating_add(1).min(bytes),
    })
}
