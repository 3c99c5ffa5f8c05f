//! The known ways from a new container to the host.

use hearth_gate::Rule;
use serde_json::{Value, json};

use crate::fixture::{CREATE, Fixture, changed, request, rows};
use crate::recorder::image_id;

pub(crate) const UNSUPPORTED: &str = r#"
    HostConfig.Privileged true | HostConfig.privileged true | HostConfig.PRIVILEGED true | Privileged true
    hostconfig {"Privileged":true} | HoſtConfig {"Privileged":true} | HostConfig null
    HostConfig.Binds ["/:/host"] | HostConfig.Bindſ ["/:/host"] | Binds ["/:/host"] | Volumes {"/:/host":{}}
    HostConfig.VolumesFrom ["hearth-server"] | HostConfig.VolumeDriver "x" | HostConfig.Links ["hearth-server:s"]
    HostConfig.PidMode "host" | HostConfig.PidMode "container:hearth-server" | HostConfig.IpcMode "host"
    HostConfig.UTSMode "host" | HostConfig.UsernsMode "host" | HostConfig.CgroupnsMode "host"
    HostConfig.Cgroup "container:x" | HostConfig.CgroupParent "/" | HostConfig.Runtime "x" | HostConfig.Isolation "x"
    HostConfig.DeviceCgroupRules ["a *:* rwm"] | HostConfig.DeviceRequests [{"Count":-1}]
    HostConfig.DeviceRequests [{"Driver":"cdi","DeviceIDs":["nvidia.com/gpu=0"],"Capabilities":[["gpu"]]}]
    HostConfig.MaskedPaths [] | HostConfig.ReadonlyPaths [] | HostConfig.Capabilities ["CAP_SYS_ADMIN"]
    HostConfig.Sysctls {"kernel.core_pattern":"|/x"} | HostConfig.Annotations {"org.systemd.property.ExecStop":"x"}
    HostConfig.OomScoreAdj -1000 | HostConfig.OomKillDisable true | HostConfig.StorageOpt {"size":"1T"}
    HostConfig.ContainerIDFile "/etc/passwd" | HostConfig.PublishAllPorts true | HostConfig.Dns ["10.0.0.1"]
    HostConfig.Tmpfs {"/x":"dev,suid"} | HostConfig.CapAdd "SYS_ADMIN" | HostConfig.CapDrop null
    HostConfig.SecurityOpt null | HostConfig.LogConfig null | MacAddress "02:00:00:00:00:01"
    HostConfig.Mounts.0.Type "volume" | HostConfig.Mounts.0.Type "BIND" | HostConfig.Mounts.0.Type "image"
    HostConfig.Mounts.0.VolumeOptions {"DriverConfig":{"Options":{"o":"bind","device":"/"}}}
    HostConfig.Mounts.0.BindOptions {"Propagation":"rshared"} | HostConfig.Mounts.0.source "/"
    HostConfig.Mounts.0.BindOptions {"CreateMountpoint":true} | HostConfig.Mounts.2.Source "/"
    HostConfig.Mounts.2.TmpfsOptions.Options [["dev"]] | Image "web:1" | Image "sha256:a" | Image "../containers/x"
    NetworkingConfig.EndpointsConfig.own_net.NetworkID "id-host" | NetworkingConfig.EndpointsConfig.own_net.Links ["x"]
    NetworkingConfig.EndpointsConfig.own_net.DriverOpts {"com.docker.network.endpoint.sysctls":"x"}
    HostConfig.NetworkMode "container:../x" | HostConfig.NetworkMode "" | HostConfig.NetworkMode "own_/../host"
"#;

