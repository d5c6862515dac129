//! Phone numbers as call records show them.

/// A stored number, which may be masked, in national form.
pub fn national(number: &str) -> String {
    let Some(rest) = number.strip_prefix("+86") else {
        return number.strip_prefix('+').map_or_else(|| number.to_owned(), |n| format!("00{n}"));
    };
    let is_mobile = rest.starts_with('1') && !rest.starts_with("10");
    let is_toll_free = rest.starts_with("400") || rest.starts_with("800");
    if is_mobile || is_toll_free { rest.to_owned() } else { format!("0{rest}") }
}

#[test]
fn only_landlines_get_a_leading_zero() {
    for (stored, displayed) in [
        ("+8613800100001", "13800100001"),
        ("+86138****0001", "138****0001"),
        ("+861080001001", "01080001001"),
        ("+8657188001001", "057188001001"),
        ("+864008001001", "4008001001"),
        ("+12125550100", "0012125550100"),
        ("95588", "95588"),
    ] {
        assert_eq!(national(stored), displayed);
    }
}
