//! The schema of compose files: the shape, decoding and admission policy of every key.
//!
//! Used by [`super::validate`], [`super::decode`] and [`crate::admit`]. Every key has a [`Policy`], so none can be
//! added without a decision whether apps may use it.
//!
//! - [`service`]: the keys of a service.
//! - [`service_sections`]: nested sections of a service.
//! - [`build`]: `build` and `develop`, which apps cannot use.
//! - [`top_level`]: top-level keys, networks, volumes, secrets and configs.

use hearth_meta::Text;

pub(crate) mod service;
pub(crate) mod service_sections;
pub(crate) mod build;
pub(crate) mod top_level;
#[cfg(test)]
mod tests;

/// Top-level sections with named resources.
pub(crate) const SECTIONS: &[&str] = &["volumes", "networks", "secrets", "configs"];

#[derive(Debug)]
pub(crate) struct Field {
    pub key: &'static str,
    pub shape: Shape,
    pub decode: Decode,
    pub policy: Policy,
}

/// A mapping with known keys.
#[derive(Debug)]
pub(crate) struct Section {
    pub fields: &'static [Field],
    pub required: &'static [&'static str],
    /// Whether `x-...` keys are allowed.
    pub extensions: bool,
    /// Whether unknown keys are allowed, which the official schema does in two places.
    pub additional_keys: bool,
}

/// Whether an app may use a key.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Policy {
    /// Any value is allowed.
    Allowed,
    /// Code in `admit` checks the value.
    Checked,
    /// Gives a warning with this reason.
    Ignored(fn() -> Text),
    /// Not allowed: the reason, and what to do instead.
    Rejected(&'static str),
    /// The policy of the enclosing section applies, which is ignored or rejected as a whole.
    Inherited,
}

/// A set of types, as bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Types(pub u8);

impl Types {
    pub(crate) const TEXT: u8 = 1;
    pub(crate) const BOOL: u8 = 2;
    /// Includes `1.0`.
    pub(crate) const INT: u8 = 4;
    pub(crate) const NUMBER: u8 = 8;
    pub(crate) const NULL: u8 = 16;
    pub(crate) const LIST: u8 = 32;
    pub(crate) const MAP: u8 = 64;
}

