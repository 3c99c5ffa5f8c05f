//! [`Tailnet`] with the `tailscale` command. A marker file records that Hearth has set the client up.

use std::path::PathBuf;

use async_trait::async_trait;
use hearth_backends::tailnet::{ObservedTailnet, TailnetSettings};
use hearth_backends::{BackendError, Tailnet};
use hearth_kinds::remote_access::{TailscaleState, TailscaleStatus};
use hearth_meta::Time;
use serde_json::Value;

use crate::base::blocking::run_blocking;
use crate::base::{private_files, program};

/// The machine keeps its own resolver and routes, and gives nobody a shell. `up` would wait for the sign-in.
const UP: [&str; 6] =
    ["up", "--reset", "--ssh=false", "--accept-dns=false", "--accept-routes=false", "--timeout=8s"];

#[derive(Clone)]
pub struct LinuxTailnet {
    program: String,
    marker: PathBuf,
}

/// Reads the output of `tailscale status --json`.
fn parse_status(status: &Value) -> TailscaleStatus {
    // The login server chooses the link, and the dashboard opens it.
    let sign_in_url = status["AuthURL"].as_str().filter(|url| url.starts_with("https://")).map(str::to_owned);
    let state = match status["BackendState"].as_str() {
        _ if sign_in_url.is_some() => TailscaleState::NeedsSignIn,
        Some("NeedsLogin") => TailscaleState::NeedsSignIn,
        Some("NeedsMachineAuth") => TailscaleState::NeedsAcceptance,
        Some("Stopped") => TailscaleState::Stopped,
        Some("NoState" | "Starting") => TailscaleState::Connecting,
        Some("Running") if status["Self"]["Online"] == false => TailscaleState::Connecting,
        Some("Running") => TailscaleState::Connected,
        _ => TailscaleState::Unknown,
    };
    let own = if state == TailscaleState::NeedsSignIn { &Value::Null } else { &status["Self"] };
    let name = own["DNSName"].as_str().map(|name| name.trim_end_matches('.').to_lowercase());
    TailscaleStatus {
        state,
        sign_in_url,
        name: name.filter(|name| !name.is_empty()),
        address: texts(&own["TailscaleIPs"]).into_iter().find(|address| !address.contains(':')),
        key_expires_at: own["KeyExpiry"].as_str().and_then(|time| time.parse().ok()).map(Time),
        advice: Vec::new(),
    }
}

/// Reads the output of `tailscale debug prefs`.
fn parse_settings(prefs: &Value) -> Option<TailnetSettings> {
    let route = match &texts(&prefs["AdvertiseRoutes"])[..] {
        [] => None,
        [route] => Some(route.strip_suffix("/32")?.parse().ok()?),
        _ => return None,
    };
    let login_server = prefs["ControlURL"].as_str()?.to_owned();
    (prefs["RunSSH"] != true).then_some(TailnetSettings { login_server, route })
}

/// An empty list is written as `null`.
fn texts(list: &Value) -> Vec<String> {
    list.as_array().into_iter().flatten().filter_map(|text| Some(text.as_str()?.to_owned())).collect()
}

impl LinuxTailnet {
    pub fn new(program: &str, marker: PathBuf) -> Self {
        Self { program: program.to_owned(), marker }
    }

    fn read(&self, words: &[&str]) -> Option<Value> {
        serde_json::from_str(&program::run(&[&[self.program.as_str()], words].concat(), "").ok()?).ok()
    }

    /// The status and the preferences, unless the client does not answer.
    fn ask(&self) -> Option<(Value, Value)> {
        Some((self.read(&["status", "--json", "--peers=false"])?, self.read(&["debug", "prefs"])?))
    }

    fn observe(&self) -> Result<ObservedTailnet, BackendError> {
        let is_ours = private_files::load(&self.marker)?.is_some();
        let mut observed = ObservedTailnet { is_ours, ..ObservedTailnet::default() };
        if program::is_installed(&self.program) {
            let (status, prefs) = self.ask().unwrap_or_default();
            (observed.status, observed.settings) = (parse_status(&status), parse_settings(&prefs));
            observed.accepted_routes = texts(&status["Self"]["AllowedIPs"]);
        }
        Ok(observed)
    }

    fn sign_in(&self, TailnetSettings { login_server, route }: &TailnetSettings) -> Result<(), BackendError> {
        let silent = || BackendError::Unavailable("tailscaled does not answer".into());
        let (status, prefs) = self.ask().ok_or_else(silent)?;
        let needs_sign_in = status["BackendState"] == "NeedsLogin" || prefs["ControlURL"] != *login_server;
        private_files::save(&self.marker, "", 0o600)?;
        let server = format!("--login-server={login_server}");
        let routes = format!("--advertise-routes={}", route.map(|it| format!("{it}/32")).unwrap_or_default());
        let mut command = [&[self.program.as_str()][..], &UP, &[&server, &routes]].concat();
        command.extend(needs_sign_in.then_some("--force-reauth"));
        // It fails when its time is over, while the sign-in stays open.
        let (output, TailscaleStatus { state, sign_in_url, .. }) =
            (program::output(&command, "")?, self.observe()?.status);
        if output.status.success() || sign_in_url.is_some() || state == TailscaleState::NeedsAcceptance {
            return Ok(());
        }
        let failure = program::failure(&command, &output);
        Err(BackendError::Failed(format!("cannot sign in at {login_server}: {}", failure.message())))
    }

    fn sign_out(&self) -> Result<(), BackendError> {
        if private_files::load(&self.marker)?.is_some() && program::is_installed(&self.program) {
            program::run(&[&self.program, "logout"], "")?;
        }
        private_files::remove(&self.marker)
    }
}

#[async_trait]
impl Tailnet for LinuxTailnet {
    async fn inspect(&self) -> Result<ObservedTailnet, BackendError> {
        let this = self.clone();
        run_blocking(move || this.observe()).await
    }

    async fn join(&self, settings: &TailnetSettings) -> Result<(), BackendError> {
        let (this, settings) = (self.clone(), settings.clone());
        run_blocking(move || this.sign_in(&settings)).await
    }

    async fn leave(&self) -> Result<(), BackendError> {
        let this = self.clone();
        run_blocking(move || this.sign_out()).await
    }
}
