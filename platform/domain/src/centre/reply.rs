//! A routing reply from the tenant's back end or a voice agent: the flow step to take (`next`), a
//! destination (`to`), and call variables to set (`keep`).

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::campaign::Variables;
use crate::centre::operation::{BadParam, Params};
use crate::centre::{Destination, Name};

pub(crate) const MAX_VARIABLES: usize = 64;
pub(crate) const MAX_NAME_BYTES: usize = 64;
pub(crate) const MAX_VALUE_BYTES: usize = 256;

/// The reply to an `ask` step or a routing request, or a stream's handover.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Reply {
    pub next: Option<Name>,
    pub to: Option<Destination>,
    /// The call variables to set.
    pub keep: Variables,
}

impl Reply {
    /// Parses a reply body. `null`, `""` and `[]` mean absent, as serialisers write them.
    ///
    /// # Errors
    /// Names the field and the cause.
    pub fn parse(body: &[u8]) -> Result<Self, String> {
        let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body).trim_ascii();
        if body.is_empty() {
            return Ok(Self::default());
        }
        let fields: Map<String, Value> =
            serde_json::from_slice(body).map_err(|_| "expected a JSON object in UTF-8")?;
        Self::from_fields(Params(&fields)).map_err(|error| error.to_string())
    }

    /// # Errors
    /// Names the field and the cause.
    pub fn from_fields(fields: Params<'_>) -> Result<Self, BadParam> {
        Ok(Self {
            keep: fields.variables("keep")?,
            next: fields.text("next", MAX_NAME_BYTES)?.map(Name::from),
            to: fields.nested_destination("to")?,
        })
    }
}

impl Params<'_> {
    /// Parses an object of call variables.
    pub fn variables(self, field: &str) -> Result<Variables, BadParam> {
        let bad = |problem| BadParam { field: field.to_owned(), problem };
        let (object, mut variables) = (self.object(field)?, Variables::new());
        for name in object.keys() {
            if name.len() > MAX_NAME_BYTES || variables.len() == MAX_VARIABLES {
                return Err(bad(format!(
                    "expected at most {MAX_VARIABLES} names of up to {MAX_NAME_BYTES} bytes"
                )));
            }
            if name.contains('\0') {
                return Err(bad("a name must not contain NUL".to_owned()));
            }
            let value = Params(&object).text(name, MAX_VALUE_BYTES).map_err(nest_error(field))?;
            variables.insert(name.clone(), value.unwrap_or_default());
        }
        Ok(variables)
    }

    /// Parses an object with one of `queue`, `flow`, `agent` and `number`.
    pub fn nested_destination(self, field: &str) -> Result<Option<Destination>, BadParam> {
        Params(&self.object(field)?).destination("agent").map_err(nest_error(field))
    }

    fn object(self, field: &str) -> Result<Map<String, Value>, BadParam> {
        match self.0.get(field) {
            None | Some(Value::Null) => Ok(Map::new()),
            Some(Value::String(text)) if text.is_empty() => Ok(Map::new()),
            Some(Value::Array(items)) if items.is_empty() => Ok(Map::new()),
            Some(Value::Object(inner)) => Ok(inner.clone()),
            Some(_) => {
                Err(BadParam { field: field.to_owned(), problem: "expected an object".to_owned() })
            }
        }
    }
}

fn nest_error(outer: &str) -> impl Fn(BadParam) -> BadParam {
    move |error| BadParam { field: format!("{outer}.{}", error.field), ..error }
}
