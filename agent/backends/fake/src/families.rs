//! Popular images, known by name, and what their start scripts need. Any other image runs with any settings.
//!
//! `testbed/images` has images with the same needs for the real machine.

pub(crate) mod entrypoint;

/// To change the owner of its files and continue as another user.
const CHANGE_USER: &[&str] = &["CHOWN", "SETGID", "SETUID"];

/// Images that start in the same way.
#[derive(Clone, Copy)]
pub(crate) struct Family {
    pub(crate) starts_as_root: bool,
    /// The user of the service, who owns `data` in the image.
    pub(crate) uid: u32,
    /// The directory that the service must be able to write.
    pub(crate) data: Option<&'static str>,
    /// Whether the image declares `data` with `VOLUME`.
    pub(crate) declares_volume: bool,
    pub(crate) port: Option<u16>,
    /// Commands that start the service. The start script runs any other command without preparation.
    commands: &'static [&'static str],
    /// Needed if it starts as root.
    capabilities: &'static [&'static str],
    /// A directory that needs a mount if the root file system is read-only.
    runtime_directory: Option<&'static str>,
    /// A new database needs one of these variables, or the same with `_FILE`.
    password_variables: &'static [&'static str],
    /// Variables that name other services.
    host_variables: &'static [&'static str],
    /// Set if it refuses the data of another major version.
    pub(crate) major_version: Option<u32>,
    /// Whether it runs s6-overlay, which must be process 1, and takes its user from `PUID`.
    is_supervised: bool,
}

impl Default for Family {
    fn default() -> Self {
        PLAIN
    }
}

const PLAIN: Family = Family {
    starts_as_root: true,
    uid: 0,
    data: None,
    declares_volume: true,
    port: None,
    commands: &[],
    capabilities: &[],
    runtime_directory: None,
    password_variables: &[],
    host_variables: &[],
    major_version: None,
    is_supervised: false,
};

const POSTGRES: Family = Family {
    uid: 999,
    data: Some("/var/lib/postgresql/data"),
    port: Some(5432),
    commands: &["postgres"],
    capabilities: &["DAC_OVERRIDE", "SETGID", "SETUID"],
    runtime_directory: Some("/run/postgresql"),
    password_variables: &["POSTGRES_PASSWORD", "POSTGRES_HOST_AUTH_METHOD"],
    ..PLAIN
};
/// From this version on, the data is in a directory for each version.
const POSTGRES_MOVED_DATA: u32 = 18;

const MARIADB: Family = Family {
    data: Some("/var/lib/mysql"),
    port: Some(3306),
    commands: &["mariadbd", "mysqld"],
    runtime_directory: Some("/run/mysqld"),
    password_variables: &[
        "MYSQL_ROOT_PASSWORD",
        "MYSQL_RANDOM_ROOT_PASSWORD",
        "MYSQL_ALLOW_EMPTY_PASSWORD",
        "MARIADB_ROOT_PASSWORD",
        "MARIADB_ROOT_PASSWORD_HASH",
        "MARIADB_RANDOM_ROOT_PASSWORD",
        "MARIADB_ALLOW_EMPTY_ROOT_PASSWORD",
    ],
    ..POSTGRES
};

const REDIS: Family = Family {
    uid: 999,
    data: Some("/data"),
    port: Some(6379),
    commands: &["redis-server", "valkey-server"],
    capabilities: &["SETGID", "SETUID"],
    ..PLAIN
};

const NGINX: Family = Family {
    port: Some(80),
    commands: &["nginx"],
    capabilities: CHANGE_USER,
    runtime_directory: Some("/var/cache/nginx"),
    ..PLAIN
};

const APACHE_PHP: Family = Family {
    uid: 33,
    data: Some("/var/www/html"),
    port: Some(80),
    commands: &["apache2-foreground"],
    capabilities: &["CHOWN", "DAC_OVERRIDE", "SETGID", "SETUID"],
    host_variables: &["WORDPRESS_DB_HOST", "POSTGRES_HOST", "MYSQL_HOST", "REDIS_HOST"],
    ..PLAIN
};

const LINUXSERVER: Family = Family {
    uid: 911,
    data: Some("/config"),
    capabilities: CHANGE_USER,
    runtime_directory: Some("/run"),
    is_supervised: true,
    ..PLAIN
};

const GRAFANA: Family = Family {
    starts_as_root: false,
    uid: 472,
    data: Some("/var/lib/grafana"),
    declares_volume: false,
    port: Some(3000),
    ..PLAIN
};

impl Family {
    /// The family of an image such as `postgres:17`, from any registry.
    pub(crate) fn of_image(name_and_tag: &str) -> Option<Self> {
        let (name, tag) = name_and_tag.rsplit_once(':')?;
        let without_registry = name.split_once('/').filter(|(first, _)| first.contains(['.', ':']));
        Some(match without_registry.map_or(name, |(_, path)| path) {
            "postgres" | "postgis/postgis" | "pgvector/pgvector" | "immich-app/postgres" => postgres(tag),
            "mariadb" | "mysql" => MARIADB,
            "redis" | "valkey/valkey" => REDIS,
            "nginx" => NGINX,
            "wordpress" | "nextcloud" => APACHE_PHP,
            "grafana/grafana" => GRAFANA,
            "n8nio/n8n" | "n8n-io/n8n" => {
                Self { uid: 1000, data: Some("/home/node/.n8n"), port: Some(5678), ..GRAFANA }
            }
            "immich-app/immich-server" => {
                Self { host_variables: &["DB_HOSTNAME", "REDIS_HOSTNAME"], ..PLAIN }
            }
            // Its program has a file capability, without which the kernel refuses to run it.
            "adguard/adguardhome" => Self { capabilities: &["NET_BIND_SERVICE"], ..PLAIN },
            other if other.starts_with("linuxserver/") => LINUXSERVER,
            _ => return None,
        })
    }
}

fn postgres(tag: &str) -> Family {
    let version = tag.rsplit("pg").next().filter(|rest| rest.starts_with(char::is_numeric)).unwrap_or(tag);
    let digits: String = version.chars().take_while(char::is_ascii_digit).collect();
    let major = digits.parse().unwrap_or(POSTGRES_MOVED_DATA);
    let data = if major < POSTGRES_MOVED_DATA { POSTGRES.data } else { Some("/var/lib/postgresql") };
    Family { data, major_version: Some(major), ..POSTGRES }
}

/// The id of a user or group. Every fake image has the accounts that are common in real ones.
pub(crate) fn find_account(name: &str) -> Option<u32> {
    match name {
        "" | "root" => Some(0),
        "www-data" => Some(33),
        "nginx" => Some(101),
        "postgres" | "mysql" | "redis" => Some(999),
        "app" | "node" | "git" => Some(1000),
        "nobody" | "nogroup" => Some(65534),
        _ => None,
    }
}
