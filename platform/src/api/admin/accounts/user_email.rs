//! A user's email address as a path parameter, normalised to its stored form so that case does not
//! matter.

use std::borrow::Cow;

use poem_openapi::registry::MetaSchemaRef;
use poem_openapi::types::{ParseFromParameter, ParseResult, Type};
use yunling_app::config::documents::Email;

/// The normalised address. An invalid one is passed on unchanged, because it matches no user.
#[derive(Debug)]
pub(crate) struct UserEmail(pub(crate) String);

impl Type for UserEmail {
    const IS_REQUIRED: bool = true;
    type RawValueType = Self;
    type RawElementValueType = Self;

    fn name() -> Cow<'static, str> {
        String::name()
    }

    fn schema_ref() -> MetaSchemaRef {
        String::schema_ref()
    }

    fn as_raw_value(&self) -> Option<&Self> {
        Some(self)
    }

    fn raw_element_iter<'a>(&'a self) -> Box<dyn Iterator<Item = &'a Self> + 'a> {
        Box::new(self.as_raw_value().into_iter())
    }
}

impl ParseFromParameter for UserEmail {
    fn parse_from_parameter(value: &str) -> ParseResult<Self> {
        let email = value.parse::<Email>();
        Ok(Self(email.map_or_else(|_| value.to_owned(), |email| email.to_string())))
    }
}
