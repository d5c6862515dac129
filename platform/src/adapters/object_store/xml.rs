//! Reads elements from S3's responses, whose fixed shapes need no XML parser.

/// The content of each `<name>` element, still escaped.
pub(super) fn elements<'a>(xml: &'a str, name: &str) -> Vec<&'a str> {
    let (open, close) = (format!("<{name}>"), format!("</{name}>"));
    let rests = xml.split(open.as_str()).skip(1);
    rests.filter_map(|rest| Some(rest.split_once(close.as_str())?.0)).collect()
}

/// The text of the first `<name>` element.
pub(super) fn text(xml: &str, name: &str) -> Option<String> {
    let entities = [
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&#34;", "\""),
        ("&apos;", "'"),
        ("&#39;", "'"),
        ("&amp;", "&"),
    ];
    let escaped = elements(xml, name).into_iter().next()?.to_owned();
    Some(entities.into_iter().fold(escaped, |text, (entity, plain)| text.replace(entity, plain)))
}
