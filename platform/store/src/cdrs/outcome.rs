//! A conversation's outcome, from its records and in SQL. A test checks that the two agree.

use yunling_domain::conversation::ByeType;
use yunling_domain::records::call_outcome::{CallOutcome, LastLeg};

use crate::RequestKind;
use crate::cdrs::calls::Cdr;

/// Returns a conversation's outcome from its last leg.
pub fn outcome(last: &Cdr) -> CallOutcome {
    let was_bridged = |bye_type: ByeType| bye_type.number() >= ByeType::CallerHungUp.number();
    if last.bye_type.map_or(last.result == 0, was_bridged) {
        return CallOutcome::Answered;
    }
    CallOutcome::from_unanswered(&LastLeg {
        had_party_on_line: last.answered_at.is_some()
            || last.kind == RequestKind::Inbound
            || last.role.as_deref().is_some_and(|role| role != "customer"),
        was_dialled: last.was_dialled(),
        cause: &last.cause,
        sip_code: last.sip_code,
        q850: last.q850,
    })
}

/// Returns an SQL expression for the outcome of leg `c`'s conversation. A leg without a `bye_type`
/// is the conversation's only leg.
pub(super) fn sql() -> String {
    format!(
        "CASE WHEN c.bye_type IS NULL AND c.result = 0 OR c.bye_type >= 3 THEN '{}' \
         WHEN c.bye_type IS NULL THEN {} \
         ELSE (SELECT {} FROM \"call\" AS latest WHERE latest.conversation_id = c.conversation_id \
         ORDER BY latest.leg DESC LIMIT 1) END",
        CallOutcome::Answered.as_str(),
        unanswered_sql("c"),
        unanswered_sql("latest"),
    )
}

fn unanswered_sql(leg: &str) -> String {
    let causes = CallOutcome::UNANSWERED_CAUSES.join("', '");
    let mut cases = vec![
        (
            format!(
                "{leg}.answered_at IS NOT NULL OR {leg}.kind = 'inbound' OR {leg}.role <> 'customer'"
            ),
            CallOutcome::NotConnected,
        ),
        (
            format!(
                "{leg}.trunk IS NULL AND ({leg}.role IS NULL OR {leg}.agent IS NULL \
                 OR {leg}.sip_code IS NULL AND {leg}.rule IS NOT NULL)"
            ),
            CallOutcome::NotDialled,
        ),
        (format!("{leg}.cause IN ('{causes}')"), CallOutcome::NoAnswer),
    ];
    cases.extend(CallOutcome::SIGNALS.map(|(outcome, statuses, causes)| {
        let (statuses, causes) = (sql_list(statuses), sql_list(causes));
        (format!("{leg}.sip_code IN ({statuses}) OR {leg}.q850 IN ({causes})"), outcome)
    }));
    let cases: Vec<String> =
        cases.iter().map(|(when, then)| format!("WHEN {when} THEN '{}'", then.as_str())).collect();
    format!("CASE {} ELSE '{}' END", cases.join(" "), CallOutcome::Failed.as_str())
}

fn sql_list(codes: &[impl ToString]) -> String {
    codes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
