//! Sends one message to the server of a channel. A failure is one sentence for users, without the URL or a password.

use std::sync::Arc;
use std::time::Duration;

use hearth_agent_client::outages::channels::{Channel, Credentials};
use hearth_controllers::support::secrets::secret_bytes;
use hearth_engine::Object;
use hearth_kinds::health_issue::Severity;
use hearth_kinds::notification_channel::{Destination, Transport, WebAddress};
use hearth_kinds::{MailServerSpec, NotificationChannel};
use serde_json::{Value, json};
use url::Url;

use super::message::{Event, Message};

mod mail;
mod reach;
mod web;

pub(super) use reach::Reach;

const TIMEOUT: Duration = Duration::from_secs(20);
const MAX_FAILURE_CHARS: usize = 300;
/// Discord refuses more than 2,000 units of UTF-16, of which a character needs no more than it has bytes.
const MAX_CHAT_BYTES: usize = 2000;

/// The Secrets that a channel names, as far as they exist.
pub(super) struct ChannelSecrets {
    pub(super) credentials: Option<Arc<Object>>,
    pub(super) url: Option<Arc<Object>>,
}

/// Returns the channel's settings with the values from its Secrets.
pub(super) fn resolve(channel: &NotificationChannel, secrets: &ChannelSecrets) -> Result<Channel, String> {
    let read = |name: &String| read_credentials(name, secrets.credentials.as_deref());
    let credentials = channel.spec.credentials.as_ref().map(read).transpose()?;
    let destination = resolve_url(&channel.spec.destination, secrets.url.as_deref())?;
    Ok(Channel { destination, credentials, quiet_hours: channel.spec.quiet_hours.clone() })
}

/// `link` leads to the dashboard.
pub(super) async fn deliver(
    channel: &Channel,
    reach: &Reach,
    message: &Message,
    link: &str,
) -> Result<(), String> {
    let Channel { destination, credentials, .. } = channel;
    let url = destination.web_address().and_then(|address| address.url.as_deref()).unwrap_or_default();
    let (transport, credentials) = (destination.transport(), credentials.as_ref());
    let sent = Box::pin(async {
        match transport.map_err(|problem| problem.to_string())? {
            Transport::Mail(settings) => mail::send(settings, credentials, reach, (message, link)).await,
            Transport::Heartbeat(_) => web::request(url, None, credentials, reach).await,
            Transport::Webhook(_) => {
                let body = without_id_for_gotify(for_webhook(message, link), url, credentials);
                web::request(url, Some(body), credentials, reach).await
            }
            // As JSON, no text ends up in a header.
            Transport::Ntfy(_) => {
                let (server, topic) = url.trim_end_matches('/').rsplit_once('/').unwrap_or_default();
                web::request(&format!("{server}/"), Some(for_ntfy(topic, message, link)), credentials, reach)
                    .await
            }
        }
    });
    within_limits(sent).await
}

/// Sends one mail through the MailServer, whose password is given if it has one.
pub(super) async fn deliver_mail(
    (server, password): (&MailServerSpec, Option<String>),
    recipient: &str,
    message: &Message,
    link: &str,
) -> Result<(), String> {
    let account = server.username.clone().zip(password);
    let credentials = account.map(|(username, password)| Credentials::Password { username, password });
    let settings = server.mail_to(recipient);
    let reach = Reach::Anywhere;
    within_limits(Box::pin(mail::send(&settings, credentials.as_ref(), &reach, (message, link)))).await
}

/// Limits the time of a delivery, and the text of its failure.
async fn within_limits(sent: impl Future<Output = Result<(), String>>) -> Result<(), String> {
    let silent = |_| Err(format!("The server did not respond within {} seconds", TIMEOUT.as_secs()));
    let result = tokio::time::timeout(TIMEOUT, sent).await.unwrap_or_else(silent);
    // The text may quote a foreign server.
    result.map_err(|text| {
        text.chars().map(|it| if it.is_control() { ' ' } else { it }).take(MAX_FAILURE_CHARS).collect()
    })
}

/// Discord refuses a message without `content`, and Slack one without `text`. What an app has written must ping nobody,
/// and must not hide an address behind other words, as `[words](address)` does in Markdown.
fn for_webhook(message: &Message, link: &str) -> Value {
    let text = format!("{}\n{}", message.title, message.message).replace("](", "] (");
    let text = &text[..text.floor_char_boundary(MAX_CHAT_BYTES.saturating_sub(link.len() + 1))];
    let text = format!("{text}\n{link}");
    json!(WebhookBody {
        message,
        url: link,
        text: text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;"),
        content: text,
        allowed_mentions: json!({ "parse": [] })
    })
}

