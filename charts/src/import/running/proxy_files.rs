//! Reads the sites of a Caddyfile or of a configuration of nginx.
//!
//! Only a site that passes everything to one port is understood. Whatever else it has makes it [`Handling::Guarded`] or
//! [`Handling::Complex`], so that a site is never taken for simpler or more open than it is.

use std::net::IpAddr;

#[cfg(test)]
mod tests;

/// What a proxy does with the requests for a site.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Handling {
    /// It passes all of them to one port, over HTTP.
    #[default]
    Plain,
    /// It may check who asks before it does so.
    Guarded,
    /// It does more, such as serving files or telling paths apart.
    Complex,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Site {
    /// In lower case. They may have wildcards or placeholders.
    pub hosts: Vec<String>,
    /// The hosts and ports that it passes requests to.
    pub upstreams: Vec<(String, u16)>,
    pub handling: Handling,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    Caddy,
    Nginx,
}

impl Syntax {
    /// That of a file with this path in a container; `None` if no proxy reads it.
    #[must_use]
    pub fn of(target: &str) -> Option<Self> {
        if target.ends_with("/Caddyfile") {
            return Some(Self::Caddy);
        }
        (target.contains("/nginx/") && target.rsplit('.').next() == Some("conf")).then_some(Self::Nginx)
    }

    /// The sites that have a host name.
    #[must_use]
    pub fn parse(self, content: &str) -> Vec<Site> {
        let code =
            Vec::from_iter(content.lines().map(|line| line.split('#').next().unwrap_or_default().trim()));
        let mut sites = match self {
            Self::Caddy => caddy_sites(&split_lines(&code.join("\n").replace(",\n", ", "))),
            Self::Nginx => {
                let code = code.join(" ").replace(';', "\n").replace('{', " {\n").replace('}', "\n}\n");
                nginx_sites(&split_lines(&code))
            }
        };
        sites.retain(|site| !site.hosts.is_empty());
        sites
    }
}

/// A directive, or the head of a block.
struct Line<'a> {
    /// The number of blocks around it.
    depth: usize,
    name: &'a str,
    arguments: Vec<&'a str>,
    opens_block: bool,
}

fn split_lines(code: &str) -> Vec<Line<'_>> {
    let (mut lines, mut depth) = (Vec::new(), 0_usize);
    for line in code.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if line == "}" {
            depth = depth.saturating_sub(1);
            continue;
        }
        let head = line.strip_suffix('{');
        let mut words = head.unwrap_or(line).split_whitespace().map(|word| word.trim_matches(['"', '\'']));
        let (name, opens_block) = (words.next().unwrap_or_default(), head.is_some());
        lines.push(Line { depth, name, arguments: words.collect(), opens_block });
        depth += usize::from(opens_block);
    }
    lines
}

/// Each block with its lines, also those of inner blocks.
fn blocks<'a, 'b>(lines: &'a [Line<'b>]) -> Vec<(&'a Line<'b>, &'a [Line<'b>])> {
    let heads = lines.iter().enumerate().filter(|(_, line)| line.opens_block);
    let block = |(index, head): (usize, &'a Line<'b>)| {
        let rest = &lines[index + 1..];
        (head, &rest[..rest.iter().take_while(|line| line.depth > head.depth).count()])
    };
    heads.map(block).collect()
}

impl Site {
    /// Adds names such as `git.example.org`, `http://git.example.org:8080` or `example.org/git`.
    pub(super) fn add_hosts<'a>(&mut self, addresses: impl Iterator<Item = &'a str>) {
        for address in addresses.flat_map(|address| address.split([',', ' '])) {
            let address = address.split_once("://").map_or(address, |(_, rest)| rest);
            let (authority, path) = address.split_once('/').unwrap_or((address, ""));
            let host = authority.split(':').next().unwrap_or_default().to_lowercase();
            if !matches!(path, "" | "*") {
                self.handling = Handling::Complex;
            }
            let is_name = !matches!(host.as_str(), "" | "_" | "localhost") && !host.starts_with('[');
            if is_name && host.parse::<IpAddr>().is_err() && !self.hosts.contains(&host) {
                self.hosts.push(host);
            }
        }
    }

    /// Adds a target such as `gitea:3000` or `http://gitea`.
    fn add_upstream(&mut self, target: &str) {
        let (scheme, rest) = target.split_once("://").unwrap_or(("http", target));
        let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
        let usual_port = if scheme == "https" { "443" } else { "80" };
        let (host, port) = authority.rsplit_once(':').unwrap_or((authority, usual_port));
        // Caddy has a path or the name of a matcher in the same place.
        let port = port.parse::<u16>().ok().filter(|_| !authority.is_empty() && !authority.starts_with('@'));
        let host = if host.is_empty() { "localhost".to_owned() } else { host.to_lowercase() };
        if port.is_none() || scheme != "http" || !path.is_empty() {
            self.handling = Handling::Complex;
        }
        if let Some(upstream) = port.map(|port| (host, port)).filter(|it| !self.upstreams.contains(it)) {
            self.upstreams.push(upstream);
        }
    }

    fn finish(mut self, handling: Handling) -> Self {
        self.handling =
            if self.upstreams.len() == 1 { self.handling.max(handling) } else { Handling::Complex };
        self
    }
}

