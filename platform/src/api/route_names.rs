//! Route templates for metrics and traces.

use std::collections::HashMap;
use std::sync::LazyLock;

use poem_openapi::{OpenApi, OpenApiService};

/// The documented path for a router pattern. poem-openapi numbers its parameters (`/calls/:param0`),
/// and this restores their names (`/calls/{callId}`). Other patterns are returned unchanged.
pub(crate) fn route_name(pattern: &str) -> &str {
    static NAMES: LazyLock<HashMap<String, String>> = LazyLock::new(|| names(&super::service()));
    NAMES.get(pattern).map_or(pattern, String::as_str)
}

fn names<T: OpenApi>(_: &OpenApiService<T, ()>) -> HashMap<String, String> {
    let paths = T::meta().into_iter().flat_map(|api| api.paths);
    paths.map(|meta| (to_router_pattern(&meta.path), meta.path)).collect()
}

fn to_router_pattern(path: &str) -> String {
    let mut parts: Vec<String> = path.split('/').map(str::to_owned).collect();
    for (index, part) in parts.iter_mut().filter(|part| part.starts_with('{')).enumerate() {
        *part = format!(":param{index}");
    }
    parts.join("/")
}
