use std::collections::BTreeMap;

use crate::Number;
use crate::numbers::Prefix;

/// Maps number prefixes to trunks. Only the longest matching prefix applies. A number with no match
/// uses its caller ID's trunks, in their own order.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RouteTable(BTreeMap<Prefix, Vec<String>>);

impl RouteTable {
    /// Creates a table. If two routes have the same prefix, the later one wins.
    pub fn new(routes: impl IntoIterator<Item = (Prefix, Vec<String>)>) -> Self {
        Self(routes.into_iter().collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a number's route: the matching prefix, and its trunks in order.
    pub fn find(&self, number: &Number) -> Option<(&Prefix, &[String])> {
        if self.0.is_empty() {
            return None;
        }
        Prefix::prefixes_of(number)
            .find_map(|prefix| self.0.get_key_value(&prefix))
            .map(|(prefix, trunks)| (prefix, trunks.as_slice()))
    }
}
