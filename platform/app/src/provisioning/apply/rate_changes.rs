//! Describes a change to a tariff rate by rate. Two whole lists would hide the change from the
//! reader of a plan, and put megabytes into an audit row.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize as _;
use serde_json::Value;

use super::merge::FieldChange;
use crate::config::documents::{RateDoc, RateKey};

const MAX_LISTED: usize = 100;

/// Replaces the change to `rates` with one change for each rate that differs.
pub(super) fn itemise(changes: &mut Vec<FieldChange>) {
    let Some(index) = changes.iter().position(|change| change.field == "rates") else { return };
    let list = changes.remove(index);
    let (old, new) = (by_key(list.old), by_key(list.new));
    let keys: BTreeSet<&RateKey> =
        old.keys().chain(new.keys()).filter(|key| old.get(*key) != new.get(*key)).collect();
    changes.extend(keys.iter().take(MAX_LISTED).map(|key| FieldChange {
        field: format!("rates.{key}"),
        old: old.get(*key).cloned(),
        new: new.get(*key).cloned(),
    }));
    if keys.len() > MAX_LISTED {
        let new = Some((keys.len() - MAX_LISTED).into());
        changes.push(FieldChange { field: "rates.more_changes".to_owned(), old: None, new });
    }
}

fn by_key(list: Option<Value>) -> BTreeMap<RateKey, Value> {
    let Some(Value::Array(rates)) = list else { return BTreeMap::new() };
    let split = |mut rate: Value| {
        let key = RateDoc::deserialize(&rate).ok()?.key();
        rate.as_object_mut()?.retain(|field, _| {
            !matches!(field.as_str(), "prefix" | "direction" | "effective_from")
        });
        Some((key, rate))
    };
    rates.into_iter().filter_map(split).collect()
}
