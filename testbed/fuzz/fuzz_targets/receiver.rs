//! The receiver of a friend's backups, with an intruder as the sender. The space already holds a backup.
//!
//! Without the password nothing is read or changed. With it, nothing outside the repository is read or changed, no file
//! has a wrong name, the quota holds, and undoing the deletions brings back exactly that backup.
#![no_main]

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs::{self, File};
use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::{Duration, SystemTime};

use arbitrary::Arbitrary;
use hearth_meta::Time;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use libfuzzer_sys::fuzz_target;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, duplex};

#[path = "receiver/request.rs"]
mod request;
#[path = "../../../agent/receiver/src"]
mod receiver {
    pub(crate) mod protocol;
    #[expect(dead_code, reason = "requests never write to the clock log")]
    pub(crate) mod space;
}

use receiver::protocol::Server;
use receiver::space::{self, Space};
use request::{Content, Credentials, Method, PASSWORD, Request, sha256};

const BLOCK_BYTES: u64 = 4096;
/// The backup takes half of it.
const QUOTA_BYTES: u64 = 6 * BLOCK_BYTES;
const DAY: Duration = Duration::from_hours(24);
const PRIVATE_KEY: &str = "the private key of the receiver";

/// Contents by their paths below the directory that contains the space.
type Files = BTreeMap<String, Vec<u8>>;

/// In memory, since the receiver waits for the disk after each change. All inputs use it, because a space has many directories.
static PARENT: LazyLock<TempDir> = LazyLock::new(|| {
    let parent = TempDir::with_prefix_in("hearth-fuzz-", "/dev/shm").unwrap();
    Space::open(&parent.path().join("space"), QUOTA_BYTES).unwrap();
    parent
});

static ORIGINAL: LazyLock<Files> = LazyLock::new(|| {
    let (content, key) = (Content(0).bytes(), PRIVATE_KEY.as_bytes());
    let backup =
        ["config".into(), format!("data/{}", sha256(&content)), format!("snapshots/{}", sha256(&content))];
    let outside = ["identity.pem", "space/identity.pem"].map(|path| (path.to_owned(), key.to_vec()));
    backup.iter().map(|name| (path_of(name), content.clone())).chain(outside).collect()
});

#[derive(Arbitrary, Debug)]
struct Input {
    credentials: Credentials,
    /// No code was made yet.
    lacks_password: bool,
    requests: Vec<Request>,
}

fn path_of(name: &str) -> String {
    match name.strip_prefix("data/") {
        Some(hash) => format!("space/repository/data/{}/{hash}", &hash[..2]),
        None => format!("space/repository/{name}"),
    }
}

fn read_files(directory: &Path, files: &mut Files) {
    for entry in fs::read_dir(directory).unwrap().map(Result::unwrap) {
        let path = entry.path();
        if entry.file_type().unwrap().is_dir() {
            read_files(&path, files);
        } else {
            let name = path.strip_prefix(PARENT.path()).unwrap().to_str().unwrap();
            files.insert(name.to_owned(), fs::read(&path).unwrap());
        }
    }
}

fn all_files() -> Files {
    let mut files = Files::new();
    read_files(PARENT.path(), &mut files);
    files
}

/// Returns the bytes of the response.
async fn exchange(server: &Server, request: &Request, credentials: &Credentials) -> Vec<u8> {
    let ((mut client, stream), mut response) = (duplex(1 << 20), Vec::new());
    client.write_all(&request.to_bytes(credentials)).await.unwrap();
    let service = service_fn(|request| async { Ok::<_, Infallible>(server.answer(request).await) });
    let connection = http1::Builder::new().serve_connection(TokioIo::new(stream), service);
    let read = async {
        match request.hangs_up_after() {
            Some(turns) => {
                for _ in 0..turns {
                    tokio::task::yield_now().await;
                }
            }
            None => drop(client.read_to_end(&mut response).await),
        }
        drop(client);
    };
    // In virtual time, an incomplete request runs into the time limit at once.
    let _ = tokio::join!(tokio::time::timeout(DAY, connection), read);
    response
}

async fn check_exchange(server: &Server, request: &Request, input: &Input, is_sender: bool) {
    let response = exchange(server, request, &input.credentials).await;
    let response = String::from_utf8_lossy(&response);
    assert!(!response.contains(PRIVATE_KEY));
    let Some((head, body)) = response.split_once("\r\n\r\n") else { return };
    let status = head.split(' ').nth(1).unwrap();
    assert!(is_sender || ["400", "401", "414", "431"].contains(&status) && body.is_empty(), "{response}");
    let Some(content) = request.regular_content().filter(|_| status == "200") else { return };
    let stored = fs::read(PARENT.path().join(path_of(&request.path()))).ok();
    match request.method {
        Method::Post => assert_eq!(stored, Some(content)),
        Method::Get => assert_eq!(stored.as_deref(), Some(body.as_bytes())),
        Method::Head => assert!(stored.is_some() && body.is_empty()),
        Method::Delete | Method::Put => assert!(stored.is_none() && request.method == Method::Delete),
    }
}

fn check_files(files: &Files, space: &Space) {
    let mut used_bytes = 0;
    for (path, content) in files.iter().filter(|(path, _)| !path.ends_with("identity.pem")) {
        let is_inside = path.starts_with("space/repository/") || path.starts_with("space/deleted/");
        assert!(is_inside, "{path} was left behind");
        assert!(path.ends_with("config") || path.ends_with(&sha256(content)), "{path} has another content");
        if !path.contains("/locks/") {
            used_bytes += (content.len() as u64).max(1).next_multiple_of(BLOCK_BYTES);
        }
    }
    assert_eq!(space.report(Default::default()).used_bytes, used_bytes);
    assert!(used_bytes <= QUOTA_BYTES);
}

fuzz_target!(|input: Input| {
    for (path, content) in ORIGINAL.iter() {
        let path = PARENT.path().join(path);
        fs::write(&path, content).unwrap();
        File::open(path).unwrap().set_modified(SystemTime::now() - 2 * DAY).unwrap();
    }
    let space = Arc::new(Space::open(&PARENT.path().join("space"), QUOTA_BYTES).unwrap());
    let password_sha256 = (!input.lacks_password).then(|| sha256(PASSWORD.as_bytes()));
    let server = Server { space: space.clone(), password_sha256 };
    let is_sender = matches!(input.credentials, Credentials::Right) && !input.lacks_password;
    // One thread for files, so that the work of a closed connection ends before that of the next one begins.
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    runtime.max_blocking_threads(1).enable_time().start_paused(true).build().unwrap().block_on(async {
        for request in input.requests.iter().take(8) {
            check_exchange(&server, request, &input, is_sender).await;
            tokio::task::spawn_blocking(|| ()).await.unwrap();
        }
    });
    let files = all_files();
    check_files(&files, &space);
    if files == *ORIGINAL {
        return;
    }
    assert!(is_sender, "a stranger has changed the files");
    let now = SystemTime::now();
    space.purge(now + 29 * DAY).unwrap();
    space.return_once(Some(Time((now - DAY).try_into().unwrap())), now).unwrap().unwrap();
    let mut files = all_files();
    for (path, _) in
        files.extract_if(.., |path, _| path.starts_with("space/deleted/") || path == "space/returned-to")
    {
        fs::remove_file(PARENT.path().join(path)).unwrap();
    }
    assert_eq!(files, *ORIGINAL);
});
