//! Whether a restore would fit on its disks.

use axum::Json;
use hearth_api::List;
use hearth_api::backups::RestoreSpace;
use hearth_backends::restore_space::{DiskName, RequiredSpace};
use hearth_controllers::operations::backups::choice::find_only_item;
use hearth_kinds::backup::Item;
use hearth_kinds::{Restore, RestoreSpec};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use super::backup_targets::open;
use crate::backups::{api_error, not_found};
use crate::endpoint::JsonBody;
use crate::http::state::Authorized;

pub(super) async fn show(
    Authorized(access): Authorized,
    body: JsonBody<RestoreSpec>,
) -> Result<Json<List<RestoreSpace>>, ApiError> {
    let mut spec = body.parse()?;
    let item = spec.item.parse::<Item>().map_err(|cause| ApiError::bad_request(Text::detail(cause)))?;
    if item == Item::Home {
        return Err(ApiError::bad_request(text!(
            RestoreSpaceNeedsItem,
            "the space is checked for one app or folder at a time; specify an item such as folder/photos"
        )));
    }
    spec.item = item.to_string();
    let machine = access.state().machine.as_ref().ok_or_else(ApiError::path_not_found)?;
    let target = open(&access, &spec.target)?;
    let saved = target.list_items(find_only_item(&spec).as_deref()).await.map_err(api_error)?;
    let choice = crate::restore_choice::choose(access.store(), &spec, &saved).map_err(not_found)?;
    let (machines, restore) =
        (machine.joined.with_main(machine.backends.clone()), Restore::new("plan", spec));
    let mut items = Vec::new();
    for chosen in choice.items {
        let spaces = target.measure_space(&*machines, &restore, &chosen.snapshot).await.map_err(api_error)?;
        items.extend(spaces.into_iter().map(describe));
    }
    Ok(Json(List { items }))
}

fn describe((machine, space): (String, RequiredSpace)) -> RestoreSpace {
    let RequiredSpace { disk, min_bytes, max_bytes, free_bytes } = space;
    let (disk, path) = match disk {
        DiskName::System => (None, None),
        DiskName::Disk(name) => (Some(name), None),
        DiskName::Path(path) => (None, Some(path)),
    };
    RestoreSpace { machine, disk, path, min_bytes, max_bytes, free_bytes }
}
