//! Images that start like popular ones run in the sandbox, and start again with their data. PostgreSQL and Apache are
//! in `database_app`.
//!
//! The second start matters: without the right capabilities, a database changes the owner of its directory at the
//! first start and cannot read it at the second.

use std::os::unix::fs::{MetadataExt, chown};

use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_real};

/// Each service runs the image of its name. Another `start` recreates every container.
async fn sandbox_app(server: &TestServer, mut services: Value, start: &str) -> Value {
    let mut main = String::new();
    for (name, service) in services.as_object_mut().unwrap() {
        service["image"] = server.machine.image(&format!("{name}:1")).await.into();
        service["environment"]["START"] = start.into();
        main.clone_from(name);
    }
    let mut app = app("sandbox", &services);
    app["spec"]["mainService"] = main.into();
    app
}

/// Runs a command in a service until it succeeds with this output.
async fn wait_for_output(server: &TestServer, service: &str, command: &str, output: &str) {
    let (machine, name) = (server.machine.real().unwrap(), server.docker_name(&format!("sandbox-{service}")));
    let script = format!(
        "for _ in $(seq 300); do out=$({command} 2>&1) && [ \"$out\" = \"$0\" ] && break; sleep 0.3; done; echo \"$out\""
    );
    assert_eq!(machine.exec(&name, &["sh", "-c", &script, output]).await.1.trim_end(), output, "{service}");
}

#[test]
#[ignore = "needs the real machine"]
fn real_common_image_types_start_twice() {
    on_real(common_image_types_start_twice);
}

async fn common_image_types_start_twice(server: &TestServer) {
    let services = json!({
        "mariadb": { "environment": { "MARIADB_ROOT_PASSWORD": "secret" }, "volumes": ["./db:/var/lib/mysql"] },
        "redis": {},
        // The image's `/data` is empty, so the directory gets the files of its second path.
        "nginx": { "volumes": ["./html:/data", "./html:/usr/share/nginx/html"] },
        "s6": { "environment": { "PUID": "1234", "PGID": "100" }, "volumes": ["./config:/config"] },
        "nonroot": { "volumes": ["./nonroot:/data"], "init": true },
        "volume": { "init": true },
        "privileges": { "init": true },
        "filecap": { "init": true },
    });
    let expect = async |service, command, output| wait_for_output(server, service, command, output).await;
    server.install(&sandbox_app(server, services.clone(), "1").await).await;
    expect("mariadb", "mariadb -e 'CREATE DATABASE d; CREATE TABLE d.t SELECT 7'", "").await;
    expect("redis", "redis-cli set key kept", "OK").await;
    expect("s6", "cat /config/log", "started as 1234:100").await;
    expect("nginx", "sed -i s/Hello/Changed/ /usr/share/nginx/html/index.html", "").await;

    server.install(&sandbox_app(server, services, "2").await).await;
    expect("mariadb", "mariadb -Ne 'SELECT * FROM d.t'", "7").await;
    expect("redis", "redis-cli get key", "kept").await;
    expect("nginx", "wget -qO- http://127.0.0.1/", "Changed from nginx").await;
    expect("s6", "cat /config/log", "started as 1234:100\nstopped\nstarted as 1234:100").await;
    expect("nonroot", "cat /data/starts", "472\n472").await;
    expect("volume", "cat /state/defaults/starts", "hello\nhello").await;
    expect("filecap", "wget -qO /dev/null http://127.0.0.1/group", "").await;
    // The seven capabilities, no new privileges, Docker's seccomp filter; neither mknod nor chroot.
    expect("privileges", "cat /data/privileges", "CapEff:\t00000000000004eb\nNoNewPrivs:\t1\nSeccomp:\t2")
        .await;
    expect("privileges", "find /sys/fs/cgroup -name pids.max -exec cat {} +", "4096").await;
    // The start script changes only the user, so the group is that of the image's directory.
    assert_eq!(server.data_path("sandbox", "redis@data").metadata().unwrap().gid(), 999);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_unwritable_data_is_reported_until_fixed() {
    on_real(async |server| {
        server.install(&sandbox_app(server, json!({ "redis": {} }), "1").await).await;
        server.apply(&sandbox_app(server, json!({ "redis": { "user": "1000:1000" } }), "2").await).await;
        server.wait_for_why("app/sandbox", "1000:1000").await;
        server.wait_for_summary("App", "sandbox", "NeedsYou").await;
        let data = server.data_path("sandbox", "redis@data");
        let files = data.read_dir().unwrap().map(|file| file.unwrap().path());
        files.chain([data.clone()]).for_each(|path| chown(path, Some(1000), Some(1000)).unwrap());
        server.advance_minutes(10).await;
        server.wait_until_ready("sandbox").await;
    });
}
