//! Derives identifiers from display names.

/// Leaves room for a suffix within the API's 64 characters.
const MAX_LEN: usize = 48;

/// Returns a free identifier for a display name: `Sales team` becomes `sales-team`. A name that is
/// not ASCII becomes `prefix` and a hash, so that a deleted item's identifier, which old call
/// records still hold, is not given to an unrelated one.
pub fn identifier(title: &str, prefix: &str, is_taken: &dyn Fn(&str) -> bool) -> String {
    let title = title.trim();
    let words = title.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_');
    let slug = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    // A queue named with digits alone would take the calls that agents dial to that number.
    let has_letter = slug.contains(|ch: char| ch.is_ascii_alphabetic());
    let base = if title.is_ascii() && has_letter && slug.len() <= MAX_LEN {
        slug.to_ascii_lowercase()
    } else {
        format!("{prefix}-{:08x}", fnv1a(title))
    };
    let (mut candidate, mut count) = (base.clone(), 1);
    while is_taken(&candidate) {
        count += 1;
        candidate = format!("{base}-{count}");
    }
    candidate
}

fn fnv1a(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

#[cfg(test)]
mod tests {
    use super::identifier;

    #[test]
    fn any_name_gives_a_valid_identifier_of_its_own() {
        let long = "x".repeat(128);
        let titles = ["售前", "售后", "VIP 售前", "VIP 售后", "..", "", "10086", &long];
        let names = titles.map(|title| identifier(title, "queue", &|_| false));
        for (index, name) in names.iter().enumerate() {
            assert!(name.starts_with("queue-") && name.len() == 14, "{name}");
            assert!(!names[..index].contains(name), "{name}");
        }
        assert_eq!(identifier(" 售前 ", "queue", &|_| false), names[0]);
    }

    #[test]
    fn an_english_name_stays_readable() {
        assert_eq!(identifier("Sales / EU_1", "queue", &|_| false), "sales-eu_1");
        let is_taken = |name: &str| ["sales", "sales-2"].contains(&name);
        assert_eq!(identifier("Sales", "queue", &is_taken), "sales-3");
    }
}
