//! Decides what an apply does to a secret, from fingerprints alone.

use crate::config::documents::{ResourceKind, SecretName};
use crate::secrets::Fingerprint;

/// The treatment of a document's secret after the first apply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SecretRule {
    /// The file gives only the initial value. A secret that has since been rotated is never
    /// overwritten.
    Initial {
        /// Whether to generate a secret if the file gives none.
        generated: bool,
    },
    /// Merged like any field: a trunk's password comes from the carrier, and is changed in the
    /// file.
    Merged,
}

/// Returns the secrets of a resource kind.
pub(crate) const fn secrets_of(kind: ResourceKind) -> &'static [(SecretName, SecretRule)] {
    match kind {
        ResourceKind::Trunk => &[(SecretName::Password, SecretRule::Merged)],
        ResourceKind::Account => &[(SecretName::Token, SecretRule::Initial { generated: true })],
        ResourceKind::User => &[(SecretName::Password, SecretRule::Initial { generated: false })],
        ResourceKind::Application => {
            &[(SecretName::WebhookSecret, SecretRule::Initial { generated: true })]
        }
        ResourceKind::Agent => &[
            (SecretName::Password, SecretRule::Merged),
            (SecretName::SipPassword, SecretRule::Merged),
        ],
        ResourceKind::Tariff
        | ResourceKind::Route
        | ResourceKind::CallerId
        | ResourceKind::CallerIdPool
        | ResourceKind::Skill
        | ResourceKind::PauseReason
        | ResourceKind::Pronunciation
        | ResourceKind::MessageTemplate
        | ResourceKind::Schedule
        | ResourceKind::Queue
        | ResourceKind::Flow
        | ResourceKind::InboundNumber
        | ResourceKind::Media => &[],
    }
}

/// A secret's fingerprints on the three sides of the merge.
#[derive(Debug, Clone, Copy)]
pub(super) struct Fingerprints<'a> {
    /// From the file when it was last applied.
    pub(super) base: Option<&'a Fingerprint>,
    pub(super) stored: Option<&'a Fingerprint>,
    /// From the current file.
    pub(super) file: Option<&'a Fingerprint>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SecretAction {
    Keep,
    /// Leaves the stored secret, and reports that the file's differing value is ignored.
    KeepAndWarn,
    /// Stores the file's secret.
    Set,
    Generate,
    Remove,
    /// Changed on both sides; the file's value wins only with `force`.
    Conflict,
}

pub(super) fn decide_secret(
    rule: SecretRule,
    fingerprints: Fingerprints<'_>,
    force: bool,
) -> SecretAction {
    let Fingerprints { base, stored, file } = fingerprints;
    match rule {
        SecretRule::Initial { generated } => match (stored, file) {
            (None, Some(_)) => SecretAction::Set,
            (None, None) if generated => SecretAction::Generate,
            (Some(stored), Some(new)) if stored != new && file != base => SecretAction::KeepAndWarn,
            _ => SecretAction::Keep,
        },
        SecretRule::Merged if file == base || file == stored => SecretAction::Keep,
        SecretRule::Merged => match (stored == base || stored.is_none(), file) {
            (true, Some(_)) => SecretAction::Set,
            (true, None) => SecretAction::Remove,
            (false, Some(_)) if force => SecretAction::Set,
            (false, None) if force => SecretAction::Remove,
            (false, _) => SecretAction::Conflict,
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decides_every_combination_of_fingerprints() {
        use SecretAction::{Conflict, Generate, Keep, KeepAndWarn, Remove, Set};
        let generated = SecretRule::Initial { generated: true };
        let given = SecretRule::Initial { generated: false };
        // (rule, base, stored, file, without force, with force); "" is absent
        let cases = [
            (generated, "", "", "", Generate, Generate),
            (given, "", "", "", Keep, Keep),
            (generated, "", "", "a", Set, Set),
            (generated, "a", "a", "a", Keep, Keep),
            (generated, "a", "r", "a", Keep, Keep),
            (generated, "a", "a", "b", KeepAndWarn, KeepAndWarn),
            (generated, "a", "r", "b", KeepAndWarn, KeepAndWarn),
            (generated, "a", "r", "r", Keep, Keep),
            (generated, "a", "a", "", Keep, Keep),
            (SecretRule::Merged, "", "", "", Keep, Keep),
            (SecretRule::Merged, "", "", "a", Set, Set),
            (SecretRule::Merged, "a", "a", "a", Keep, Keep),
            (SecretRule::Merged, "a", "r", "a", Keep, Keep),
            (SecretRule::Merged, "a", "a", "b", Set, Set),
            (SecretRule::Merged, "a", "a", "", Remove, Remove),
            (SecretRule::Merged, "a", "r", "b", Conflict, Set),
            (SecretRule::Merged, "a", "r", "", Conflict, Remove),
            (SecretRule::Merged, "a", "b", "b", Keep, Keep),
        ];
        for (rule, base, stored, file, unforced, forced) in cases {
            let fingerprint = |text: &str| (!text.is_empty()).then(|| Fingerprint::from_text(text));
            let (base, stored, file) = (fingerprint(base), fingerprint(stored), fingerprint(file));
            let fingerprints =
                Fingerprints { base: base.as_ref(), stored: stored.as_ref(), file: file.as_ref() };
            assert_eq!(
                decide_secret(rule, fingerprints, false),
                unforced,
                "{rule:?} {fingerprints:?}"
            );
            assert_eq!(
                decide_secret(rule, fingerprints, true),
                forced,
                "{rule:?} {fingerprints:?} with force"
            );
        }
    }
}
