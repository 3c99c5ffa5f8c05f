//! Other devices find apps by their names.

use serde_json::json;

use crate::test_server::{Device, TestServer, app, on_fake, on_local_network, web_app};

#[test]
fn fake_app_keeps_its_name_until_deleted() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        let name_exists = async |expected: bool| {
            let is_as_expected = async || {
                let address = machine.resolve_on_local_network("page.local");
                (address.is_some() == expected).then_some(())
            };
            server.wait_for(&format!("page.local exists: {expected}"), is_as_expected).await;
        };
        server.install(&web_app(server, "page").await).await;
        name_exists(true).await;
        machine.restart_avahi();
        name_exists(true).await;
        server.cli(&["delete", "app/page", "--yes"]).await;
        name_exists(false).await;
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_name_collides_and_heals_with_second_host() {
    on_local_network(async |server, machine, phone| {
        collide_twice(server, machine, phone).await;
        machine.run("restart");
        wait_for_name(server, phone, Some(machine.address)).await;
        server.wait_for("the warning ends", async || (!has_warning(server)).then_some(())).await;
    });
}

/// A name in conflict is not tried again for a minute.
#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_name_heals_by_resync_alone() {
    on_local_network(async |server, machine, phone| {
        collide_twice(server, machine, phone).await;
        let is_healed = async || {
            server.resync().await;
            phone.resolve(SECOND_NAME).await.filter(|address| address == machine.address)
        };
        server.wait_for("the name is published again", is_healed).await;
    });
}

/// The fake machine is called `home`.
const SECOND_NAME: &str = "photos-home.local";

/// The phone has the first name of an app. Later it takes the second one too, and in the end gives up both.
async fn collide_twice(server: &TestServer, machine: &Device, phone: &Device) {
    phone.publish("photos.local").await;
    let image = server.machine.image("web:1").await;
    let web = json!({ "image": image, "expose": ["8080"], "environment": { "URL": "${HEARTH_APP_URL}" } });
    let photos = app("photos", &json!({ "web": web }));
    server.install(&photos).await;
    for (host, device) in [("photos.local", phone), (SECOND_NAME, machine), ("hearth.local", machine)] {
        assert_eq!(phone.resolve(host).await.as_deref(), Some(device.address), "{host}");
    }

    server.stop().await;
    wait_for_name(server, phone, None).await;
    phone.publish(SECOND_NAME).await;
    server.start().await;
    server.wait_for("the conflict is reported", async || has_warning(server).then_some(())).await;
    server.install(&photos).await;
    let url = format!("http://{SECOND_NAME}:{}", server.config.edge_http_port);
    assert_eq!(server.get("App", "photos")["status"]["url"], url);
    assert_eq!(server.container("photos-web").await.unwrap().env["URL"], url);
    assert_eq!(
        server.get("Container", "photos-web")["metadata"]["generation"],
        1,
        "it never had the first name"
    );
    assert!(server.get_page("photos-home").await.is_from_app());
    phone.run("restart");
    phone.wait_until_running().await;
}

fn has_warning(server: &TestServer) -> bool {
    server.get("App", "photos")["status"]["warnings"].to_string().contains("Other devices cannot open")
}

async fn wait_for_name(server: &TestServer, phone: &Device, address: Option<&str>) {
    let is_resolved = async || (phone.resolve(SECOND_NAME).await.as_deref() == address).then_some(());
    server.wait_for(&format!("the name leads to {address:?}"), is_resolved).await;
}
