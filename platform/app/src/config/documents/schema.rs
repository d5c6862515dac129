//! OpenAPI 3.0 schemas for documents. `document!` generates a struct's schema and its serde impls
//! from one declaration, so their fields match. The schemas of leaf types are written by hand.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde_json::{Map, Value, json};
use yunling_domain::campaign::TimeOfDay;
use yunling_domain::numbers::Prefix;
use yunling_domain::time::DocumentDate;
use yunling_domain::{Lang, NumberFormat};

use super::{
    AccountDoc, AgentDoc, AgentNumber, ApplicationDoc, AreaCode, CaCertificates, CallbackUrl,
    CallerIdDoc, CallerIdPoolDoc, CertificateFingerprint, DestinationClass, DtmfKey, Email,
    FlowDoc, FromDomain, InboundNumberDoc, MediaDoc, MediaName, MessageTemplateDoc, Name,
    PauseReasonDoc, PhoneNumber, Positive, PronunciationDoc, QueueDoc, RatePrefix, RegisterUser,
    RouteDoc, ScheduleDoc, SecretField, Sid, SkillDoc, StreamUrl, TariffDoc, TrunkDoc, TrunkUri,
    UserDoc, WebOrigin, Within, Yuan,
};
use crate::config::settings::Cidr;
use crate::config::yaml::{Parsed, Text, Zone};

/// The schemas of documents and their parts, by name.
pub type Schemas = BTreeMap<String, Value>;

/// Returns the schemas of all documents that the API accepts, and of their parts.
pub fn schemas() -> Schemas {
    let mut schemas = Schemas::new();
    for schema in [
        TariffDoc::schema,
        TrunkDoc::schema,
        RouteDoc::schema,
        AccountDoc::schema,
        UserDoc::schema,
        ApplicationDoc::schema,
        MediaDoc::schema,
        CallerIdDoc::schema,
        CallerIdPoolDoc::schema,
        PronunciationDoc::schema,
        MessageTemplateDoc::schema,
        ScheduleDoc::schema,
        SkillDoc::schema,
        PauseReasonDoc::schema,
        QueueDoc::schema,
        AgentDoc::schema,
        FlowDoc::schema,
        InboundNumberDoc::schema,
    ] {
        schema(&mut schemas);
    }
    schemas
}

/// A type that can appear in a document.
pub(crate) trait HasSchema {
    /// Whether a field of this type may be omitted.
    const IS_OPTIONAL: bool = false;
    /// Whether the value is write-only.
    const IS_SECRET: bool = false;

    /// Returns the type's schema. A named type adds itself to `schemas` and returns a reference.
    fn schema(schemas: &mut Schemas) -> Value;
}

/// One field of a document, as declared.
pub(crate) struct Field {
    pub(crate) name: &'static str,
    pub(crate) doc: &'static [&'static str],
    /// The text of the field's `serde` attributes.
    pub(crate) serde: &'static str,
    pub(crate) may_be_absent: bool,
    pub(crate) is_secret: bool,
    pub(crate) schema: fn(&mut Schemas) -> Value,
}

impl Field {
    fn has_serde_flag(&self, flag: &str) -> bool {
        self.serde.split([',', ' ', '=']).any(|token| token == flag)
    }

    /// Whether the field appears in the API's schema. `skip_serializing` marks secrets, which the
    /// API accepts, and fields that only configuration files may use: nested child documents and
    /// paths of local files.
    fn is_accepted_by_api(&self) -> bool {
        self.is_secret || !self.has_serde_flag("skip_serializing")
    }
}

