/// The leading digits of an 11-digit number that stay visible.
const HEAD_DIGITS: usize = 3;
/// The trailing digits that stay visible.
const TAIL_DIGITS: usize = 4;
const MOBILE_DIGITS: usize = 11;

/// Masks a number, as in `138****0001`. Other lengths show the same proportions, rounded down, and
/// never more digits than a mobile does.
pub fn masked(number: &str) -> String {
    let count = number.chars().count();
    let share = |visible: usize| (count * visible / MOBILE_DIGITS).min(visible);
    let (head, tail) = (share(HEAD_DIGITS), share(TAIL_DIGITS));
    let hidden = |index: usize| index >= head && index < count - tail;
    number.chars().enumerate().map(|(index, c)| if hidden(index) { '*' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::masked;

    #[test]
    fn the_middle_is_hidden() {
        for (number, expected) in [
            ("13800000001", "138****0001"),
            ("057112345678", "057*****5678"),
            ("0085221234567", "008******4567"),
            ("95588", "9***8"),
            ("1", "*"),
            ("", ""),
        ] {
            assert_eq!(masked(number), expected, "{number}");
        }
    }
}
