//! The images of earlier revisions stay on the machine until their revision or their app is deleted.

use hearth_meta::labels::PULL_REQUESTED_AT;

use crate::test_server::{on_fake, web_app};

#[test]
fn fake_earlier_images_stay_as_long_as_their_revision() {
    on_fake(async |server| {
        let (old, new) = (server.machine.image("web:1").await, server.machine.image("web:2").await);
        let mut app = web_app(server, "notes").await;
        let mut versions = Vec::new();
        // The tag is pushed again twice, and then the app changes to another tag.
        for number in 0..4 {
            if number == 3 {
                app["spec"]["compose"] = app["spec"]["compose"].as_str().unwrap().replace(&old, &new).into();
            } else if number > 0 {
                server.machine.move_tag(&old, "web:2").await;
                app["metadata"]["annotations"][PULL_REQUESTED_AT] = number.to_string().into();
            }
            server.apply(&app).await;
            let is_new = |id: &String| versions.iter().all(|(known, _)| known != id);
            let find_new = async || Some(server.container("notes-web").await?.image_id).filter(is_new);
            let id = server.wait_for("a new image runs", find_new).await;
            server.wait_until_ready("notes").await;
            versions.push((id, server.get("App", "notes")["status"]["revision"].take()));
        }

        let images = server.machine.backends().images;
        let expect_removed = async |count: usize| {
            for (index, (id, _)) in versions.iter().enumerate() {
                let poll =
                    async || (images.inspect(id).await.unwrap().is_none() == (index < count)).then_some(());
                server.wait_for(&format!("only the first {count} images are removed"), poll).await;
            }
        };
        expect_removed(0).await;
        server.cli(&["delete", &format!("revision/{}", versions[0].1.as_str().unwrap())]).await;
        expect_removed(1).await;
        server.cli(&["uninstall", "notes"]).await;
        expect_removed(4).await;
    });
}
