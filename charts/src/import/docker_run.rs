//! Converts a `docker run` command to a compose file. An option without a known equivalent is an error.

use serde_json::{Value as Json, json};

use crate::text::{TextError, has_content};

mod words;

/// How an option becomes a field of the service.
#[derive(Clone, Copy)]
enum Form {
    /// It only concerns the terminal in which the command runs.
    Ignored,
    Switch,
    Text,
    List,
}

/// The names of an option, and its field.
const OPTIONS: &[(&str, &str, Form)] = &[
    ("-d --detach --rm -q --quiet --sig-proxy", "", Form::Ignored),
    ("-i --interactive", "stdin_open", Form::Switch),
    ("-t --tty", "tty", Form::Switch),
    ("--init", "init", Form::Switch),
    ("--privileged", "privileged", Form::Switch),
    ("--read-only", "read_only", Form::Switch),
    ("--no-healthcheck", "healthcheck.disable", Form::Switch),
    ("--name", "container_name", Form::Text),
    ("--restart", "restart", Form::Text),
    ("-h --hostname", "hostname", Form::Text),
    ("-u --user", "user", Form::Text),
    ("-w --workdir", "working_dir", Form::Text),
    ("--net --network", "network_mode", Form::Text),
    ("-m --memory", "mem_limit", Form::Text),
    ("--memory-swap", "memswap_limit", Form::Text),
    ("--memory-reservation", "mem_reservation", Form::Text),
    ("--cpus", "cpus", Form::Text),
    ("--pids-limit", "pids_limit", Form::Text),
    ("--shm-size", "shm_size", Form::Text),
    ("--stop-signal", "stop_signal", Form::Text),
    ("--stop-timeout", "stop_grace_period", Form::Text),
    ("--pid", "pid", Form::Text),
    ("--ipc", "ipc", Form::Text),
    ("--uts", "uts", Form::Text),
    ("--userns", "userns_mode", Form::Text),
    ("--gpus", "gpus", Form::Text),
    ("--runtime", "runtime", Form::Text),
    ("--platform", "platform", Form::Text),
    ("--pull", "pull_policy", Form::Text),
    ("--mac-address", "mac_address", Form::Text),
    ("--log-driver", "logging.driver", Form::Text),
    ("--log-opt", "logging.options", Form::List),
    ("--health-cmd", "healthcheck.test", Form::Text),
    ("--health-interval", "healthcheck.interval", Form::Text),
    ("--health-timeout", "healthcheck.timeout", Form::Text),
    ("--health-retries", "healthcheck.retries", Form::Text),
    ("--health-start-period", "healthcheck.start_period", Form::Text),
    ("--entrypoint", "entrypoint", Form::List),
    ("-p --publish", "ports", Form::List),
    ("--expose", "expose", Form::List),
    ("-v --volume", "volumes", Form::List),
    ("--mount", "volumes", Form::List),
    ("--tmpfs", "tmpfs", Form::List),
    ("-e --env", "environment", Form::List),
    ("--env-file", "env_file", Form::List),
    ("-l --label", "labels", Form::List),
    ("--device", "devices", Form::List),
    ("--cap-add", "cap_add", Form::List),
    ("--cap-drop", "cap_drop", Form::List),
    ("--group-add", "group_add", Form::List),
    ("--add-host", "extra_hosts", Form::List),
    ("--dns", "dns", Form::List),
    ("--sysctl", "sysctls", Form::List),
    ("--security-opt", "security_opt", Form::List),
    ("--ulimit", "ulimits", Form::List),
];

/// The compose file of a command; `None` if the text is no command of Docker.
pub(super) fn to_compose(text: &str) -> Result<Option<String>, TextError> {
    let Some((first, line)) = text.lines().zip(1..).find(|(line, _)| has_content(line)) else {
        return Ok(None);
    };
    let is_prefix = |word: &str| matches!(word, "$" | "sudo");
    let program = first.split_whitespace().find(|word| !is_prefix(word));
    if !matches!(program, Some("docker" | "podman")) {
        return Ok(None);
    }
    let words = words::split(text)?.into_iter().skip_while(|(word, _)| word == "$$" || is_prefix(word));
    let mut words = words.skip(1).skip_while(|(word, _)| word == "container");
    if words.next().is_none_or(|(verb, _)| verb != "run" && verb != "create") {
        return Err(TextError::new(line, "this is a command; only a single `docker run` can be converted"));
    }
    let mut service = json!({});
    loop {
        let (word, line) =
            words.next().ok_or_else(|| TextError::new(line, "the `docker run` command names no image"))?;
        if !word.starts_with('-') {
            service["image"] = word.into();
            break;
        }
        add_option(&mut service, &word, &mut || words.next().map(|(word, _)| word))
            .map_err(|message| TextError::new(line, message))?;
    }
    let command: Vec<String> = words.map(|(word, _)| word).collect();
    if !command.is_empty() {
        service["command"] = json!(command);
    }
    Ok(Some(format!("{:#}", project(service))))
}

