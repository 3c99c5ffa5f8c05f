//! Refers to the schemas of kinds, which are published with the kinds.

use hearth_meta::resource::kind_name;
use schemars::{Schema, SchemaGenerator, json_schema};

/// An object of a kind, whose schema is published with the kind.
pub(crate) fn object_of<K: kube::Resource<DynamicType = ()>>(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "object", "x-kind": kind_name::<K>() })
}

pub(crate) fn objects_of<K: kube::Resource<DynamicType = ()>>(generator: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "array", "items": object_of::<K>(generator) })
}
