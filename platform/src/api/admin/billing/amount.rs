//! Amounts of money in requests and responses.

use std::borrow::Cow;

use poem_openapi::registry::{MetaSchema, MetaSchemaRef};
use poem_openapi::types::{ParseError, ParseFromJSON, ParseResult, ToJSON, Type};
use serde_json::Value;
use yunling_domain::billing::Money;

/// A decimal string in yuan, such as `"12.50"`. A request may also send a number.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Amount(pub(crate) Money);

impl Amount {
    /// The `format` of its schema.
    pub(crate) const FORMAT: &str = "yuan";

    pub(crate) fn parse(value: &Value) -> Option<Self> {
        match value {
            Value::String(text) => text.parse().ok().map(Self),
            // An amount has at most 15 digits, so its float prints as the digits that were sent.
            number => number.as_f64()?.to_string().parse().ok().map(Self),
        }
    }
}

impl From<Money> for Amount {
    fn from(money: Money) -> Self {
        Self(money)
    }
}

impl Type for Amount {
    const IS_REQUIRED: bool = true;
    type RawValueType = Self;
    type RawElementValueType = Self;

    fn name() -> Cow<'static, str> {
        "Amount".into()
    }

    fn schema_ref() -> MetaSchemaRef {
        let schema = MetaSchema::new_with_format("string", Self::FORMAT);
        MetaSchemaRef::Inline(Box::new(MetaSchema { example: Some("12.50".into()), ..schema }))
    }

    fn as_raw_value(&self) -> Option<&Self> {
        Some(self)
    }

    fn raw_element_iter<'a>(&'a self) -> Box<dyn Iterator<Item = &'a Self> + 'a> {
        Box::new(self.as_raw_value().into_iter())
    }
}

impl ParseFromJSON for Amount {
    fn parse_from_json(value: Option<Value>) -> ParseResult<Self> {
        let value = value.unwrap_or_default();
        Self::parse(&value).ok_or_else(|| ParseError::expected_type(value))
    }
}

impl ToJSON for Amount {
    fn to_json(&self) -> Option<Value> {
        Some(self.0.to_string().into())
    }
}
