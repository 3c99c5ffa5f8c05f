//! Faults that the author's file has too are repaired, or named with what to do.

use hearth_charts::package::{Access, Need};

use super::{NotesText, app, environment, imported};

fn one_service(fields: &str) -> String {
    let image = if fields.contains("image:") { "" } else { "image: a, " };
    format!("services: {{a: {{{image}{fields}}}}}")
}

fn notes(compose: &str, siblings: &[(&str, &str)]) -> String {
    imported(compose, siblings).report.notes_text()
}

#[test]
fn notes_name_what_users_have_to_supply() {
    for (fields, note) in [
        ("environment: [SMTP_HOST=mail]", "`mail`, which is not one of this app's services"),
        ("environment: ['A=http://host.docker.internal:81']", "which is not one of this app's services"),
        ("environment: ['GRAPH=bolt://localhost:7687']", "points to the container itself"),
        ("environment: ['A_ADVERTISED=tcp://localhost:9092']", "sends clients to `localhost`"),
        ("environment: ['FILES=http://${HEARTH_APP_HOST}:9001']", "host port 9001, which is not published"),
        ("environment: ['FEED=http://[NAS_IP]:81/a']", "so you need to enter your own"),
        ("environment: ['LINK=https://a.<MY_ZONE>.test']", "so you need to enter your own"),
        ("environment: [ENCRYPTION_KEY=changeme]", "has 32 hex digits"),
        ("environment: ['A_HOST=<your server>', A_PASSWORD=changeme]", "an external server"),
        ("command: --web.external-url=http://localhost:81", "only works in a browser on the host"),
        ("environment: [OWNER=ADD_NAME_HERE]", "so you need to enter your own"),
        ("environment: [A_SERVER_HOSTNAME=docs.vendor.test]", "does not point to this app"),
        ("environment: [GRAPH_AUTH=me/tulip7]", "GRAPH_AUTH: this value is stored in plain"),
        ("environment: ['SHOP_SECRET=${SHOP_SECRET:-}']", "without SHOP_SECRET, the app may be unprotected"),
        ("image: tools/weather, environment: [WEATHER_API_KEY]", "the service it is built for"),
        ("image: tailscale/tailscale, environment: [TS_AUTHKEY=]", "the VPN may fail to connect"),
        ("image: adguard/adguardhome, expose: [80]", "the setup wizard runs on port 3000"),
        ("command: sync https://git.example.com/a", "`a.command` (git.example.com)"),
        ("environment: [UPLOAD_DIR=/up], volumes: ['./a:/a']", "does not mount `/up`"),
        ("volumes: ['./a:/app/a.sqlite']", "is created as a folder"),
        ("volumes: ['/srv/site:/usr/share/nginx/html']", "your website files"),
        ("ports: ['9401:9401'], healthcheck: {test: nc -z localhost 9401}", "allow port 9401"),
    ] {
        let notes = notes(&one_service(fields), &[]);
        assert!(notes.contains(note), "{fields}: {notes}");
    }
}

