//! Real kubectl and the CLI as processes, with pipes and on a terminal, against a real container.

use std::process::Command;

use serde_json::json;

use crate::test_server::{on_real, web_app};

/// `script` gives a program a terminal. Its input stays open, since it would pass the end on as Ctrl+D.
const SCRIPT: &str = r#"
mkfifo keys
exec 3<>keys
on_terminal() { echo "$2" >&3; script -qec "stty cols 91 rows 27; $1" /dev/null <&3; }
head -c 5M /dev/urandom >sent
for exec in 'kubectl exec -i diary-web --' "$HEARTH_TEST_BINARY exec diary --"; do
    $exec cat <sent | cmp - sent
    $exec sh -c 'exit 7' </dev/null && exit 1 || [ $? = 7 ]
    on_terminal "${exec/exec -i/exec -it} sh" 'until [ "$(stty size)" = "27 91" ]; do sleep 0.1; done; echo $((6 * 7)); exit 3' >screen && exit 1 || [ $? = 3 ]
    grep -q '^42' screen
done
kubectl cp sent diary-web:/tmp/copy
kubectl cp diary-web:/tmp/copy received
cmp sent received
hearth=$HEARTH_TEST_BINARY
$hearth schedule add diary copy @yearly -- sh -c 'echo copied | tee /data/copy'
[ "$($hearth schedule run diary copy)" = copied ]
$hearth stop diary --wait
[ "$($hearth run diary -- cat /data/copy </dev/null)" = copied ]
"#;

#[test]
#[expect(clippy::disallowed_methods, reason = "the clients run as processes, with their own terminal")]
#[ignore = "long, and needs the real machine"]
fn long_real_clients_pass_on_input_size_and_exit_code() {
    on_real(async |server| {
        let web = json!({ "image": server.machine.image("web:1").await, "expose": ["8080"], "volumes": ["./data:/data"], "stop_grace_period": "1s" });
        let mut diary = web_app(server, "diary").await;
        diary["spec"]["compose"] = json!({ "services": { "web": web } }).to_string().into();
        server.install(&diary).await;
        let script = std::path::PathBuf::from(server.write_file("commands.sh", SCRIPT));
        let kubeconfig = server.config.data_dir.join("admin.kubeconfig");
        let mut bash = Command::new("timeout");
        bash.args(["120", "bash", "-exo", "pipefail"]).arg(&script).current_dir(script.parent().unwrap());
        bash.env("KUBECONFIG", &kubeconfig)
            .env("HEARTH_KUBECONFIG", &kubeconfig)
            .env("HOME", script.parent().unwrap());
        let output = tokio::task::spawn_blocking(move || bash.output()).await.unwrap().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    });
}
