//! The nested sections of a service.

use hearth_meta::{Text, text};

use super::Policy::{Allowed, Checked, Ignored, Inherited, Rejected};
use super::{
    BOOL, BOOL_TEXT, COMMAND, Decode, Field, INT_TEXT, KeyPattern, ListShape, MapShape, NUMBER, NUMBER_TEXT,
    OPTIONS, PAIRS, Section, Shape, TEXT, TEXT_SET, TEXTS, Types, field, section,
};

const SWARM: fn() -> Text = || text!(OnlyOneMachine, "the app runs on a single machine");

/// `healthcheck`.
pub(crate) const HEALTH: Section = section(&[
    field("disable", BOOL_TEXT, Decode::Bool, Allowed),
    field("interval", TEXT, Decode::OptionalDuration, Allowed),
    field("retries", NUMBER_TEXT, Decode::OptionalUnsigned, Allowed),
    field(
        "start_interval",
        TEXT,
        Decode::OptionalDuration,
        Ignored(|| {
            text!(
                UseShortInterval,
                "not all container engines support this option; use a short interval instead"
            )
        }),
    ),
    field("start_period", TEXT, Decode::OptionalDuration, Allowed),
    field("test", Shape::AnyOf(&[TEXT, TEXTS]), Decode::HealthTest, Allowed),
    field("timeout", TEXT, Decode::OptionalDuration, Allowed),
]);

/// One entry of `depends_on`.
pub(crate) const DEPENDENCY: Section = Section {
    fields: &[
        field("condition", Shape::OneOf(CONDITIONS), Decode::Text, Allowed),
        field("required", BOOL, Decode::OptionalBool, Allowed),
        field("restart", BOOL_TEXT, Decode::Bool, Allowed),
    ],
    required: &["condition"],
    extensions: true,
    additional_keys: false,
};

const CONDITIONS: &[&str] = &["service_started", "service_healthy", "service_completed_successfully"];

/// One entry of `ports`.
pub(crate) const PORT: Section = section(&[
    field(
        "app_protocol",
        TEXT,
        Decode::Text,
        Ignored(|| text!(ProtocolDetected, "Hearth detects the protocol")),
    ),
    field("host_ip", TEXT, Decode::Text, Checked),
    field("mode", TEXT, Decode::Text, Checked),
    field("name", TEXT, Decode::Text, Allowed),
    field("protocol", TEXT, Decode::Text, Checked),
    field("published", INT_TEXT, Decode::Text, Checked),
    field("target", INT_TEXT, Decode::Unsigned, Allowed),
]);

/// One entry of `volumes`.
pub(crate) const VOLUME: Section = Section {
    fields: &[
        field("bind", Shape::Section(&BIND), Decode::Section(&BIND), Allowed),
        field(
            "consistency",
            TEXT,
            Decode::Text,
            Ignored(|| text!(NoEffectOnLinux, "it has no effect on Linux")),
        ),
        field("image", Shape::Section(&IMAGE_MOUNT), Decode::Section(&IMAGE_MOUNT), Checked),
        field("read_only", BOOL_TEXT, Decode::Bool, Allowed),
        field("source", TEXT, Decode::Text, Checked),
        field("target", TEXT, Decode::Text, Checked),
        field("tmpfs", Shape::Section(&TMPFS), Decode::Section(&TMPFS), Allowed),
        field(
            "type",
            Shape::OneOf(&["bind", "volume", "tmpfs", "cluster", "npipe", "image"]),
            Decode::Text,
            Checked,
        ),
        field("volume", Shape::Section(&NAMED_MOUNT), Decode::Section(&NAMED_MOUNT), Checked),
    ],
    required: &["type"],
    extensions: true,
    additional_keys: false,
};

const BIND: Section = section(&[
    field("create_host_path", BOOL_TEXT, Decode::Bool, Allowed),
    field("propagation", TEXT, Decode::Text, Checked),
    field(
        "recursive",
        Shape::OneOf(&["enabled", "disabled", "writable", "readonly"]),
        Decode::Text,
        Ignored(|| text!(NoNestedMounts, "data directories contain no nested mounts")),
    ),
    field(
        "selinux",
        Shape::OneOf(&["z", "Z"]),
        Decode::Text,
        Ignored(|| text!(FolderLabelsAreSet, "Hearth labels data directories itself")),
    ),
]);

