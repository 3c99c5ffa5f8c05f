//! Git and its keys with the real `git`, `ssh` and `sops`. Each test starts its servers on a private host's loopback.
#![allow(clippy::disallowed_methods, reason = "the tests push commits as a user would, and start servers")]

use std::net::TcpStream;
use std::process::Command;
use std::time::Duration;

use hearth_backends::git::{GitError, GitRemote};
use hearth_backends::git_keys::SopsFormat;
use hearth_backends::{BackendError, Git, GitKeys};
use hearth_contracts::git::{self, GitFixture, SECRET};
use hearth_linux::LinuxGit;
use tempfile::TempDir;

use crate::private_host;

mod hostile_remote;

const TOKEN: &str = "s3cret-token";
/// `publish TREE` makes a tree the only commit of `main`, and `blob` stores its standard input.
const FUNCTIONS: &str = r#"export PATH=/usr/bin:$PATH GIT_DIR=$PWD/me/homelab.git GIT_CONFIG_GLOBAL=/dev/null
    export GIT_{AUTHOR,COMMITTER}_NAME=Admin GIT_{AUTHOR,COMMITTER}_EMAIL=admin@example.com
    publish() { git update-ref refs/heads/main "$(git commit-tree -m 'Update the configuration' "$1")"; git rev-parse main; }
    blob() { git hash-object -w --stdin; }"#;
/// The servers end with the private host.
const START_SERVERS: &str = "git init --quiet --bare --template= \"$GIT_DIR\"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
        -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.crt
    ssh-keygen -q -t ed25519 -N '' -f host_key
    ssh-keygen -q -t ecdsa -N '' -f ecdsa_key
    ssh-keygen -q -t rsa -b 2048 -N '' -f rsa_key
    python3 server.py >/dev/null 2>&1 &
    echo $! >server.pid
    $(command -v sshd) -f /dev/null -h $PWD/host_key -o ListenAddress=127.0.0.1:2222 -o StrictModes=no \
        -h $PWD/ecdsa_key -h $PWD/rsa_key \
        -o AuthorizedKeysFile=$PWD/authorized_keys -o KexAlgorithms=curve25519-sha256 -o SetEnv=HOME=$PWD";

struct Fixture {
    directory: TempDir,
    backend: LinuxGit,
}

impl Fixture {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let backend = LinuxGit::new(directory.path().join("agent/git-keys.txt"));
        Self { directory, backend }
    }

    fn with_sops() -> Self {
        let fixture = Self::new();
        let sops = fixture.shell("command -v sops");
        Self { directory: fixture.directory, backend: fixture.backend.with_sops(sops.into()) }
    }

    async fn with_servers() -> Self {
        let fixture = Self::new();
        fixture.write("server.py", include_str!("real_git/server.py"));
        fixture.write("authorized_keys", &fixture.backend.deploy_key(&fixture.ssh().url).await.unwrap());
        fixture.shell(&format!("mkdir me; {START_SERVERS}"));
        let is_up = |port: u16| TcpStream::connect(("127.0.0.1", port)).is_ok();
        let mut attempts = 0..6000;
        while !(is_up(8443) && is_up(2222)) {
            attempts.next().expect("the servers start");
            std::thread::sleep(Duration::from_millis(10));
        }
        fixture
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.directory.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }

    /// Returns the output of a script that must succeed.
    fn shell(&self, script: &str) -> String {
        let mut shell = Command::new("bash");
        shell.args(["-ec", &format!("{FUNCTIONS}\n{script}")]).current_dir(&self.directory);
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap().trim().to_owned()
    }
}

impl GitFixture for Fixture {
    fn git(&self) -> &dyn Git {
        &self.backend
    }

    fn keys(&self) -> &dyn GitKeys {
        &self.backend
    }

    fn https(&self) -> GitRemote {
        GitRemote {
            url: "https://localhost:8443/me/homelab.git".into(),
            token: Some(format!("{TOKEN}\n")),
            ca_certificate: std::fs::read_to_string(self.directory.path().join("tls.crt")).ok(),
            ..self.ssh()
        }
    }

    fn ssh(&self) -> GitRemote {
        let url = format!("ssh://root@127.0.0.1:2222{}/me/homelab.git", self.directory.path().display());
        GitRemote { url, branch: "main".into(), ..GitRemote::default() }
    }

    fn push(&self, files: &[(&str, &str)]) -> String {
        for (path, text) in files {
            self.write(&format!("work/{path}"), text);
        }
        self.shell("git --work-tree=work add --all; rm -r work; publish $(git write-tree)")
    }

