//! Admins learn about addresses that guess SMB passwords, and can unblock them.

use axum::http::Method;

use super::files::join;
use super::{Household, ok};

#[tokio::test(flavor = "multi_thread")]
async fn blocked_address_is_reported_until_it_is_unblocked() {
    let home = Household::start().await;
    let (anna, path) = (join(&home, "anna", "Member").await, "/hearth/v1/smb-blocks/192.168.1.9");
    let list_warned = async || {
        let report = ok(home.root.get("/hearth/v1/doctor").await);
        let checks = report["checks"].as_array().unwrap().iter().filter(|check| check["name"] == "smb-block");
        Vec::from_iter(checks.map(|check| check["subject"].as_str().unwrap().to_owned()))
    };
    for host in 1..=9 {
        home.machine.guess_smb_password([192, 168, 1, host].into(), "anna");
    }
    let warned = list_warned().await;
    assert_eq!((warned.len(), warned[0].as_str()), (5, "192.168.1.9"));
    assert_eq!(ok(home.root.get("/hearth/v1/smb-blocks").await)["items"][0]["users"][0], "anna");
    assert_eq!(anna.send(Method::DELETE, path, &[], "").await.code, 403);
    ok(home.root.send(Method::DELETE, path, &[], "").await);
    assert_eq!(home.root.send(Method::DELETE, path, &[], "").await.code, 404);
    assert_eq!(list_warned().await[0], "192.168.1.8");
}