#[test]
fn names_a_fault_only_until_it_is_corrected() {
    // The fields, the values of their `@@` with and without the fault, and the note.
    for (fields, wrong, right, note) in [
        ("environment: ['A_PIN=@@']", "4711", "${PIN}", "may remain"),
        ("command: --feed https://@@a.test", "me:tulip@", "", "may remain"),
        ("command: --auth @@", "me:secret", "basic", "may remain"),
        ("command: --email @@", "anna@a.test", "anna", "remain in `a.command`"),
        ("environment: ['PEER=@@']", "pi.anna.org", "org.anna.Driver", "remain in `PEER`"),
        ("environment: ['OPTS=-Xmx1g -Dlink=http://@@/']", "pi.test", "a", "remain in `OPTS`"),
        ("environment: ['ARGS=--@@ tulip']", "requirepass", "name", "remain in `ARGS`"),
        ("environment: [NODE=@@]", "f97fdba2-603d-4f80-bc77", "first", "remain in `NODE`"),
        ("environment: [@@_USER=anna]", "SMTP", "DB", "may remain"),
        ("ports: [7000], healthcheck: {test: 'curl http://localhost:@@'}", "1", "7000", "only HTTP"),
        ("ports: ['81:7000'], environment: ['LINK=http://a:@@']", "1", "81", "only HTTP"),
        ("command: -m /@@/a.gguf, volumes: ['./a:/a']", "a", "app", "is not included with"),
        ("command: --store-addr=@@:9000", "b", "a", "not one of this app's services"),
        ("environment: [A_SERVER=@@]", "mariadb", "apache", "not one of this app's services"),
        ("environment: [RANGE=192.168.@@]", "7.0/24", "0.0/16", "remain in `RANGE`"),
        ("environment: ['A_DOMAIN=@@']", "localhost", "${HEARTH_APP_HOST}", "only works in a browser"),
        ("environment: [DB_HOST=@@]", "localhost", "a", "the container itself"),
        ("command: --advertise-addr @@:81", "localhost", "a", "sends clients"),
        ("environment: [A_HOST=@@]", "'a'", "a", "quotes are treated as part"),
        ("environment: [SUDO_ACCESS=@@]", "true", "false", "sudo does not work"),
        ("expose: [@@]", "143", "80", "SYS_CHROOT"),
        ("expose: [80], command: --port @@", "81", "80", "a setting refers to port"),
        ("expose: [80], command: --host @@", "127.0.0.1", "0.0.0.0", "it is unreachable"),
        ("expose: [81], environment: [HTTPS_PORT=@@]", "81", "82", "may use HTTPS"),
        ("ports: ['@@:@@']", "8989", "80", "only HTTP"),
        ("expose: [81], ports: ['81:81/@@']", "udp", "tcp", "only for UDP"),
        (
            "expose: [80], healthcheck: {test: 'curl http://localhost@@/'}",
            ":81",
            "",
            "the health check uses port",
        ),
        ("healthcheck: {test: '@@ --spider a'}", "curl", "wget", "a wget option"),
        ("image: 'mariadb:@@', healthcheck: {test: mysqladmin ping}", "11", "10.11", "mariadb-admin"),
        ("command: -c /@@/a.yml, volumes: ['./a:/a']", "a", "app", "is not included with"),
        ("command: --data-dir /@@, volumes: ['./a:/a']", "b", "a", "does not mount"),
        ("image: 'docker.io/bitnami/nginx:@@'", "1.27", "latest", "removed its versioned images"),
        ("image: tools/@@, network_mode: host", "samba", "a", "here `445`"),
        ("image: @@, volumes: ['./a:/etc/dnsmasq.d']", "a", "pihole/pihole", "expects files"),
        ("command: ['--size=${SIZE:-@@}']", "", "1", "`--size` is empty unless `${SIZE}`"),
        ("environment: [SHOP_ROOT_PASSWORD=@@]", "", "tulip7", "may be unprotected"),
        ("environment: ['ROOM=#@@']", "optional", "general", "only a comment"),
        ("volumes: ['./a:/app/@@']", "consume", "data", "only the app can add"),
    ] {
        for value in [wrong, right] {
            let report = imported(&one_service(&fields.replace("@@", value)), &[]).report;
            assert_eq!(report.rejected, [], "{fields}");
            let is_named = report.notable.iter().chain(&report.warnings).any(|it| it.reason.contains(note));
            assert_eq!(is_named, value == wrong, "{fields} with {value}: {report:#?}");
        }
    }
}

#[test]
fn protects_page_that_is_only_exposed() {
    for (fields, is_named) in [
        ("expose: [80], networks: [proxy]", false),
        ("expose: [80]", true),
        ("expose: [80], ports: ['81:81']", true),
        ("expose: [80], ports: ['81:80']", false),
        ("expose: [80], environment: [VIRTUAL_HOST=a.test]", false),
        ("expose: [80], network_mode: host", false),
        ("expose: [5432]", false),
    ] {
        assert_eq!(notes(&one_service(fields), &[]).contains("only under `expose`"), is_named, "{fields}");
        assert_eq!(
            imported(&one_service(fields), &[]).package.unwrap().file.spec.access == Access::Household,
            is_named,
            "{fields}"
        );
    }
}