/// What a directive of a site of Caddy makes of it.
pub(super) fn classify_for_caddy(directive: &str) -> Handling {
    match directive {
        "reverse_proxy" | "encode" | "header" | "log" | "request_body" | "tls" => Handling::Plain,
        "authorize" | "basic_auth" | "basicauth" | "bind" | "forward_auth" | "import" => Handling::Guarded,
        _ => Handling::Complex,
    }
}

fn caddy_sites(lines: &[Line<'_>]) -> Vec<Site> {
    let is_site = |head: &Line<'_>| head.depth == 0 && !head.name.starts_with(['(', '&']);
    // The only site of a file needs no braces.
    let bare = lines.iter().position(|line| is_site(line) && !line.opens_block && line.name != "import");
    match bare {
        Some(index) => vec![caddy_site(&lines[index], &lines[index + 1..])],
        None => {
            let sites = blocks(lines).into_iter().filter(|(head, _)| is_site(head));
            sites.map(|(head, body)| caddy_site(head, body)).collect()
        }
    }
}

fn caddy_site(head: &Line<'_>, body: &[Line<'_>]) -> Site {
    let (mut site, mut handling) = (Site::default(), Handling::Plain);
    site.add_hosts([head.name].into_iter().chain(head.arguments.iter().copied()));
    for line in body {
        if line.name == "reverse_proxy" {
            line.arguments.iter().filter(|word| **word != "*").for_each(|word| site.add_upstream(word));
        }
        handling = handling.max(match line.name {
            name if line.depth == body[0].depth => classify_for_caddy(name),
            "client_auth" => Handling::Guarded,
            name if name.starts_with("tls") || name == "rewrite" => Handling::Complex,
            _ => Handling::Plain,
        });
    }
    site.finish(handling)
}

fn classify_for_nginx(line: &Line<'_>) -> Handling {
    let arguments = line.arguments.join(" ");
    match line.name {
        "location" if arguments != "/" && !arguments.contains(".well-known") => Handling::Complex,
        "rewrite" => Handling::Complex,
        // Debian and Certbot bring these two files.
        "include" if arguments.contains("proxy_params") || arguments.contains("options-ssl") => {
            Handling::Plain
        }
        _ if arguments == "off" => Handling::Plain,
        "deny" | "if" | "include" | "ssl_verify_client" => Handling::Guarded,
        name if name.starts_with("auth_") || name.starts_with("access_by_") => Handling::Guarded,
        "listen" if !line.arguments.first().is_some_and(|it| is_at_all_addresses(it)) => Handling::Guarded,
        _ => Handling::Plain,
    }
}

fn is_at_all_addresses(socket: &str) -> bool {
    let port = ["*:", "[::]:", "0.0.0.0:"].into_iter().find_map(|all| socket.strip_prefix(all));
    port.unwrap_or(socket).parse::<u16>().is_ok()
}

/// Whether it includes the types of files, or a directory of further sites.
fn is_usual_include(line: &Line<'_>) -> bool {
    line.name == "include" && line.arguments.iter().all(|it| it.ends_with("mime.types") || it.contains('*'))
}

fn nginx_sites(lines: &[Line<'_>]) -> Vec<Site> {
    let blocks = blocks(lines);
    let find_servers = |target: &str| {
        let name = target.strip_prefix("http://")?.trim_end_matches('/');
        let (_, body) =
            blocks.iter().find(|(head, _)| head.name == "upstream" && head.arguments == [name])?;
        let servers = body.iter().filter(|line| line.name == "server");
        Some(Vec::from_iter(servers.filter_map(|line| line.arguments.first().copied())))
    };
    let mut sites = Vec::new();
    for (head, body) in blocks.iter().filter(|(head, _)| head.name == "server") {
        let mut site = Site::default();
        for line in *body {
            match (line.name, line.arguments.first()) {
                ("server_name", _) => site.add_hosts(line.arguments.iter().copied()),
                ("proxy_pass", Some(&target)) => match find_servers(target) {
                    Some(servers) => servers.into_iter().for_each(|server| site.add_upstream(server)),
                    None => site.add_upstream(target),
                },
                _ => {}
            }
        }
        // A guard beside the sites holds for all of them.
        let around = lines.iter().filter(|line| line.depth == head.depth && !is_usual_include(line));
        sites.push(site.finish(around.chain(*body).map(classify_for_nginx).max().unwrap_or_default()));
    }
    sites
}
