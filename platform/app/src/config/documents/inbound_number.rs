use super::described::document;
use super::document::Reference;
use super::{DestinationDoc, Document, LineNumber, Name, ResourceKind, Sid};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// A number under which an account can be called (a DID).
    pub struct InboundNumberDoc {
        /// The number, as carriers may write it; calls find it in any spelling.
        pub number: Parsed<LineNumber>,
        /// The trunks over which calls to it come; absent: any.
        pub trunks: Option<Vec<Parsed<Name>>>,
        /// For people: `Hotline`.
        pub name: Option<Parsed<Text<128>>>,
        /// Whose callbacks tell of its calls, and whose call records they are.
        pub application: Parsed<Sid>,
        /// Where its calls go; absent: the application's back end is told and steers them.
        pub to: Option<DestinationDoc>,
        /// A pool to choose the caller ID of outgoing legs from. Default: show this number.
        pub caller_id_pool: Option<Parsed<Name>>,
        /// Whether to mask callers' numbers in callbacks, events and records. Default: false.
        pub mask_numbers: Option<bool>,
    }
}

impl Document for InboundNumberDoc {
    const KIND: ResourceKind = ResourceKind::InboundNumber;
    const NAMED_BY: &'static str = "number";

    fn name(&self) -> String {
        self.number.to_string()
    }

    fn problems(&self) -> Vec<(FieldPath, String)> {
        let to = FieldPath::root().key("to");
        self.to.iter().filter_map(|destination| destination.problem(&to)).collect()
    }

    fn references(&self) -> Vec<Reference> {
        let trunks = self.trunks.iter().flatten();
        trunks
            .map(|trunk| (ResourceKind::Trunk, trunk.to_string()))
            .chain([(ResourceKind::Application, self.application.to_string())])
            .chain(
                self.caller_id_pool
                    .iter()
                    .map(|pool| (ResourceKind::CallerIdPool, pool.to_string())),
            )
            .chain(self.to.as_ref().and_then(DestinationDoc::reference))
            .collect()
    }
}