#[test]
fn names_example_value_that_is_not_used() {
    let compose = one_service("image: 'a:${TAG}', environment: [FORUM_PASSWORD, LEVEL]");
    let example = (".env.example", "TAG=2\nFORUM_PASSWORD=tulip7\nLEVEL=3");
    for (siblings, note) in [
        (vec![example], "FORUM_PASSWORD: the value in .env.example is not used"),
        (vec![example, (".env", "A=1")], "TAG: the value in .env.example is not used"),
        (vec![example, (".env", "A=1")], "LEVEL: the value in the example env file is not used"),
        (vec![(".env.example", "not valid!\nTAG: 2"), (".env", "A=1")], "TAG: the value in"),
        (vec![(".env.example", "A='one\nTAG=2'"), (".env", "A=1")], "TAG: this variable has no value"),
        (vec![(".env.example", "FORUM_PASSWORD=''")], "FORUM_PASSWORD: this variable has no value"),
    ] {
        let notes = notes(&compose, &siblings);
        assert!(notes.contains(note), "{note}: {notes}");
    }
}

#[test]
fn says_that_equal_passwords_may_have_to_match() {
    for (second, is_equal) in [("tulip7", true), ("rose8", false)] {
        let inline = one_service(&format!("environment: [A_PASSWORD=tulip7, B_PASSWORD={second}]"));
        let env = format!("A_PASSWORD=tulip7\nB_PASSWORD={second}");
        for said in [notes(&inline, &[]), notes(&one_service("env_file: .env"), &[(".env", env.as_str())])] {
            assert_eq!(said.contains("must match"), is_equal, "{said}");
        }
    }
}

#[test]
fn offers_no_https_port_as_the_plain_page() {
    for (port, is_plain) in [(443, false), (8443, false), (9443, false), (81, true)] {
        for fields in [format!("expose: [80, {port}]"), format!("expose: [80], command: --port {port}")] {
            assert_eq!(
                notes(&one_service(&fields), &[]).contains("set the App's mainPort"),
                is_plain,
                "{fields}"
            );
        }
    }
    let compose = "services: {shop: {image: a, ports: ['81:81']}, lab: {image: b, ports: ['8443:8443']}}";
    assert!(notes(compose, &[]).contains("port 8443 of `lab` (https)"));
}

#[test]
fn guessed_postgres_url_has_advice_on_ssl() {
    for (image, has_advice) in [("postgres", true), ("mariadb", false)] {
        let compose =
            format!("services: {{db: {{image: {image}}}, a: {{image: a, environment: [DATABASE_URL]}}}}");
        assert_eq!(notes(&compose, &[]).contains("sslmode=disable"), has_advice, "{image}");
    }
}

#[test]
fn compares_url_with_its_database() {
    for (url, part) in [
        ("me:tulip@db:5432/shop", None),
        ("me:tulip@db:5433/shop", Some("port")),
        ("you:tulip@db/shop", Some("username")),
        ("me:rose@db/shop", Some("password")),
        ("me:tulip@db/orders", Some("database name")),
    ] {
        let db =
            "{image: postgres, environment: [POSTGRES_USER=me, POSTGRES_PASSWORD=tulip, POSTGRES_DB=shop]}";
        let compose = format!("services: {{db: {db}, a: {{image: a, environment: ['A=postgres://{url}']}}}}");
        let notes = notes(&compose, &[]);
        let found =
            notes.split_once(" differs from the one").and_then(|(start, _)| start.rsplit(" the ").next());
        assert_eq!(found, part, "{url}: {notes}");
        assert!(!notes.contains("tulip") && !notes.contains("rose"), "{notes}");
    }
}

#[test]
fn complete_file_gets_no_advice() {
    let compose = r#"
services:
  web:
    image: w
    expose: [80]
    links: ["db:store"]
    environment: {DB_HOST: store, CACHE: "redis://fast:6379", SELF: "http://localhost:80", UPLOAD_DIR: /a/up,
      OPENAI_API_KEY: "${OPENAI_API_KEY:-}", BUCKET: "s3://files/a"}
    volumes: ["./a:/a"]
  db: {image: postgres, environment: [POSTGRES_PASSWORD]}
  cache: {image: redis, container_name: fast}
"#;
    let expected = "mainPort: the app's URL points to port 80 of `web`\n\
        access: the file lists the web port only under `expose`, so Hearth sign-in is required by default\n\
        volumes: existing Docker data in `./a` is not imported";
    assert_eq!(notes(compose, &[]), expected);
}

