//! A real app whose second version migrates its data, or destroys it if the test says so.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, symlink};
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::test_server::{SeededRandom, TestServer, app};

/// The photos are never rolled back, so the app and the test leave their messages there.
const SCRIPT: &str = r#"
if [ "$SAMPLE_VERSION" = 1 ]; then
    if [ -e /notes/schema ] || [ -e /index/schema ]; then touch /photos/old-code-on-new-data; fi
else
    echo 2 | tee /notes/schema /index/schema
    rm -rf /notes/legacy /index/legacy
    if [ -e /photos/hang ] || [ -e /photos/crash ]; then
        rm -rf /notes/pages /index/pages
        touch /tmp/sick /photos/destroyed
        if [ -e /photos/crash ]; then exit 1; fi
    fi
fi
export NAME=$(cat /notes/pages/title)
exec web
"#;

const STATE: [&str; 2] = ["notes", "index"];

/// Mode, owner and content by path.
pub(super) type Files = BTreeMap<PathBuf, (u32, u32, Vec<u8>)>;

pub(super) fn manifest(name: &str, image: &str) -> Value {
    let web = json!({
        "image": image, "command": ["sh", "-c", SCRIPT.replace('$', "$$")], "expose": ["8080"],
        "volumes": ["./notes:/notes", "./index:/index", "./photos:/photos"], "stop_grace_period": "1s",
        "healthcheck": { "test": ["CMD", "check", "web"], "interval": "1s", "timeout": "5s", "retries": 30 },
    });
    let mut app = app(name, &json!({ "web": web }));
    app["spec"]["data"] = json!([{ "path": "./photos", "class": "Files" }]);
    app
}

pub(super) struct Notebook {
    pub(super) name: String,
    data: PathBuf,
}

impl Notebook {
    pub(super) async fn install(server: &TestServer, image: &str) -> Self {
        server.apply(&manifest("notebook", image)).await;
        Self::fill(server, "notebook").await
    }

    /// Waits for an app that is being installed, and gives it data.
    pub(super) async fn fill(server: &TestServer, name: &str) -> Self {
        server.wait_for_summary("App", name, "Ready").await;
        let notebook = Self { name: name.to_owned(), data: server.data_path(name, "") };
        let mut random = SeededRandom::with_seed(1);
        for directory in STATE {
            for number in 0..100 {
                let words = (0..random.below(2_000)).flat_map(|_| random.below(u64::MAX).to_le_bytes());
                notebook.write(&format!("{directory}/pages/{number}"), words.collect::<Vec<_>>());
            }
            notebook.write(&format!("{directory}/legacy/format"), "1");
        }
        notebook.write("notes/pages/title", "my notes");
        symlink("/etc/passwd", notebook.path("notes/pages/link")).unwrap();
        chown(notebook.path("notes/pages/0"), Some(999), Some(999)).unwrap();
        fs::set_permissions(notebook.path("notes/pages/0"), Permissions::from_mode(0o600)).unwrap();
        notebook
    }

    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.data.join(path)
    }

    pub(super) fn write(&self, path: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        fs::write(self.path(path), content).unwrap();
    }

    pub(super) fn state(&self) -> Files {
        let mut files = Files::new();
        for directory in STATE {
            read_tree(&self.path(directory), &mut files);
        }
        files
    }

    /// What the second version makes of this State.
    pub(super) fn migrated(&self, old: &Files) -> Files {
        let mut files = old.clone();
        files.retain(|path, _| !path.iter().any(|part| part == "legacy"));
        files.extend(
            STATE.map(|directory| (self.path(directory).join("schema"), (0o644, 0, b"2\n".to_vec()))),
        );
        files
    }

    /// Waits for the page, which must come from this version on exactly this State.
    pub(super) async fn expect(&self, server: &TestServer, version: u8, expected: &Files) {
        let served = async || Some(server.get_page(&self.name).await).filter(|page| page.is_from_app());
        let page = server.wait_for("the app responds", served).await.body;
        assert!(page.contains(&format!("SAMPLE_VERSION={version}")), "{page}");
        let found = self.state();
        let different =
            found.keys().chain(expected.keys()).find(|path| found.get(*path) != expected.get(*path));
        assert_eq!(different, None);
        assert!(!self.path("photos/old-code-on-new-data").exists());
    }

    /// Waits until `status.update` has this phase, and returns it.
    pub(super) async fn wait_for_phase(&self, server: &TestServer, phase: &str) -> Value {
        let reached = async || {
            Some(server.get("App", &self.name)["status"]["update"].take())
                .filter(|update| update["phase"] == phase)
        };
        server.wait_for(&format!("the update of {} is {phase}", self.name), reached).await
    }
}

fn read_tree(path: &Path, files: &mut Files) {
    let metadata = fs::symlink_metadata(path).unwrap();
    let content = if metadata.is_dir() {
        fs::read_dir(path).unwrap().for_each(|entry| read_tree(&entry.unwrap().path(), files));
        Vec::new()
    } else if metadata.is_symlink() {
        fs::read_link(path).unwrap().into_os_string().into_encoded_bytes()
    } else {
        fs::read(path).unwrap()
    };
    files.insert(path.to_owned(), (metadata.mode() & 0o7777, metadata.uid(), content));
}
