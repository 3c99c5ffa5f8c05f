//! The drives that are found below real partitions, btrfs and mergerfs.

use std::path::Path;

use hearth_backends::disks::{DiskRef, DiskSource};
use hearth_backends::placement::Place;
use hearth_backends::repositories::{RepositoryState, Target};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_contracts::disks::{
    DiskFixture, create, disk, inspect_photos, mount, move_app, move_photos, photos,
};
use hearth_kinds::hardware::{Hardware, HardwareClass};
use serde_json::{Value, json};

use super::{Fixture, connect, shell};

/// What the server makes of a path in a status.
async fn hardware_of(fixture: &Fixture, path: &str) -> Vec<Hardware> {
    let mounts = fixture.backends.sensors.mounts().await.unwrap().into_iter();
    let above = mounts.filter(|mount| Path::new(path).starts_with(&mount.point));
    above.max_by_key(|mount| mount.point.len()).unwrap().hardware
}

fn assert_drives(hardware: &[Hardware], devices: &[&String]) {
    let mut expected = Vec::from_iter(devices.iter().map(|it| format!("External Loop device ({it})")));
    expected.sort();
    assert_eq!(Vec::from_iter(hardware.iter().map(|it| format!("{:?} {}", it.class, it.name))), expected);
}

pub(super) async fn add_target(fixture: &Fixture, uid: &str, location: Value) -> (Target, RepositoryState) {
    let target = Target { uid: uid.into(), ..crate::real_backups::target(&location) };
    fixture.backends.repositories.connect(&target, None).await.unwrap();
    (target, fixture.backends.repositories.inspect(uid).await.unwrap())
}

pub(super) fn uuid_of(device: &str) -> String {
    shell(&format!("blkid --probe --output value --match-tag UUID {device}"))
}

pub(super) async fn combine(fixture: &Fixture, name: &str, parts: &[&str]) {
    let source = DiskSource::Combined(parts.iter().map(|part| (*part).to_owned()).collect());
    mount(&fixture.backends, &DiskRef { source, ..disk(name) }).await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn paths_in_statuses_lead_to_all_their_drives() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, [one, two, three]) = (&fixture.backends, [(); 3].map(|()| fixture.plug_in()));
    create(backends, "mirror", &[&one, &two]).await;
    create(backends, "single", &[&three]).await;
    combine(&fixture, "all", &["mirror", "single"]).await;
    backends.folders.create(&photos(), &[]).await.unwrap();
    move_photos(backends, &Place::Disk("all".into())).await;
    assert_drives(&hardware_of(&fixture, &inspect_photos(backends).await.path).await, &[&one, &two, &three]);

    shell(
        "cd /mnt; btrfs subvolume create hearth-disks/mirror/inner; mkdir bound own
         mount --bind hearth-disks/mirror/inner bound; mergerfs '/mnt/bound:/mnt/hearth-disks/sing*' /mnt/own",
    );
    assert_drives(&hardware_of(&fixture, "/mnt/bound/films").await, &[&one, &two]);
    assert_drives(&hardware_of(&fixture, "/mnt/own/films").await, &[&one, &two, &three]);

    let data_dir = DataDir { instance: "app".into(), path: "db".into() };
    backends.volumes.create(&data_dir, "marker", None, None, None).await.unwrap();
    move_app(backends, &Place::Disk("single".into())).await;
    let Ok(DataDirState::Present(volume)) = backends.volumes.inspect(&data_dir).await else {
        panic!("it is lost")
    };
    assert_drives(&hardware_of(&fixture, &volume.host_path).await, &[&three]);
    shell(&format!("umount {}", volume.host_path));
    assert_eq!(hardware_of(&fixture, &volume.host_path).await[0].class, HardwareClass::Unknown);

    fixture.pull(&three);
    assert_eq!(hardware_of(&fixture, "/mnt/hearth-disks/single").await[0].class, HardwareClass::Unknown);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn other_partition_of_the_data_drive_is_the_same_drive() {
    let Some(mut fixture) = Fixture::new() else { return };
    let drive = fixture.plug_in();
    // The data is in a subvolume, and its last mount is another one, as in the agent's sandbox.
    shell(&format!(
        "addpart {drive} 1 2048 400000; addpart {drive} 2 500000 80000
         for part in {drive}p1 {drive}p2; do mknod $part b $(tr : ' ' </sys/class/block/${{part#/dev/}}/dev); done
         mkfs.btrfs -q {drive}p1; mkfs.ext4 -q {drive}p2; cd /mnt; mkdir top system private
         mount {drive}p1 top; btrfs subvolume create top/@; umount top; mount -o subvol=@ {drive}p1 system
         mkdir system/data system/tmp; mount --bind system/tmp private; ln -s system/data linked"
    ));
    fixture.backends = connect(Path::new("/mnt/system/data"));
    let listed = fixture.backends.repositories.list_disks().await.unwrap();
    assert_eq!(Vec::from_iter(listed.iter().map(|it| it.uuid.clone())), [uuid_of(&format!("{drive}p2"))]);
    assert_drives(&listed[0].hardware, &[&drive]);
    let (_, state) = add_target(&fixture, "usb", json!({ "disk": { "uuid": listed[0].uuid } })).await;
    assert_eq!((&state.hardware, state.is_on_data_disk), (&listed[0].hardware, true));

    fixture.backends = connect(Path::new("/mnt/linked"));
    assert_eq!(hardware_of(&fixture, "/mnt/linked/folders/household/photos").await, state.hardware);
}