const IMAGE_MOUNT: Section = section(&[field("subpath", TEXT, Decode::Text, Inherited)]);

const TMPFS: Section = section(&[
    field("mode", NUMBER_TEXT, Decode::Unsigned, Allowed),
    field("size", Shape::AnyOf(&[TEXT, Shape::Range(0, i64::MAX)]), Decode::Bytes, Allowed),
]);

const NAMED_MOUNT: Section = section(&[
    field("labels", PAIRS, Decode::Mapping, Inherited),
    field("nocopy", BOOL_TEXT, Decode::Bool, Inherited),
    field("subpath", TEXT, Decode::Text, Inherited),
]);

/// One entry of `networks`.
pub(crate) const NETWORK: Section = section(&[
    field("aliases", TEXT_SET, Decode::Texts, Allowed),
    field(
        "driver_opts",
        OPTIONS,
        Decode::Options,
        Rejected("networks of apps have no driver options; remove them"),
    ),
    field("gw_priority", NUMBER, Decode::Int, Ignored(|| text!(AppHasOneNetwork, "an app has one network"))),
    field(
        "interface_name",
        TEXT,
        Decode::Text,
        Ignored(|| text!(AppHasOneNetwork, "an app has one network")),
    ),
    field(
        "ipv4_address",
        TEXT,
        Decode::Text,
        Ignored(|| text!(AddressesAssigned, "Hearth assigns addresses")),
    ),
    field(
        "ipv6_address",
        TEXT,
        Decode::Text,
        Ignored(|| text!(AddressesAssigned, "Hearth assigns addresses")),
    ),
    field(
        "link_local_ips",
        TEXT_SET,
        Decode::Texts,
        Ignored(|| text!(AddressesAssigned, "Hearth assigns addresses")),
    ),
    field(
        "mac_address",
        TEXT,
        Decode::Text,
        Ignored(|| text!(AddressesAssigned, "Hearth assigns addresses")),
    ),
    field("priority", NUMBER, Decode::Int, Ignored(|| text!(AppHasOneNetwork, "an app has one network"))),
]);

/// One entry of `devices`.
pub(crate) const DEVICE: Section = Section {
    fields: &[
        field("permissions", TEXT, Decode::Text, Checked),
        field("source", TEXT, Decode::Text, Checked),
        field("target", TEXT, Decode::Text, Checked),
    ],
    required: &["source"],
    extensions: true,
    additional_keys: false,
};

/// One entry of `configs` or `secrets`.
pub(crate) const FILE_MOUNT: Section = section(&[
    field("gid", TEXT, Decode::Text, Checked),
    field("mode", NUMBER_TEXT, Decode::FileMode, Checked),
    field("source", TEXT, Decode::Text, Checked),
    field("target", TEXT, Decode::Text, Checked),
    field("uid", TEXT, Decode::Text, Checked),
]);

/// One entry of `env_file`.
pub(crate) const ENV_FILE: Section = Section {
    fields: &[
        field("format", TEXT, Decode::Omitted, Allowed),
        field("path", TEXT, Decode::Omitted, Checked),
        field("required", BOOL_TEXT, Decode::Omitted, Allowed),
    ],
    required: &["path"],
    extensions: false,
    additional_keys: false,
};

/// `extends`.
pub(crate) const EXTENDS: Section = Section {
    fields: &[field("file", TEXT, Decode::Text, Checked), field("service", TEXT, Decode::Text, Allowed)],
    required: &["service"],
    extensions: false,
    additional_keys: false,
};

/// One entry of `post_start` or `pre_stop`, or `exec` of a watch.
pub(crate) const HOOK: Section = Section {
    fields: &[
        field("command", COMMAND, Decode::Command, Inherited),
        field("environment", PAIRS, Decode::Variables, Inherited),
        field("privileged", BOOL_TEXT, Decode::Bool, Inherited),
        field("user", TEXT, Decode::Text, Inherited),
        field("working_dir", TEXT, Decode::Text, Inherited),
    ],
    required: &["command"],
    extensions: true,
    additional_keys: false,
};

