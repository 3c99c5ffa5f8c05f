//! One mail, on a connection of its own. lettre encodes the headers, so no text can add one.

use lettre::message::Mailbox;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::transport::smtp::authentication::{self, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use url::Host;

use hearth_kinds::notification_channel::{Mail, MailSecurity};

use super::{Credentials, Reach};
use crate::notifications::message::Message;

pub(super) async fn send(
    settings: &Mail,
    credentials: Option<&Credentials>,
    reach: &Reach,
    (message, link): (&Message, &str),
) -> Result<(), String> {
    let mail =
        compose(settings, message, link).map_err(|error| format!("Cannot compose the email: {error}"))?;
    let Mail { host, security, .. } = settings;
    let addresses = reach.resolve(host, settings.port()).await?;
    // lettre's own words only name its layers.
    let failed = |what: &'static str| {
        move |error: lettre::transport::smtp::Error| {
            format!("{host} {what}: {}", anyhow::Error::new(error).root_cause())
        }
    };
    let tls =
        |needed: MailSecurity| (*security == needed).then(|| TlsParameters::new(host.clone())).transpose();
    let (name, first_tls) =
        (greeting_name(&settings.from), tls(MailSecurity::Tls).map_err(failed("failed TLS setup"))?);
    let connecting = AsyncSmtpConnection::connect_tokio1(&addresses[..], None, &name, first_tls, None);
    let mut connection =
        connecting.await.map_err(failed("is unreachable with this port and encryption setting"))?;
    if let Some(tls) = tls(MailSecurity::StartTls).map_err(failed("failed TLS setup"))? {
        connection.starttls(tls, &name).await.map_err(failed("failed the STARTTLS handshake"))?;
    }
    match credentials {
        Some(Credentials::Password { username, password }) => {
            let account = authentication::Credentials::new(username.clone(), password.clone());
            let login = connection.auth(DEFAULT_MECHANISMS, &account).await;
            login.map_err(|error| {
                explain_login_failure(host, &anyhow::Error::new(error).root_cause().to_string())
            })?;
        }
        Some(Credentials::Token(_)) => {
            return Err("Email requires a username and password instead of a token".into());
        }
        None => {}
    }
    connection.send(mail.envelope(), &mail.formatted()).await.map_err(failed("rejected the email"))?;
    // It is delivered, so a server that hangs now must not make it count as failed.
    let _ = tokio::time::timeout(std::time::Duration::from_secs(1), connection.quit()).await;
    Ok(())
}

/// Returns the sender's domain for `EHLO`. Google's relay refuses generic names, such as lettre's `[127.0.0.1]`.
fn greeting_name(sender: &str) -> ClientId {
    match sender.rsplit_once('@').map(|(_, domain)| Host::parse(domain)) {
        Some(Ok(Host::Domain(domain))) => ClientId::Domain(domain),
        _ => ClientId::default(),
    }
}

fn explain_login_failure(host: &str, response: &str) -> String {
    // Microsoft's code covers every policy that blocks a login, but also a wrong password.
    if response.contains("5.7.139") && !response.contains("credentials were incorrect") {
        return format!(
            "{host} doesn't allow password login for this account (5.7.139). Outlook.com and Hotmail require OAuth, \
             which Hearth doesn't support, so use another email provider. For Microsoft 365, ask your admin about SMTP AUTH"
        );
    }
    format!("{host} rejected the username or password: {response}")
}

fn compose(settings: &Mail, message: &Message, link: &str) -> anyhow::Result<lettre::Message> {
    let sender: lettre::Address = settings.from.parse()?;
    let mut mail = lettre::Message::builder()
        .message_id(Some(format!("<{}@{}>", message.id, sender.domain())))
        .from(Mailbox::new(Some("Hearth".into()), sender))
        .subject(&message.title)
        .header(ContentType::TEXT_PLAIN)
        // Nobody's vacation reply should answer it.
        .raw_header(HeaderValue::new(
            HeaderName::new_from_ascii_str("Auto-Submitted"),
            "auto-generated".into(),
        ));
    for recipient in &settings.to {
        mail = mail.to(Mailbox::new(None, recipient.parse()?));
    }
    Ok(mail.body(format!("{}\n\n{link}\n", message.message.trim_end()))?)
}

#[cfg(test)]
mod tests {
    use super::{explain_login_failure, greeting_name};

    #[test]
    fn greets_with_the_senders_domain_in_ascii() {
        for (sender, name) in [
            ("anna@example.org", "example.org"),
            ("anna@bücher.example", "xn--bcher-kva.example"),
            ("anna@[192.0.2.1]", "[127.0.0.1]"),
        ] {
            assert_eq!(greeting_name(sender).to_string(), name);
        }
    }

    #[test]
    fn disabled_password_login_is_not_a_wrong_password() {
        for (response, expected) in [
            (
                "5.7.139 Authentication unsuccessful, basic authentication is disabled.",
                "use another email provider",
            ),
            (
                "5.7.139 Authentication unsuccessful, the user credentials were incorrect.",
                "username or password",
            ),
            ("5.7.8 Bad credentials", "rejected the username or password: 5.7.8 Bad credentials"),
        ] {
            let failure = explain_login_failure("smtp.example.org", response);
            assert!(failure.contains(expected), "{failure}");
        }
    }
}
