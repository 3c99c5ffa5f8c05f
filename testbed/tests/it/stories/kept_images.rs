//! The images of earlier revisions stay on the machine until their revision or their app is deleted.

use hearth_meta::labels::PULL_REQUESTED_AT;

use crate::test_server::{on_fake, web_app};

#[test]
fn fake_earlier_images_stay_as_long_as_their_revision() {
    on_fake(async |server| {
        let (old, new) = (server.machine.image("web:1").await, server.machine.image("web:2").await);
        let mut app = web_app(server, "notes").await;
        let mut versions: Vec<(String, String)> = Vec::new();
        // The tag is pushed again twice, and then the app changes to another tag.
        for number in 0..4 {
            if number == 3 {
                app["spec"]["compose"] = app["spec"]["compose"].as_str().unwrap().replace(&old, &new).into();
            } else if number > 0 {
                server.machine.move_tag(&old, "web:2").await;
                app["metadata"]["annotations"][PULL_REQUESTED_AT] = number.to_string().into();
            }
            server.apply(&app).await;
            let find_new = async || {
                let status = server.get("App", "notes")["status"].take();
                let is_done =
                    status["summary"] == "Ready" && (number == 0 || status["update"]["phase"] == "Succeeded");
                let revision = status["revision"].as_str()?.to_owned();
                (is_done && versions.iter().all(|(_, known)| *known != revision)).then_some(revision)
            };
            let revision = server.wait_for("a new revision runs", find_new).await;
            versions.push((server.container("notes-web").await.unwrap().image_id, revision));
        }

        server.wait_until_idle().await;
        let images = server.machine.backends().images;
        let expect_removed = async |count: usize| {
            for (index, (id, _)) in versions.iter().enumerate() {
                let poll =
                    async || (images.inspect(id).await.unwrap().is_none() == (index < count)).then_some(());
                server.wait_for(&format!("only the first {count} images are removed"), poll).await;
            }
        };
        expect_removed(0).await;
        server.cli(&["delete", &format!("revision/{}", versions[0].1)]).await;
        expect_removed(1).await;
        server.cli(&["uninstall", "notes"]).await;
        expect_removed(4).await;
    });
}