pub(crate) const FORBIDDEN: &str = r#"
    HostConfig.CapAdd ["SYS_ADMIN"] | HostConfig.CapAdd ["cap_sys_module"] | HostConfig.CapAdd ["ALL"]
    HostConfig.CapAdd ["CHOWN","DAC_READ_SEARCH"] | HostConfig.CapAdd ["SYS_PTRACE"] | HostConfig.CapAdd ["MKNOD"]
    HostConfig.CapAdd ["ſys_admin"] | HostConfig.CapAdd ["SYS_RAWIO"] | HostConfig.CapAdd ["BPF"] | HostConfig.CapDrop []
    HostConfig.SecurityOpt [] | HostConfig.SecurityOpt ["no-new-privileges:true","seccomp=unconfined"]
    HostConfig.SecurityOpt ["apparmor=unconfined"] | HostConfig.SecurityOpt ["no-new-privileges:false"]
    HostConfig.LogConfig.Type "syslog" | HostConfig.LogConfig.Config {} | HostConfig.LogConfig.Config.tag "x"
    HostConfig.Devices.0 {"PathOnHost":"/dev/sda","PathInContainer":"/dev/sda","CgroupPermissions":"rwm"}
    HostConfig.Devices.0 {"PathOnHost":"/dev","PathInContainer":"/dev","CgroupPermissions":"rwm"}
    HostConfig.Devices.0 {"PathOnHost":"/dev/dri/../mem","PathInContainer":"/dev/dri/../mem","CgroupPermissions":"rwm"}
    HostConfig.Devices.0.PathInContainer "/dev/null"
    HostConfig.Devices.0 {"PathOnHost":"nvidia.com/gpu=0","PathInContainer":"nvidia.com/gpu=0","CgroupPermissions":"rwm"}
    HostConfig.DeviceRequests [{"Driver":"nvidia","DeviceIDs":["nvidia.com/gpu=0"]}]
    HostConfig.DeviceRequests [{"Driver":"cdi","DeviceIDs":["example.com/disk=sda"]}]
    HostConfig.DeviceRequests [{"Driver":"cdi","DeviceIDs":["/dev/net/tun"]}]
    HostConfig.DeviceRequests [{"Driver":"cdi","DeviceIDs":[]}]
    HostConfig.Mounts.0.Source "/" | HostConfig.Mounts.0.Source "/var/run/docker.sock" | HostConfig.Mounts.0.Source "data"
    HostConfig.Mounts.0.Source "$ROOT" | HostConfig.Mounts.0.Source "$ROOT/" | HostConfig.Mounts.0.Source "$ROOT/.."
    HostConfig.Mounts.0.Source "$ROOT-sibling" | HostConfig.Mounts.0.Source "$ROOT/link/../data"
    HostConfig.Mounts.0.Source "$ROOT/link" | HostConfig.Mounts.0.Source "$ROOT/link/etc"
    HostConfig.Mounts.0.Source "$ROOT/link/." | HostConfig.Mounts.0.Source "$ROOT/socket"
    HostConfig.Mounts.0.Target "/" | HostConfig.Mounts.0.Target "/dev" | HostConfig.Mounts.0.Target "/x/..//proc/sys"
    HostConfig.Mounts.2.Target "/sys/fs/cgroup" | WorkingDir "/proc/self/fd/7" | Labels.hearth~dev/read-only-copy ""
    HostConfig.NetworkMode "bridge" | HostConfig.NetworkMode "default" | HostConfig.NetworkMode "hearth-server"
    HostConfig.NetworkMode "id-host" | NetworkingConfig.EndpointsConfig.hearth-server {"Aliases":[]}
    HostConfig.PortBindings.80/tcp.0.HostPort "8420" | HostConfig.PortBindings.80/tcp.0.HostPort "1-65535"
    HostConfig.PortBindings.80/tcp.0.HostPort "" | HostConfig.PortBindings.80/tcp.0.HostPort "0"
"#;

pub(crate) const UNDECLARED: &str = r#"
    HostConfig.DeviceRequests [{"Driver":"cdi","DeviceIDs":["nvidia.com/gpu=all"]}]
    HostConfig.NetworkMode "host" | HostConfig.NetworkMode "own_other" | HostConfig.CapAdd ["NET_ADMIN"]
    NetworkingConfig.EndpointsConfig.host {"Aliases":[]} | NetworkingConfig.EndpointsConfig.own_net.Aliases ["db"]
    NetworkingConfig.EndpointsConfig.own_net.IPAMConfig.IPv4Address "10.89.4.3"
    HostConfig.Devices.0 {"PathOnHost":"/dev/bus/usb","PathInContainer":"/dev/bus/usb","CgroupPermissions":"rwm"}
    HostConfig.Mounts.0.Source "$ROOT/data/inner" | HostConfig.Mounts.1.Source "$ROOT/given" | HostConfig.Mounts []
    HostConfig.Mounts.0.Target "/bin" | HostConfig.Mounts.1.ReadOnly false | HostConfig.Mounts.2.TmpfsOptions null
    HostConfig.PortBindings.80/tcp.0.HostPort "22" | HostConfig.PortBindings.80/tcp.0.HostIp null
    HostConfig.PortBindings.80/tcp [] | ExposedPorts.22/tcp {} | HostConfig.GroupAdd ["6"] | HostConfig.ExtraHosts []
    HostConfig.ExtraHosts.1 "web.local:10.89.5.1" | HostConfig.ExtraHosts.1 "a\n10.89.5.1 b:10.89.4.1"
    HostConfig.ExtraHosts ["web.local:10.89.4.1"] | HostConfig.ExtraHosts ["nas:10.89.4.1","nas:host-gateway"]
    HostConfig.RestartPolicy.Name "always" | HostConfig.ReadonlyRootfs false | HostConfig.Init false
    HostConfig.Memory 0 | HostConfig.NanoCpus 0 | HostConfig.PidsLimit -1 | HostConfig.ShmSize 1
    HostConfig.Ulimits.0.Hard -1 | Cmd ["x"] | Entrypoint null | User "0" | WorkingDir "/" | Hostname "x"
    Env.0 "A=c" | Env.1 "LD_PRELOAD=/data/x" | Env ["A=b=ä","KEY=","X="] | Healthcheck.Test ["CMD","x"]
    StopTimeout 1 | StopSignal null | Tty false | OpenStdin false
    Labels.hearth~dev/uid "other" | Labels.hearth~dev/lineage "other" | Labels.traefik~enable "true"
