use super::{Site, Syntax};

/// One line for each site.
fn summarize(syntax: Syntax, content: &str) -> Vec<String> {
    let describe = |Site { hosts, upstreams, handling }: Site| {
        let upstreams = Vec::from_iter(upstreams.iter().map(|(host, port)| format!("{host}:{port}")));
        format!("{} -> {} {handling:?}", hosts.join(" "), upstreams.join(" "))
    };
    syntax.parse(content).into_iter().map(describe).collect()
}

#[test]
fn site_of_caddy_is_plain_only_if_it_passes_all_on() {
    let content = "{\n\tauto_https off\n}\n(common) {\n\tencode gzip\n}\n# Names of the forge,\n\
        http://Git.home.arpa,\r\n  code.home.arpa:8080 {\n\tencode gzip\n\treverse_proxy gitea:3000 {\n\t\theader_up X-Real-IP {remote_host}\n\t}\n}\n\
        sync.home.arpa {\n\tbasic_auth {\n\t\tanna hash\n\t}\n\treverse_proxy http://sync\n}\n\
        wiki.home.arpa {\n\treverse_proxy /api/* api:9000\n\treverse_proxy wiki:3000\n}\n\
        nas.home.arpa {\n\treverse_proxy https://192.168.1.9\n}\n\
        feeds.home.arpa {\n\thandle {\n\t\treverse_proxy :8080\n\t}\n}\n\
        :80 {\n\trespond 404\n}\n";
    assert_eq!(
        summarize(Syntax::Caddy, content),
        [
            "git.home.arpa code.home.arpa -> gitea:3000 Plain",
            "sync.home.arpa -> sync:80 Guarded",
            "wiki.home.arpa -> api:9000 wiki:3000 Complex",
            "nas.home.arpa -> 192.168.1.9:443 Complex",
            "feeds.home.arpa -> localhost:8080 Complex",
        ]
    );
    let bare = "git.home.arpa\nreverse_proxy gitea:3000\n";
    assert_eq!(summarize(Syntax::Caddy, bare), ["git.home.arpa -> gitea:3000 Plain"]);
}

#[test]
fn server_of_nginx_is_plain_only_if_it_passes_all_on() {
    let content = "http { include mime.types; upstream gitea { server forge:3000; }\n\
        server { listen 80; server_name git.home.arpa; return 301 https://$host; } # to HTTPS\n\
        server { server_name git.home.arpa _;\n location / { include proxy_params; proxy_pass http://gitea/; } }\n\
        server { server_name sync.home.arpa; auth_basic \"Who\"; location / { proxy_pass http://sync:8384; } }\n\
        server { server_name wiki.home.arpa; location /wiki/ { proxy_pass http://wiki; } } }";
    assert_eq!(
        summarize(Syntax::Nginx, content),
        [
            "git.home.arpa ->  Complex",
            "git.home.arpa -> forge:3000 Plain",
            "sync.home.arpa -> sync:8384 Guarded",
            "wiki.home.arpa -> wiki:80 Complex",
        ]
    );
    let closed =
        "deny all; server { server_name git.home.arpa; location / { proxy_pass http://gitea:3000; } }";
    assert_eq!(summarize(Syntax::Nginx, closed), ["git.home.arpa -> gitea:3000 Guarded"]);
}

#[test]
fn broken_file_has_no_plain_site() {
    for content in ["", "}}}", "{\n{\n{", "git.home.arpa {", "server { server_name a; proxy_pass ; "] {
        for syntax in [Syntax::Caddy, Syntax::Nginx] {
            assert!(summarize(syntax, content).iter().all(|site| site.ends_with("Complex")), "{content}");
        }
    }
}

#[test]
fn address_module_or_included_file_of_nginx_may_be_a_guard() {
    for (beside, inside, expected) in [
        ("include conf.d/*.conf;", "listen [::]:443 ssl;", "Plain"),
        ("include only-home.conf;", "", "Guarded"),
        ("", "listen 100.64.0.5:80;", "Guarded"),
        ("", "auth_ldap Who;", "Guarded"),
    ] {
        let content = format!("{beside} server {{ server_name a.arpa; {inside} proxy_pass http://wiki; }}");
        assert_eq!(summarize(Syntax::Nginx, &content), [format!("a.arpa -> wiki:80 {expected}")]);
    }
}
