//! The new machine stops answering after the app has opened there, and before the original is deleted.

use std::time::Duration;

use hearth_kinds::r#move::MovePhase;
use serde_json::json;

use super::{Story, small};

fn with_silent_new_machine() -> Story {
    let mut story = Story::new(1, small(&json!({})));
    story.expect_open_on("attic");
    story.send_to("cellar");
    story.reach(MovePhase::Starting);
    // This delays the release until the other outage is noticed.
    story.simulation.partition("attic");
    story.reach(MovePhase::Releasing);
    story.simulation.partition("cellar");
    story.simulation.wait(Duration::from_mins(3)).unwrap();
    story.simulation.heal("attic");
    story.simulation.wait(Duration::from_mins(3)).unwrap();
    story
}

#[test]
#[ignore = "long"]
fn long_release_waits_for_a_silent_new_machine() {
    let mut story = with_silent_new_machine();
    assert_eq!(story.moves()[0].phase(), MovePhase::Releasing);
    assert!(story.count_on("attic").is_some());
    story.simulation.heal("cellar");
    story.expect_only_on("cellar");
}

#[test]
#[ignore = "long"]
fn long_original_is_kept_if_the_new_machine_is_removed() {
    let mut story = with_silent_new_machine();
    story.simulation.destroy("cellar");
    story.simulation.delete("App", "shop");
    story.simulation.delete("Machine", "/cellar");
    story.simulation.wait(Duration::from_mins(1)).unwrap();
    assert!(story.has("phase", &json!("LeftBehind")), "{}", story.simulation.describe_objects());
    assert!(story.count_on("attic").is_some());
}