/// Gotify 2 rejects an `id` that is not a number. Its endpoint is `/message`, and its application tokens start with `A`.
/// Retrying after the rejection would not work for an outage, whose sandbox has only one connection.
fn without_id_for_gotify(mut body: Value, url: &str, credentials: Option<&Credentials>) -> Value {
    let Ok(url) = Url::parse(url) else { return body };
    let has_token = url.query_pairs().any(|(name, token)| name == "token" && token.starts_with('A'))
        || matches!(credentials, Some(Credentials::Token(token)) if token.starts_with('A'));
    if has_token
        && url.path().ends_with("/message")
        && let Some(fields) = body.as_object_mut()
    {
        fields.remove("id");
    }
    body
}

/// The message, with the fields that chat services read.
#[derive(serde::Serialize)]
struct WebhookBody<'a> {
    #[serde(flatten)]
    message: &'a Message,
    url: &'a str,
    text: String,
    content: String,
    allowed_mentions: Value,
}

fn for_ntfy(topic: &str, Message { id, event, severity, title, message, .. }: &Message, link: &str) -> Value {
    let (priority, tag) = match (event, severity) {
        (Event::Resolved, _) => (2, "white_check_mark"),
        (_, Severity::Info) => (3, "house"),
        (_, Severity::Warning) => (3, "warning"),
        (_, Severity::Error) => (4, "warning"),
        (_, Severity::Critical) => (5, "rotating_light"),
    };
    json!({
        "topic": topic, "sequence_id": id, "title": title, "message": message,
        "priority": priority, "tags": [tag], "click": link,
    })
}

/// Returns the destination with the URL from its Secret, if it names one.
fn resolve_url(destination: &Destination, secret: Option<&Object>) -> Result<Destination, String> {
    let mut resolved = destination.clone();
    let Some(address) = resolved.web_address_mut() else { return Ok(resolved) };
    let Some(name) = address.url_secret.take() else { return Ok(resolved) };
    let url = read_key(require_secret(&name, secret)?, WebAddress::KEY);
    address.url = Some(url.ok_or_else(|| format!("The Secret {name} needs the key {}", WebAddress::KEY))?);
    resolved.transport().map_err(|problem| format!("The URL in the Secret {name} {}", problem.message))?;
    Ok(resolved)
}

fn require_secret<'a>(name: &str, secret: Option<&'a Object>) -> Result<&'a Object, String> {
    secret.ok_or_else(|| format!("The Secret {name} does not exist; create it"))
}

/// A file that a Secret was made from usually ends with a line break.
fn read_key(secret: &Object, key: &str) -> Option<String> {
    let bytes = secret_bytes(secret, key)?;
    Some(String::from_utf8_lossy(&bytes).trim_end_matches(['\r', '\n']).to_owned())
}

fn read_credentials(name: &str, secret: Option<&Object>) -> Result<Credentials, String> {
    let secret = require_secret(name, secret)?;
    let text = |key: &str| read_key(secret, key);
    match (text("username"), text("password"), text("token")) {
        (Some(username), Some(password), _) => Ok(Credentials::Password { username, password }),
        (_, _, Some(token)) => Ok(Credentials::Token(token)),
        _ => Err(format!("The Secret {name} needs the keys username and password, or the key token")),
    }
}

#[cfg(test)]
mod tests {
    use hearth_meta::Timestamp;

    use super::{Credentials, Message, for_webhook, without_id_for_gotify};

    #[test]
    fn webhook_fits_discord_and_slack() {
        let mut message = Message::test(Timestamp::UNIX_EPOCH);
        message.message = format!("<!channel> {}", "🔥".repeat(1500));
        let body = for_webhook(&message, "http://hearth.local");
        let [content, text] = ["content", "text"].map(|field| body[field].as_str().unwrap());
        assert!(
            content.encode_utf16().count() <= 2000 && content.ends_with("🔥\nhttp://hearth.local"),
            "{content}"
        );
        assert!(text.starts_with("Test notification\n&lt;!channel&gt;"), "{text}");
        assert_eq!(body["message"], message.message);
    }

    #[test]
    fn name_of_an_app_is_no_link_in_a_chat() {
        let mut message = Message::test(Timestamp::UNIX_EPOCH);
        message.title = "[Open Hearth](https://example.org) does not run".into();
        let body = for_webhook(&message, "http://hearth.local");
        for field in ["content", "text"] {
            assert!(
                body[field].as_str().unwrap().starts_with("[Open Hearth] (https://example.org)"),
                "{body}"
            );
        }
    }

    #[test]
    fn only_gotify_gets_no_id() {
        let full = for_webhook(&Message::test(Timestamp::UNIX_EPOCH), "");
        let token = Credentials::Token("Abc".into());
        for (path, credentials, has_id) in [
            ("gotify/message?token=Abc", None, false),
            ("message", Some(&token), false),
            ("message", None, true),
            ("message?token=other", None, true),
            ("hook?token=Abc", Some(&token), true),
        ] {
            let body =
                without_id_for_gotify(full.clone(), &format!("https://example.org/{path}"), credentials);
            assert_eq!(body.get("id").is_some(), has_id, "{path}");
            assert_eq!((&body["title"], &body["message"]), (&full["title"], &full["message"]));
        }
    }
}
