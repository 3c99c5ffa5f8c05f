//! The keys of a service.

use hearth_meta::{Text, text};

use super::Policy::{Allowed, Checked, Ignored, Rejected};
use super::build::{BUILD, DEVELOP};
use super::service_sections::{
    BLKIO, CREDENTIAL, DEPENDENCY, DEPLOY, DEVICE, ENV_FILE, EXTENDS, FILE_MOUNT, GPU, HEALTH, HOOK, LOGGING,
    MODEL, NETWORK, PORT, PROVIDER, ULIMIT, VOLUME,
};
use super::{
    ANY_MAP, BOOL, BOOL_TEXT, COMMAND, Decode, Field, HOSTS, INT_TEXT, KeyPattern, ListShape, MapShape, NULL,
    NUMBER, NUMBER_TEXT, PAIRS, Section, Shape, TEXT, TEXT_NULL, TEXT_OR_NUMBER_SET, TEXT_OR_SET,
    TEXT_OR_TEXTS, TEXT_SET, field, section,
};

/// One service.
pub(crate) const SERVICE: Section = section(FIELDS);

const HOST_RESOURCE: fn() -> Text = || {
    text!(
        HostResourcesNotChosen,
        "apps cannot control how host resources are allocated; set limits on the App instead"
    )
};
const MEMORY: fn() -> Text = || text!(OnlyMemoryLimit, "only mem_limit is applied");
const RESOLVER: fn() -> Text = || text!(DnsByOwnNetwork, "DNS is provided by the app's own network");

