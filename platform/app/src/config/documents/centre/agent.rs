use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::config::documents::document::Reference;
use crate::config::documents::schema::document;
use crate::config::documents::secret_source::{SecretField, SecretSource};
use crate::config::documents::{
    AgentNumber, DestinationDoc, Document, Email, Name, PhoneNumber, ResourceKind, Sid, SrtpName,
    Within,
};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A contact centre agent.
    pub struct AgentDoc {
        /// The agent number (`agentNo`), used for sign-in and internal calls.
        pub number: Parsed<AgentNumber>,
        /// A display name.
        pub name: Option<Parsed<Text<128>>>,
        /// The phone bar password (`pwd`), stored hashed.
        #[serde(skip_serializing)]
        pub password: Option<SecretField>,
        /// A file that holds the password.
        #[serde(skip_serializing)]
        pub password_file: Option<PathBuf>,
        /// The environment variable that holds the password.
        #[serde(skip_serializing)]
        pub password_env: Option<String>,
        /// The console user linked to this agent. That user needs no agent password.
        pub user: Option<Parsed<Email>>,
        /// The applications that the agent works for. Default: all.
        pub applications: Option<Vec<Parsed<Sid>>>,
        /// The phone to use if none is chosen at sign-in. Default: the browser.
        pub phone: Option<AgentPhone>,
        /// The password of the agent's SIP phone, which registers as `number@account`. Stored
        /// encrypted. Omit it if the agent has no SIP phone.
        #[serde(skip_serializing)]
        pub sip_password: Option<SecretField>,
        /// A file that holds the SIP phone's password.
        #[serde(skip_serializing)]
        pub sip_password_file: Option<PathBuf>,
        /// The environment variable that holds the SIP phone's password.
        #[serde(skip_serializing)]
        pub sip_password_env: Option<String>,
        /// SRTP for the agent's SIP phones, with keys in the SDP (SDES). Use it with TLS, which
        /// protects the keys. Default: off.
        pub srtp: Option<SrtpName>,
        /// The agent's PSTN phone, mobile or landline. Calls to it are ordinary chargeable calls.
        pub pstn_number: Option<Parsed<PhoneNumber>>,
        /// Whether calls go to the agent's PSTN phone while the agent is signed off. Default: false.
        pub reached_off_duty: Option<bool>,
        /// Whether the phone answers automatically after a tone. Default: false.
        pub auto_answer: Option<bool>,
        /// The destination of a direct call that the agent does not answer, declines or cannot take.
        /// Default: the call ends.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub when_unanswered: Option<DestinationDoc>,
        /// Seconds for which a direct call rings. Default: 20 with `when_unanswered`, else the
        /// platform's ring timeout.
        #[serde(skip_serializing_if = "Option::is_none")]
        pub direct_ring_s: Option<Within<5, 120>>,
        /// Whether the agent must press 1 to take a call on their PSTN phone, so that its voicemail
        /// never gets a customer. Default: false.
        pub confirm_answer: Option<bool>,
        /// The caller ID for the agent's outbound calls. Default: the application's first.
        pub caller_id: Option<Parsed<PhoneNumber>>,
        /// A pool to choose the caller ID from. Takes precedence over `caller_id`.
        pub caller_id_pool: Option<Parsed<Name>>,
        /// The agent's queues, each with a tier. A higher tier is offered calls only when no agent in a
        /// lower tier is free.
        pub queues: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
        /// The agent's skills, each with a level from 1 (lowest) to 10 (highest).
        pub skills: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
    }
}

document! {
    /// The type of an agent's phone.
    pub enum AgentPhone {
        /// A browser phone, using PhoneKit (`phoneType` 3).
        Browser,
        /// A SIP phone (`phoneType` 1).
        Sip,
        /// A PSTN phone (`phoneType` 2).
        Pstn,
    }
}

impl AgentDoc {
    pub(crate) fn password(&self) -> SecretSource<'_> {
        SecretSource {
            field: "password",
            inline: self.password.as_ref(),
            in_file: self.password_file.as_ref(),
            in_env: self.password_env.as_ref(),
        }
    }

    pub(crate) fn sip_password(&self) -> SecretSource<'_> {
        SecretSource {
            field: "sip_password",
            inline: self.sip_password.as_ref(),
            in_file: self.sip_password_file.as_ref(),
            in_env: self.sip_password_env.as_ref(),
        }
    }
}

/// The field and message reported for a SIP phone without a password.
pub(crate) const NO_SIP_PASSWORD: (&str, &str) = ("phone", "sip requires a sip_password");

impl AgentDoc {
    /// Whether the agent uses a SIP phone that has no password, and so cannot register.
    pub(crate) fn lacks_sip_password(&self, has_sip_password: bool) -> bool {
        self.phone == Some(AgentPhone::Sip) && !has_sip_password
    }
}

impl Document for AgentDoc {
    const KIND: ResourceKind = ResourceKind::Agent;
    const KEY_FIELD: &'static str = "number";

    fn name(&self) -> String {
        self.number.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let needs_number = if self.phone == Some(AgentPhone::Pstn) {
            Some(("phone", "pstn requires a pstn_number"))
        } else if self.reached_off_duty == Some(true) {
            Some(("reached_off_duty", "requires a pstn_number"))
        } else {
            None
        };
        let problem = needs_number.filter(|_| self.pstn_number.is_none());
        let problem =
            problem.map(|(field, problem)| (FieldPath::root().key(field), problem.to_owned()));
        let mut problems = Vec::from_iter(problem);
        if let Some(to) = &self.when_unanswered {
            let field = FieldPath::root().key("when_unanswered");
            problems.extend(to.problem(&field));
            if to.agent.as_ref() == Some(&self.number) {
                problems.push((field, "must not lead back to this agent".to_owned()));
            }
        }
        problems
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
            .chain(self.when_unanswered.as_ref().and_then(DestinationDoc::reference))
            .chain(self.user.iter().map(|user| (ResourceKind::User, user.to_string())))
            .chain(self.caller_id.iter().map(|id| (ResourceKind::CallerId, id.to_string())))
            .collect()
    }
}
