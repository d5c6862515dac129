//! Contact lists: the columns that a message names, the template file and pasted text.

/// Splits a template into literal segments, each with the `{name}` that follows it.
fn segments(template: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    template.split_inclusive('}').map(|part| {
        let placeholder = part.strip_suffix('}').and_then(|part| part.rsplit_once('{'));
        placeholder.map_or((part, None), |(text, name)| (text, Some(name.trim())))
    })
}

/// Returns the distinct `{name}` placeholders of the templates, in order.
pub fn columns<'a>(templates: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for name in templates.flat_map(segments).filter_map(|(_, name)| name) {
        if !names.iter().any(|existing| existing == name) {
            names.push(name.to_owned());
        }
    }
    names
}

/// Replaces each `{name}` with its value.
pub fn fill(template: &str, value: impl Fn(&str) -> String) -> String {
    let filled = |(text, name): (&str, Option<&str>)| {
        text.to_owned() + &name.map(&value).unwrap_or_default()
    };
    segments(template).map(filled).collect()
}

/// A CSV file with only a header, because a forgotten sample row would be dialled. The byte order
/// mark makes Excel read UTF-8.
pub fn template(columns: &[String]) -> String {
    let cell = |name: &String| {
        // A leading space keeps a formula from running, and the import trims it.
        let guard = if name.starts_with(['=', '+', '-', '@']) { " " } else { "" };
        format!("\"{guard}{}\"", name.replace('"', "\"\""))
    };
    format!("\u{feff}{}\r\n", columns.iter().map(cell).collect::<Vec<_>>().join(","))
}

/// Converts pasted text to a list file. A table is unchanged; a run of numbers is split into lines.
pub fn normalise_pasted(text: &str) -> String {
    let cells = text.split([',', '，', '、', ';', '；', '\t', '\r', '\n']).map(str::trim);
    let cells: Vec<&str> = cells.filter(|cell| !cell.is_empty()).collect();
    let has_digits = |cell: &str| cell.chars().filter(|ch| ch.is_numeric()).count() >= 5;
    let is_table = text.contains(char::is_alphabetic) && !cells.iter().all(|cell| has_digits(cell));
    if is_table || text.contains('\t') { text.to_owned() } else { cells.join("\n") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_found_and_filled() {
        let templates = ["{ a }-{b}.wav", "{a}", "plain"];
        assert_eq!(columns(templates.into_iter()), ["a", "b"]);
        assert_eq!(fill(templates[0], |name| format!("{{{name}}}!")), "{a}!-{b}!.wav");
    }

    #[test]
    fn a_template_holds_no_formula() {
        let names = ["号码", "=1+1", "a\"b"].map(str::to_owned);
        assert_eq!(template(&names), "\u{feff}\"号码\",\" =1+1\",\"a\"\"b\"\r\n");
    }

    #[test]
    fn a_pasted_run_of_numbers_becomes_lines_and_a_table_stays() {
        assert_eq!(
            normalise_pasted("138 0010 0001，010-80001001; 12\n"),
            "138 0010 0001\n010-80001001\n12"
        );
        for table in ["号码,金额\n13800100001,12", "13800100001\t12000"] {
            assert_eq!(normalise_pasted(table), table);
        }
    }
}
