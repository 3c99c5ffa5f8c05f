//! `hearth notify`: adds a NotificationChannel, and tests one.

use clap::{Args, Subcommand, ValueEnum};
use hearth_api::endpoints::objects::SaveWithCredentials;
use hearth_api::endpoints::people::TestNotificationChannel;
use hearth_api::notifications::TestResult;
use hearth_api::saving::{SaveRequest, SavedKind};
use hearth_kinds::NotificationChannelSpec;
use hearth_kinds::health_issue::Severity;
use hearth_kinds::notification_channel::{
    Destination, Heartbeat, Mail, MailSecurity, QuietHours, WebAddress,
};
use hearth_server::resource::namespace_flag;
use http::Method;
use serde_json::{Value, json};

use crate::client::{Client, JSON};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::Target;

/// A controller may write the status between the read and the write.
const SAVE_ATTEMPTS: u32 = 5;

/// Get notified by email, ntfy or webhook when something goes wrong.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth notify add phone --ntfy https://ntfy.example.org/home\n  hearth notify test phone\n  hearth get channels\n  hearth delete channel/phone"
)]
pub(super) struct Notify {
    #[command(subcommand)]
    command: NotifyCommand,
}

#[derive(Debug, Subcommand)]
enum NotifyCommand {
    Add(Box<Add>),
    /// Send a test notification.
    Test {
        /// Name of the channel.
        #[arg(value_name = "NAME")]
        name: String,
    },
}

