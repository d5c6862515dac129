use super::described::document;
use super::document::Reference;
use super::initial::{Initial, SecretField};
use super::{AgentNumber, Document, Email, LineNumber, Name, ResourceKind, Sid, Within};
use crate::config::yaml::{FieldPath, Parsed, Text};
use std::collections::BTreeMap;
use std::path::PathBuf;

document! {
    /// Somebody who talks to callers.
    pub struct AgentDoc {
        /// `agentNo`: by which colleagues reach him, and he signs in.
        pub number: Parsed<AgentNumber>,
        /// For people.
        pub name: Option<Parsed<Text<128>>>,
        /// What he signs in with at the telephone bar (`pwd`); stored hashed.
        #[serde(skip_serializing)]
        pub password: Option<SecretField>,
        /// A file that holds the password.
        #[serde(skip_serializing)]
        pub password_file: Option<PathBuf>,
        /// The environment variable that holds the password.
        #[serde(skip_serializing)]
        pub password_env: Option<String>,
        /// The console's user who is this agent, and needs no other password.
        pub user: Option<Parsed<Email>>,
        /// The applications that he works for; absent: all of the account's.
        pub applications: Option<Vec<Parsed<Sid>>>,
        /// Where his calls ring where he does not say at the sign-in; absent: in the browser.
        pub phone: Option<AgentPhone>,
        /// The password of his SIP telephone, which registers as `number@account`; stored sealed. Absent:
        /// he has none.
        #[serde(skip_serializing)]
        pub sip_password: Option<SecretField>,
        /// A file that holds the SIP telephone's password.
        #[serde(skip_serializing)]
        pub sip_password_file: Option<PathBuf>,
        /// The environment variable that holds it.
        #[serde(skip_serializing)]
        pub sip_password_env: Option<String>,
        /// His plain telephone, mobile or landline. Calls to it cost what any call does.
        pub pstn_number: Option<Parsed<LineNumber>>,
        /// Whether he is reached on his plain telephone while he is signed off; absent: no.
        pub reached_off_duty: Option<bool>,
        /// Whether his telephone answers by itself, after a tone; absent: it rings.
        pub auto_answer: Option<bool>,
        /// The caller ID that callees see when he calls; absent: the application's first.
        pub caller_id: Option<Parsed<LineNumber>>,
        /// A pool to choose the caller ID from. Takes precedence over `caller_id`.
        pub caller_id_pool: Option<Parsed<Name>>,
        /// The queues whose calls he takes, each with the round in which he is asked: the second only
        /// where nobody of the first is free.
        pub queues: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
        /// What he knows, each with how well: 1 hardly, 10 best.
        pub skills: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
    }
}

document! {
    /// A telephone of an agent.
    pub enum AgentPhone {
        /// In the browser, by PhoneKit (`phoneType` 3).
        Browser,
        /// A SIP telephone (`phoneType` 1).
        Sip,
        /// A plain telephone (`phoneType` 2).
        Pstn,
    }
}

impl AgentDoc {
    pub(super) fn password(&self) -> Initial<'_> {
        Initial {
            field: "password",
            in_place: self.password.as_ref(),
            in_file: self.password_file.as_ref(),
            in_env: self.password_env.as_ref(),
        }
    }

    pub(super) fn sip_password(&self) -> Initial<'_> {
        Initial {
            field: "sip_password",
            in_place: self.sip_password.as_ref(),
            in_file: self.sip_password_file.as_ref(),
            in_env: self.sip_password_env.as_ref(),
        }
    }
}

/// What is wrong with an agent whose SIP telephone has no password.
pub(super) const NO_SIP_PASSWORD: (&str, &str) = ("phone", "sip needs a sip_password");

impl AgentDoc {
    /// Whether his calls go to a SIP telephone that cannot register.
    pub(super) fn lacks_sip_password(&self, has_sip_password: bool) -> bool {
        self.phone == Some(AgentPhone::Sip) && !has_sip_password
    }
}

impl Document for AgentDoc {
    const KIND: ResourceKind = ResourceKind::Agent;
    const NAMED_BY: &'static str = "number";

    fn name(&self) -> String {
        self.number.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let needs_number = if self.phone == Some(AgentPhone::Pstn) {
            Some(("phone", "pstn needs a pstn_number"))
        } else if self.reached_off_duty == Some(true) {
            Some(("reached_off_duty", "it needs a pstn_number"))
        } else {
            None
        };
        let problem = needs_number.filter(|_| self.pstn_number.is_none());
        let problem =
            problem.map(|(field, problem)| (FieldPath::root().key(field), problem.to_owned()));
        problem.into_iter().collect()
    }

    fn references(&self) -> Vec<Reference> {
        let applications = self.applications.iter().flatten();
        let queues = self.queues.iter().flat_map(BTreeMap::keys);
        applications
            .map(|sid| (ResourceKind::Application, sid.to_string()))
            .chain(queues.map(|queue| (ResourceKind::Queue, queue.to_string())))
            .chain(
                self.caller_id_pool
                    .iter()
                    .map(|pool| (ResourceKind::CallerIdPool, pool.to_string())),
            )
            .chain(self.user.iter().map(|user| (ResourceKind::User, user.to_string())))
            .chain(self.caller_id.iter().map(|id| (ResourceKind::CallerId, id.to_string())))
            .collect()
    }
}
