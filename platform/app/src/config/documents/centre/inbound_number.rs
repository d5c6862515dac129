use crate::config::documents::document::Reference;
use crate::config::documents::schema::document;
use crate::config::documents::{DestinationDoc, Document, Name, PhoneNumber, ResourceKind, Sid};
use crate::config::yaml::{FieldPath, Parsed, Text};

document! {
    /// An inbound number (DID) of an account.
    pub struct InboundNumberDoc {
        /// The phone number. Inbound calls match it in any format.
        pub number: Parsed<PhoneNumber>,
        /// The trunks that deliver its calls. Default: any.
        pub trunks: Option<Vec<Parsed<Name>>>,
        /// A display name, such as `Hotline`.
        pub name: Option<Parsed<Text<128>>>,
        /// The application that receives its callbacks and owns its call records.
        pub application: Parsed<Sid>,
        /// The destination of its calls. Default: the application's backend is notified and routes
        /// them.
        pub to: Option<DestinationDoc>,
        /// A pool to choose the caller ID of outgoing legs from. Default: show this number.
        pub caller_id_pool: Option<Parsed<Name>>,
        /// Whether to mask callers' numbers in callbacks, events and records. Default: false.
        pub mask_numbers: Option<bool>,
        /// Whether to reject callers who withhold their number. Default: false.
        pub block_withheld: Option<bool>,
        /// Whether blocked callers get through, as a complaints line may require. A flow can then
        /// branch on `caller_list`. Default: false.
        pub admit_blocked: Option<bool>,
    }
}

impl Document for InboundNumberDoc {
    const KIND: ResourceKind = ResourceKind::InboundNumber;
    const KEY_FIELD: &'static str = "number";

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
