//! The agent on real file systems that are full or not mounted.

use std::collections::BTreeMap;
use std::fs;

use hearth_agent::disk::DataDisks;
use hearth_agent::{Agent, Config, socket};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_backends::{Backends, InstanceFiles, Volumes};
use hearth_engine::reserve::{FOLDER, MAX_FILES, Reserve};
use hearth_engine::{SystemClock, private_file};
use hearth_linux::LinuxVolumes;

#[path = "../../../../engine/tests/it/store/small_disk.rs"]
mod small_disk;

use small_disk::SmallDisk;

fn disks() -> impl Iterator<Item = SmallDisk> {
    [SmallDisk::ext4(), SmallDisk::in_memory("size=48m,nr_inodes=2000")].into_iter()
}

async fn open(config: &Config) -> anyhow::Result<std::sync::Arc<Agent>> {
    let machine = hearth_fake::Machine::new(std::sync::Arc::new(SystemClock::start()));
    Agent::open(config.clone(), Backends::of(machine)).await
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn agent_opens_and_saves_records_on_a_full_disk() {
    for disk in disks() {
        let config = Config::in_folder(&disk.mount_point());
        let agent = open(&config).await.unwrap();
        agent.store.fill_reserve(MAX_FILES).await.unwrap();
        agent.store.close().await;
        drop(agent);

        let _app = disk.keep_full();
        let agent = open(&config).await.unwrap();
        let record = config.agent_dir().join("record");
        private_file::write(&record, b"approved").unwrap();
        assert_eq!(fs::read(record).unwrap(), b"approved");
        socket::bind(&config.root_socket(), config.account.gid).unwrap();
        agent.store.close().await;
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn full_disk_without_reserve_is_not_called_damage() {
    for disk in disks() {
        let config = Config::in_folder(&disk.mount_point());
        fs::create_dir_all(config.agent_dir()).unwrap();
        let _app = disk.keep_full();
        let message = format!("{:#}", open(&config).await.err().unwrap());
        assert!(
            message.contains("is full") && !message.contains("move") && !message.contains("damaged"),
            "{message}"
        );
    }
}

#[test]
#[ignore = "needs the real machine"]
fn other_programs_get_room_only_on_a_full_disk() {
    for disk in disks() {
        let reserve = Reserve::in_folder(&disk.mount_point());
        let files = || fs::read_dir(disk.mount_point().join(FOLDER)).unwrap().count() as u64;
        let count = reserve.fill(MAX_FILES).unwrap();
        reserve.make_room(count);
        assert_eq!(files(), count);
        disk.fill();
        reserve.make_room(count);
        assert_eq!(files(), count / 2, "the rest is the store's");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn deleting_an_app_needs_no_free_space() {
    for disk in disks() {
        let (root, data_dir) = (disk.data(), DataDir { instance: "wiki".into(), path: "pages".into() });
        let record = |text: &str| BTreeMap::from([(".hearth/app.json".to_owned(), text.as_bytes().to_vec())]);
        let volumes = LinuxVolumes::new(&root).unwrap();
        Reserve::in_folder(&root).fill(MAX_FILES).unwrap();
        volumes.create(&data_dir, "marker", None, None, None).await.unwrap();
        volumes.save_files("wiki", &record("running")).await.unwrap();
        // Their names do not fit into the block of the top directory, to which a deletion moves them.
        for number in 0..400 {
            fs::create_dir_all(root.join(format!("wiki/data/pages/objects/{number}"))).unwrap();
        }

        let _app = disk.keep_full();
        let volumes = LinuxVolumes::new(&root).unwrap();
        volumes.save_files("wiki", &record("deleted")).await.unwrap();
        assert_eq!(volumes.load_files("wiki").await.unwrap(), Some(record("deleted")));
        volumes.remove(&data_dir, "marker").await.unwrap();
        assert_eq!(volumes.inspect(&data_dir).await.unwrap(), DataDirState::Absent);
        volumes.remove_files("wiki").await.unwrap();
        assert!(volumes.list_instances().await.unwrap().is_empty());
    }
}

#[test]
#[ignore = "needs the real machine"]
fn disk_is_missing_by_its_record_or_by_fstab() {
    let disk = SmallDisk::in_memory("size=1m");
    let etc = tempfile::tempdir().unwrap();
    let disks = DataDisks { record: etc.path().join("data-disks.json"), fstab: etc.path().join("fstab") };
    let missing = || disks.find_missing(&disk.data()).map(|missing| (missing.mount_point, missing.named_in));
    let entry = format!("UUID=1 {} ext4 nofail 0 2\n", disk.mount_point().display());
    fs::write(&disks.fstab, format!("UUID=0 / ext4 defaults 0 1\n{entry}")).unwrap();
    fs::create_dir(disk.data()).unwrap();
    disks.remember(&disk.data()).unwrap();
    assert_eq!(missing(), None);

    disk.unmount();
    assert_eq!(missing(), Some((disk.mount_point(), disks.record.clone())));
    // A store from before the data was moved to the disk must not be started.
    fs::create_dir(disk.data()).unwrap();
    fs::write(disk.data().join("store.db"), "").unwrap();
    assert!(missing().is_some());
    fs::remove_file(&disks.record).unwrap();
    assert_eq!(missing(), None, "the admin has given the disk up");

    fs::remove_dir_all(disk.data()).unwrap();
    assert_eq!(missing(), Some((disk.mount_point(), disks.fstab.clone())));
    fs::write(&disks.fstab, format!("#{entry}")).unwrap();
    assert_eq!(missing(), None, "a new installation");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn advises_moving_only_a_damaged_store() {
    let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let [in_use, damaged] = folders.each_ref().map(|folder| Config::in_folder(folder.path()));
    let _agent = open(&in_use).await.unwrap();
    let message = format!("{:#}", open(&in_use).await.err().unwrap());
    assert!(message.contains("another process") && !message.contains("move"), "{message}");

    fs::create_dir_all(damaged.agent_dir()).unwrap();
    fs::write(damaged.agent_dir().join("store.db"), "no database".repeat(100)).unwrap();
    let message = format!("{:#}", open(&damaged).await.err().unwrap());
    assert!(message.contains("store.* away"), "{message}");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn measuring_follows_no_link_and_limits_its_depth() {
    let folder = tempfile::tempdir().unwrap();
    let at = |path: &str| folder.path().join(path);
    for path in ["instances/app/data/db", "outside"] {
        fs::create_dir_all(at(path)).unwrap();
        fs::write(at(path).join("file"), vec![7; 1 << 20]).unwrap();
    }
    fs::hard_link(at("instances/app/data/db/file"), at("instances/app/data/db/again")).unwrap();
    std::os::unix::fs::symlink(at("outside"), at("instances/app/data/db/link")).unwrap();
    fs::create_dir_all(at("folders/anna/deep").join("d/".repeat(100))).unwrap();

    let mut uses = hearth_linux::storage::disk_usage::measure(folder.path()).await.unwrap();
    uses.sort_by_key(|used| used.bytes);
    let sizes = Vec::from_iter(uses.iter().map(|used| (used.bytes >> 20, used.files, used.is_partial)));
    assert_eq!(sizes, [(0, 32, true), (1, 3, false)]);
}
