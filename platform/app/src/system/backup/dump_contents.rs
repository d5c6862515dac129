//! Selects Yunling's objects from a dump of a whole PostgreSQL database.

use std::collections::HashSet;

use yunling_store::db::restore_target::{JOB_SCHEMA, TABLES};

/// Returns the entries of `pg_restore --list --verbose` to restore, in the form that `--use-list`
/// reads.
pub(super) fn select(listing: &str) -> String {
    let entries = entries(listing);
    let own_schema = entries.iter().find_map(|entry| match entry.tokens[..] {
        ["TABLE", schema, "node_lease", ..] => Some(schema),
        _ => None,
    });
    let is_own_table = |schema, table| Some(schema) == own_schema && TABLES.contains(&table);
    let (mut selected, mut list) = (HashSet::new(), String::new());
    for Entry { id, tokens, depends_on } in &entries {
        let is_own = match tokens[..] {
            // Not marked as selected, because other applications' objects may depend on it too.
            ["EXTENSION", "-", "hstore", ..] => {
                list += &format!("{id};\n");
                continue;
            }
            ["SCHEMA", "-", JOB_SCHEMA, ..] | [_, JOB_SCHEMA, ..] => true,
            ["TABLE", "DATA", schema, table, ..]
            | ["FK" | "CHECK", "CONSTRAINT", schema, table, ..]
            | ["TABLE" | "DEFAULT" | "CONSTRAINT", schema, table, ..] => {
                schema == JOB_SCHEMA || is_own_table(schema, table)
            }
            // The listing does not name these objects' tables.
            ["INDEX" | "SEQUENCE" | "COMMENT", ..] => {
                depends_on.iter().any(|id| selected.contains(id))
            }
            _ => false,
        };
        if is_own {
            selected.insert(*id);
            list += &format!("{id};\n");
        }
    }
    list
}

/// `ID; CATALOG OID TYPE… SCHEMA NAME… OWNER`, then optionally `; depends on: ID…`.
struct Entry<'a> {
    id: &'a str,
    /// The tokens from `TYPE` onwards.
    tokens: Vec<&'a str>,
    depends_on: Vec<&'a str>,
}

fn entries(listing: &str) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry<'_>> = Vec::new();
    for (id, rest) in listing.lines().filter_map(|line| line.split_once(';')) {
        if !id.is_empty() {
            let tokens = rest.split_whitespace().skip(2).collect();
            entries.push(Entry { id, tokens, depends_on: Vec::new() });
        } else if let Some(ids) = rest.trim().strip_prefix("depends on:")
            && let Some(entry) = entries.last_mut()
        {
            entry.depends_on = ids.split_whitespace().collect();
        }
    }
    entries
}