const FIELDS: &[Field] = &[
    field(
        "annotations",
        PAIRS,
        Decode::Mapping,
        Ignored(|| text!(NoAnnotations, "annotations are not supported")),
    ),
    field(
        "attach",
        BOOL_TEXT,
        Decode::OptionalBool,
        Ignored(|| text!(AllLogsAreKept, "logs are kept for every service")),
    ),
    field("blkio_config", Shape::Section(&BLKIO), Decode::Section(&BLKIO), Ignored(HOST_RESOURCE)),
    field(
        "build",
        Shape::AnyOf(&[TEXT, Shape::Section(&BUILD)]),
        Decode::Section(&BUILD),
        Rejected("Hearth does not build images; publish the image and set `image`"),
    ),
    field("cap_add", TEXT_SET, Decode::Texts, Checked),
    field("cap_drop", TEXT_SET, Decode::Texts, Checked),
    field("cgroup", Shape::OneOf(&["host", "private"]), Decode::Text, Checked),
    field("cgroup_parent", TEXT, Decode::Text, Rejected("apps cannot choose their control group; remove it")),
    field("command", COMMAND, Decode::Command, Allowed),
    field("configs", Shape::List(&FILE_MOUNTS), Decode::SectionList(&FILE_MOUNT), Checked),
    field(
        "container_name",
        Shape::Matching(has_container_name, "a name of at least two letters, digits, `.`, `_` or `-`"),
        Decode::Text,
        Ignored(|| text!(ContainersAreNamed, "containers are named after the app and the service")),
    ),
    field("cpu_count", COUNT_OR_TEXT, Decode::Int, Ignored(HOST_RESOURCE)),
    field("cpu_percent", PERCENT_OR_TEXT, Decode::Float32, Ignored(HOST_RESOURCE)),
    field("cpu_period", NUMBER_TEXT, Decode::Int, Ignored(|| text!(UseCpus, "use cpus instead"))),
    field("cpu_quota", NUMBER_TEXT, Decode::Int, Ignored(|| text!(UseCpus, "use cpus instead"))),
    field("cpu_rt_period", NUMBER_TEXT, Decode::Int, Ignored(HOST_RESOURCE)),
    field("cpu_rt_runtime", NUMBER_TEXT, Decode::Int, Ignored(HOST_RESOURCE)),
    field("cpu_shares", NUMBER_TEXT, Decode::Int, Ignored(HOST_RESOURCE)),
    field("cpus", NUMBER_TEXT, Decode::Float32, Allowed),
    field("cpuset", TEXT, Decode::Text, Ignored(HOST_RESOURCE)),
    field(
        "credential_spec",
        Shape::Section(&CREDENTIAL),
        Decode::Section(&CREDENTIAL),
        Rejected("apps cannot use credentials of the host; remove it"),
    ),
    field("depends_on", DEPENDS_ON, Decode::SectionMap(&DEPENDENCY, false), Allowed),
    field("deploy", Shape::AnyOf(&[NULL, Shape::Section(&DEPLOY)]), Decode::Section(&DEPLOY), Allowed),
    field(
        "develop",
        Shape::AnyOf(&[NULL, Shape::Section(&DEVELOP)]),
        Decode::Section(&DEVELOP),
        Ignored(|| text!(NoDevelopmentMode, "development mode is not supported")),
    ),
    field(
        "device_cgroup_rules",
        TEXT_SET,
        Decode::Texts,
        Rejected("list the device under `devices` instead"),
    ),
    field("devices", DEVICES, Decode::SectionList(&DEVICE), Checked),
    field("dns", TEXT_OR_SET, Decode::TextOrTexts, Ignored(RESOLVER)),
    field("dns_opt", TEXT_SET, Decode::Texts, Ignored(RESOLVER)),
    field("dns_search", TEXT_OR_SET, Decode::TextOrTexts, Ignored(RESOLVER)),
    field(
        "domainname",
        TEXT,
        Decode::Text,
        Ignored(|| text!(ReachableByName, "services are reachable by their service name")),
    ),
    field("entrypoint", COMMAND, Decode::Command, Allowed),
    field("env_file", ENV_FILES, Decode::Omitted, Allowed),
    field("environment", PAIRS, Decode::Variables, Allowed),
    field("expose", TEXT_OR_NUMBER_SET, Decode::TextsOrNumbers, Allowed),
    field("extends", Shape::AnyOf(&[TEXT, Shape::Section(&EXTENDS)]), Decode::Section(&EXTENDS), Allowed),
    field(
        "external_links",
        TEXT_SET,
        Decode::Texts,
        Rejected("apps can only reach their own containers; remove it"),
    ),
    field("extra_hosts", HOSTS, Decode::Hosts, Checked),
    field(
        "gpus",
        GPUS,
        Decode::SectionList(&GPU),
        Rejected("remove it, and grant the app the device nvidia.com/gpu=all or /dev/dri"),
    ),
    field("group_add", TEXT_OR_NUMBER_SET, Decode::Texts, Checked),
    field("healthcheck", Shape::Section(&HEALTH), Decode::Section(&HEALTH), Allowed),
    field("hostname", TEXT, Decode::Text, Allowed),
    field("image", TEXT, Decode::Text, Allowed),
    field("init", BOOL_TEXT, Decode::OptionalBool, Allowed),
    field("ipc", TEXT, Decode::Text, Checked),
    field("isolation", TEXT, Decode::Text, Ignored(|| text!(OnlyForWindows, "it only applies to Windows"))),
    field("label_file", TEXT_OR_TEXTS, Decode::Omitted, Allowed),
    field("labels", PAIRS, Decode::Labels, Checked),
    field("links", TEXT_SET, Decode::Texts, Checked),
    field(
        "logging",
        Shape::Section(&LOGGING),
        Decode::Section(&LOGGING),
        Ignored(|| text!(LogsKeptByHearth, "Hearth manages logging")),
    ),
    field(
        "mac_address",
        TEXT,
        Decode::Text,
        Ignored(|| text!(AddressesAssigned, "Hearth assigns addresses")),
    ),
    field("mem_limit", NUMBER_TEXT, Decode::Bytes, Allowed),
    field("mem_reservation", INT_TEXT, Decode::Bytes, Ignored(MEMORY)),
    field("mem_swappiness", INT_TEXT, Decode::Bytes, Ignored(MEMORY)),
    field("memswap_limit", NUMBER_TEXT, Decode::Bytes, Ignored(MEMORY)),
    field(
        "models",
        MODELS,
        Decode::SectionMap(&MODEL, true),
        Rejected("models are not supported; remove it"),
    ),
    field("network_mode", TEXT, Decode::Text, Checked),
    field("networks", NETWORKS, Decode::SectionMap(&NETWORK, true), Checked),
    field("oom_kill_disable", BOOL_TEXT, Decode::Bool, Ignored(HOST_RESOURCE)),
    field(
        "oom_score_adj",
        Shape::AnyOf(&[TEXT, Shape::Range(-1000, 1000)]),
        Decode::Int,
        Ignored(HOST_RESOURCE),
    ),
    field("pid", TEXT_NULL, Decode::Text, Checked),
    field("pids_limit", NUMBER_TEXT, Decode::Int, Allowed),
    field(
        "platform",
        TEXT,
        Decode::Text,
        Ignored(|| text!(PlatformOfMachine, "Hearth uses the image for the machine's platform")),
    ),
    field("ports", PORTS, Decode::SectionList(&PORT), Checked),
    field(
        "post_start",
        HOOKS,
        Decode::SectionList(&HOOK),
        Rejected("hooks are not supported; use a separate service"),
    ),
    field(
        "pre_stop",
        HOOKS,
        Decode::SectionList(&HOOK),
        Rejected("hooks are not supported; use `stop_signal`"),
    ),
    field("privileged", BOOL_TEXT, Decode::Bool, Checked),
    field("profiles", TEXT_SET, Decode::Texts, Allowed),
    field(
        "provider",
        Shape::Section(&PROVIDER),
        Decode::Section(&PROVIDER),
        Rejected("providers are not supported; use an image"),
    ),
    field(
        "pull_policy",
        Shape::Matching(has_pull_policy, "always, never, missing, build, daily, weekly or every_<duration>"),
        Decode::Text,
        Ignored(|| text!(PulledOnlyForUpdates, "images are pulled again only when the app is updated")),
    ),
    field(
        "pull_refresh_after",
        TEXT,
        Decode::Omitted,
        Ignored(|| text!(UpdatedOnRequest, "apps are updated on request")),
    ),
    field("read_only", BOOL_TEXT, Decode::Bool, Allowed),
    field("restart", TEXT, Decode::Text, Checked),
    field("runtime", TEXT, Decode::Text, Rejected("apps cannot choose their runtime; remove it")),
    field("scale", INT_TEXT, Decode::OptionalInt, Checked),
    field("secrets", Shape::List(&FILE_MOUNTS), Decode::SectionList(&FILE_MOUNT), Checked),
    field("security_opt", TEXT_SET, Decode::Texts, Checked),
    field("shm_size", NUMBER_TEXT, Decode::Bytes, Allowed),
    field("stdin_open", BOOL_TEXT, Decode::Bool, Allowed),
    field("stop_grace_period", TEXT, Decode::OptionalDuration, Allowed),
    field("stop_signal", TEXT, Decode::Text, Allowed),
    field("storage_opt", ANY_MAP, Decode::TextMap, Ignored(HOST_RESOURCE)),
    field("sysctls", PAIRS, Decode::Mapping, Rejected("apps cannot change kernel settings; remove it")),
    field("tmpfs", TEXT_OR_SET, Decode::TextOrTexts, Checked),
    field("tty", BOOL_TEXT, Decode::Bool, Allowed),
    field("ulimits", ULIMITS, Decode::Ulimits, Checked),
    field("use_api_socket", BOOL, Decode::Bool, Checked),
    field("user", TEXT, Decode::Text, Allowed),
    field("userns_mode", TEXT, Decode::Text, Checked),
    field("uts", TEXT, Decode::Text, Checked),
    field("volumes", VOLUMES, Decode::SectionList(&VOLUME), Checked),
    field("volumes_from", TEXT_SET, Decode::Texts, Rejected("list the volumes themselves under `volumes`")),
    field("working_dir", TEXT, Decode::Text, Allowed),
];