/// Adds a document to `schemas` and returns a reference to it.
pub(crate) fn object(schemas: &mut Schemas, name: &str, doc: &[&str], fields: &[Field]) -> Value {
    let name = format!("{}Document", name.strip_suffix("Doc").unwrap_or(name));
    if !schemas.contains_key(&name) {
        // Insert a placeholder first, because a field may refer back to this type.
        schemas.insert(name.clone(), Value::Null);
        let (mut properties, mut required) = (Map::new(), Vec::new());
        for field in fields.iter().filter(|field| field.is_accepted_by_api()) {
            let schema = (field.schema)(schemas);
            let name = field.name.trim_start_matches("r#");
            properties.insert(name.to_owned(), with_description(schema, field.doc));
            if !field.may_be_absent && !field.has_serde_flag("default") {
                required.push(name);
            }
        }
        let mut schema = json!({
            "type": "object", "properties": properties, "additionalProperties": false,
        });
        if !required.is_empty() {
            schema["required"] = json!(required);
        }
        schemas.insert(name.clone(), with_description(schema, doc));
    }
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

/// Adds a description to a schema. A `$ref` is wrapped, because OpenAPI 3.0 ignores its siblings.
pub(crate) fn with_description(schema: Value, doc: &[&str]) -> Value {
    let description = doc.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ");
    let description = description.trim().replace("[`", "`").replace("`]", "`");
    let mut schema = match schema {
        Value::Object(fields) if fields.contains_key("$ref") => json!({ "allOf": [fields] }),
        other => other,
    };
    if !description.is_empty() {
        schema["description"] = Value::String(description);
    }
    schema
}

/// Declares a document type or a part of one, with its serde impls and schema. Unknown fields are
/// rejected, and enum values are `snake_case`.
macro_rules! document {
    (
        $(#[doc = $doc:literal])*
        $(#[derive($($derive:ident),+)])?
        pub struct $name:ident {
            $(
                $(#[doc = $field_doc:literal])*
                $(#[serde($($serde:tt)*)])*
                pub $field:ident: $type:ty,
            )*
        }
    ) => {
        $(#[doc = $doc])*
        #[derive(Debug, Clone, serde::Serialize, serde::Deserialize $($(, $derive)+)?)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $(
                $(#[doc = $field_doc])*
                $(#[serde($($serde)*)])*
                pub $field: $type,
            )*
        }

        impl $crate::config::documents::schema::HasSchema for $name {
            fn schema(
                schemas: &mut $crate::config::documents::schema::Schemas,
            ) -> serde_json::Value {
                use $crate::config::documents::schema::{HasSchema, Field, object};
                object(schemas, stringify!($name), &[$($doc),*], &[$(Field {
                    name: stringify!($field),
                    doc: &[$($field_doc),*],
                    serde: stringify!($($($serde)*),*),
                    may_be_absent: <$type as HasSchema>::IS_OPTIONAL,
                    is_secret: <$type as HasSchema>::IS_SECRET,
                    schema: <$type as HasSchema>::schema,
                }),*])
            }
        }
    };
    (
        $(#[doc = $doc:literal])*
        pub enum $name:ident {
            $(
                $(#[doc = $value_doc:literal])*
                $value:ident,
            )+
        }
    ) => {
        $(#[doc = $doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum $name {
            $($(#[doc = $value_doc])* $value,)+
        }

        impl $crate::config::documents::schema::HasSchema for $name {
            fn schema(_: &mut $crate::config::documents::schema::Schemas) -> serde_json::Value {
                serde_json::json!({ "type": "string", "enum": [$(Self::$value),+] })
            }
        }
    };
}
pub(crate) use document;

impl<T: HasSchema> HasSchema for Option<T> {
    const IS_OPTIONAL: bool = true;
    const IS_SECRET: bool = T::IS_SECRET;

    fn schema(schemas: &mut Schemas) -> Value {
        T::schema(schemas)
    }
}

impl<T: HasSchema> HasSchema for Vec<T> {
    fn schema(schemas: &mut Schemas) -> Value {
        json!({ "type": "array", "items": T::schema(schemas) })
    }
}

impl<K, T: HasSchema> HasSchema for BTreeMap<K, T> {
    fn schema(schemas: &mut Schemas) -> Value {
        json!({ "type": "object", "additionalProperties": T::schema(schemas) })
    }
}

impl<T: HasSchema> HasSchema for Parsed<T> {
    fn schema(schemas: &mut Schemas) -> Value {
        T::schema(schemas)
    }
}

impl<const MAX: usize> HasSchema for Text<MAX> {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "string", "minLength": 1, "maxLength": MAX })
    }
}

impl<const MIN: u32, const MAX: u32> HasSchema for Within<MIN, MAX> {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "integer", "minimum": MIN, "maximum": MAX })
    }
}

impl<const MAX: i64> HasSchema for Yuan<MAX> {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "anyOf": [{ "type": "string" }, { "type": "number" }] })
    }
}

impl HasSchema for SecretField {
    const IS_SECRET: bool = true;

    fn schema(_: &mut Schemas) -> Value {
        let redacted = json!({
            "type": "object",
            "description": "A secret as the API returns it. Send it back to keep the secret unchanged.",
            "properties": { "set": { "type": "boolean" }, "fingerprint": { "type": "string" } },
            "required": ["set"],
            "additionalProperties": false,
        });
        json!({ "oneOf": [{ "type": "string" }, redacted] })
    }
}

/// Implements the schema of scalar types.
macro_rules! scalars {
    ($($type:ty = $schema:tt;)+) => {$(
        impl HasSchema for $type {
            fn schema(_: &mut Schemas) -> Value {
                json!($schema)
            }
        }
    )+};
}

scalars! {
    bool = { "type": "boolean" };
    u32 = { "type": "integer", "minimum": 0, "maximum": 4_294_967_295_u32 };
    String = { "type": "string" };
    PathBuf = { "type": "string" };
    Positive = { "type": "integer", "minimum": 1, "maximum": 1_000_000 };
    Name = { "type": "string", "pattern": "^[A-Za-z0-9._-]{1,64}$" };
    Sid = { "type": "string", "pattern": "^[A-Za-z0-9_-]{1,64}$" };
    MediaName = { "type": "string", "minLength": 1, "maxLength": 128 };
    Email = { "type": "string", "maxLength": 254 };
    CallbackUrl = { "type": "string", "format": "uri", "maxLength": 2048 };
    StreamUrl = { "type": "string", "format": "uri", "maxLength": 2048 };
    WebOrigin = { "type": "string", "maxLength": 256 };
    PhoneNumber = { "type": "string" };
    Zone = { "type": "string" };
    TimeOfDay = { "type": "string", "pattern": "^[0-2][0-9]:[0-5][0-9]$" };
    AreaCode = { "type": "string", "pattern": "^0[0-9]{2,3}$" };
    TrunkUri = { "type": "string" };
    RegisterUser = { "type": "string", "maxLength": 128 };
    FromDomain = { "type": "string" };
    CaCertificates = { "type": "string" };
    CertificateFingerprint = { "type": "string" };
    Cidr = { "type": "string" };
    Prefix = { "type": "string" };
    RatePrefix = { "type": "string" };
    AgentNumber = { "type": "string", "pattern": "^[0-9]{2,12}$" };
    DtmfKey = { "type": "string", "pattern": "^[0-9*#]$" };
    DocumentDate = { "type": "string", "format": "date" };
    Lang = { "type": "string", "enum": ["zh", "en"] };
}

impl HasSchema for DestinationClass {
    fn schema(_: &mut Schemas) -> Value {
        json!({ "type": "string", "enum": Self::names() })
    }
}

impl HasSchema for NumberFormat {
    fn schema(_: &mut Schemas) -> Value {
        let prefix = json!({
            "type": "object",
            "properties": { "prefix": { "type": "string", "pattern": "^[0-9*#+]{1,16}$" } },
            "required": ["prefix"],
            "additionalProperties": false,
        });
        json!({ "oneOf": [{ "type": "string", "enum": ["national", "e164"] }, prefix] })
    }
}
