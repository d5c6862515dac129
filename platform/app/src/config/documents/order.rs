use super::Fields;
use super::{
    AccountDoc, AgentDoc, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, Document, FlowDoc,
    InboundNumberDoc, MediaDoc, MessageTemplateDoc, PronunciationDoc, QueueDoc, Reference,
    ResourceKind, RouteDoc, ScheduleDoc, TrunkDoc, UserDoc,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_yaml::{Mapping, Value};

/// What a stored document refers to. One that cannot be read refers to nothing.
pub(crate) fn references(kind: ResourceKind, fields: &Fields) -> Vec<Reference> {
    fn of<D: Document>(fields: &Fields) -> Vec<Reference> {
        read::<D>(fields).map(|doc| doc.references()).unwrap_or_default()
    }
    match kind {
        ResourceKind::Route => of::<RouteDoc>(fields),
        ResourceKind::CallerIdPool => of::<CallerIdPoolDoc>(fields),
        ResourceKind::Schedule => of::<ScheduleDoc>(fields),
        ResourceKind::Queue => of::<QueueDoc>(fields),
        ResourceKind::Agent => of::<AgentDoc>(fields),
        ResourceKind::Flow => of::<FlowDoc>(fields),
        ResourceKind::InboundNumber => of::<InboundNumberDoc>(fields),
        ResourceKind::CallerId => {
            let line = read::<CallerIdDoc>(fields).ok();
            line.iter().flat_map(CallerIdDoc::references).collect()
        }
        ResourceKind::Trunk
        | ResourceKind::Account
        | ResourceKind::User
        | ResourceKind::Application
        | ResourceKind::Pronunciation
        | ResourceKind::MessageTemplate
        | ResourceKind::Media => Vec::new(),
    }
}

/// Where a document can send a call without waiting or input.
/// A hop from a flow comes with the name of its step.
pub(crate) fn immediate_hops(
    kind: ResourceKind,
    fields: &Fields,
) -> Vec<(Option<String>, Reference)> {
    let to = match kind {
        ResourceKind::Flow => {
            return read::<FlowDoc>(fields).map(|flow| flow.immediate_hops()).unwrap_or_default();
        }
        ResourceKind::Queue => read::<QueueDoc>(fields).ok().and_then(|queue| queue.when_nobody),
        ResourceKind::InboundNumber => read::<InboundNumberDoc>(fields).ok().and_then(|did| did.to),
        _ => None,
    };
    to.and_then(|to| to.hop()).into_iter().map(|to| (None, to)).collect()
}

fn read<D: DeserializeOwned>(fields: &Fields) -> Result<D, serde_json::Error> {
    D::deserialize(serde_json::Value::Object(fields.clone()))
}

/// A stored document with its fields in the order in which they are declared, for people.
///
/// # Errors
/// The document is none of this release.
pub(crate) fn in_order(kind: ResourceKind, fields: &Fields) -> Result<Mapping, String> {
    match kind {
        ResourceKind::Trunk => of::<TrunkDoc>(fields),
        ResourceKind::Route => of::<RouteDoc>(fields),
        ResourceKind::Account => of::<AccountDoc>(fields),
        ResourceKind::User => of::<UserDoc>(fields),
        ResourceKind::Application => of::<ApplicationDoc>(fields),
        ResourceKind::CallerId => of::<CallerIdDoc>(fields),
        ResourceKind::CallerIdPool => of::<CallerIdPoolDoc>(fields),
        ResourceKind::Schedule => of::<ScheduleDoc>(fields),
        ResourceKind::Queue => of::<QueueDoc>(fields),
        ResourceKind::Agent => of::<AgentDoc>(fields),
        ResourceKind::Flow => of::<FlowDoc>(fields),
        ResourceKind::InboundNumber => of::<InboundNumberDoc>(fields),
        ResourceKind::Pronunciation => of::<PronunciationDoc>(fields),
        ResourceKind::MessageTemplate => of::<MessageTemplateDoc>(fields),
        ResourceKind::Media => of::<MediaDoc>(fields),
    }
}

fn of<D: Serialize + DeserializeOwned>(fields: &Fields) -> Result<Mapping, String> {
    let doc: D = read(fields).map_err(|error| error.to_string())?;
    match serde_yaml::to_value(&doc).map(without_nulls) {
        Ok(Value::Mapping(fields)) => Ok(fields),
        Ok(_) => Err("the document has no fields".to_owned()),
        Err(error) => Err(error.to_string()),
    }
}

fn without_nulls(value: Value) -> Value {
    match value {
        Value::Mapping(fields) => {
            let written = fields.into_iter().filter(|(_, value)| !value.is_null());
            Value::Mapping(written.map(|(name, value)| (name, without_nulls(value))).collect())
        }
        Value::Sequence(items) => Value::Sequence(items.into_iter().map(without_nulls).collect()),
        other => other,
    }
}