/// `logging`.
pub(crate) const LOGGING: Section = section(&[
    field("driver", TEXT, Decode::Text, Inherited),
    field(
        "options",
        Shape::Map(&MapShape {
            value: Shape::Type(Types(Types::TEXT | Types::NUMBER | Types::NULL)),
            keys: KeyPattern::Any,
            strict_keys: false,
        }),
        Decode::Options,
        Inherited,
    ),
]);

/// `credential_spec`.
pub(crate) const CREDENTIAL: Section = section(&[
    field("config", TEXT, Decode::Text, Inherited),
    field("file", TEXT, Decode::Text, Inherited),
    field("registry", TEXT, Decode::Text, Inherited),
]);

/// `provider`.
pub(crate) const PROVIDER: Section = Section {
    fields: &[
        field("options", Shape::Map(&PROVIDER_OPTIONS), Decode::OptionsWithLists, Inherited),
        field("type", TEXT, Decode::Text, Inherited),
    ],
    required: &["type"],
    extensions: true,
    additional_keys: false,
};

const PROVIDER_SCALAR: Shape = Shape::Type(Types(Types::TEXT | Types::NUMBER | Types::BOOL));
const PROVIDER_OPTIONS: MapShape = MapShape {
    value: Shape::AnyOf(&[PROVIDER_SCALAR, Shape::List(&ListShape { item: PROVIDER_SCALAR, unique: false })]),
    keys: KeyPattern::Any,
    strict_keys: false,
};

/// One entry of `models`.
pub(crate) const MODEL: Section = section(&[
    field("endpoint_var", TEXT, Decode::Text, Inherited),
    field("model_var", TEXT, Decode::Text, Inherited),
]);

/// One entry of `ulimits` in its long form.
pub(crate) const ULIMIT: Section = Section {
    fields: &[
        field("hard", INT_TEXT, Decode::Int, Inherited),
        field("soft", INT_TEXT, Decode::Int, Inherited),
    ],
    required: &["soft", "hard"],
    extensions: true,
    additional_keys: false,
};

const REQUEST: &[Field] = &[
    field("capabilities", TEXT_SET, Decode::Texts, Inherited),
    field("count", INT_TEXT, Decode::DeviceCount, Inherited),
    field("device_ids", TEXT_SET, Decode::Texts, Inherited),
    field("driver", TEXT, Decode::Text, Inherited),
    field("options", PAIRS, Decode::Mapping, Inherited),
];

/// One entry of `gpus`.
pub(crate) const GPU: Section =
    Section { fields: REQUEST, required: &[], extensions: true, additional_keys: true };

const DEVICE_REQUEST: Section =
    Section { fields: REQUEST, required: &["capabilities"], extensions: true, additional_keys: false };

/// `blkio_config`.
pub(crate) const BLKIO: Section = Section {
    fields: &[
        field("device_read_bps", THROTTLES, Decode::Throttle("Rate"), Inherited),
        field("device_read_iops", THROTTLES, Decode::Throttle("Rate"), Inherited),
        field("device_write_bps", THROTTLES, Decode::Throttle("Rate"), Inherited),
        field("device_write_iops", THROTTLES, Decode::Throttle("Rate"), Inherited),
        field("weight", INT_TEXT, Decode::Unsigned, Inherited),
        field("weight_device", WEIGHTS, Decode::Throttle("Weight"), Inherited),
    ],
    required: &[],
    extensions: false,
    additional_keys: false,
};

const THROTTLES: Shape = Shape::List(&ListShape { item: Shape::Section(&THROTTLE), unique: false });
const WEIGHTS: Shape = Shape::List(&ListShape { item: Shape::Section(&WEIGHT), unique: false });
const THROTTLE: Section = without_extensions(&[
    field("path", TEXT, Decode::Text, Inherited),
    field("rate", INT_TEXT, Decode::Bytes, Inherited),
]);
const WEIGHT: Section = without_extensions(&[
    field("path", TEXT, Decode::Text, Inherited),
    field("weight", INT_TEXT, Decode::Unsigned, Inherited),
]);

const fn without_extensions(fields: &'static [Field]) -> Section {
    Section { fields, required: &[], extensions: false, additional_keys: false }
}