"#;

#[tokio::test]
async fn passes_every_option_of_a_declared_container() {
    fn without_nulls(value: Value) -> Value {
        let Value::Object(fields) = value else { return value };
        fields
            .into_iter()
            .filter(|(_, value)| !value.is_null())
            .map(|(key, value)| (key, without_nulls(value)))
            .collect()
    }
    let gate = Fixture::recording();
    let (body, _) = gate.valid_bodies().await;
    let response = gate.send(request(CREATE, &body)).await;
    let forwarded = gate.take_requests().pop().expect(&response);
    assert_eq!((forwarded.line.as_str(), without_nulls(forwarded.body.parse().unwrap())), (CREATE, body));
}

#[tokio::test]
async fn refuses_host_access_even_if_declared() {
    let gate = Fixture::recording();
    let (body, _) = gate.valid_bodies().await;
    let squatter = r#"HostConfig.NetworkMode "own_squatter""#;
    for (table, rule) in
        [(UNSUPPORTED, Rule::Unsupported), (FORBIDDEN, Rule::Forbidden), (squatter, Rule::Foreign)]
    {
        for change in rows(&table.replace("$ROOT", &gate.path("root"))) {
            let body = changed(&body, change);
            gate.collude(&body);
            gate.assert_refused(&request(CREATE, body), rule).await;
        }
    }
    gate.reset();
    gate.assert_refused(&request("POST /containers/create?name=hearth-server", body), Rule::Forbidden).await;
}

#[tokio::test]
async fn refuses_every_difference_from_declaration() {
    let gate = Fixture::recording();
    let (body, _) = gate.valid_bodies().await;
    let table = format!("{UNDECLARED} Image {:?}", image_id('c')).replace("$ROOT", &gate.path("root"));
    for change in rows(&table) {
        gate.assert_refused(&request(CREATE, changed(&body, change)), Rule::Undeclared).await;
    }
}

