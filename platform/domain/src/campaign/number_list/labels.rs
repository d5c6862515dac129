//! Recognises rows that have a phone number but no callee: footers and a template's sample.

use crate::csv::{contains_any, is_author_label};

/// How a footer introduces the number of the list's owner. `家庭电话` may describe a callee's.
#[rustfmt::skip]
const CONTACT_ENDINGS: [&str; 16] = [
    "联系电话", "咨询电话", "客服电话", "服务电话", "投诉电话", "监督电话", "值班电话", "物业电话",
    "报修电话", "联系方式", "热线", "热线电话", "致电", "请联系", "请拨打", "hotline",
];
/// Under these headers, `客服热线` is an ordinary value.
const CATEGORY_WORDS: [&str; 8] =
    ["类", "来源", "渠道", "内容", "备注", "type", "source", "channel"];
const SAMPLE_LABELS: [&str; 5] = ["例", "例如", "示例", "样例", "example"];

/// Returns why the row's number, in the column `number`, is not called.
pub(super) fn reason_not_to_call(
    header: &[String],
    fields: &[String],
    number: usize,
) -> Option<&'static str> {
    if fields.iter().take(number).any(|field| is_author_label(field)) {
        Some("the row names the author of the list, who is not called")
    } else if is_contact_footer(header, fields, number) {
        Some(
            "the row looks like a footer with a contact number: to call it, change the text before the number",
        )
    } else if fields.first().is_some_and(|field| is_sample_label(field)) {
        Some("the row is marked as an example, so it is not called")
    } else {
        None
    }
}

/// Whether the row has only a label and the number.
fn is_contact_footer(header: &[String], fields: &[String], number: usize) -> bool {
    let mut others = (0..fields.len()).filter(|at| *at != number && !fields[*at].trim().is_empty());
    let (Some(column), None) = (others.next(), others.next()) else { return false };
    let label = fields[column].trim().trim_end_matches([':', '：']).to_lowercase();
    column < number
        && CONTACT_ENDINGS.iter().any(|ending| label.ends_with(ending))
        && !contains_any(&header[column].to_lowercase(), &CATEGORY_WORDS)
}

/// Matches `示例` and `例：张三`.
fn is_sample_label(cell: &str) -> bool {
    let label = cell.split([':', '：']).next().unwrap_or(cell).trim();
    SAMPLE_LABELS.iter().any(|known| known.eq_ignore_ascii_case(label))
}
