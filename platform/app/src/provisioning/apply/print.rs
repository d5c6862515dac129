//! Formats a plan as text.

use std::fmt;

use serde_json::Value;

use super::plan::{Action, Plan, SecretEffect, Step};

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut set = None;
        for step in self.steps.iter().filter(|step| step.should_print()) {
            if set != Some(&step.set) {
                writeln!(f, "{}", step.set)?;
                set = Some(&step.set);
            }
            step.fmt(f)?;
        }
        for problem in &self.problems {
            writeln!(f, "  ✗ {}: {}", problem.at, problem.problem)?;
        }
        let open_conflicts = self.steps.iter().filter(|step| step.has_open_conflict()).count();
        write!(
            f,
            "{} to create, {} to change, {} to delete, {} with conflicts, {} unchanged",
            self.count(Action::Create),
            self.count(Action::Change) + self.count(Action::Adopt),
            self.count(Action::Delete),
            open_conflicts,
            self.count(Action::Unchanged)
        )?;
        if !self.problems.is_empty() {
            write!(f, "; {} to fix before anything can be applied", self.problems.len())?;
        }
        writeln!(f)
    }
}

impl Step {
    fn should_print(&self) -> bool {
        self.action != Action::Unchanged || !self.notes.is_empty() || !self.conflicts.is_empty()
    }

    const fn sign(&self) -> char {
        match self.action {
            Action::Create => '+',
            Action::Change | Action::Adopt => '~',
            Action::Delete => '-',
            Action::Conflict => '!',
            Action::Unchanged => ' ',
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "  {} {} {}", self.sign(), self.kind, self.key)?;
        if !self.account.is_empty() && self.account != self.key {
            write!(f, " (account {})", self.account)?;
        }
        writeln!(f)?;
        for change in &self.changes {
            write!(f, "      {}: ", change.field)?;
            match (&change.old, &change.new) {
                (None, Some(new)) => writeln!(f, "{}", Truncated(new))?,
                (Some(old), Some(new)) => writeln!(f, "{} → {}", Truncated(old), Truncated(new))?,
                (Some(old), None) => writeln!(f, "{} → absent", Truncated(old))?,
                (None, None) => writeln!(f, "absent")?,
            }
        }
        for secret in &self.secrets {
            let name = secret.name.as_str();
            let fingerprint = secret
                .fingerprint
                .as_ref()
                .map(|fingerprint| format!(" (fingerprint {fingerprint})"))
                .unwrap_or_default();
            match secret.effect {
                SecretEffect::Set => writeln!(f, "      {name}: set{fingerprint}")?,
                SecretEffect::Generate => writeln!(f, "      {name}: generated, shown once")?,
                SecretEffect::Remove => writeln!(f, "      {name}: removed")?,
                SecretEffect::Conflict => {
                    writeln!(
                        f,
                        "    ! {name}: changed on both sides; the stored value is kept (--force uses the file's)"
                    )?;
                }
            }
        }
        for conflict in &self.conflicts {
            let absent = Value::String("(absent)".to_owned());
            let side =
                |value: &Option<Value>| Truncated(value.as_ref().unwrap_or(&absent)).to_string();
            writeln!(
                f,
                "    ! {}: changed on both sides: applied {}, stored {}, file {}; {}",
                conflict.field,
                side(&conflict.base),
                side(&conflict.stored),
                side(&conflict.file),
                if conflict.taken {
                    "the file's value is used"
                } else {
                    "the stored value is kept (--force uses the file's)"
                }
            )?;
        }
        for note in &self.notes {
            writeln!(f, "      # {note}")?;
        }
        Ok(())
    }
}

/// Displays a value as JSON, truncated if long.
struct Truncated<'a>(&'a Value);

impl fmt::Display for Truncated<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_CHARS: usize = 80;
        let text = self.0.to_string();
        match text.char_indices().nth(MAX_CHARS) {
            Some((cut, _)) => write!(f, "{}…", &text[..cut]),
            None => f.write_str(&text),
        }
    }
}
