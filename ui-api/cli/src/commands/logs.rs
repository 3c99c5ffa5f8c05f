//! `hearth logs`: the logs of a container, or of all containers of an app, merged by time.

use std::time::Duration;

use clap::Args;
use futures::future::try_join_all;
use hearth_api::endpoints::apps::{ReadContainerLog, ReadFailedUpdateLog};
use hearth_api::logs::LogParameters;
use hearth_kinds::App;
use hearth_meta::Timestamp;
use hearth_server::log_query::parse_time;
use serde_json::json;

use crate::client::{ApiObject, Client, ClientError, as_kind};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, Style, paint};
use crate::resource::{Target, encode, find_kind, namespace_and_name, parse_one};

/// Delay before `--follow` reconnects to a container that stopped or was not created yet.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Show the logs of an app or a container.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth logs photos --tail 50\n  hearth logs photos -f --service web\n  hearth logs container/photos-web --since 5m\n  hearth logs photos --since 2h --until 1h --search error\n  hearth logs photos --failed-update"
)]
pub(super) struct Logs {
    /// App name, or container/NAME.
    #[arg(required = true, value_name = "app/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Follow the log output.
    #[arg(short, long)]
    follow: bool,
    /// Number of recent lines to show for each service.
    #[arg(long, value_name = "LINES")]
    tail: Option<u32>,
    /// Show only lines since this time, such as 5m or 2030-01-01T09:00:00Z.
    #[arg(long, value_name = "TIME", value_parser = check_time)]
    since: Option<String>,
    /// Show only lines before this time.
    #[arg(long, value_name = "TIME", value_parser = check_time, conflicts_with = "follow")]
    until: Option<String>,
    /// Show only lines that contain this text (case-insensitive).
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Show only this service; can be repeated.
    #[arg(long, value_name = "NAME")]
    service: Vec<String>,
    /// Show timestamps.
    #[arg(long)]
    timestamps: bool,
    /// Show the logs that were saved when the app's last update failed or was canceled.
    #[arg(long, conflicts_with = "follow")]
    failed_update: bool,
}

/// Keeps the text: durations count back from the time of the server or the support bundle.
fn check_time(text: &str) -> Result<String, String> {
    parse_time(text, Timestamp::UNIX_EPOCH).map(|_| text.to_owned()).map_err(String::from)
}

struct LogSource {
    service: String,
    /// The container, or the app for the logs of a failed update.
    container: Target,
    prefix: String,
}

struct LogLine {
    at: Option<Timestamp>,
    text: String,
}

pub(super) async fn run(args: Logs, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(&args.object, client.namespace())?;
    let sources = log_sources(&args, &target, client).await?;
    out.begin_json_lines();
    if args.follow {
        let followed = sources.iter().map(|source| follow(&args, source, client, out));
        try_join_all(followed).await?;
        return Ok(Exit::Done);
    }
    let logs = try_join_all(sources.iter().map(|source| read_log(&args, source, client))).await?;
    let mut lines: Vec<(Option<Timestamp>, usize, String)> = Vec::new();
    let mut missing = Vec::new();
    for (number, log) in logs.into_iter().enumerate() {
        match log {
            Some(log) => lines.extend(log.into_iter().map(|line| (line.at, number, line.text))),
            None => missing.push(sources[number].service.clone()),
        }
    }
    // A stable sort keeps the order of lines with the same time.
    lines.sort_by_key(|(at, ..)| *at);
    for (at, number, text) in lines {
        print_line(&args, &sources[number], at, &text, out);
    }
    if !missing.is_empty() {
        out.note(&format!(
            "no logs yet, because these containers have not been created: {}",
            missing.join(", ")
        ));
    }
    Ok(Exit::Done)
}

/// The selected containers of an app, or the container itself.
async fn log_sources(args: &Logs, target: &Target, client: &Client) -> Result<Vec<LogSource>, Failure> {
    let object = client.get_existing(target).await?;
    let mut containers: Vec<(String, String)> = match target.kind.kind {
        _ if args.failed_update => failed_update_services(target, &object)?,
        "Container" => vec![(target.name.clone(), target.name.clone())],
        "App" => services(target, &object, client).await?,
        _ => return Err(Failure::usage(format!("{target} has no logs; specify an app or a container"))),
    };
    if let Some(missing) =
        args.service.iter().find(|name| !containers.iter().any(|(service, _)| service == *name))
    {
        let known: Vec<&str> = containers.iter().map(|(service, _)| service.as_str()).collect();
        let failure = Failure::new(Exit::NotFound, format!("{target} has no service {missing:?}"));
        return Err(failure.hint(format!("available services: {}", known.join(", "))));
    }
    containers.retain(|(service, _)| args.service.is_empty() || args.service.contains(service));
    if containers.is_empty() {
        return Err(Failure::new(Exit::NotFound, format!("{target} has no containers yet"))
            .hint(format!("find out why with `hearth why {target}`")));
    }
    let widest = containers.iter().map(|(service, _)| service.len()).max().unwrap_or(0);
    let kind = find_kind(if args.failed_update { "app" } else { "container" })?;
    let is_single = containers.len() == 1;
    let namespace = target.namespace.as_deref().unwrap_or_default();
    let sources = containers.into_iter().enumerate().map(|(number, (service, container))| {
        let prefix = if is_single {
            String::new()
        } else {
            paint(Style::Series(number), &format!("{service:widest$} | "))
        };
        LogSource { container: Target::new(kind.clone(), namespace, &container), service, prefix }
    });
    Ok(sources.collect())
}

