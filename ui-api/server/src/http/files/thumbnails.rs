//! Small pictures of people's pictures. The server makes them, because it has no privileges.
//!
//! Each is kept in one of a fixed number of files, chosen by its hash. So they need neither a list nor a clean-up.

use std::io::Cursor;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use axum::Extension;
use axum::http::StatusCode;
use axum::http::header::CACHE_CONTROL;
use axum::response::{IntoResponse, Response};
use futures::TryStreamExt as _;
use hearth_api::files::FilePreview;
use hearth_wire::ApiError;
use image::codecs::jpeg::JpegEncoder;
use image::{DynamicImage, ImageDecoder as _, ImageReader, ImageResult, Limits, RgbImage};
use sha2::{Digest, Sha256};
use tokio::sync::Semaphore;

use super::content::{self, FileQuery};
use super::share::Readable;
use super::{Params, formats};

const PIXELS: u32 = 320;
const QUALITY: u8 = 75;
/// Enough for a photo of 64 megapixels.
const MAX_DECODED_BYTES: u64 = 200 << 20;
/// About 150 MB when all are used.
const SLOTS: u16 = 8192;

#[derive(Clone)]
pub(super) struct Thumbnails {
    directory: PathBuf,
    /// One picture is in memory at a time.
    decoding: Arc<Semaphore>,
}

impl Thumbnails {
    pub(super) fn new(data_dir: &Path) -> Self {
        Self { directory: data_dir.join("thumbnails"), decoding: Arc::new(Semaphore::new(1)) }
    }
}

fn unreadable(why: impl std::fmt::Display) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "Invalid", format!("this file has no thumbnail: {why}"))
}

/// `GET /hearth/v1/files/SHARE/thumbnail`
pub(super) async fn show(
    Readable(share): Readable,
    Extension(thumbnails): Extension<Thumbnails>,
    Params(query): Params<FileQuery>,
) -> Result<Response, ApiError> {
    let at = share.locate(&query.path, query.trash)?;
    let file = share.get(&at).await?;
    if !formats::has_thumbnail(&file) {
        return Err(unreadable("it is too large, or not JPEG, PNG, GIF or WebP"));
    }
    let key = Sha256::digest(format!("{at:?} {}", file.version));
    let slot = thumbnails.directory.join((u16::from_be_bytes([key[0], key[1]]) % SLOTS).to_string());
    let kept = tokio::fs::read(&slot).await.ok().and_then(|it| Some(it.strip_prefix(&key[..])?.to_vec()));
    let picture = match kept {
        Some(picture) => picture,
        None => {
            let turn = thumbnails.decoding.acquire_owned().await;
            let original = content::blocks(Arc::new(share), at, file.version.clone(), 0..file.bytes)
                .try_concat()
                .await?;
            let make = move || {
                let _turn = turn;
                let picture = shrink(&original).map_err(unreadable)?;
                // Without room on the disk, it is made again next time.
                let _ = std::fs::create_dir_all(&thumbnails.directory)
                    .and_then(|()| hearth_engine::private_file::write(&slot, &[&key[..], &picture].concat()));
                Ok::<_, ApiError>(picture)
            };
            tokio::task::spawn_blocking(make).await.map_err(unreadable)??
        }
    };
    let caching = if query.version == file.version { "private, max-age=604800" } else { "private, no-cache" };
    let headers = content::headers("thumbnail.jpg", Some((FilePreview::Picture, "image/jpeg")));
    Ok((headers, [(CACHE_CONTROL, caching)], picture).into_response())
}

fn shrink(original: &[u8]) -> ImageResult<Vec<u8>> {
    let (mut reader, mut limits) =
        (ImageReader::new(Cursor::new(original)).with_guessed_format()?, Limits::default());
    limits.max_alloc = Some(MAX_DECODED_BYTES);
    reader.limits(limits.clone());
    let mut decoder = reader.into_decoder()?;
    limits.reserve(decoder.total_bytes())?;
    let orientation = decoder.orientation()?;
    let mut picture = DynamicImage::from_decoder(decoder)?;
    if picture.width().max(picture.height()) > PIXELS {
        picture = picture.thumbnail(PIXELS, PIXELS);
    }
    picture.apply_orientation(orientation);
    // JPEG has no transparency, so the picture lies on white.
    let picture = picture.into_rgba8();
    let flat = RgbImage::from_fn(picture.width(), picture.height(), |x, y| {
        let [red, green, blue, alpha] = picture.get_pixel(x, y).0.map(u16::from);
        [red, green, blue].map(|it| u8::try_from(255 - (255 - it) * alpha / 255).unwrap_or(u8::MAX)).into()
    });
    let mut bytes = Vec::new();
    JpegEncoder::new_with_quality(&mut bytes, QUALITY).encode_image(&flat)?;
    Ok(bytes)
}