    fn encrypt(&self, recipient: &str) -> String {
        self.write("secret.yaml", SECRET);
        self.shell(&format!(
            "sops --encrypt --age {recipient} --encrypted-regex stringData secret.yaml; rm secret.yaml"
        ))
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn git_passes_its_contract() {
    if !private_host::enter(&["--network"]) {
        return;
    }
    let fixture = Fixture::with_servers().await;
    git::follows_the_branch_through_a_force_push(&fixture).await;
    git::names_the_cause_of_a_failure(&fixture).await;
    git::accepts_only_the_pinned_host_key(&fixture).await;
    git::rejects_values_that_git_could_misread(&fixture).await;

    let poll = async |remote: GitRemote| fixture.backend.poll(&remote).await.unwrap();
    let fingerprint = fixture.shell("ssh-keygen -l -f host_key.pub | cut -d ' ' -f 2");
    assert_eq!(poll(fixture.ssh()).await.unwrap().host_key, Some(fingerprint));
    for key in ["ecdsa_key", "rsa_key"] {
        let host_key = Some(fixture.shell(&format!("ssh-keygen -l -f {key}.pub | cut -d ' ' -f 2")));
        let pinned = GitRemote { host_key: host_key.clone(), ..fixture.ssh() };
        fixture.backend.fetch(&pinned).await.unwrap().unwrap();
        assert_eq!(poll(pinned).await.unwrap().host_key, host_key);
    }
    fixture.write("authorized_keys", "");
    assert_eq!(poll(fixture.ssh()).await, Err(GitError::DeployKeyRejected));
    let by_address =
        GitRemote { url: fixture.https().url.replace("localhost", "127.0.0.1"), ..fixture.https() };
    for remote in [GitRemote { ca_certificate: None, ..fixture.https() }, by_address] {
        assert_eq!(poll(remote).await, Err(GitError::UntrustedCertificate));
    }
    for url in ["https://localhost:8444/a.git", "ssh://localhost:8444/a.git"] {
        let result = poll(GitRemote { url: url.into(), ..fixture.https() }).await;
        assert!(matches!(result, Err(GitError::Unreachable(_))), "{result:?}");
    }
    assert_eq!(fixture.shell(&format!("ls agent; grep -rl {TOKEN} .")), "git-keys.txt\n./server.py");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn keys_of_a_release_still_decrypt_its_repository() {
    for release in crate::record::since("06ecc917") {
        let (fixture, record) = (Fixture::with_sops(), crate::record::unpack(&release));
        fixture
            .shell(&format!("mkdir agent; cp -p {}/data/agent/git-keys.txt agent", record.path().display()));
        let encrypted = std::fs::read_to_string(record.path().join("secret.sops.yaml")).unwrap();
        let decrypted = fixture.backend.decrypt(&encrypted, SopsFormat::Yaml).await.unwrap().unwrap();
        assert!(decrypted.contains("from-git"), "{decrypted}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn keys_pass_their_contract_and_work_with_sops_alone() {
    if !private_host::enter(&["--network"]) {
        return;
    }
    let (old, new) = (Fixture::with_sops(), Fixture::with_sops());
    git::decrypts_only_an_intact_file(&old).await;
    git::imported_keys_take_over_and_old_ones_still_decrypt(&old, &new).await;
    assert_eq!(new.shell("stat -c %a agent/*; grep -r correct-horse . || true"), "600\n600");

    let recipient = old.backend.age_recipient().await.unwrap();
    let json = old.shell(&format!(
        r#"echo '{{"a": "b"}}' >a.json; sops --encrypt --age {recipient} a.json | tee b.json"#
    ));
    let plaintext = old.backend.decrypt(&json, SopsFormat::Json).await.unwrap().unwrap();
    old.write("export.txt", &old.backend.export(None).await.unwrap());
    assert_eq!(old.shell("SOPS_AGE_KEY_FILE=export.txt sops --decrypt b.json"), plaintext.trim());
    assert!(plaintext.contains(r#""a": "b""#), "{plaintext}");
    let without_sops = old.backend.clone().with_sops(old.directory.path().join("absent"));
    assert_eq!(without_sops.decrypt(&json, SopsFormat::Json).await, Ok(Err(GitError::SopsNotInstalled)));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn sops_has_no_network_no_host_files_and_no_root() {
    let fixture = Fixture::new();
    fixture.write("probe", "#!/bin/sh\nid -u; ls -A / /etc /tmp | tr '\\n' ' '; ip -o link | wc -l\n");
    fixture.shell("chmod 755 probe");
    let backend = fixture.backend.clone().with_sops(fixture.directory.path().join("probe"));
    let seen = backend.decrypt("", SopsFormat::Yaml).await.unwrap().unwrap();
    let files = "/: bin dev etc lib lib64 sops tmp usr  /etc: alternatives ld.so.cache  /tmp: encrypted";
    assert!(seen.starts_with(&format!("65523\n{files} ")), "{seen}");
    let links = Fixture::new().shell("unshare --net ip -o link | wc -l");
    assert!(seen.ends_with(&format!(" {links}\n")), "{seen}");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn damaged_keys_are_reported_and_never_quoted() {
    let fixture = Fixture::new();
    let export = fixture.backend.export(None).await.unwrap();
    let cut = &export[..export.len() - 2];
    for text in [cut, "", "\0", &export.replace("seed: ", "seed: !"), &export.repeat(1000)] {
        let Err(BackendError::Rejected(message)) = fixture.backend.import(text, None).await else {
            panic!("a damaged file was imported");
        };
        assert!(!message.contains("AGE-"), "{message}");
    }
    assert_eq!(fixture.backend.export(None).await.unwrap(), export);

    fixture.write("agent/git-keys.txt", cut);
    assert!(fixture.backend.age_recipient().await.unwrap_err().message().contains("is damaged"));
    fixture.backend.import(&export, None).await.unwrap();
    assert_eq!(fixture.backend.export(None).await.unwrap(), export);
    assert_eq!(fixture.shell("cat agent/git-keys.txt.previous"), cut);
}