/// `deploy`.
pub(crate) const DEPLOY: Section = section(&[
    field("endpoint_mode", TEXT, Decode::Text, Ignored(SWARM)),
    field("labels", PAIRS, Decode::Labels, Ignored(SWARM)),
    field("mode", TEXT, Decode::Text, Ignored(SWARM)),
    field("placement", Shape::Section(&PLACEMENT), Decode::DefaultSection(&PLACEMENT), Ignored(SWARM)),
    field("replicas", INT_TEXT, Decode::OptionalInt, Checked),
    field("resources", Shape::Section(&RESOURCES), Decode::DefaultSection(&RESOURCES), Allowed),
    field("restart_policy", Shape::Section(&RESTART), Decode::Section(&RESTART), Checked),
    field("rollback_config", Shape::Section(&UPDATE), Decode::Section(&UPDATE), Ignored(SWARM)),
    field("update_config", Shape::Section(&UPDATE), Decode::Section(&UPDATE), Ignored(SWARM)),
]);

const PLACEMENT: Section = section(&[
    field("constraints", TEXTS, Decode::Texts, Inherited),
    field("max_replicas_per_node", INT_TEXT, Decode::Unsigned, Inherited),
    field(
        "preferences",
        Shape::List(&ListShape { item: Shape::Section(&PREFERENCE), unique: false }),
        Decode::SectionList(&PREFERENCE),
        Inherited,
    ),
]);
const PREFERENCE: Section = section(&[field("spread", TEXT, Decode::Text, Inherited)]);

const RESTART: Section = section(&[
    field("condition", TEXT, Decode::Text, Checked),
    field(
        "delay",
        TEXT,
        Decode::OptionalDuration,
        Ignored(|| text!(RestartDelayIsSet, "Hearth sets the delay between restarts")),
    ),
    field(
        "max_attempts",
        INT_TEXT,
        Decode::OptionalUnsigned,
        Ignored(|| text!(ServicesAlwaysRestart, "services always restart")),
    ),
    field(
        "window",
        TEXT,
        Decode::OptionalDuration,
        Ignored(|| text!(ServicesAlwaysRestart, "services always restart")),
    ),
]);

const UPDATE: Section = section(&[
    field("delay", TEXT, Decode::Duration, Inherited),
    field("failure_action", TEXT, Decode::Text, Inherited),
    field("max_failure_ratio", NUMBER_TEXT, Decode::Float32, Inherited),
    field("monitor", TEXT, Decode::Duration, Inherited),
    field("order", Shape::OneOf(&["start-first", "stop-first"]), Decode::Text, Inherited),
    field("parallelism", INT_TEXT, Decode::OptionalUnsigned, Inherited),
]);

const RESOURCES: Section = section(&[
    field("limits", Shape::Section(&LIMITS), Decode::Section(&LIMITS), Allowed),
    field("reservations", Shape::Section(&RESERVATIONS), Decode::Section(&RESERVATIONS), Allowed),
]);

const LIMITS: Section = section(&[
    field("cpus", NUMBER_TEXT, Decode::Float32, Allowed),
    field("memory", TEXT, Decode::Bytes, Allowed),
    field("pids", INT_TEXT, Decode::Int, Allowed),
]);

const UNRESERVED: fn() -> Text =
    || text!(ResourcesNotReserved, "resources are not reserved; set a limit instead");

const RESERVATIONS: Section = section(&[
    field("cpus", NUMBER_TEXT, Decode::Float32, Ignored(UNRESERVED)),
    field(
        "devices",
        Shape::List(&ListShape { item: Shape::Section(&DEVICE_REQUEST), unique: false }),
        Decode::SectionList(&DEVICE_REQUEST),
        Rejected("remove it, and grant the app the device nvidia.com/gpu=all or /dev/dri"),
    ),
    field("generic_resources", GENERIC, Decode::SectionList(&GENERIC_RESOURCE), Ignored(UNRESERVED)),
    field("memory", TEXT, Decode::Bytes, Ignored(UNRESERVED)),
]);

const GENERIC: Shape = Shape::List(&ListShape { item: Shape::Section(&GENERIC_RESOURCE), unique: false });
const GENERIC_RESOURCE: Section = section(&[field(
    "discrete_resource_spec",
    Shape::Section(&DISCRETE),
    Decode::Section(&DISCRETE),
    Inherited,
)]);
const DISCRETE: Section = section(&[
    field("kind", TEXT, Decode::Text, Inherited),
    field("value", NUMBER_TEXT, Decode::Int, Inherited),
]);