const COUNT_OR_TEXT: Shape = Shape::AnyOf(&[TEXT, Shape::Range(0, i64::MAX)]);
const PERCENT_OR_TEXT: Shape = Shape::AnyOf(&[TEXT, Shape::Range(0, 100)]);
const FILE_MOUNTS: ListShape =
    ListShape { item: Shape::AnyOf(&[TEXT, Shape::Section(&FILE_MOUNT)]), unique: false };
const DEPENDS_ON: Shape = Shape::AnyOf(&[
    TEXT_SET,
    Shape::Map(&MapShape { value: Shape::Section(&DEPENDENCY), keys: KeyPattern::Name, strict_keys: true }),
]);
const DEVICES: Shape =
    Shape::List(&ListShape { item: Shape::AnyOf(&[TEXT, Shape::Section(&DEVICE)]), unique: false });
const ENV_FILES: Shape = Shape::AnyOf(&[
    TEXT,
    Shape::List(&ListShape { item: Shape::AnyOf(&[TEXT, Shape::Section(&ENV_FILE)]), unique: false }),
]);
const GPUS: Shape = Shape::AnyOf(&[
    Shape::OneOf(&["all"]),
    Shape::List(&ListShape { item: Shape::Section(&GPU), unique: false }),
]);
const MODELS: Shape = Shape::AnyOf(&[
    TEXT_SET,
    Shape::Map(&MapShape {
        value: Shape::AnyOf(&[NULL, Shape::Section(&MODEL)]),
        keys: KeyPattern::Name,
        strict_keys: false,
    }),
]);
const NETWORKS: Shape = Shape::AnyOf(&[
    TEXT_SET,
    Shape::Map(&MapShape {
        value: Shape::AnyOf(&[NULL, Shape::Section(&NETWORK)]),
        keys: KeyPattern::Name,
        strict_keys: true,
    }),
]);
const PORTS: Shape =
    Shape::List(&ListShape { item: Shape::AnyOf(&[NUMBER, TEXT, Shape::Section(&PORT)]), unique: true });
const HOOKS: Shape = Shape::List(&ListShape { item: Shape::Section(&HOOK), unique: false });
pub(super) const ULIMITS: Shape = Shape::Map(&MapShape {
    value: Shape::AnyOf(&[INT_TEXT, Shape::Section(&ULIMIT)]),
    keys: KeyPattern::Lowercase,
    strict_keys: false,
});
const VOLUMES: Shape =
    Shape::List(&ListShape { item: Shape::AnyOf(&[TEXT, Shape::Section(&VOLUME)]), unique: true });

/// The official schema does not anchor its pattern, so it can match anywhere in the text.
fn has_container_name(text: &str) -> bool {
    let follows = |b: u8| b.is_ascii_alphanumeric() || b"_.-".contains(&b);
    text.as_bytes().windows(2).any(|pair| pair[0].is_ascii_alphanumeric() && follows(pair[1]))
}

/// Like [`has_container_name`], the pattern can match anywhere in the text.
fn has_pull_policy(text: &str) -> bool {
    const WORDS: [&str; 8] =
        ["always", "never", "build", "if_not_present", "missing", "refresh", "daily", "weekly"];
    let every = |rest: &str| {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        digits > 0 && rest[digits..].starts_with(['w', 'd', 'h', 'm', 's'])
    };
    WORDS.iter().any(|word| text.contains(word))
        || text.match_indices("every_").any(|(at, _)| every(&text[at + 6..]))
}
