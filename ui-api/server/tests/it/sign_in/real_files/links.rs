//! Share links follow their items on real file systems, and nothing else inherits them.

use serde_json::{Value, json};

use super::{Home, path_in, shell};
use crate::sign_in::ok;
use crate::sign_in::share_links::{Visitor, begin, create};

impl Home {
    /// Changes Anna's files as Samba or an app would.
    fn run_in_annas_files(script: &str) {
        shell(&format!("cd \"$1\"; {script}"), &[path_in("anna", "").to_str().unwrap()]);
    }

    async fn link(&self, path: &str, access: &str) -> Value {
        ok(create(&self.anna, "anna", json!({ "path": path, "access": access })).await)
    }

    /// What a link to a file delivers, or `None` if the link doesn't open.
    async fn fetch(&self, link: &Value) -> Option<String> {
        let opened = begin(&self.household, link, None).await;
        let name = opened.body["title"].as_str()?.replace(' ', "%20");
        Some(Visitor::open(&self.household, link, None).await.get(&format!("content?path={name}")).await.text)
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn link_follows_its_item_and_nothing_else() {
    let Some(home) = Home::start().await else { return };
    link_survives_edits_moves_and_the_bin(&home).await;
    successors_inherit_no_link(&home).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn link_knows_an_item_that_cannot_be_marked() {
    let Some(home) = Home::start().await else { return };
    // An immutable file takes no extended attribute, like a file on exFAT.
    Home::run_in_annas_files("printf one >a; chattr +i a");
    let link = home.link("a", "Download").await;
    Home::run_in_annas_files("chattr -i a; printf two >a");
    ok(home.change("anna", "move", json!({ "path": "a", "to": "b" })).await);
    assert_eq!(home.fetch(&link).await.as_deref(), Some("two"));
    Home::run_in_annas_files("printf one >c; chattr +i c");
    let link = home.link("c", "Download").await;
    Home::run_in_annas_files("chattr -i c; rm c; sleep 0.02; printf private >c");
    assert_eq!(home.fetch(&link).await, None);
}

async fn link_survives_edits_moves_and_the_bin(home: &Home) {
    Home::run_in_annas_files("mkdir -p papers/2026; printf first >papers/2026/scan; touch papers/note");
    let (file, folder) =
        (home.link("papers/2026/scan", "Download").await, home.link("papers/2026", "Download").await);
    let expect = async |step: &str| {
        assert_eq!(home.fetch(&file).await.as_deref(), Some("edited"), "{step}");
        let visitor = Visitor::open(&home.household, &folder, None).await;
        assert_eq!(visitor.get("content?path=scan").await.text, "edited", "{step}");
    };
    Home::run_in_annas_files("printf edited >papers/2026/scan; mv papers archive");
    expect("renamed-over-smb").await;

    // Anna may not create links in the other share, so hers wait until their items are back.
    ok(home.change("anna", "move", json!({ "path": "archive", "to": "archive", "toShare": "usb" })).await);
    assert_eq!(home.fetch(&file).await, None);
    ok(home.change("usb", "move", json!({ "path": "archive", "to": "archive", "toShare": "anna" })).await);
    expect("moved-back").await;

    let (path, allow) =
        ("/apis/hearth.dev/v1/namespaces/household/shares/usb", r#"{"spec":{"link":["anna"]}}"#);
    let headers = [("content-type", "application/merge-patch+json")];
    ok(home.household.root.send(axum::http::Method::PATCH, path, &headers, allow).await);
    ok(home.change("anna", "move", json!({ "path": "archive", "to": "old", "toShare": "usb" })).await);
    expect("moved-to-another-disk").await;

    // The file returns first, so its folder is created again and then merged.
    ok(home.change("usb", "delete", json!({ "path": "old" })).await);
    assert_eq!(home.fetch(&file).await, None);
    for path in ["old/2026/scan", "old"] {
        ok(home.change("usb", "restore", json!({ "path": path })).await);
    }
    expect("restored").await;
}

async fn successors_inherit_no_link(home: &Home) {
    // ext4 gives the new entry the inode of the deleted one.
    for (index, replace) in
        ["rm -r $it; make $it", "cp -a $it twin; rm -r $it; mv twin $it"].iter().enumerate()
    {
        let (file, folder) = (format!("file{index}.jpg"), format!("folder{index}"));
        let for_both = |script: &str| {
            Home::run_in_annas_files(&format!(
                "it={file}; make() {{ printf photo >$1; }}; {script}
                 it={folder}; make() {{ mkdir $1; printf photo >$1/a.jpg; }}; {script}"
            ));
        };
        for_both("make $it");
        let mut visitors = Vec::new();
        for (path, access) in [(&file, "Download"), (&folder, "Download"), (&folder, "Upload")] {
            visitors.push(Visitor::open(&home.household, &home.link(path, access).await, None).await);
        }
        assert_eq!(visitors[1].get("content?path=a.jpg").await.text, "photo");
        for_both(replace);
        for route in ["content", "thumbnail", "preview"] {
            assert_eq!(
                visitors[0].get(&format!("{route}?path={file}")).await.code,
                404,
                "{replace}: {route}"
            );
        }
        for route in
            ["entries", "archive", "archive?name=a.jpg", "content?path=a.jpg", "thumbnail?path=a.jpg"]
        {
            assert_eq!(visitors[1].get(route).await.code, 404, "{replace}: {route}");
        }
        assert_eq!(visitors[2].upload("new", "new").await.code, 404, "{replace}");
    }
}
