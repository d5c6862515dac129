//! A test oracle: CLDR's spell-out rules and an interpreter for them.
//!
//! The rules in `cldr-spellout.json` are from CLDR 48 (only the rule sets used here, unchanged; the
//! licence is in the file). The rule language is described in UTS #35, part 3, "Rule-Based Number
//! Formatting". The interpreter supports base values with radix, the substitutions `←←`, `→→` and
//! `==` with or without a rule set's name, optional text in brackets, and the leading apostrophe.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeMap;

type RuleSets = BTreeMap<String, Vec<Rule>>;

struct Rule {
    base: u64,
    divisor: u64,
    text: String,
}

/// The spell-out rules of one language.
pub(super) struct Spellout {
    sets: RuleSets,
}

impl Spellout {
    pub(super) fn load(lang: &str) -> Self {
        let file: serde_json::Value =
            serde_json::from_str(include_str!("cldr-spellout.json")).unwrap();
        let mut sets = RuleSets::new();
        for (name, rules) in file[lang].as_object().unwrap() {
            let rules = rules.as_array().unwrap().iter();
            let rules = rules.filter_map(|rule| {
                Rule::parse(rule[0].as_str().unwrap(), rule[1].as_str().unwrap())
            });
            sets.insert(name.clone(), rules.collect());
        }
        Spellout { sets }
    }

    /// Spells out a number with rule set `set`.
    pub(super) fn spell(&self, set: &str, number: u64) -> String {
        let rules = &self.sets[set];
        let rule = rules.iter().rfind(|rule| rule.base <= number).unwrap();
        let mut output = String::new();
        self.apply(set, rule, &rule.text, number, &mut output);
        output
    }

    fn apply(&self, set: &str, rule: &Rule, text: &str, number: u64, output: &mut String) {
        let mut rest = text;
        while let Some(first) = rest.chars().next() {
            let after = &rest[first.len_utf8()..];
            match first {
                '[' => {
                    let end = after.find(']').unwrap();
                    if !number.is_multiple_of(rule.divisor) {
                        self.apply(set, rule, &after[..end], number, output);
                    }
                    rest = &after[end + 1..];
                }
                '←' | '→' | '=' => {
                    let end = after.find(first).unwrap();
                    let set_name = &after[..end];
                    let value = match first {
                        '←' => number / rule.divisor,
                        '→' => number % rule.divisor,
                        _ => number,
                    };
                    output.push_str(
                        &self.spell(if set_name.is_empty() { set } else { set_name }, value),
                    );
                    rest = &after[end + first.len_utf8()..];
                }
                other => {
                    output.push(other);
                    rest = after;
                }
            }
        }
    }
}

impl Rule {
    /// Returns `None` for the rules for negative, fractional and special numbers, which the tests
    /// do not use.
    fn parse(head: &str, text: &str) -> Option<Rule> {
        let (base, radix) = head.split_once('/').unwrap_or((head, "10"));
        let (base, radix): (u64, u64) = (base.parse().ok()?, radix.parse().ok()?);
        let mut divisor = 1;
        while base / divisor >= radix {
            divisor *= radix;
        }
        let text = text.strip_suffix(';').unwrap();
        Some(Rule { base, divisor, text: text.strip_prefix('\'').unwrap_or(text).to_owned() })
    }
}