fn project(mut service: Json) -> Json {
    let name = service["container_name"].as_str().filter(|name| !name.contains('$')).map(str::to_owned);
    let mut root = json!({});
    let is_mode = |name: &str| matches!(name, "host" | "none" | "bridge" | "default") || name.contains(':');
    if let Some(network) = service["network_mode"].as_str().filter(|name| !is_mode(name)).map(str::to_owned) {
        (service["network_mode"], service["networks"]) = ("bridge".into(), json!([network]));
        root["networks"][network] = json!({ "external": true });
    }
    root["services"][name.as_deref().unwrap_or("app")] = service;
    if let Some(name) = name {
        root["name"] = name.into();
    }
    root
}

/// Adds `--name=value`, `--name value`, `-p80:80` or `-dit`.
fn add_option(
    service: &mut Json,
    word: &str,
    next: &mut dyn FnMut() -> Option<String>,
) -> Result<(), String> {
    let mut word = word.to_owned();
    loop {
        let is_long = word.starts_with("--");
        let end = if is_long { word.find('=').unwrap_or(word.len()) } else { word.ceil_char_boundary(2) };
        let (name, rest) = word.split_at(end);
        let known = OPTIONS.iter().find(|(names, ..)| names.split(' ').any(|known| known == name));
        let (_, path, form) = known.ok_or_else(|| {
            format!(
                "the option {name} of `docker run` cannot be converted; remove it, or write a compose file"
            )
        })?;
        if matches!(form, Form::Text | Form::List) {
            let attached = (!rest.is_empty()).then(|| rest.strip_prefix('=').unwrap_or(rest).to_owned());
            let value = attached.or_else(next).ok_or_else(|| format!("the option {name} needs a value"))?;
            return add_value(field(service, path), name, *form, &value);
        }
        if matches!(form, Form::Switch) {
            *field(service, path) = (!matches!(rest, "=false" | "=0")).into();
        }
        if rest.is_empty() || rest.starts_with('=') {
            return Ok(());
        }
        word = format!("-{rest}");
    }
}

fn field<'a>(service: &'a mut Json, path: &str) -> &'a mut Json {
    path.split('.').fold(service, |parent, key| &mut parent[key])
}

fn add_value(field: &mut Json, option: &str, form: Form, value: &str) -> Result<(), String> {
    let (key, setting) = value.split_once('=').unwrap_or((value, ""));
    match (option, form) {
        ("--log-opt", _) => field[key] = setting.into(),
        ("--ulimit", _) => field[key] = setting.split(':').next().into(),
        ("--gpus", _) => *field = "all".into(),
        ("--stop-timeout", _) => *field = format!("{value}s").into(),
        (_, Form::List) => {
            let item = match option {
                "--mount" => mount(value)?,
                // Docker takes quotes in these files literally.
                "--env-file" => json!({ "path": value, "format": "raw" }),
                _ => value.into(),
            };
            match field.as_array_mut() {
                Some(items) => items.push(item),
                None => *field = json!([item]),
            }
        }
        _ => *field = value.into(),
    }
    Ok(())
}

fn mount(text: &str) -> Result<Json, String> {
    let mut mount = json!({ "type": "volume" });
    for part in text.split(',') {
        match part.split_once('=').unwrap_or((part, "true")) {
            ("type", value) => mount["type"] = value.into(),
            ("source" | "src", value) => mount["source"] = value.into(),
            ("target" | "destination" | "dst", value) => mount["target"] = value.into(),
            ("readonly" | "ro", value) => mount["read_only"] = (!matches!(value, "false" | "0")).into(),
            (other, _) => return Err(format!("`{other}` of --mount cannot be converted; remove it")),
        }
    }
    Ok(mount)
}
