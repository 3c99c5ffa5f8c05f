use std::collections::BTreeMap;

use hearth_meta::Text;
use serde_json::{Value, json};

use super::containers::{self, Inspected};
use super::installation::{self, Installed};
use super::pages::Choices;
use super::ports::PortUse;
use super::{Converted, Treatment, convert, mounted_paths};
use crate::admit::{self, AdmittedApp, ValuePart};
use crate::package::{Access, COMPOSE_FILE, DataClass, Need};

fn container(service: &str, config: Value, host: Value, mounts: Value) -> Value {
    let mut container = json!({
        "Id": "0123456789ab".repeat(2), "Name": format!("/git-{service}-1"), "State": { "Running": true },
        "Config": config, "HostConfig": host, "Mounts": mounts,
        "NetworkSettings": { "Networks": { "git_default": { "Aliases": [service, "0123456789ab"] } } },
    });
    container["Config"]["Hostname"] = json!("0123456789ab");
    container["Config"]["Labels"] = json!({
        "com.docker.compose.project": "git", "com.docker.compose.service": service, "com.docker.compose.oneoff": "False",
    });
    container
}

fn model_of(containers: &[Value]) -> Value {
    let image = json!({ "Config": { "Env": ["PATH=/bin"], "Cmd": ["serve"] } });
    let inspect = |container| Inspected {
        container,
        image: &image,
        reference: container["Config"]["Image"].as_str().unwrap(),
        internal_networks: &[],
    };
    containers::model(&Vec::from_iter(containers.iter().map(inspect))).0
}

pub(super) fn admitted(Converted { package, .. }: &Converted) -> AdmittedApp {
    let values =
        package.file.spec.questions.iter().map(|it| (it.name.clone(), admit::Value::Secret)).collect();
    let files = [(COMPOSE_FILE.to_owned(), package.compose.clone().into_bytes())].into();
    admit::admit(&admit::Package {
        files: &files,
        values: &values,
        devices: &[],
        main_service: Some(&package.file.spec.main_service),
    })
    .unwrap()
}

#[test]
fn containers_keep_settings_data_and_passwords() {
    let web = container(
        "web",
        json!({ "Image": "gitea/gitea:1", "Cmd": ["serve"], "Env": ["PATH=/bin", "TITLE=costs $5", "DB_PASSWD=pa$$ word", "DSN=x pa$$ word"] }),
        json!({ "PortBindings": { "3000/tcp": [{ "HostIp": "", "HostPort": "3030" }] } }),
        json!([
            { "Type": "bind", "Source": "/srv/git/data", "Destination": "/data", "RW": true },
            { "Type": "bind", "Source": "/mnt/disk/movies", "Destination": "/movies", "RW": false },
        ]),
    );
    let db = container(
        "db",
        json!({ "Image": "postgres:17", "Cmd": ["serve"], "Env": ["POSTGRES_PASSWORD_FILE=/run/secrets/db"] }),
        json!({}),
        json!([
            { "Type": "volume", "Name": "git_rows", "Source": "/var/lib/docker/volumes/git_rows/_data", "Destination": "/var/lib/postgresql/data", "RW": true },
            { "Type": "bind", "Source": "/srv/git/password", "Destination": "/run/secrets/db", "RW": false },
        ]),
    );
    let model = model_of(&[db, web]);
    let treatment = |path: &super::MountedPath| match path.path.as_str() {
        "/srv/git/password" => Treatment::Text { content: "line\n".into(), owner: (999, 999), mode: 0o600 },
        _ if path.is_media => Treatment::Adopt("movies".into()),
        _ => Treatment::Copy(DataClass::State),
    };
    let treatments = mounted_paths(&model).iter().map(|it| (it.path.clone(), treatment(it))).collect();
    let converted = convert("git", &model, &treatments, &PortUse::default()).unwrap();

    assert_eq!(Vec::from_iter(converted.directories.values()), ["data", "rows"]);
    assert_eq!((converted.web_port, &converted.warnings), (Some(3030), &Vec::new()));
    assert!(
        !converted.package.compose.contains("word\"") && !converted.package.compose.contains("pa$"),
        "{}",
        converted.package.compose
    );
    let spec = &converted.package.file.spec;
    assert_eq!(
        Vec::from_iter(spec.questions.iter().map(|it| it.default.as_str())),
        ["line\n", "pa$$ word", "x pa$$ word"]
    );
    assert_eq!((spec.permissions.folders[0].path.as_str(), spec.main_port), ("/movies", Some(3000)));
    let app = admitted(&converted);
    let [db, web] = &app.services[..] else { panic!("{app:?}") };
    assert_eq!(
        (db.files[0].target.as_str(), db.files[0].uid, db.files[0].mode),
        ("/run/secrets/db", 999, 0o600)
    );
    assert!(db.aliases.contains(&"git-db-1".to_owned()) && db.command.is_none(), "{db:?}");
    let title = web.environment.iter().find(|it| it.name == "TITLE").unwrap();
    assert_eq!((web.environment.len(), &title.parts), (3, &vec![ValuePart::Text("costs $5".into())]));
}

