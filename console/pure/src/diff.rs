//! Line-by-line diff of two texts.

/// Unchanged lines shown on each side of a change.
const CONTEXT_LINES: usize = 3;
/// Above this many line pairs to compare, the diff is not minimal.
const MAX_PAIRS: usize = 1_000_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiffLineKind {
    Unchanged,
    Removed,
    Added,
    /// A placeholder for unchanged lines far from any change.
    Elided,
}

/// Returns the changed lines with their context.
pub fn diff_lines<'a>(old: &'a str, new: &'a str) -> Vec<(DiffLineKind, &'a str)> {
    let lines = full_diff(&old.lines().collect::<Vec<_>>(), &new.lines().collect::<Vec<_>>());
    let is_near = |at: usize| {
        let context = at.saturating_sub(CONTEXT_LINES)..(at + CONTEXT_LINES + 1).min(lines.len());
        lines[context].iter().any(|(line, _)| *line != DiffLineKind::Unchanged)
    };
    let mut visible_lines: Vec<(DiffLineKind, &str)> = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        if is_near(at) {
            visible_lines.push(*line);
        } else if visible_lines.last().is_none_or(|(last, _)| *last != DiffLineKind::Elided) {
            visible_lines.push((DiffLineKind::Elided, ""));
        }
    }
    visible_lines
}

fn full_diff<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<(DiffLineKind, &'a str)> {
    // Skip the common prefix and suffix, which are most of a long text.
    let is_same = |(old, new): &(&&str, &&str)| old == new;
    let head = old.iter().zip(new).take_while(is_same).count();
    let (old_rest, new_rest) = (&old[head..], &new[head..]);
    let tail = old_rest.iter().rev().zip(new_rest.iter().rev()).take_while(is_same).count();
    let (changed, suffix) = old_rest.split_at(old_rest.len() - tail);
    let unchanged = |line: &&'a str| (DiffLineKind::Unchanged, *line);
    let mut lines: Vec<(DiffLineKind, &str)> = old[..head].iter().map(unchanged).collect();
    lines.extend(lcs_diff(changed, &new_rest[..new_rest.len() - tail]));
    lines.extend(suffix.iter().map(unchanged));
    lines
}

fn lcs_diff<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<(DiffLineKind, &'a str)> {
    let width = new.len() + 1;
    // The length of the longest common subsequence from each pair of positions onwards.
    let mut lcs_lengths = Vec::new();
    if old.len() * new.len() <= MAX_PAIRS {
        lcs_lengths = vec![0_u32; (old.len() + 1) * width];
        for old_index in (0..old.len()).rev() {
            for new_index in (0..new.len()).rev() {
                let (down, right) = (
                    lcs_lengths[(old_index + 1) * width + new_index],
                    lcs_lengths[old_index * width + new_index + 1],
                );
                lcs_lengths[old_index * width + new_index] = if old[old_index] == new[new_index] {
                    lcs_lengths[(old_index + 1) * width + new_index + 1] + 1
                } else {
                    down.max(right)
                };
            }
        }
    }
    let lcs_length = |old_index: usize, new_index: usize| {
        lcs_lengths.get(old_index * width + new_index).copied().unwrap_or_default()
    };
    let (mut old_index, mut new_index, mut lines) = (0, 0, Vec::new());
    loop {
        match (old.get(old_index), new.get(new_index)) {
            (Some(old_line), Some(new_line)) if old_line == new_line => {
                lines.push((DiffLineKind::Unchanged, *old_line));
                (old_index, new_index) = (old_index + 1, new_index + 1);
            }
            (Some(old_line), new_line)
                if new_line.is_none()
                    || lcs_length(old_index + 1, new_index)
                        >= lcs_length(old_index, new_index + 1) =>
            {
                lines.push((DiffLineKind::Removed, *old_line));
                old_index += 1;
            }
            (_, Some(new_line)) => {
                lines.push((DiffLineKind::Added, *new_line));
                new_index += 1;
            }
            _ => return lines,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::DiffLineKind::{Added, Elided, Removed, Unchanged};
    use super::diff_lines;

    #[test]
    fn shows_changes_with_context() {
        for (old, new, expected) in [
            ("a\nb", "a\nb", vec![(Elided, "")]),
            ("", "a", vec![(Added, "a")]),
            ("a", "", vec![(Removed, "a")]),
            (
                "a\nb\nc",
                "a\nx\nc",
                vec![(Unchanged, "a"), (Removed, "b"), (Added, "x"), (Unchanged, "c")],
            ),
            (
                "a\nb\nc",
                "b\nc\na",
                vec![(Removed, "a"), (Unchanged, "b"), (Unchanged, "c"), (Added, "a")],
            ),
            (
                "1\n2\n3\n4\n5\n6",
                "1\n2\n3\n4\n5\n6\n7",
                vec![
                    (Elided, ""),
                    (Unchanged, "4"),
                    (Unchanged, "5"),
                    (Unchanged, "6"),
                    (Added, "7"),
                ],
            ),
        ] {
            assert_eq!(diff_lines(old, new), expected, "{old:?} {new:?}");
        }
    }

    #[test]
    fn long_texts_are_compared_too() {
        let old: String = (0..2_000).map(|line| format!("{line}\n")).collect();
        let new = old.replace("\n1000\n", "\nx\n");
        let diff = diff_lines(&old, &new);
        assert!(diff.contains(&(Removed, "1000")) && diff.contains(&(Added, "x")));
    }
}
