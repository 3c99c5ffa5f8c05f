//! The files of apps: who reads and edits them, what a save keeps, and when it is refused.

use std::ffi::OsString;
use std::time::Duration;

use hearth_backends::Volumes;
use hearth_backends::text_files::MAX_TEXT_BYTES;
use hearth_backends::volumes::DataDir;
use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_fake::Op;
use serde_json::Value;

use super::full_server::FullServer;
use super::test_server::CommandOutput;

const SITE: &str = r#"
apiVersion: v1
kind: Secret
metadata: { name: site }
stringData: { FILE: "listen 80\nroot /srv\n" }
---
apiVersion: hearth.dev/v1
kind: App
metadata: { name: site }
spec:
  values: [{ name: FILE, valueFrom: { secretKeyRef: { name: site, key: FILE } } }]
  compose: |
    services:
      web:
        image: example/site:1
        expose: ["80"]
        volumes: ["./state/config:/etc/site"]
        configs: [{ source: server, target: /etc/server.conf }]
    configs:
      server: { content: "${FILE}" }
"#;
const INI: &str = "site:/etc/site/app.ini";
const ORIGINAL: &str = "\u{feff}level = info\r\nname = a\r\n";
const CHANGES: [&str; 4] = [
    "files create site:state/config/new.ini",
    "files create site:state/config/themes --folder",
    "files move site:state/config/app.ini site:state/config/old.ini",
    "files delete site:state/config/app.ini --permanently",
];

struct Site {
    server: FullServer,
    data_dir: DataDir,
}

impl Site {
    async fn start() -> Self {
        Self::start_with(SITE).await
    }

    async fn start_with(manifest: &str) -> Self {
        let server = FullServer::start().await;
        let applied = server.apply(manifest, &["--wait"]).await;
        assert_eq!(applied.exit, Exit::Done, "{applied:?}");
        let all = Volumes::list(&server.machine).await.unwrap();
        let data_dir = all.into_iter().map(|it| it.data_dir).find(|it| it.path == "state/config").unwrap();
        server.machine.write_data(&data_dir, "app.ini", ORIGINAL);
        Self { server, data_dir }
    }

    async fn run(&self, line: &str) -> CommandOutput {
        self.server.run(&Vec::from_iter(line.split(' '))).await
    }

    async fn edit(&self, path: &str, editor: &str) -> CommandOutput {
        self.server.run(&["files", "edit", path, "--editor", editor]).await
    }

    fn ini(&self) -> String {
        self.server.machine.read_data(&self.data_dir)["app.ini"].clone()
    }

    async fn run_as(&self, role: &str, line: &str) -> CommandOutput {
        let file = self.server.folder.path().join(role);
        let kubeconfig = file.display().to_string();
        if !file.exists() {
            let create = format!("token create {role} --role {role} --namespace household");
            assert_eq!(self.run(&format!("{create} --write-kubeconfig {kubeconfig}")).await.exit, Exit::Done);
        }
        let (out, captured) = Output::captured(None);
        let words = ["hearth", "--kubeconfig", &kubeconfig].into_iter().chain(line.split(' '));
        let exit = hearth_cli::run_captured(words.map(OsString::from), &out).await;
        CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
    }
}

