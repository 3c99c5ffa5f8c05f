//! The scripts that turn Hearth's variables for mail into the settings of each program.

use super::Container;

const PASSWORD: &str = r#""a $HOME `b` \ #;""#;
const PACKAGES: [&str; 7] = ["gitea", "mealie", "n8n", "nextcloud", "ntfy", "paperless-ngx", "vaultwarden"];

/// What the program finds in its variables, and Gitea in its file. An empty `security` stands for no mail server.
fn settings(package: &str, security: &str) -> String {
    let container = Container::of(package);
    let record = "env | grep -v ^HEARTH_MAIL_ > settings";
    for program in ["init", "docker-entrypoint.sh", "bin/program", "bin/ntfy"] {
        container.add_program(program, record);
    }
    container.add_program("bin/gitea", r#"cat "$2" > settings"#);
    container.write("app.ini", "[ui]\n");
    let variables = [
        ("HOST", "smtp.example.org"),
        ("PORT", "2525"),
        ("SECURITY", security),
        ("USER", "home"),
        ("PASSWORD", PASSWORD),
        ("FROM", "home@example.org"),
    ];
    let exports = variables.map(|(name, value)| {
        format!("export HEARTH_MAIL_{name}='{}'\n", if security.is_empty() { "" } else { value })
    });
    let configs = &container.model["configs"];
    let script = configs.get("with-mail").unwrap_or(&configs["first-start"])["content"].as_str().unwrap();
    let image = "GITEA_APP_INI=app.ini GITEA_TEMP=. NTFY_AUTH_FILE=user.db; set -- program";
    // Only Vaultwarden's script returns, to that of the image.
    assert!(container.succeeds("sh", "-c", &format!("{}{image}\n{script}\nprogram", exports.concat())));
    assert_eq!(container.read("app.ini"), "[ui]\n");
    container.read("settings")
}

#[test]
fn programs_get_no_mail_setting_without_a_server() {
    for (package, security) in PACKAGES.map(|package| (package, "")).into_iter().chain([("ntfy", "tls")]) {
        let settings = settings(package, security);
        let found =
            ["SMTP_", "_EMAIL_", "NC_mail", "[mailer]"].into_iter().find(|word| settings.contains(word));
        assert_eq!(found, None, "{package}");
    }
}

#[test]
fn programs_get_the_mail_password_unchanged() {
    for (package, before, after) in [
        ("gitea", "PASSWD = \"\"\"", "\"\"\""),
        ("mealie", "SMTP_PASSWORD=", ""),
        ("n8n", "N8N_SMTP_PASS=\"", "\""),
        ("nextcloud", "NC_mail_smtppassword=", ""),
        ("ntfy", "NTFY_SMTP_SENDER_PASS=", ""),
        ("paperless-ngx", "PAPERLESS_EMAIL_HOST_PASSWORD=", ""),
        ("vaultwarden", "SMTP_PASSWORD=", ""),
    ] {
        let (settings, expected) = (settings(package, "starttls"), format!("{before}{PASSWORD}{after}"));
        assert!(settings.lines().any(|line| line == expected), "{package} lacks {expected}");
    }
}

#[test]
fn programs_get_the_mail_security_in_their_own_words() {
    for (package, words) in [
        (
            "gitea",
            [r#"PROTOCOL = """smtp+starttls""""#, r#"PROTOCOL = """smtps""""#, r#"PROTOCOL = """smtp""""#],
        ),
        ("mealie", ["SMTP_AUTH_STRATEGY=TLS", "SMTP_AUTH_STRATEGY=SSL", "SMTP_AUTH_STRATEGY=NONE"]),
        ("n8n", ["N8N_SMTP_STARTTLS=true", "N8N_SMTP_SSL=true", "N8N_SMTP_STARTTLS=false"]),
        ("nextcloud", ["NC_mail_smtpsecure=", "NC_mail_smtpsecure=ssl", "NC_mail_smtpsecure="]),
        (
            "paperless-ngx",
            ["PAPERLESS_EMAIL_USE_TLS=true", "PAPERLESS_EMAIL_USE_SSL=true", "PAPERLESS_EMAIL_PORT=2525"],
        ),
        ("vaultwarden", ["SMTP_SECURITY=starttls", "SMTP_SECURITY=force_tls", "SMTP_SECURITY=off"]),
    ] {
        for (security, expected) in ["starttls", "tls", "none"].into_iter().zip(words) {
            assert!(
                settings(package, security).lines().any(|line| line == expected),
                "{package} lacks {expected}"
            );
        }
    }
}