#[test]
fn variable_that_repeats_image_default_is_kept() {
    let image = json!({ "Config": { "Env": ["PATH=/bin", "MODE=prod", "VERSION=1"] } });
    for (variables, expected) in [
        (json!(["MODE=prod", "PATH=/bin", "VERSION=1"]), json!({ "MODE": "prod" })),
        (json!(["VERSION=1", "A=b", "PATH=/bin", "MODE=prod"]), json!({ "A": "b", "VERSION": "1" })),
        (json!(["MODE=prod", "PATH=/opt", "VERSION=1"]), json!({ "MODE": "prod", "PATH": "/opt" })),
        (json!(["PATH=/bin", "MODE=prod", "VERSION=1"]), Value::Null),
        // A tool has copied the image's variables.
        (json!(["MODE=prod", "PATH=/bin", "VERSION=1", "Z=1"]), json!({ "Z": "1" })),
    ] {
        let container = container("web", json!({ "Image": "web:1", "Env": variables }), json!({}), json!([]));
        let inspected =
            Inspected { container: &container, image: &image, reference: "web:1", internal_networks: &[] };
        assert_eq!(
            containers::model(&[inspected]).0["services"]["web"]["environment"],
            expected,
            "{variables}"
        );
    }
}

#[test]
fn container_that_needs_the_machine_is_refused() {
    let config = json!({ "Image": "monitor:1", "Cmd": ["serve"] });
    let root = json!([{ "Type": "bind", "Source": "/", "Destination": "/host", "RW": false }]);
    let model = model_of(&[container("web", config, json!({}), root)]);
    assert!(mounted_paths(&model).is_empty());
    assert!(convert("monitor", &model, &BTreeMap::new(), &PortUse::default()).is_err());
}

#[test]
fn app_of_umbrel_gets_derived_passwords_and_moved_paths() {
    let compose = "services:\n  app_proxy:\n    environment: { APP_HOST: notes_web_1, APP_PORT: 80 }\n  web:\n    image: notes:1\n    \
        environment: { ADMIN_PASSWORD: $APP_PASSWORD, DB_PASSWORD: $APP_NOTES_DB, OTHER: $APP_UNKNOWN }\n    \
        volumes: ['${APP_DATA_DIR}/data:/data', 'cache:/cache']\nvolumes: { cache: {} }\n";
    let exports = "export APP_NOTES_DB=\"$(derive_entropy \"${app_entropy_identifier}-db\")\"\n";
    let files = [("docker-compose.yml", compose), ("exports.sh", exports)]
        .map(|(name, text)| (name.into(), text.into()))
        .into();
    let (model, warnings) = installation::model(&Installed {
        folder: "/mnt/old/umbrel/app-data/notes",
        home: "/mnt/old/umbrel",
        root: "/mnt/old",
        compose: &["docker-compose.yml".into()],
        files: &files,
        derive: &|label| Some(format!("derived from {label}")),
    })
    .unwrap();
    assert!(matches!(&warnings[..], [only] if only.contains("APP_UNKNOWN")), "{warnings:?}");
    let paths = Vec::from_iter(mounted_paths(&model).into_iter().map(|it| it.path));
    assert_eq!(
        paths,
        ["/mnt/old/umbrel/app-data/notes/data", "/mnt/old/var/lib/docker/volumes/notes_cache/_data"]
    );
    let treatments = paths.into_iter().map(|path| (path, Treatment::Copy(DataClass::State))).collect();
    let converted = convert("notes", &model, &treatments, &PortUse::default()).unwrap();
    let spec = &converted.package.file.spec;
    let passwords = Vec::from_iter(spec.questions.iter().map(|it| it.default.as_str()));
    assert_eq!(passwords, ["derived from app-notes-seed-APP_PASSWORD", "derived from app-notes-seed-db"]);
    assert_eq!((spec.main_port, spec.access), (Some(80), crate::package::Access::Household));
    assert_eq!(admitted(&converted).services[0].aliases, ["notes_web_1"]);
}

#[test]
fn container_of_another_project_is_named() {
    for (host, is_named) in [("shared-db", true), ("git-db-1", false), ("db", false), ("192.0.2.1", false)] {
        let settings = json!({ "Image": "example/web:1", "Env": [format!("DATABASE_URL=postgres://a:tulip7@{host}/a")] });
        let containers = [("web", settings), ("db", json!({ "Image": "redis:7" }))];
        let model = model_of(&containers.map(|(name, config)| container(name, config, json!({}), json!([]))));
        let warnings =
            Text::join(convert("git", &model, &BTreeMap::new(), &PortUse::default()).unwrap().warnings, "");
        assert_eq!(warnings.contains(&format!("DATABASE_URL refers to {host}.")), is_named, "{warnings}");
    }
}