#[derive(Debug)]
pub(crate) enum Shape {
    Type(Types),
    OneOf(&'static [&'static str]),
    /// Text that matches, with a description for error messages.
    Matching(fn(&str) -> bool, &'static str),
    /// An integer in this range, including its ends.
    Range(i64, i64),
    List(&'static ListShape),
    Map(&'static MapShape),
    Section(&'static Section),
    AnyOf(&'static [Shape]),
}

#[derive(Debug)]
pub(crate) struct ListShape {
    pub item: Shape,
    pub unique: bool,
}

/// A mapping with arbitrary keys.
#[derive(Debug)]
pub(crate) struct MapShape {
    pub value: Shape,
    pub keys: KeyPattern,
    /// Whether other keys are errors. If not, their values are not validated.
    pub strict_keys: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyPattern {
    /// Letters, digits, `.`, `_` and `-`.
    Name,
    Lowercase,
    /// Any text that is not empty.
    Any,
}

impl KeyPattern {
    pub(crate) fn matches(self, key: &str) -> bool {
        match self {
            Self::Name => {
                !key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-".contains(&b))
            }
            Self::Lowercase => !key.is_empty() && key.bytes().all(|b| b.is_ascii_lowercase()),
            Self::Any => !key.is_empty(),
        }
    }
}

/// How to decode a value. Empty, zero and false values are left out of the model, except for the `Optional` types,
/// which keep every value that is set.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Decode {
    /// Handled by an earlier stage, and not part of the model.
    Omitted,
    Text,
    Bool,
    OptionalBool,
    Int,
    OptionalInt,
    Unsigned,
    OptionalUnsigned,
    Float32,
    Bytes,
    Duration,
    OptionalDuration,
    /// Kept whenever it is set.
    FileMode,
    Texts,
    TextOrTexts,
    TextsOrNumbers,
    /// Null if it is not set.
    Command,
    HealthTest,
    /// Names with optional values.
    Variables,
    /// Names with values; a missing value is an empty text.
    Labels,
    /// Like `Labels`.
    Mapping,
    /// Options of a driver.
    Options,
    OptionsWithLists,
    TextMap,
    Hosts,
    Ulimits,
    SshKeys,
    /// A number, or `all`.
    DeviceCount,
    /// A device with a `Rate` in bytes, or a `Weight`.
    Throttle(&'static str),
    Section(&'static Section),
    /// A section that is part of the model even if it is not set.
    DefaultSection(&'static Section),
    SectionList(&'static Section),
    /// Sections by name. The flag says whether an entry without content is null.
    SectionMap(&'static Section, bool),
}

pub(crate) const TEXT: Shape = Shape::Type(Types(Types::TEXT));
pub(crate) const BOOL: Shape = Shape::Type(Types(Types::BOOL));
pub(crate) const INT: Shape = Shape::Type(Types(Types::INT));
pub(crate) const NUMBER: Shape = Shape::Type(Types(Types::NUMBER));
pub(crate) const NULL: Shape = Shape::Type(Types(Types::NULL));
pub(crate) const BOOL_TEXT: Shape = Shape::Type(Types(Types::BOOL | Types::TEXT));
pub(crate) const INT_TEXT: Shape = Shape::Type(Types(Types::INT | Types::TEXT));
pub(crate) const NUMBER_TEXT: Shape = Shape::Type(Types(Types::NUMBER | Types::TEXT));
pub(crate) const TEXT_NULL: Shape = Shape::Type(Types(Types::TEXT | Types::NULL));
pub(crate) const ANY_MAP: Shape = Shape::Type(Types(Types::MAP));
const SCALAR: Shape = Shape::Type(Types(Types::TEXT | Types::NUMBER | Types::BOOL | Types::NULL));

pub(crate) const TEXT_SET: Shape = Shape::List(&ListShape { item: TEXT, unique: true });
pub(crate) const TEXTS: Shape = Shape::List(&ListShape { item: TEXT, unique: false });
pub(crate) const TEXT_OR_NUMBER_SET: Shape = Shape::List(&ListShape { item: NUMBER_TEXT, unique: true });
pub(crate) const TEXT_OR_SET: Shape = Shape::AnyOf(&[TEXT, TEXT_SET]);
pub(crate) const TEXT_OR_TEXTS: Shape = Shape::AnyOf(&[TEXT, TEXTS]);
pub(crate) const COMMAND: Shape = Shape::AnyOf(&[TEXT_NULL, TEXTS]);
/// A mapping, or a list of `key=value`.
pub(crate) const PAIRS: Shape = Shape::AnyOf(&[
    Shape::Map(&MapShape { value: SCALAR, keys: KeyPattern::Any, strict_keys: true }),
    TEXT_SET,
]);
pub(crate) const HOSTS: Shape = Shape::AnyOf(&[
    Shape::Map(&MapShape { value: TEXT_OR_TEXTS, keys: KeyPattern::Any, strict_keys: true }),
    TEXT_SET,
]);
/// Driver options.
pub(crate) const OPTIONS: Shape =
    Shape::Map(&MapShape { value: NUMBER_TEXT, keys: KeyPattern::Any, strict_keys: false });

pub(crate) const fn field(key: &'static str, shape: Shape, decode: Decode, policy: Policy) -> Field {
    Field { key, shape, decode, policy }
}

pub(crate) const fn section(fields: &'static [Field]) -> Section {
    Section { fields, required: &[], extensions: true, additional_keys: false }
}

impl Section {
    pub(crate) fn find(&self, key: &str) -> Option<&Field> {
        self.fields.iter().find(|field| field.key == key)
    }
}