/// The services that have a saved log, each with the name of the app.
fn failed_update_services(target: &Target, app: &ApiObject) -> Result<Vec<(String, String)>, Failure> {
    if target.kind.kind != "App" {
        return Err(Failure::usage(format!("--failed-update needs an app, not {target}")));
    }
    let update = as_kind::<App>(app).and_then(|app| app.status?.update);
    let services = update.map(|update| update.saved_logs).unwrap_or_default();
    if services.is_empty() {
        return Err(Failure::new(Exit::NotFound, format!("{target} has no saved logs from a failed update"))
            .hint("logs are saved if the new version logged anything, and are kept until the next update or rollback"));
    }
    Ok(services.into_iter().map(|service| (service, target.name.clone())).collect())
}

async fn services(
    target: &Target,
    app: &ApiObject,
    client: &Client,
) -> Result<Vec<(String, String)>, ClientError> {
    let items = as_kind::<App>(app).and_then(|app| app.status).into_iter().flat_map(|it| it.services);
    let services: Vec<_> = items.map(|service| (service.name, service.container)).collect();
    if !services.is_empty() {
        return Ok(services);
    }
    // An app whose status lists no services yet may have containers already.
    let selector = encode(&format!("{}={}", hearth_meta::labels::APP, target.name));
    let namespace = encode(target.namespace.as_deref().unwrap_or_default());
    let listing = client
        .get(&format!("/apis/hearth.dev/v1/namespaces/{namespace}/containers?labelSelector={selector}"))
        .await?;
    let containers = ApiObject::items(&listing).map(|container| {
        let service = container.label(hearth_meta::labels::SERVICE).filter(|service| !service.is_empty());
        (service.unwrap_or(container.name()).to_owned(), container.name().to_owned())
    });
    Ok(containers.collect())
}

fn log_request(args: &Logs, source: &LogSource, follow: bool, after: Option<Timestamp>) -> ReadContainerLog {
    let (namespace, name) = namespace_and_name(&source.container);
    let query = LogParameters {
        timestamps: Some(true),
        follow: Some(follow),
        since: after.map(|time| time.to_string()).or_else(|| args.since.clone()),
        until: args.until.clone(),
        search: args.search.clone(),
        tail: args.tail.filter(|_| after.is_none()),
        ..LogParameters::default()
    };
    ReadContainerLog { namespace, name, query }
}

/// The whole log, or `None` if the container was not created yet.
async fn read_log(
    args: &Logs,
    source: &LogSource,
    client: &Client,
) -> Result<Option<Vec<LogLine>>, ClientError> {
    let request = log_request(args, source, false, None);
    let lines = if args.failed_update {
        let ReadContainerLog { namespace, name, query } = request;
        client
            .stream_text(ReadFailedUpdateLog { namespace, name, service: source.service.clone(), query })
            .await
    } else {
        client.stream_text(request).await
    };
    let mut lines = match lines {
        Ok(lines) => lines,
        Err(error) if error.is_not_found() && !args.failed_update => return Ok(None),
        Err(error) => return Err(error),
    };
    let mut log = Vec::new();
    while let Some(line) = lines.next().await? {
        log.push(LogLine::parse(line));
    }
    Ok(Some(log))
}

/// Prints new lines until the container is deleted, also after restarts.
async fn follow(args: &Logs, source: &LogSource, client: &Client, out: &Output) -> Result<(), Failure> {
    let mut last = None;
    loop {
        match client.stream_text(log_request(args, source, true, last)).await {
            Ok(mut lines) => {
                while let Some(line) = lines.next().await? {
                    let line = LogLine::parse(line);
                    // After a reconnect, the server repeats the last line.
                    if last.is_some() && line.at <= last {
                        continue;
                    }
                    last = line.at.or(last);
                    print_line(args, source, line.at, &line.text, out);
                    if out.is_closed() {
                        return Ok(());
                    }
                }
            }
            Err(error) if error.is_not_found() => {
                if client.find(&source.container).await?.is_none() {
                    out.note(&format!("{} was deleted", source.container));
                    return Ok(());
                }
            }
            Err(error) => return Err(error.into()),
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

impl LogLine {
    fn parse(line: String) -> Self {
        match line.split_once(' ').map(|(time, text)| (time.parse::<Timestamp>(), text)) {
            Some((Ok(at), text)) => Self { at: Some(at), text: text.to_owned() },
            _ => match line.parse() {
                // An empty line consists only of its time.
                Ok(at) => Self { at: Some(at), text: String::new() },
                Err(_) => Self { at: None, text: line },
            },
        }
    }
}

fn print_line(args: &Logs, source: &LogSource, at: Option<Timestamp>, text: &str, out: &Output) {
    match out.is_json() {
        true => out.json_line(&json!({ "time": at, "service": source.service, "text": text })),
        false => out.log_line(&prefix(args, source, at), text),
    }
}

fn prefix(args: &Logs, source: &LogSource, at: Option<Timestamp>) -> String {
    match at.filter(|_| args.timestamps) {
        Some(at) => format!("{}{} ", source.prefix, paint(Style::Dim, &at.to_string())),
        None => source.prefix.clone(),
    }
}