#[test]
fn names_keys_and_examples_in_mounted_files() {
    let compose = one_service("volumes: ['./a.yml:/a.yml:ro']");
    for (content, note) in [
        ("jwt:\n  secret: tulip7", Some("remain in `a.yml` (secret)")),
        ("'token': 'tulip',", Some("remain in `a.yml` (token)")),
        ("<password>tulip</password>", Some("remain in `a.yml` (password)")),
        ("url = https://a.example.com", Some("`a.yml` (a.example.com)")),
        ("proxy_pass http://b:81;", Some("a.yml: this value refers to `b`")),
        ("password_file /users", Some("`/users` is not included with the app")),
        ("anna:$2y$10$abcdefgh", Some("remain in `a.yml`")),
        ("# secret: tulip7\nsecret: ${SECRET}", None),
    ] {
        let notes = notes(&compose, &[("a.yml", content)]);
        assert!(note.map_or(!notes.contains("a.yml"), |note| notes.contains(note)), "{content}: {notes}");
    }
}

#[test]
fn lists_quote_no_secret() {
    for fields in [
        "environment: ['FEED=https://me:tulip.org,7@a.test/tulip?key=tulip.org']",
        "environment: ['ARGS=--password tulip.org', A_PSK=tulip.org]",
        "command: -p tulip.org --login me@tulip.org",
    ] {
        let notes = notes(&one_service(fields), &[]);
        assert!(notes.contains(" in `") && !notes.contains("tulip"), "{notes}");
    }
}

#[test]
fn shortened_list_keeps_its_advice() {
    let variables: Vec<String> = (10..99).map(|n| format!("PEER_{n}=pi{n}.anna.org")).collect();
    let notes = notes(&one_service(&format!("environment: {variables:?}")), &[]);
    assert!(notes.contains(" more; replace") && notes.contains("for this app\n"), "{notes}");
}

#[test]
fn guess_of_the_main_service_names_the_others() {
    let compose = "services: {shop: {image: a, ports: ['81:81']}, lab: {image: b, ports: ['82:82']}}";
    assert!(
        notes(compose, &[])
            .contains("`shop` is assumed to be the main service; if the web UI is on port 82 of `lab`")
    );
    assert!(!notes(&format!("{compose}\nx-casaos: {{main: shop}}"), &[]).contains("guess"));
}

#[test]
fn claims_no_sign_in_for_a_raw_port() {
    let behind_vpn = "services: {a: {image: a, network_mode: 'service:b'}, \
        b: {image: b, cap_add: [NET_ADMIN], ports: ['8388:8388']}}";
    for compose in [behind_vpn, &one_service("ports: ['127.0.0.1:8388:8388']")] {
        let notes = notes(compose, &[]);
        assert!(
            notes.contains("not published ports such as 8388") && !notes.contains("by default"),
            "{notes}"
        );
    }
}

#[test]
fn says_that_a_default_stays_only_if_it_does() {
    for (setting, stays) in [("PASSWORD=", false), ("LINK=http://a/", true)] {
        let compose = one_service(&format!("environment: ['{setting}${{PASSWORD:-admin}}', USER=admin]"));
        assert_eq!(app(&compose, &[]).0.secrets.is_empty(), stays);
        assert_eq!(notes(&compose, &[]).contains("keeps its publicly known default"), stays);
    }
}

#[test]
fn identity_provider_does_not_get_the_apps_address() {
    let compose = one_service("environment: ['OIDC_CALLBACK=https://<HOST>/in', 'OIDC_URL=https://<IDP>/a']");
    let expected = ["OIDC_CALLBACK=http://shop.local/in", "OIDC_URL=https://<IDP>/a"];
    assert_eq!(environment(&app(&compose, &[]).1["a"]), expected);
    assert!(notes(&compose, &[]).contains("OIDC_URL: this value is only an example"));
}

#[test]
fn database_gets_a_password_or_a_warning() {
    let compose = one_service("image: postgres, environment: ['POSTGRES_PASSWORD=${PW}']");
    assert_eq!(environment(&app(&compose, &[(".env", "PW=")]).1["a"]), ["POSTGRES_PASSWORD=<PW>"]);
    app(&one_service("image: postgres, environment: [POSTGRES_HOST_AUTH_METHOD=trust]"), &[]);
    let report = imported(&one_service("image: mariadb"), &[]).report;
    assert!(report.warnings[0].reason.contains("set `MYSQL_ROOT_PASSWORD`"));
}

