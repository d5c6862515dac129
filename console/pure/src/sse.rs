//! Parses server-sent events as specified in the HTML standard.

/// Returns the name and data of an event block, or `None` if it has no data, like a keep-alive.
pub fn parse_sse_event(block: &str) -> Option<(String, String)> {
    let (mut name, mut data) = ("message", Vec::new());
    for line in block.lines() {
        let (field, value) = line.split_once(':').unwrap_or((line, ""));
        let value = value.strip_prefix(' ').unwrap_or(value);
        match field {
            "event" => name = value,
            "data" => data.push(value),
            _ => {}
        }
    }
    (!data.is_empty()).then(|| (name.to_owned(), data.join("\n")))
}

#[cfg(test)]
mod tests {
    use super::parse_sse_event;

    #[test]
    fn a_block_is_an_event_if_it_has_data() {
        for (block, expected) in [
            ("event: timeline\nid: 4\ndata: {\"a\":1}\n\n", Some(("timeline", "{\"a\":1}"))),
            ("data:one\ndata: two\n\n", Some(("message", "one\ntwo"))),
            (": still here\n\n", None),
            ("event: end\n\n", None),
        ] {
            let expected = expected.map(|(name, data)| (name.to_owned(), data.to_owned()));
            assert_eq!(parse_sse_event(block), expected, "{block:?}");
        }
    }
}
