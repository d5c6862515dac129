use crate::config::documents::document::Reference;
use crate::config::documents::schema::document;
use crate::config::documents::{AgentNumber, Name, PhoneNumber, ResourceKind};
use crate::config::yaml::{FieldPath, Parsed};

document! {
    /// A call destination. Set exactly one field.
    #[derive(Default, PartialEq, Eq)]
    pub struct DestinationDoc {
        /// Route to a queue.
        pub queue: Option<Parsed<Name>>,
        /// Route to a flow.
        pub flow: Option<Parsed<Name>>,
        /// Route to an agent's current phone.
        pub agent: Option<Parsed<AgentNumber>>,
        /// Route to an external number.
        pub number: Option<Parsed<PhoneNumber>>,
    }
}

impl DestinationDoc {
    pub(crate) fn problem(&self, at: &FieldPath) -> Option<(FieldPath, String)> {
        let Self { queue, flow, agent, number } = self;
        let given = [queue.is_some(), flow.is_some(), agent.is_some(), number.is_some()];
        let is_exactly_one = given.into_iter().filter(|given| *given).count() == 1;
        (!is_exactly_one)
            .then(|| (at.clone(), "expected one of queue, flow, agent and number".to_owned()))
    }

    /// Returns the resource that handles the call next. A number may be one of the account's own.
    pub(crate) fn hop(&self) -> Option<Reference> {
        let number = self.number.as_ref();
        self.reference().or(number.map(|number| (ResourceKind::InboundNumber, number.to_string())))
    }

    pub(crate) fn reference(&self) -> Option<Reference> {
        let queue = self.queue.as_ref().map(|name| (ResourceKind::Queue, name.to_string()));
        let flow = self.flow.as_ref().map(|name| (ResourceKind::Flow, name.to_string()));
        let agent = self.agent.as_ref().map(|number| (ResourceKind::Agent, number.to_string()));
        queue.or(flow).or(agent)
    }
}
