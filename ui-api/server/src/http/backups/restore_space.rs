//! Whether a restore would be accepted, and would fit on its disks.

use axum::Json;
use axum::http::StatusCode;
use hearth_api::List;
use hearth_api::backups::RestoreSpace;
use hearth_backends::restore_space::{DiskName, RequiredSpace};
use hearth_controllers::operations::backups::choice::find_only_item;
use hearth_kinds::backup::Item;
use hearth_kinds::{Restore, RestoreSpec};
use hearth_meta::Text;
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
    spec.item = item.to_string();
    let machine = access.state().machine.as_ref().ok_or_else(ApiError::path_not_found)?;
    let target = open(&access, &spec.target)?;
    let saved = target.list_items(find_only_item(&spec).as_deref()).await.map_err(api_error)?;
    let choice = crate::restore_choice::choose(access.store(), &spec, &saved).map_err(not_found)?;
    let (machines, restore) =
        (machine.joined.with_main(machine.backends.clone()), Restore::new("plan", spec));
    let (homes, mut chosen): (Vec<_>, Vec<_>) = choice.items.into_iter().partition(|it| it.item == "home");
    if let Some(home) = homes.first() {
        let had = target.list_saved_items(&*machines, &home.snapshot).await.map_err(api_error)?;
        chosen.retain(|it| had.contains(&it.item));
    }
    let mut needs = Vec::new();
    for it in &chosen {
        if matches!(item, Item::App { .. }) {
            let refusal = target.check_restore(&*machines, &restore, (&it.item, &it.snapshot)).await;
            if let Some(cause) = refusal.map_err(api_error)? {
                return Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "Invalid", cause));
            }
        }
        let spaces =
            target.measure_space(&*machines, &restore, (&it.item, &it.snapshot)).await.map_err(api_error)?;
        needs.push(Vec::from_iter(spaces.into_iter().map(describe)));
    }
    Ok(Json(List { items: add_up(&needs) }))
}

/// The files of all items stay on their first disks, while the space on a further disk is used by one item at a time.
fn add_up(needs: &[Vec<RestoreSpace>]) -> Vec<RestoreSpace> {
    let find = |totals: &[RestoreSpace], space: &RestoreSpace| {
        totals
            .iter()
            .position(|it| (&it.machine, &it.disk, &it.path) == (&space.machine, &space.disk, &space.path))
    };
    let lasting = needs.iter().filter_map(|it| it.first()).map(|it| (it, true));
    let temporary = needs.iter().flat_map(|it| it.iter().skip(1)).map(|it| (it, false));
    let mut totals = Vec::<RestoreSpace>::new();
    // The temporary space comes first, so that its maximum is the base of the sum.
    for (space, is_lasting) in temporary.chain(lasting) {
        let Some(index) = find(&totals, space) else {
            totals.push(space.clone());
            continue;
        };
        let (total, combine): (_, fn(u64, u64) -> u64) =
            (&mut totals[index], if is_lasting { u64::saturating_add } else { u64::max });
        (total.min_bytes, total.max_bytes) =
            (combine(total.min_bytes, space.min_bytes), combine(total.max_bytes, space.max_bytes));
    }
    totals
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

#[cfg(test)]
mod tests {
    use super::{RestoreSpace, add_up};

    #[test]
    fn files_add_up_and_temporary_space_is_reused() {
        let on = |disk: Option<&str>, bytes| RestoreSpace {
            machine: "main".into(),
            disk: disk.map(Into::into),
            path: None,
            min_bytes: bytes,
            max_bytes: bytes,
            free_bytes: 100,
        };
        let tank = Some("tank");
        let needs = [
            vec![on(None, 60)],
            vec![on(tank, 70), on(None, 5)],
            vec![on(tank, 40), on(None, 8)],
            vec![on(None, 30)],
        ];
        assert_eq!(add_up(&needs), [on(None, 98), on(tank, 110)]);
    }
}
