//! Seeded trees with everything that a restore has to return, and the ways in which users lose parts of them.

use std::collections::{BTreeMap, HashMap};
use std::ffi::OsStr;
use std::fs::{self, File, Permissions};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{FileExt as _, MetadataExt as _, PermissionsExt as _, lchown, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use hearth_trees::directory::FUSE;
use hearth_trees::walk;
use rustix::fs::XattrFlags;

/// restic spells the two names that aren't UTF-8 alike.
const NAMES: [&[u8]; 14] = [
    b"movies",
    b"downloads",
    b"a b ",
    b"odd [1]*",
    b"why?\\",
    b"two\nlines",
    b"--include",
    b"$HOME",
    b"],",
    b"\"quoted\"",
    "ü.txt".as_bytes(),
    b"ol\xe9",
    b"ol\xe8",
    b".hidden",
];

pub(super) struct Random(blake3::OutputReader);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Self(blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof())
    }

    fn bytes(&mut self, count: usize) -> Vec<u8> {
        let mut bytes = vec![0; count];
        self.0.fill(&mut bytes);
        bytes
    }

    pub(super) fn below(&mut self, limit: usize) -> usize {
        u32::from_le_bytes(self.bytes(4).try_into().unwrap()) as usize % limit
    }

    pub(super) fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }
}

fn run(command: &mut Command) {
    assert!(command.status().unwrap().success(), "{command:?}");
}

pub(super) fn fill(top: &Path, entries: usize, random: &mut Random) {
    let (mut directories, mut files) = (vec![top.to_owned()], Vec::<PathBuf>::new());
    for _ in 0..entries {
        let path = random.pick(&directories).join(OsStr::from_bytes(random.pick(&NAMES)));
        if path.symlink_metadata().is_ok() {
            continue;
        }
        match random.below(12) {
            0 | 1 => {
                fs::create_dir(&path).unwrap();
                set_metadata(&path, random);
                directories.push(path);
            }
            2 => symlink(random.pick(&["/etc/hostname", "../movies", "nowhere"]), path).unwrap(),
            3..=7 if !files.is_empty() => fs::hard_link(random.pick(&files), path).unwrap(),
            kind => {
                let file = File::create(&path).unwrap();
                if kind >= 10 {
                    // Holes both smaller and larger than restic's chunks.
                    let blocks = random.pick(&[40, 300, 1000]);
                    file.set_len((blocks * 4096 + random.below(4096)) as u64).unwrap();
                    for _ in 0..random.below(5) {
                        file.write_all_at(&random.bytes(3000), random.below(blocks * 4096) as u64).unwrap();
                    }
                } else {
                    let length = random.pick(&[0, 100, 70_000]);
                    file.write_all_at(&random.bytes(length), 0).unwrap();
                }
                set_metadata(&path, random);
                files.push(path);
            }
        }
    }
}

fn set_metadata(path: &Path, random: &mut Random) {
    lchown(path, Some(random.pick(&[0, 1000, 1001])), Some(random.pick(&[0, 1000]))).unwrap();
    let modes = if path.is_dir() { [0o755, 0o2770, 0o700] } else { [0o644, 0o600, 0o555] };
    fs::set_permissions(path, Permissions::from_mode(random.pick(&modes))).unwrap();
    match random.below(5) {
        0 => run(Command::new("setfacl").args(["-m", "u:1234:rw"]).arg(path)),
        1 if path.is_dir() => run(Command::new("setfacl").args(["-m", "d:g:4321:rwx"]).arg(path)),
        2 => rustix::fs::setxattr(path, "user.rating", b"5", XattrFlags::empty()).unwrap(),
        _ => {}
    }
}

/// All paths below a directory, in order.
pub(super) fn list(directory: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::from_iter(fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()));
    paths.sort();
    let with_contents = |path: PathBuf| {
        let below = if path.symlink_metadata().unwrap().is_dir() { list(&path) } else { Vec::new() };
        [path].into_iter().chain(below)
    };
    paths.into_iter().flat_map(with_contents).collect()
}

/// Deletes, edits and replaces about a third of a tree.
pub(super) fn damage(top: &Path, random: &mut Random) {
    for path in list(top) {
        let Ok(found) = path.symlink_metadata() else { continue };
        match random.below(12) {
            0 | 1 if found.is_dir() => fs::remove_dir_all(path).unwrap(),
            _ if found.is_dir() => {}
            0 | 1 => fs::remove_file(path).unwrap(),
            2..=5 if found.is_symlink() => {
                fs::remove_file(&path).and_then(|()| symlink("other", path)).unwrap()
            }
            2 => File::options().write(true).open(path).unwrap().write_all_at(b"edited", 0).unwrap(),
            3 => fs::remove_file(&path).and_then(|()| fs::write(path, "replaced")).unwrap(),
            4 => {
                // An identical copy takes the place of a link.
                let copy = top.join("copy");
                run(Command::new("cp").args(["--archive", "--sparse=always"]).args([&path, &copy]));
                fs::rename(copy, path).unwrap();
            }
            _ => {}
        }
    }
}

/// Everything that a restore keeps about each path, and the space that each file takes.
pub(super) struct Fingerprint(BTreeMap<PathBuf, (String, u64)>);

impl Fingerprint {
    pub(super) fn take(top: &Path) -> Self {
        let (mut entries, mut first_names) = (BTreeMap::new(), HashMap::new());
        for path in list(top) {
            let (found, name) = (path.symlink_metadata().unwrap(), path.strip_prefix(top).unwrap());
            let first_name = first_names.entry(found.ino()).or_insert_with(|| name.to_owned());
            let mut attributes = Vec::new();
            if !found.is_symlink() {
                attributes = walk::attributes(&File::open(&path).unwrap()).unwrap();
                attributes.sort();
            }
            let content = found.is_file().then(|| blake3::hash(&fs::read(&path).unwrap()));
            let modified = (!found.is_dir()).then(|| found.modified().unwrap());
            let owner = (found.uid(), found.gid(), found.mode());
            let details = (first_name, owner, modified, content, path.read_link().ok(), attributes);
            let bytes = if found.is_file() { found.blocks() * 512 } else { 0 };
            entries.insert(name.to_owned(), (format!("{details:?}"), bytes));
        }
        Self(entries)
    }

    pub(super) fn assert_restored(&self, top: &Path, case: &str) {
        let (restored, is_pool) = (Self::take(top).0, rustix::fs::statfs(top).unwrap().f_type as u32 == FUSE);
        assert_eq!(Vec::from_iter(restored.keys()), Vec::from_iter(self.0.keys()), "{case}");
        for ((path, (details, bytes)), (expected, expected_bytes)) in restored.iter().zip(self.0.values()) {
            // When mergerfs creates a directory on another disk, that copy inherits its parent's setgid bit and ACL.
            if !(is_pool && top.join(path).symlink_metadata().unwrap().is_dir()) {
                assert_eq!(details, expected, "{case}: {path:?}");
            }
            // Attributes and the list of extents may each take a block.
            assert!(
                *bytes <= expected_bytes + 8192,
                "{case}: {path:?} takes {bytes} bytes, not {expected_bytes}"
            );
        }
    }
}