/// Also removes the copy that a refused edit leaves for its author.
fn assert_refused(output: &CommandOutput, exit: Exit, message: &str) {
    let copy = output.stderr.lines().find_map(|line| line.strip_prefix("your edits are saved in "));
    if let Some(directory) = copy.and_then(|copy| std::path::Path::new(copy).parent()) {
        std::fs::remove_dir_all(directory).unwrap();
    }
    assert!(output.exit == exit && output.stderr.contains(message), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn stopped_app_is_listed_edited_and_put_back() {
    let site = Site::start().await;
    assert_eq!(site.run("stop site --wait").await.exit, Exit::Done);
    let top = site.run("files list site:").await.stdout;
    assert!(top.contains("  state/\n") && top.contains("web:/etc/server.conf"), "{top}");
    for line in ["files list site:/etc/site", "files list site:state/config", "files list site: --search ini"]
    {
        assert!(site.run(line).await.stdout.contains("state/config/app.ini"), "{line}");
    }
    assert_eq!(site.run(&format!("files read {INI}")).await.stdout, "level = info\nname = a\n");

    assert!(site.edit(INI, "true").await.stderr.contains("nothing was changed"));
    assert!(site.edit(INI, "sed -i s/info/debug/").await.stderr.contains("hearth restart site"));
    assert_eq!(site.ini(), ORIGINAL.replace("info", "debug"));
    let read: Value =
        serde_json::from_str(&site.run(&format!("files read {INI} -o json")).await.stdout).unwrap();
    assert_eq!(read["former"], "level = info\nname = a\n");

    let undone = site.run(&format!("files edit {INI} --undo --restart -o json")).await;
    let undone: Value = serde_json::from_str(&undone.stdout).unwrap();
    assert!(undone["result"] == "changed" && undone["items"][0]["result"] == "starting", "{undone}");
    assert_eq!(site.ini(), ORIGINAL);
    let history = site.run("history site -o json").await.stdout;
    assert!(history.contains("2: state/config/app.ini") && !history.contains("3: state"), "{history}");
}

#[tokio::test(flavor = "multi_thread")]
async fn mounted_file_is_edited_as_text_and_reaches_app() {
    let site = Site::start().await;
    let container = "get container/site-web -o jsonpath={.status.containerId}";
    let before = site.run(container).await.stdout;
    assert_eq!(site.edit("site:web:/etc/server.conf", "sed -i s/srv/hunter2/").await.exit, Exit::Done);
    assert_eq!(site.run("files read site:/etc/server.conf").await.stdout, "listen 80\nroot /hunter2\n");
    assert_eq!(
        site.run("files read site:/etc/server.conf --previous").await.stdout,
        "listen 80\nroot /srv\n"
    );
    let history = site.run("history site -o json").await.stdout;
    assert!(history.contains("1: /etc/server.conf") && !history.contains("hunter2"), "{history}");
    let replaced = async {
        while site.run(container).await.stdout == before {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), replaced).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn change_by_the_app_during_an_edit_is_kept() {
    let site = Site::start().await;
    let mark = site.server.folder.path().join("opened");
    // The editor has the text once its mark exists, and saves when that is removed.
    let editor =
        format!("touch {0}; while [ -e {0} ]; do sleep 0.02; done; sed -i s/info/debug/", mark.display());
    let (refused, ()) = tokio::join!(site.edit(INI, &editor), async {
        while !mark.exists() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        site.server.machine.write_data(&site.data_dir, "app.ini", "level = warn\n");
        std::fs::remove_file(&mark).unwrap();
    });
    assert!(refused.stderr.contains("your edits are saved in"), "{refused:?}");
    assert_refused(&refused, Exit::Conflict, "has changed since you opened it");
    assert_eq!(site.ini(), "level = warn\n");
    assert!(!site.run("history site -o json").await.stdout.contains("last-edit"));
}

#[tokio::test(flavor = "multi_thread")]
async fn says_why_a_file_cannot_be_edited() {
    let site = Site::start().await;
    let Site { server: FullServer { machine, .. }, data_dir } = &site;
    machine.write_data(data_dir, "large.log", &"x".repeat(MAX_TEXT_BYTES + 1));
    machine.write_data(data_dir, "site.db", "SQLite\0");
    // The size is refused before anything is read.
    machine.hang(Op::LoadTextFile);
    assert_refused(&site.edit("site:/etc/site/large.log", "true").await, Exit::Rejected, "512 KiB");
    machine.release(Op::LoadTextFile);
    for (path, editor, exit, message) in [
        (INI, "yes | head -c 600000 >>", Exit::Rejected, "512 KiB"),
        ("site:/etc/site/site.db", "true", Exit::Rejected, "not plain text"),
        ("site:state/config/../x", "true", Exit::Rejected, "other than . and .."),
        ("site:other/app.ini", "true", Exit::NotFound, "not in any of the app's data directories"),
        ("site:/etc/passwd", "true", Exit::NotFound, "not in a data directory"),
        ("photos/app.ini", "true", Exit::Usage, "does not specify an app"),
    ] {
        assert_refused(&site.edit(path, editor).await, exit, message);
    }

    machine.set_disk_full(data_dir, true);
    assert_refused(&site.edit(INI, "sed -i s/info/debug/").await, Exit::Rejected, "is full");
    assert_eq!(site.ini(), ORIGINAL);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_saved_while_an_update_has_the_data() {
    let site = Site::start().await;
    site.server.machine.hang(Op::StopContainer);
    site.server.apply(&SITE.replace("site:1", "site:2"), &[]).await;
    site.server.until(&["get", "app/site", "-o", "jsonpath={.status.update.phase}"], "Stopping").await;
    assert_refused(&site.edit(INI, "sed -i s/info/debug/").await, Exit::Conflict, "in use by the update");
    for line in CHANGES {
        assert_eq!(site.run(line).await.exit, Exit::Conflict, "{line}");
    }
    assert_eq!(site.ini(), ORIGINAL);
}

#[tokio::test(flavor = "multi_thread")]
async fn member_opens_files_only_without_grants() {
    let site = Site::start().await;
    assert_eq!(site.edit(INI, "sed -i s/info/debug/").await.exit, Exit::Done);
    let undo = format!("files edit {INI} --undo");
    assert_eq!(site.run_as("member", &undo).await.exit, Exit::Done);
    assert_eq!(site.run_as("viewer", "files list site:state").await.exit, Exit::NotAllowed);
    assert_eq!(site.run_as("member", "files create site:state/config/own").await.exit, Exit::Done);
    for line in CHANGES {
        assert_eq!(site.run_as("viewer", line).await.exit, Exit::NotAllowed, "{line}");
    }

    let granted =
        format!("{SITE}  permissions: {{ ports: [{{ name: ssh, hostPort: 2222, containerPort: 22 }}] }}\n");
    assert_eq!(site.server.apply(&granted, &["--wait"]).await.exit, Exit::Done);
    for line in ["files list site:state/config", "files read site:state/config/app.ini", &undo] {
        assert_refused(&site.run_as("member", line).await, Exit::NotAllowed, "only an admin");
    }
    for line in CHANGES {
        assert_eq!(site.run_as("member", line).await.exit, Exit::NotAllowed, "{line}");
    }

    // The grant is given back, but the container that has it cannot be replaced.
    site.server.machine.hang(Op::StopContainer);
    site.server.apply(SITE, &[]).await;
    assert_eq!(site.run_as("member", &undo).await.exit, Exit::Conflict);
    assert_eq!(site.ini(), ORIGINAL);
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_upload_reports_what_arrived_and_can_be_repeated() {
    let site = Site::start().await;
    let local = site.server.folder.path().join("config");
    std::fs::create_dir_all(local.join("themes/empty")).unwrap();
    std::fs::write(local.join("themes/dark.css"), "body {}").unwrap();
    std::fs::write(local.join("large"), vec![7; (2 << 20) + 1]).unwrap();
    let long_name = "ü".repeat(100);
    std::fs::write(local.join(&long_name), "").unwrap();
    std::fs::write(local.join("app.ini"), "differs from the app's").unwrap();
    std::os::unix::fs::symlink("app.ini", local.join("link")).unwrap();
    assert_eq!(site.run("files create site:state/config/new/config/app.ini").await.exit, Exit::Done);
    for _ in 0..2 {
        let output =
            site.run(&format!("files upload {} site:state/config/new -o json", local.display())).await;
        assert!(output.exit == Exit::Conflict && output.stderr.contains("symlink"), "{output:?}");
        let report: Value = serde_json::from_str(&output.stdout).unwrap();
        let name = |path: &Value| path.as_str().unwrap().split_once("new/config/").unwrap().1.to_owned();
        let mut uploaded = Vec::from_iter(report["uploaded"].as_array().unwrap().iter().map(name));
        uploaded.sort();
        assert_eq!(uploaded, ["large", "themes/dark.css", "themes/empty", &long_name]);
        assert_eq!(name(&report["failed"][0]["path"]), "app.ini");
    }
    let listed = site.run("files list site:state/config/new/config/themes").await.stdout;
    assert!(listed.contains("themes/empty/") && listed.contains("themes/dark.css"), "{listed}");

    let back = site.server.folder.path().join("back");
    std::fs::create_dir(&back).unwrap();
    let download = format!("files download site:state/config/new/config {}", back.display());
    assert_eq!(site.run(&download).await.exit, Exit::Done);
    for name in ["large", "themes/dark.css", &long_name] {
        let [sent, received] = [local.join(name), back.join("config").join(name)];
        assert_eq!(std::fs::read(sent).unwrap(), std::fs::read(received).unwrap(), "{name}");
    }
    assert!(back.join("config/themes/empty").is_dir());
    assert_eq!(site.run(&download).await.exit, Exit::Rejected, "it replaces nothing");
    assert_eq!(back.read_dir().unwrap().count(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn files_are_created_uploaded_renamed_and_deleted() {
    let site = Site::start().await;
    let local = site.server.folder.path().join("dark.css");
    std::fs::write(&local, "body {}").unwrap();
    let upload = format!("files upload {} site:/etc/site/themes -o json", local.display());
    let uploaded: Value = serde_json::from_str(&site.run(&upload).await.stdout).unwrap();
    assert_eq!(uploaded["path"], "state/config/themes/dark.css");
    for (line, exit) in [
        ("files create site:/etc/site/extra.ini", Exit::Done),
        ("files create site:state/config/empty --folder", Exit::Done),
        ("files move site:state/config/themes site:/etc/site/styles", Exit::Done),
        ("files create site:state/config/app.ini", Exit::Conflict),
        ("files move site:state/config/extra.ini site:state/config/app.ini", Exit::Conflict),
        ("files move site:state/config/app.ini photos/app.ini", Exit::Rejected),
        ("files copy site:state/config/app.ini site:state/config/copy.ini", Exit::Rejected),
        ("files create site:state/outside.ini", Exit::NotFound),
        ("files delete site:state/config --permanently", Exit::Rejected),
        ("files delete site:state/config/app.ini", Exit::Rejected),
        ("files delete site:state/config/extra.ini --dry-run", Exit::Done),
        ("files delete site:state/config/app.ini --permanently", Exit::Done),
    ] {
        let output = site.run(line).await;
        assert_eq!(output.exit, exit, "{line}: {output:?}");
    }
    let data = site.server.machine.read_data(&site.data_dir);
    assert_eq!(Vec::from_iter(data.keys()), ["extra.ini", "styles/dark.css"]);
    assert_eq!(data["styles/dark.css"], "body {}");
    assert!(site.run("files list site:state/config").await.stdout.contains("state/config/empty/"));
    let history = site.run("history site -o json").await.stdout;
    assert!(history.contains("deleted state/config/app.ini") && !history.contains("outside"), "{history}");
}

#[tokio::test(flavor = "multi_thread")]
async fn mount_points_in_a_data_directory_are_not_changed() {
    let nested = SITE
        .replace(r#"/etc/site"]"#, r#"/etc/site", "./uploads:/etc/site/www/data"]"#)
        .replace("/etc/server.conf", "/etc/site/server.conf");
    let site = Site::start_with(&nested).await;
    for file in ["server.conf", "www/index.html"] {
        site.server.machine.write_data(&site.data_dir, file, "placeholder");
    }
    for (line, message) in [
        ("files create site:state/config/www/data/new", "use the data directory uploads"),
        ("files move site:state/config/app.ini site:state/config/www/data/new", "data directory uploads"),
        ("files create site:state/config/www/data --folder", "only a mount point"),
        ("files delete site:state/config/server.conf --permanently", "only a mount point"),
        ("files delete site:state/config/www --permanently", "contains the mount point"),
        ("files move site:state/config/www site:state/config/old", "contains the mount point"),
    ] {
        assert_refused(&site.run(line).await, Exit::Rejected, message);
    }
    let edited = site.edit("site:state/config/server.conf", "sed -i s/place/x/").await;
    assert_refused(&edited, Exit::Rejected, "only a mount point");
    for line in ["files create site:state/config/www/database", "files create site:uploads/new"] {
        assert_eq!(site.run(line).await.exit, Exit::Done, "{line}");
    }
}