/// `published` has the port of the machine and that of the container.
pub(super) fn with_ports(service: &str, image: &str, exposed: &[u16], published: &[(u16, u16)]) -> Value {
    let exposed = Value::from_iter(exposed.iter().map(|port| (format!("{port}/tcp"), json!({}))));
    let binding =
        |(host, port): &(u16, u16)| (format!("{port}/tcp"), json!([{ "HostPort": host.to_string() }]));
    let host = json!({ "PortBindings": Value::from_iter(published.iter().map(binding)) });
    container(service, json!({ "Image": image, "Cmd": ["serve"], "ExposedPorts": exposed }), host, json!([]))
}

pub(super) fn converted(containers: &[Value], usage: &PortUse) -> Converted {
    convert("git", &model_of(containers), &BTreeMap::new(), usage).unwrap()
}

#[test]
fn published_port_goes_before_that_of_the_image() {
    for (published, expected) in [
        (vec![(8085, 8085)], (Some(8085), Some(8085))),
        (vec![(6881, 6881)], (Some(8080), None)),
        (vec![(8443, 8443)], (Some(8080), None)),
    ] {
        let found =
            converted(&[with_ports("web", "loader:1", &[6881, 8080], &published)], &PortUse::default());
        assert_eq!((found.package.file.spec.main_port, found.web_port), expected, "{published:?}");
    }
}

#[test]
fn page_behind_a_vpn_keeps_the_published_port() {
    let mut vpn = with_ports("vpn", "tunnel:1", &[8888], &[(8085, 8085)]);
    vpn["HostConfig"]["CapAdd"] = json!(["NET_ADMIN"]);
    let mut web = with_ports("web", "loader:1", &[8080], &[]);
    web["HostConfig"]["NetworkMode"] = json!("container:git-vpn-1");
    let found = converted(&[vpn, web], &PortUse::default());
    let spec = &found.package.file.spec;
    assert_eq!((spec.main_service.as_str(), spec.main_port, found.web_port), ("web", Some(8085), Some(8085)));
}

#[test]
fn exposed_port_that_answers_has_the_page() {
    let usage = PortUse { open: [("git-web-1".into(), [8085].into())].into(), ..PortUse::default() };
    let found = converted(&[with_ports("web", "loader:1", &[8080, 8085], &[])], &usage);
    assert_eq!(found.package.file.spec.main_port, Some(8085));
}

#[test]
fn chosen_port_decides_the_main_service() {
    let containers = [
        with_ports("web", "loader:1", &[], &[(8085, 8085)]),
        with_ports("sync", "syncer:1", &[], &[(9384, 8384)]),
        with_ports("feeds", "reader:1", &[8080], &[]),
    ];
    let choose = |port| PortUse { main_port: Some(port), ..PortUse::default() };
    for (port, expected) in [
        (8384, ("sync", Some(8384), false)),
        (9384, ("sync", Some(8384), false)),
        (8080, ("feeds", Some(8080), true)),
        (7000, ("web", Some(7000), true)),
    ] {
        let spec = converted(&containers, &choose(port)).package.file.spec;
        assert_eq!((spec.main_service.as_str(), spec.main_port, spec.access == Access::Household), expected);
    }
    let refused = convert("git", &model_of(&containers), &BTreeMap::new(), &choose(5432));
    assert!(refused.is_err_and(|problems| problems[0].field == "mainPort"));
}

#[test]
fn published_ports_stay_and_page_left_out_is_offered() {
    let containers = [
        with_ports("web", "loader:1", &[], &[(8080, 8080)]),
        with_ports("db", "postgres:17", &[5432], &[(5432, 5432)]),
        with_ports("feeds", "reader:1", &[8080], &[]),
    ];
    let choices = Choices { left_out: ["feeds".into()].into(), ..Choices::default() };
    let usage = PortUse { shared: ["git-feeds-1".into()].into(), choices, ..PortUse::default() };
    let found = converted(&containers, &usage);
    let requests = found.package.file.spec.permissions.ports.iter();
    assert_eq!(
        Vec::from_iter(requests.map(|it| (it.service.as_deref(), it.host_port, it.need))),
        [(Some("db"), 5432, Need::Recommended), (Some("feeds"), 8081, Need::Optional)]
    );
    assert!(Text::join(found.warnings, " ").contains("Port 8080 of feeds is only reachable"));
}

#[test]
fn failing_check_and_own_address_are_named() {
    let config = json!({ "Image": "gitea/gitea:1", "Env": ["GITEA__server__ROOT_URL=http://git.home/"] });
    let mut web = container("web", config, json!({}), json!([]));
    web["State"]["Health"] = json!({ "Status": "unhealthy" });
    let inspected = Inspected {
        container: &web,
        image: &Value::Null,
        reference: "gitea/gitea:1",
        internal_networks: &[],
    };
    let (model, mut warnings) = containers::model(&[inspected]);
    warnings.extend(convert("git", &model, &BTreeMap::new(), &PortUse::default()).unwrap().warnings);
    let warnings = Text::join(warnings, " ");
    assert!(warnings.contains("git-web-1 as unhealthy") && warnings.contains("ROOT_URL keeps"), "{warnings}");
}
