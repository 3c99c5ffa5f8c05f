//! `hearth import DIR --to-repository OUT`, which needs no server.

use std::collections::BTreeMap;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use hearth_charts::yaml::parse_documents;
use hearth_cli::exit::Exit;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::test_server::{CommandOutput, run_in};

/// A directory with `stacks/`, which is converted to `out/`.
struct Homelab(TempDir);

impl Homelab {
    fn new(files: &[(&str, &str)]) -> Self {
        let homelab = Self(tempfile::tempdir().unwrap());
        for (path, text) in files {
            let path = homelab.path("stacks").join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        homelab
    }

    fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    async fn import(&self, flags: &[&str]) -> CommandOutput {
        let [source, target] = ["stacks", "out"].map(|name| self.path(name).display().to_string());
        let words = [&["import", &source, "--to-repository", &target][..], flags].concat();
        run_in(&self.0, None, "/nowhere", &words).await
    }

    /// Returns the report, with the stacks by their directory.
    async fn convert(&self, flags: &[&str]) -> Value {
        let output = self.import(&[&["-o", "json"][..], flags].concat()).await;
        assert_eq!(output.exit, Exit::Done, "{output:?}");
        let mut report: Value = serde_json::from_str(&output.stdout).unwrap();
        for stack in report["stacks"].as_array().unwrap().clone() {
            let directory = stack["file"].as_str().unwrap().trim_end_matches("/compose.yaml").to_owned();
            report[directory] = stack;
        }
        report
    }

    fn read(&self, path: &str) -> Value {
        let text = std::fs::read_to_string(self.path("out").join(path)).unwrap();
        parse_documents(path, &text).unwrap().remove(0).value
    }

    fn spec(&self, app: &str) -> Value {
        self.read(&format!("apps/{app}/app.yaml"))["spec"].clone()
    }

    fn service(&self, app: &str, service: &str) -> Value {
        self.read(&format!("apps/{app}/compose.yaml"))["services"][service].clone()
    }

    fn written(&self) -> BTreeMap<PathBuf, String> {
        fn collect(path: &Path, files: &mut BTreeMap<PathBuf, String>) {
            match path.read_dir() {
                Ok(entries) => entries.for_each(|entry| collect(&entry.unwrap().path(), files)),
                Err(_) => drop(files.insert(path.to_owned(), std::fs::read_to_string(path).unwrap())),
            }
        }
        let mut files = BTreeMap::new();
        collect(&self.path("out"), &mut files);
        files
    }
}

fn mentions(value: &Value, part: &str) -> bool {
    value.to_string().contains(part)
}

const WEB: &str = "services: { web: { image: web:1, ports: ['8080:80'] } }";

const MEDIA: &str = "
services:
  player:
    image: player:1
    devices: [/dev/dri]
    ports: ['8096:8096', '7359:7359/udp']
    volumes: ['./config:/config', '/mnt/tank/movies:/movies:ro', 'music:/music', './theme:/theme:ro']
    networks: [proxy]
    labels:
      traefik.http.routers.player.rule: Host(`tv.${DOMAIN}`)
      traefik.http.services.player.loadbalancer.server.port: 8096
  requests:
    image: requests:1
    networks: [proxy]
    labels: { caddy: requests.example.org, caddy.reverse_proxy: '{{upstreams 5055}}' }
volumes:
  music: { driver_opts: { type: nfs, o: 'addr=192.168.1.9', device: ':/export/music' } }
networks: { proxy: { external: true } }
";

const STATS: &str = "
services:
  stats:
    image: stats:1
    environment: { VIRTUAL_HOST: stats.example.org, VIRTUAL_PORT: 3000, PLAYER_URL: 'http://player:8096/api' }
    networks: [proxy]
networks: { proxy: { external: true } }
";

#[cfg(feature = "simulation")]
#[tokio::test(flavor = "multi_thread")]
async fn repository_passes_the_strict_test() {
    let homelab = Homelab::new(&[
        (".env", "DOMAIN=example.org\n"),
        ("media/compose.yaml", MEDIA),
        ("media/theme/dark.css", "body { color: $text }\n"),
        ("stats/compose.yaml", STATS),
    ]);
    let report = homelab.convert(&[]).await;
    assert_eq!([&report["media"]["result"], &report["stats"]["result"]], ["converted"; 2], "{report}");
    assert_eq!(report["media"]["takeOver"], "hearth import --running media --adopt /mnt/tank/movies");
    let (media, stats) = (homelab.spec("media"), homelab.spec("stats"));
    assert_eq!(
        json!([media["mainService"], media["mainPort"], media["webPort"]]),
        json!(["player", 8096, 8096])
    );
    assert_eq!(media["hostNames"], json!(["tv.example.org"]));
    let page = json!({ "name": "requests", "service": "requests", "port": 5055, "hostNames": ["requests.example.org"] });
    assert_eq!(media["pages"], json!([page]));
    let permissions = &media["permissions"];
    assert_eq!(
        json!([permissions["devices"][0]["path"], permissions["ports"][0]["hostPort"]]),
        json!(["/dev/dri", 7359])
    );
    assert_eq!(
        permissions["folders"][0],
        json!({ "folder": "tank-movies", "service": "player", "path": "/movies", "access": "Read" })
    );
    assert_eq!(homelab.read("folders/tank-movies.yaml")["spec"]["path"], "/mnt/tank/movies");
    let share = permissions["folders"][1]["folder"].as_str().unwrap();
    assert_eq!(homelab.read(&format!("disks/{share}.yaml"))["spec"]["nfs"]["path"], "/export/music");
    assert_eq!(
        homelab.service("media", "player")["volumes"],
        json!(["./config:/config", "./theme:/theme:ro"])
    );
    assert_eq!(homelab.written()[&homelab.path("out/apps/media/theme/dark.css")], "body { color: $text }\n");
    assert_eq!(
        json!([stats["hostNames"], stats["permissions"]["apps"]]),
        json!([["stats.example.org"], ["media"]])
    );
    assert_eq!(homelab.service("stats", "stats")["environment"]["PLAYER_URL"], "http://media.local/api");
    let out = homelab.path("out").display().to_string();
    let output = run_in(&homelab.0, None, "/nowhere", &["test", &out, "--strict"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
}

#[tokio::test]
async fn credentials_are_neither_written_nor_printed() {
    let compose = "
services:
  web:
    image: web:1 # the old password was leak-comment
    ports: ['8080:80']
    env_file: web.env
    environment:
      ADMIN_PASSWORD: leak-inline
      DATABASE_URL: postgres://web:leak-url@db/web
      GREETING: hello ${API_TOKEN}
      MIXED: ${UNSET_HOST}/?token=leak-mixed-1234
      THEME: dark
    labels: { dashboard.widget.password: leak-label }
    volumes: ['./web.ini:/etc/web.ini', './conf:/conf:ro', 'share:/share']
    secrets: [signing]
    configs: [inline]
  cache:
    image: redis:8
    command: redis-server --requirepass leak-command
    healthcheck: { test: redis-cli -a leak-command ping }
secrets: { signing: { file: ./signing } }
configs: { inline: { content: 'password = leak-config' } }
volumes:
  share: { driver_opts: { type: cifs, o: 'username=anna,password=leak-share', device: //192.168.1.9/files } }
";
    let homelab = Homelab::new(&[
        ("web/compose.yaml", compose),
        ("web/.env", "API_TOKEN=leak-variable\n"),
        ("web/web.env", "SMTP_PASS=leak-env-file\n"),
        ("web/web.ini", "[mail]\npassword = leak-file\n"),
        ("web/conf/plain.yml", "size: 1\n"),
        ("web/conf/db.yml", "size: 1\napi_key: leak-directory\n"),
        ("web/signing", "leak secret file"),
        (
            "tunnel/compose.yaml",
            "services: { tunnel: { image: tunnel:1, command: run --token leak-argument } }",
        ),
        ("broken/compose.yaml", WEB),
        ("broken/.env", "A=1\nleak-invalid!\n"),
    ]);
    let output = homelab.import(&[]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let everything = format!("{:?} {output:?}", homelab.written());
    assert!(!everything.contains("leak"), "{everything}");
    for part in [
        "household/web-secrets: ADMIN_PASSWORD,",
        "system/disk-",
        "command of tunnel",
        "line 2 of broken/.env",
    ] {
        assert!(output.stdout.contains(part), "{part}: {}", output.stdout);
    }
    let environment = &homelab.service("web", "web")["environment"];
    assert_eq!([&environment["THEME"], &environment["ADMIN_PASSWORD"]], ["dark", "${ADMIN_PASSWORD}"]);
    assert!(
        homelab.path("out/apps/web/conf/plain.yml").is_file() && !homelab.path("out/apps/tunnel").exists()
    );
}

#[tokio::test]
async fn access_is_never_wider_than_in_the_stack() {
    let routed = |labels: &str| {
        format!(
            "services: {{ web: {{ image: web:1, networks: [proxy], labels: [{labels}] }} }}\nnetworks: {{ proxy: {{ external: true }} }}"
        )
    };
    let (plain, guarded) = (
        routed("'traefik.http.routers.a.rule=Host(`a.example.org`)'"),
        routed(
            "'traefik.http.routers.b.rule=Host(`b.example.org`)', traefik.http.routers.b.middlewares=sso@file",
        ),
    );
    let cases = [
        ("published/compose.yaml", WEB, "Everyone"),
        ("routed/compose.yaml", &plain, "Everyone"),
        ("guarded/compose.yaml", &guarded, "Household"),
        ("local/compose.yaml", &WEB.replace("8080", "127.0.0.1:8081"), "Household"),
        ("ssh/compose.yaml", &WEB.replace("8080:80", "2222:22"), "Household"),
        ("incomplete/compose.yaml", &WEB.replace("image:", "env_file: login.env, image:"), "Household"),
    ];
    let homelab = Homelab::new(&cases.map(|(path, text, _)| (path, text)));
    homelab.convert(&[]).await;
    for (path, _, who) in cases {
        assert_eq!(homelab.spec(path.trim_end_matches("/compose.yaml"))["access"]["who"], who, "{path}");
    }
    assert!(homelab.spec("local")["permissions"]["ports"].is_null());
    let proxy =
        "services: { proxy: { image: traefik:3, volumes: ['./traefik.yml:/etc/traefik/traefik.yml'] } }";
    let homelab = Homelab::new(&[
        ("routed/compose.yaml", &plain),
        ("proxy/compose.yaml", proxy),
        ("proxy/traefik.yml", "entryPoints: { web: { http: { middlewares: [sso@file] } } }"),
    ]);
    homelab.convert(&[]).await;
    assert_eq!(homelab.spec("routed")["access"]["who"], "Household");
}

#[tokio::test]
async fn table_says_why_stacks_have_no_app() {
    let homelab = Homelab::new(&[
        ("built/compose.yaml", "services: { web: { build: . } }"),
        (
            "socket/compose.yaml",
            &WEB.replace("image:", "volumes: ['/run/docker.sock:/run/docker.sock'], image:"),
        ),
        ("root/compose.yaml", &WEB.replace("image:", "privileged: true, image:")),
        ("typo/compose.yaml", "services: ["),
        ("wiki.yml", WEB),
    ]);
    let output = homelab.import(&[]).await;
    let table = output.stdout.lines().skip_while(|line| !line.starts_with("STACK")).skip(1);
    let rows = Vec::from_iter(table.map(|line| Vec::from_iter(line.split_whitespace()).join(" ")));
    let expected = [
        "built/compose.yaml - Stays on Compose web builds its image",
        "root/compose.yaml - Stays on Compose web needs privileged mode",
        "socket/compose.yaml - Stays on Compose web needs the Docker socket",
        "typo/compose.yaml - Needs a decision ",
        "wiki.yml wiki Converted",
    ];
    assert!(
        rows.len() == 5 && rows.iter().zip(expected).all(|(row, start)| row.starts_with(start)),
        "{output:?}"
    );
    assert_eq!(homelab.written().len(), 2);
}

#[tokio::test]
async fn unset_variables_are_requested_instead_of_empty() {
    let compose = "
services:
  web:
    image: web:${TAG}
    ports: ['${WEB_PORT}:3000']
    environment: { TZ: $TZ, DB_PASSWORD: '${DB_PASSWORD:?}', MODE: $MODE, URL: 'https://${DOMAIN}' }
    volumes: ['${DATA}/web:/data']
";
    let files = [("web/compose.yaml", compose), ("web/.env.example", "MODE=fast\nDB_PASSWORD=published\n")];
    let homelab = Homelab::new(&files);
    let report = homelab.convert(&[]).await;
    assert_eq!(report["web"]["result"], "needsDecision");
    for name in ["TAG", "WEB_PORT", "MODE", "DB_PASSWORD, DOMAIN"] {
        assert!(mentions(&report["web"]["reasons"], name), "{name}: {report}");
    }
    let expected =
        json!({ "TZ": "${TZ}", "DB_PASSWORD": "${DB_PASSWORD}", "MODE": "fast", "URL": "https://${DOMAIN}" });
    assert_eq!(homelab.service("web", "web")["environment"], expected);
    assert_eq!(report["secrets"][0]["keys"], json!(["DB_PASSWORD", "DOMAIN"]));

    let homelab = Homelab::new(&files);
    let values = homelab.path("values.env");
    std::fs::write(&values, "TAG=2\nWEB_PORT=3001\nDB_PASSWORD=s3cret\nMODE=slow\nDOMAIN=a.org\nDATA=/srv\n")
        .unwrap();
    let report = homelab.convert(&["--env-file", values.to_str().unwrap()]).await;
    assert_eq!(report["web"]["result"], "converted", "{report}");
    assert_eq!(
        json!([homelab.service("web", "web")["image"], homelab.spec("web")["webPort"]]),
        json!(["web:2", 3001])
    );
}

#[tokio::test]
async fn conflicts_and_lost_connections_are_reported() {
    let stack = |service: &str| {
        format!("services: {{ {service} }}\nnetworks: {{ default: {{ name: shared, external: true }} }}")
    };
    let game = "game: { image: game:1, ports: ['25565:25565'] }";
    let homelab = Homelab::new(&[
        ("one/game/compose.yaml", &stack(game)),
        ("two/game/compose.yaml", &stack(game)),
        ("db/compose.yaml", &stack("postgres: { image: postgres:17 }")),
        ("wiki/compose.yaml", &stack("wiki: { image: wiki:1, environment: { DB_HOST: postgres } }")),
    ]);
    let report = homelab.convert(&[]).await;
    assert_eq!([&report["one/game"]["app"], &report["two/game"]["app"]], ["one-game", "two-game"]);
    assert!(mentions(&report["two/game"]["reasons"], "one-game uses it"), "{report}");
    assert!(homelab.spec("two-game")["permissions"]["ports"].is_null());
    assert!(mentions(&report["wiki"]["reasons"], "postgres in db/compose.yaml"), "{report}");
    assert!(homelab.spec("wiki")["permissions"]["apps"].is_null());
}

#[tokio::test]
async fn stack_behind_a_vpn_joins_the_app_of_the_vpn() {
    let homelab = Homelab::new(&[
        (
            "vpn/compose.yaml",
            "services: { client: { image: vpn:1, container_name: vpn, cap_add: [NET_ADMIN] } }",
        ),
        ("loader/compose.yaml", "services: { loader: { image: loader:1, network_mode: 'container:vpn' } }"),
        ("lost/compose.yaml", "services: { lost: { image: lost:1, network_mode: 'container:other' } }"),
    ]);
    let report = homelab.convert(&[]).await;
    assert_eq!([&report["loader"]["app"], &report["lost"]["result"]], ["vpn", "staysOnCompose"]);
    assert_eq!(report["vpn"]["takeOver"], "hearth import --running vpn loader");
    assert_eq!(homelab.service("vpn", "loader")["network_mode"], "service:client");
}

#[tokio::test]
async fn parts_that_deployment_generates_need_a_decision() {
    let fields =
        "extends: { file: ../base.yml, service: logging }, environment: { LOGIN: 'op://vault/web/login' },";
    let homelab = Homelab::new(&[("web/compose.yaml", &WEB.replace("image:", &format!("{fields} image:")))]);
    let report = homelab.convert(&[]).await;
    assert!(["../base.yml", "LOGIN"].iter().all(|it| mentions(&report["web"]["reasons"], it)), "{report}");
    assert_eq!(homelab.spec("web")["access"]["who"], "Household");
}

#[tokio::test]
async fn merges_overrides_includes_and_base_files() {
    let homelab = Homelab::new(&[
        ("base.yml", "services: { base: { image: base:1, environment: { SIZE: small } } }"),
        (
            "web/compose.yaml",
            "include: [cache/compose.yaml]\nservices: { web: { extends: { file: ../base.yml, service: base } }, debug: { image: debug:1, profiles: [debug] } }",
        ),
        ("web/compose.override.yaml", "services: { web: { ports: ['8080:80'] } }"),
        ("web/compose.prod.yaml", "services: { web: { environment: { SIZE: large } } }"),
        ("web/cache/compose.yaml", "services: { cache: { image: redis:8 } }"),
    ]);
    let report = homelab.convert(&[]).await;
    assert_eq!(report["stacks"].as_array().unwrap().len(), 1, "{report}");
    assert!(
        mentions(&report["web"]["reasons"], "compose.prod.yaml")
            && mentions(&report["web"]["notes"], "debug")
    );
    assert_eq!(homelab.service("web", "web")["environment"]["SIZE"], "small");
    assert_eq!(
        json!([homelab.service("web", "cache")["image"], homelab.spec("web")["webPort"]]),
        json!(["redis:8", 8080])
    );
}

#[tokio::test]
async fn files_outside_the_directory_are_not_copied() {
    let mounts = "volumes: ['./a.ini:/a.ini:ro', './conf:/conf:ro', '../../private/a.ini:/b.ini:ro'], env_file: web.env,";
    let homelab = Homelab::new(&[
        ("web/compose.yaml", &WEB.replace("image:", &format!("{mounts} image:"))),
        ("web/conf/plain.ini", "size = 1\n"),
        ("../private/a.ini", "GREETING=from outside\n"),
        ("../private/compose.yaml", WEB),
    ]);
    for link in ["web/a.ini", "web/conf/b.ini", "web/web.env"] {
        symlink(homelab.path("private/a.ini"), homelab.path("stacks").join(link)).unwrap();
    }
    symlink(homelab.path("private"), homelab.path("stacks/other")).unwrap();
    let report = homelab.convert(&[]).await;
    assert_eq!(report["stacks"].as_array().unwrap().len(), 1, "{report}");
    assert!(
        ["web/a.ini", "web/conf", "web/web.env"].iter().all(|it| mentions(&report["web"]["reasons"], it)),
        "{report}"
    );
    assert!(!format!("{:?}", homelab.written()).contains("from outside"));
}

#[tokio::test]
async fn failed_or_repeated_run_changes_nothing() {
    let homelab = Homelab::new(&[(
        "web/compose.yaml",
        &WEB.replace("image:", "environment: { PASSWORD: s3cret }, image:"),
    )]);
    // The second recipient fails whether or not sops is installed.
    for (recipient, exit) in [("AGE-SECRET-KEY-1PRIVATE", Exit::Usage), ("age1invalid", Exit::Rejected)] {
        let output = homelab.import(&["--recipient", recipient]).await;
        assert!(output.exit == exit && !output.stderr.contains("PRIVATE"), "{output:?}");
        assert_eq!(homelab.0.path().read_dir().unwrap().count(), 1);
    }
    homelab.convert(&[]).await;
    std::fs::write(homelab.path("out/apps/web/app.yaml"), "edited").unwrap();
    let before = homelab.written();
    assert_eq!(homelab.import(&[]).await.exit, Exit::Conflict);
    assert_eq!((homelab.written(), homelab.0.path().read_dir().unwrap().count()), (before, 2));
}
