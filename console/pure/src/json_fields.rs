//! Reads a JSON object field by field, for the generated API types.
//!
//! `#[derive(Deserialize)]` compiles an error path for every field, which would be a tenth of the
//! bundle. Here a field costs one call, and the first error is returned at the end.

use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

/// The unread fields of an object.
pub struct JsonFields {
    fields: Map<String, Value>,
    first_error: Option<String>,
}

impl JsonFields {
    /// Deserialises an object, and builds a value from its fields.
    ///
    /// # Errors
    /// The input is not an object, or a field has the wrong type.
    pub fn read<'de, D: Deserializer<'de>, T>(
        deserializer: D,
        build: impl FnOnce(&mut Self) -> T,
    ) -> Result<T, D::Error> {
        let mut fields = Self { fields: Map::deserialize(deserializer)?, first_error: None };
        let value = build(&mut fields);
        fields.first_error.map_or(Ok(value), |error| Err(Error::custom(error)))
    }

    /// Removes and returns a field. A missing one has its type's default.
    #[inline(never)]
    pub fn take<T: DeserializeOwned + Default>(&mut self, name: &str) -> T {
        match self.fields.remove(name).map(serde_json::from_value) {
            Some(Ok(value)) => return value,
            Some(Err(error)) => self.record_error(name, &error),
            None => {}
        }
        T::default()
    }

    fn record_error(&mut self, name: &str, error: &serde_json::Error) {
        self.first_error.get_or_insert_with(|| format!("{name}: {error}"));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(object: Value) -> Result<(String, Option<u32>), String> {
        JsonFields::read(object, |fields| (fields.take("name"), fields.take("count")))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn missing_fields_have_defaults_and_unknown_ones_are_ignored() {
        assert_eq!(read(json!({ "name": "a", "count": 2, "new": 1 })), Ok(("a".into(), Some(2))));
        assert_eq!(read(json!({ "count": null })), Ok((String::new(), None)));
    }

    #[test]
    fn error_names_the_first_invalid_field() {
        let result = read(json!({ "name": 1, "count": "two" }));
        assert!(result.is_err_and(|error| error.starts_with("name: invalid type")));
        assert!(read(json!([])).is_err());
    }
}
