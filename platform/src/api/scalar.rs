//! OpenAPI schemas for the `/Accounts` API's scalars: strings that may also be sent as numbers. The
//! types only describe the values; the use cases parse them. The first form is the published type,
//! and the others become `x-also-accepts` (`spec/generators.rs`).

use std::borrow::Cow;

use poem_openapi::registry::{MetaSchema, MetaSchemaRef};
use poem_openapi::types::{ParseError, ParseFromJSON, ParseResult, ToJSON, Type};
use serde_json::{Value, json};

macro_rules! scalars {
    ($($(#[$doc:meta])* $name:ident = $schema:expr;)+) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq)]
        pub(in crate::api) struct $name(Value);

        impl Type for $name {
            const IS_REQUIRED: bool = true;
            type RawValueType = Self;
            type RawElementValueType = Self;

            fn name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn schema_ref() -> MetaSchemaRef {
                MetaSchemaRef::Inline(Box::new($schema))
            }

            fn as_raw_value(&self) -> Option<&Self> {
                Some(self)
            }

            fn raw_element_iter<'a>(&'a self) -> Box<dyn Iterator<Item = &'a Self> + 'a> {
                Box::new(self.as_raw_value().into_iter())
            }
        }

        impl ParseFromJSON for $name {
            fn parse_from_json(value: Option<Value>) -> ParseResult<Self> {
                match value {
                    Some(value @ (Value::String(_) | Value::Number(_) | Value::Bool(_))) => Ok(Self(value)),
                    other => Err(ParseError::expected_type(other.unwrap_or_default())),
                }
            }
        }

        impl ToJSON for $name {
            fn to_json(&self) -> Option<Value> {
                Some(self.0.clone())
            }
        }
    )+};
}

scalars! {
    /// A string, or a number in its place.
    Text = either(MetaSchema::new("string"), MetaSchema::new("number"));
    /// 1 to 3.
    Times = MetaSchema {
        default: Some(json!(2)),
        ..either(
            MetaSchema { minimum: Some(1.0), maximum: Some(3.0), ..MetaSchema::new("integer") },
            MetaSchema { enum_items: vec![json!("1"), json!("2"), json!("3")], ..MetaSchema::new("string") },
        )
    };
    /// 0, 1 or 2, or a boolean where `true` means 2.
    Record = MetaSchema {
        default: Some(json!(0)),
        any_of: vec![
            inline(MetaSchema { minimum: Some(0.0), maximum: Some(2.0), ..MetaSchema::new("integer") }),
            inline(MetaSchema {
                enum_items: ["0", "1", "2", "true", "false"].map(|text| json!(text)).to_vec(),
                ..MetaSchema::new("string")
            }),
            inline(MetaSchema::new("boolean")),
        ],
        ..MetaSchema::ANY
    };
    /// 0 or 1.
    Mode = MetaSchema {
        default: Some(json!(0)),
        ..either(
            MetaSchema { minimum: Some(0.0), maximum: Some(1.0), ..MetaSchema::new("integer") },
            MetaSchema { enum_items: vec![json!("0"), json!("1")], ..MetaSchema::new("string") },
        )
    };
    /// A number of seconds.
    Seconds = either(
        MetaSchema { minimum: Some(0.0), ..MetaSchema::new("integer") },
        MetaSchema { pattern: Some("^[0-9]+$".to_owned()), ..MetaSchema::new("string") },
    );
    /// A boolean, or its string form.
    Flag = either(
        MetaSchema::new("boolean"),
        MetaSchema { enum_items: vec![json!("true"), json!("false")], ..MetaSchema::new("string") },
    );
    /// A DTMF key, or `any`.
    KeyRule = either(
        MetaSchema { pattern: Some("^([0-9*#]|any)$".to_owned()), ..MetaSchema::new("string") },
        MetaSchema { minimum: Some(0.0), maximum: Some(9.0), ..MetaSchema::new("integer") },
    );
}

fn either(published: MetaSchema, other: MetaSchema) -> MetaSchema {
    MetaSchema { any_of: vec![inline(published), inline(other)], ..MetaSchema::ANY }
}

fn inline(schema: MetaSchema) -> MetaSchemaRef {
    MetaSchemaRef::Inline(Box::new(schema))
}