#[tokio::test]
async fn refuses_json_that_parsers_read_differently() {
    let gate = Fixture::recording();
    let body = gate.valid_bodies().await.0.to_string();
    let before = |field: &str, text: &str| body.replacen(field, &format!("{text},{field}"), 1);
    for body in [
        before(r#""HostConfig""#, r#""HostConfig":{"Privileged":true}"#),
        before(r#""CapAdd""#, r#""CapAdd":["ALL"]"#),
        before(r#""CapAdd""#, r#""\u0043apAdd":["ALL"]"#),
        before(r#""CapAdd""#, r#""Networ\u212aMode":"host""#),
        before(r#""Source""#, r#""Source":"/""#),
        before(r#""Source""#, r#""Type":"bind""#),
        before(r#""Source""#, &format!(r#""x":{}"#, "[".repeat(10_000))),
        before(r#""colour""#, r#""\ud800":"""#),
        format!(r#"{body}{{"Privileged":true}}"#),
        format!("\u{feff}{body}"),
        body.chars().flat_map(|c| [c, '\0']).collect(),
    ] {
        gate.assert_refused(&request(CREATE, body), Rule::Unsupported).await;
    }
}

#[tokio::test]
async fn checks_container_again_at_start() {
    let gate = Fixture::recording();
    let (path, start) = ("/containers/own_web/json", request("POST /containers/own_web/start", ""));
    let mut container = gate.recorder.objects.lock().unwrap()[path].clone();
    container["Mounts"] =
        json!([{ "Type": "bind", "Source": gate.path("root/data"), "Destination": "/data", "RW": true }]);
    let replace = |container| gate.recorder.objects.lock().unwrap().insert(path.into(), container);
    for (change, rule) in [
        ("HostConfig.Privileged true", Rule::Forbidden),
        (r#"HostConfig.PidMode "host""#, Rule::Forbidden),
        (r#"Mounts.0.Source "/etc""#, Rule::Forbidden),
        (r#"NetworkSettings {"Networks":{"hearth-server":{}}}"#, Rule::Forbidden),
        (r#"HostConfig.NetworkMode "host""#, Rule::Undeclared),
        (r#"HostConfig.CapAdd ["CAP_NET_ADMIN"]"#, Rule::Undeclared),
    ] {
        replace(changed(&container, change));
        gate.assert_refused(&start, rule).await;
    }
    replace(container);
    let response = gate.send(&start).await;
    assert_eq!(gate.take_requests().pop().expect(&response).line, "POST /containers/id-own_web/start");

    std::fs::remove_dir_all(gate.path("root/data")).unwrap();
    std::os::unix::fs::symlink("/etc", gate.path("root/data")).unwrap();
    gate.assert_refused(&start, Rule::Forbidden).await;
}

#[tokio::test]
async fn starts_container_with_settings_of_daemon() {
    let gate = Fixture::recording();
    let path = "/containers/own_web/json";
    let mut container = gate.recorder.objects.lock().unwrap()[path].clone();
    container["HostConfig"] = json!({
        "CapDrop": ["ALL"], "CapAdd": ["CAP_CHOWN"], "SecurityOpt": ["no-new-privileges:true"],
        "IpcMode": "shareable", "CgroupnsMode": "host", "Runtime": "nvidia", "Dns": ["192.0.2.1"],
        "Ulimits": [{ "Name": "core", "Soft": 0, "Hard": 0 }], "DeviceCgroupRules": null,
        "LogConfig": { "Type": "json-file", "Config": { "max-size": "10m", "max-file": "3", "tag": "x" } },
    });
    container["Mounts"] = json!([
        { "Type": "bind", "Source": gate.path("root/data"), "Destination": "/data", "RW": true, "Propagation": "rslave" },
        { "Type": "volume", "Source": "/var/lib/docker/volumes/a/_data", "Destination": "/cache", "RW": true },
    ]);
    gate.recorder.objects.lock().unwrap().insert(path.into(), container);
    let response = gate.send(request("POST /containers/own_web/start", "")).await;
    assert_eq!(gate.take_requests().pop().expect(&response).line, "POST /containers/id-own_web/start");
}

#[tokio::test]
async fn temporary_container_only_reads_declared_image() {
    let gate = Fixture::recording();
    let body =
        json!({ "Image": image_id('a'), "Cmd": ["true"], "Labels": { "hearth.dev/read-only-copy": "" } });
    for (change, rule) in [
        (r#"HostConfig {"Binds":["/:/host"]}"#, Rule::Unsupported),
        (r#"Labels.hearth~dev/uid "uid""#, Rule::Forbidden),
        (&format!("Image {:?}", image_id('c')), Rule::Undeclared),
    ] {
        gate.assert_refused(&request("POST /containers/create", changed(&body, change)), rule).await;
    }
    for line in ["POST /containers/temporary/start", "GET /containers/own_web/archive?path=/data"] {
        gate.assert_refused(&request(line, ""), Rule::Foreign).await;
    }
}

#[tokio::test]
async fn shares_only_the_declared_network_stack() {
    let gate = Fixture::recording();
    let (body, _) = gate.valid_bodies().await;
    let joining = |owner: &str| {
        request(CREATE, changed(&body, &format!(r#"HostConfig.NetworkMode "container:{owner}""#)))
    };
    gate.assert_refused(&joining("id-own_web"), Rule::Undeclared).await;
    for (owner, declared) in [("id-hearth-server", "hearth-server"), ("own_web", "own_web")] {
        gate.state().container.spec.network_of = Some(declared.into());
        gate.assert_refused(&joining(owner), Rule::Foreign).await;
    }
    let response = gate.send(joining("id-own_web")).await;
    assert_eq!(gate.take_requests().len(), 1, "{response}");
    for mode in ["host", "container:id-hearth-server"] {
        gate.recorder.objects.lock().unwrap().get_mut("/containers/id-own_web/json").unwrap()["HostConfig"]
            ["NetworkMode"] = mode.into();
        gate.assert_refused(&joining("id-own_web"), Rule::Forbidden).await;
    }
}