/// Add or replace a notification channel, and send a test notification.
///
/// Passwords and tokens are stored in the Secret notify-NAME, and URLs in the Secret notify-NAME.url.
#[derive(Debug, Args)]
#[command(
    group = clap::ArgGroup::new("destination").required(true),
    after_help = "Examples:\n  hearth notify add phone --ntfy https://ntfy.example.org/home --quiet-hours 22:00-07:00\n  hearth notify add mail --mail anna@example.org --smtp smtp.example.org --username anna@example.org\n  hearth notify add alive --heartbeat https://monitor.example.org/ping/3f1c9a52"
)]
struct Add {
    /// Name of the channel.
    #[arg(value_name = "NAME")]
    name: String,
    /// Send email to this address; can be repeated.
    #[arg(long, value_name = "ADDRESS", group = "destination", requires = "smtp")]
    mail: Vec<String>,
    /// Publish to this ntfy topic.
    #[arg(long, value_name = "URL", group = "destination")]
    ntfy: Option<String>,
    /// Post each message to this URL as JSON.
    #[arg(long, value_name = "URL", group = "destination")]
    webhook: Option<String>,
    /// Ping this URL every 5 minutes while the server is healthy.
    #[arg(long, value_name = "URL", group = "destination")]
    heartbeat: Option<String>,
    /// SMTP server.
    #[arg(long, value_name = "HOST[:PORT]", requires = "mail")]
    smtp: Option<String>,
    /// SMTP connection security [default: tls on port 465, otherwise starttls].
    #[arg(
        long,
        value_enum,
        value_name = "starttls|tls|none",
        hide_possible_values = true,
        requires = "mail"
    )]
    security: Option<Security>,
    /// Sender address [default: the username if it is an email address, otherwise the first recipient].
    #[arg(long, value_name = "ADDRESS", requires = "mail")]
    sender: Option<String>,
    /// Username for authentication. The password is read from a prompt or standard input.
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// Authenticate with a token, which is read from a prompt or standard input.
    #[arg(long, conflicts_with_all = ["username", "mail"])]
    token: bool,
    /// Minimum severity that sends a notification [default: warning], or that stops the heartbeat [default: error].
    #[arg(long, value_enum, value_name = "info|warning|error|critical", hide_possible_values = true)]
    severity: Option<Level>,
    /// Only send critical notifications during these hours, such as 22:00-07:00.
    #[arg(long, value_name = "START-END", value_parser = parse_hours)]
    quiet_hours: Option<QuietHours>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Security {
    Starttls,
    Tls,
    None,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Level {
    Info,
    Warning,
    Error,
    Critical,
}

fn parse_hours(text: &str) -> Result<QuietHours, String> {
    let (start, end) = text.split_once('-').ok_or("expected a time range such as 22:00-07:00")?;
    Ok(QuietHours { start: start.trim().into(), end: end.trim().into() })
}

/// Splits `HOST[:PORT]`. Unless the encryption is chosen, it follows from the port.
pub(super) fn parse_server(server: &str, chosen: Option<Security>) -> (String, Option<i32>, MailSecurity) {
    let with_port = server.rsplit_once(':').and_then(|(host, port)| Some((host, Some(port.parse().ok()?))));
    let (host, port) = with_port.unwrap_or((server, None));
    let security = match (chosen, port) {
        (Some(Security::Tls), _) | (None, Some(465)) => MailSecurity::Tls,
        (Some(Security::None), _) => MailSecurity::None,
        _ => MailSecurity::StartTls,
    };
    (host.trim_matches(['[', ']']).into(), port, security)
}

impl Add {
    fn spec(&self) -> NotificationChannelSpec {
        let address = |url: &Option<String>| url.clone().map(WebAddress::new);
        let destination = Destination {
            mail: self.smtp.as_deref().map(|server| self.mail_through(server)),
            ntfy: address(&self.ntfy),
            webhook: address(&self.webhook),
            heartbeat: address(&self.heartbeat)
                .map(|address| Heartbeat { address, every_minutes: Heartbeat::default_minutes() }),
        };
        let minimum_severity = match self.severity {
            Some(Level::Info) => Severity::Info,
            Some(Level::Critical) => Severity::Critical,
            Some(Level::Error) => Severity::Error,
            None if self.heartbeat.is_some() => Severity::Error,
            Some(Level::Warning) | None => Severity::Warning,
        };
        NotificationChannelSpec {
            destination,
            credentials: None,
            minimum_severity,
            quiet_hours: self.quiet_hours.clone(),
        }
    }

    fn mail_through(&self, server: &str) -> Mail {
        let (host, port, security) = parse_server(server, self.security);
        let account = self.username.as_ref().filter(|name| name.contains('@'));
        let from = self.sender.as_ref().or(account).or(self.mail.first()).cloned().unwrap_or_default();
        Mail { host, port, security, from, to: self.mail.clone() }
    }
}

pub(super) async fn run(args: Notify, client: &Client, out: &Output) -> Outcome {
    let name = match args.command {
        NotifyCommand::Test { name } => name,
        NotifyCommand::Add(args) => add(&args, client, out).await.map(|()| args.name)?,
    };
    let test = TestNotificationChannel { namespace: client.namespace().into(), name: name.clone() };
    let TestResult { failure, outages } = client.call(test).await?;
    out.add_fields(
        json!({ "name": name, "isDelivered": failure.is_none(), "failure": failure, "outages": outages }),
    );
    if let Some(failure) = failure {
        let flag = namespace_flag(Some(client.namespace()), hearth_kinds::HOUSEHOLD);
        let hint = format!(
            "fix it with `hearth notify add`, or remove it with `hearth delete channel/{name}{flag}`"
        );
        return Err(Failure::new(Exit::Unhealthy, format!("the test message was not delivered: {failure}"))
            .hint(hint));
    }
    out.line(&format!("sent a test notification through channel/{name}; check that it arrived"));
    if let Some(message) = outages.and_then(|outages| outages.message) {
        out.note(&message);
    }
    Ok(Exit::Done)
}

async fn add(args: &Add, client: &Client, out: &Output) -> Result<(), Failure> {
    let spec = args.spec();
    spec.destination.transport().map_err(|problem| Failure::usage(problem.to_string()))?;
    let mut body = SaveRequest::new(SavedKind::NotificationChannel, &args.name, json!(spec));
    body.namespace = Some(client.namespace().to_owned());
    if let Some(name) = &args.username {
        let password = prompt::read_hidden("Password", out).await?;
        body.credentials = Some([("username".into(), name.clone()), ("password".into(), password)].into());
    } else if args.token {
        body.credentials = Some([("token".into(), prompt::read_hidden("Token", out).await?)].into());
    }
    client.call(SaveWithCredentials { body }).await?;
    out.note(&format!("saved channel/{}", args.name));
    Ok(())
}

/// Creates or replaces an object. An object that is replaced keeps its metadata and its status.
pub(super) async fn save(target: &Target, mut object: Value, client: &Client) -> Result<Value, Failure> {
    let mut attempts = 1..SAVE_ATTEMPTS;
    loop {
        let Some(mut stored) = client.find(target).await? else {
            return Ok(client.send(Method::POST, &target.list_path(), JSON, &object).await?);
        };
        object["metadata"] = stored.json["metadata"].take();
        match client.send(Method::PUT, &target.path(), JSON, &object).await.map_err(Failure::from) {
            Err(failure) if failure.exit == Exit::Conflict && attempts.next().is_some() => {}
            result => return result,
        }
    }
}