#[test]
fn comment_in_place_of_a_value_becomes_a_question() {
    let compose = one_service("environment: ['LINK=https://a.${ZONE}']");
    let question = app(&compose, &[(".env", "ZONE= # The name of the zone")]).0.questions.remove(0);
    assert_eq!((question.required, question.help.as_deref()), (true, Some("The name of the zone")));
}

#[test]
fn asks_for_password_that_has_to_be_complex() {
    let spec = app(&one_service("environment: [MSSQL_SA_PASSWORD=changeme]"), &[]).0;
    assert!(spec.secrets.is_empty() && spec.questions[0].required);
}

#[test]
fn removes_option_only_for_mysql_that_refuses_it() {
    for (tag, is_kept) in [("8.0.36", true), ("5.7", true), ("8", false), ("8.4", false), ("latest", false)] {
        let fields = format!(
            "image: 'mysql:{tag}', command: --default-authentication-plugin=a, environment: [MYSQL_ROOT_PASSWORD]"
        );
        assert_eq!(app(&one_service(&fields), &[]).1["a"].command.is_some(), is_kept, "{tag}");
    }
}

#[test]
fn health_check_with_a_command_line_gets_a_shell() {
    let compose = one_service("healthcheck: {test: [CMD, 'curl -f http://localhost']}");
    assert!(imported(&compose, &[]).package.unwrap().compose.contains("CMD-SHELL"));
}

#[test]
fn generates_admin_password_that_the_database_also_has() {
    let compose = r#"
x-casaos: {main: web}
services:
  web: {image: w, environment: {ADMIN_PASSWORD: tulip, STORE: "postgres://u:tulip@db/a", WEB_AUTH: "me:rose"}}
  db: {image: postgres, environment: {POSTGRES_PASSWORD: tulip}, healthcheck: {test: pg_isready -U tulip}}
"#;
    let expected = [
        "ADMIN_PASSWORD=<ADMIN_PASSWORD>",
        "STORE=postgres://u:tulip@db/a",
        "WEB_AUTH=me:<WEB_AUTH_PASSWORD>",
    ];
    assert_eq!(environment(&app(compose, &[]).1["web"]), expected);
}

#[test]
fn written_library_gets_the_shared_folder_beside_it() {
    let (spec, services) = app(&one_service("volumes: ['./films:/movies']"), &[]);
    assert_eq!((&*spec.data[0].path, &*services["a"].mounts[0].target), ("./films", "/movies"));
    let request = &spec.permissions.folders[0];
    assert_eq!((&*request.folder, &*request.path), ("media/movies", "/folders/movies"));
    assert_eq!(request.need, Need::Recommended);
}

#[test]
fn only_vpn_client_is_warned_of_its_kernel_settings() {
    let sysctls = "sysctls: [net.ipv4.ip_forward=1, net.ipv4.conf.all.src_valid_mark=1]";
    app(&one_service(&format!("{sysctls}, ports: ['51820:51820/udp']")), &[]);
    assert_eq!(imported(&one_service(sysctls), &[]).report.warnings.len(), 1);
    assert_eq!(imported(&one_service("sysctls: [net.ipv4.ip_forward=0]"), &[]).report.warnings.len(), 1);
}

#[test]
fn vpn_that_opens_only_dns_keeps_its_page_closed() {
    let compose = r#"
configs: {serve: {content: "forward to http://127.0.0.1:81"}}
services:
  mesh: {image: m, cap_add: [net_admin], configs: [serve], ports: ["53:53"]}
  names: {image: n, network_mode: "service:mesh"}
"#;
    let spec = app(compose, &[]).0;
    assert_eq!((spec.main_port, spec.access), (Some(81), Access::Household));
}

#[test]
fn url_of_a_catalog_gets_its_missing_host() {
    let compose = one_service("environment: ['LINK=http://${APP_DOMAIN}']") + "\nx-casaos: {main: a}";
    assert_eq!(environment(&app(&compose, &[]).1["a"]), ["LINK=http://shop.local"]);
}
