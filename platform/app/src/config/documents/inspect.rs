use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_yaml::{Mapping, Value};

use super::{
    AccountDoc, AgentDoc, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, Document, Fields, FlowDoc,
    InboundNumberDoc, MediaDoc, MessageTemplateDoc, PauseReasonDoc, PronunciationDoc, QueueDoc,
    Reference, ResourceKind, RouteDoc, ScheduleDoc, SkillDoc, TariffDoc, TrunkDoc, UserDoc,
};

/// Returns a stored document's references. An unreadable document has none.
pub(crate) fn references(kind: ResourceKind, fields: &Fields) -> Vec<Reference> {
    fn for_type<D: Document>(fields: &Fields) -> Vec<Reference> {
        read::<D>(fields).map(|doc| doc.references()).unwrap_or_default()
    }
    fn tariff(name: Option<&serde_json::Value>) -> Vec<Reference> {
        Vec::from_iter(
            name.and_then(|name| Some((ResourceKind::Tariff, name.as_str()?.to_owned()))),
        )
    }
    match kind {
        ResourceKind::Route => for_type::<RouteDoc>(fields),
        ResourceKind::CallerIdPool => for_type::<CallerIdPoolDoc>(fields),
        ResourceKind::Schedule => for_type::<ScheduleDoc>(fields),
        ResourceKind::Queue => for_type::<QueueDoc>(fields),
        ResourceKind::Agent => for_type::<AgentDoc>(fields),
        ResourceKind::Flow => for_type::<FlowDoc>(fields),
        ResourceKind::InboundNumber => for_type::<InboundNumberDoc>(fields),
        ResourceKind::CallerId => {
            let caller_id = read::<CallerIdDoc>(fields).ok();
            caller_id.iter().flat_map(CallerIdDoc::references).collect()
        }
        ResourceKind::Trunk => tariff(fields.get("cost_tariff")),
        ResourceKind::Account => tariff(fields.get("billing").map(|billing| &billing["tariff"])),
        ResourceKind::Tariff
        | ResourceKind::User
        | ResourceKind::Application
        | ResourceKind::Skill
        | ResourceKind::PauseReason
        | ResourceKind::Pronunciation
        | ResourceKind::MessageTemplate
        | ResourceKind::Media => Vec::new(),
    }
}

/// Returns a stored document's [mistakes](Document::mistakes), as field and message.
pub(crate) fn mistakes(kind: ResourceKind, fields: &Fields) -> Vec<(String, String)> {
    fn for_type<D: Document>(fields: &Fields) -> Vec<(String, String)> {
        let mistakes = read::<D>(fields).map(|doc| doc.mistakes()).unwrap_or_default();
        mistakes.into_iter().map(|(field, problem)| (field.to_string(), problem)).collect()
    }
    match kind {
        ResourceKind::Flow => for_type::<FlowDoc>(fields),
        ResourceKind::MessageTemplate => for_type::<MessageTemplateDoc>(fields),
        ResourceKind::Queue => for_type::<QueueDoc>(fields),
        ResourceKind::Schedule => for_type::<ScheduleDoc>(fields),
        _ => Vec::new(),
    }
}

/// Returns the resources to which a document can send a call without waiting or input. A hop from a
/// flow includes the name of its step.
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

/// Returns a stored document with its fields in declaration order, for display.
///
/// # Errors
/// This release cannot parse the document.
pub(crate) fn to_ordered_mapping(kind: ResourceKind, fields: &Fields) -> Result<Mapping, String> {
    match kind {
        ResourceKind::Tariff => for_type::<TariffDoc>(fields),
        ResourceKind::Trunk => for_type::<TrunkDoc>(fields),
        ResourceKind::Route => for_type::<RouteDoc>(fields),
        ResourceKind::Account => for_type::<AccountDoc>(fields),
        ResourceKind::User => for_type::<UserDoc>(fields),
        ResourceKind::Application => for_type::<ApplicationDoc>(fields),
        ResourceKind::CallerId => for_type::<CallerIdDoc>(fields),
        ResourceKind::CallerIdPool => for_type::<CallerIdPoolDoc>(fields),
        ResourceKind::Schedule => for_type::<ScheduleDoc>(fields),
        ResourceKind::Queue => for_type::<QueueDoc>(fields),
        ResourceKind::Agent => for_type::<AgentDoc>(fields),
        ResourceKind::Flow => for_type::<FlowDoc>(fields),
        ResourceKind::InboundNumber => for_type::<InboundNumberDoc>(fields),
        ResourceKind::Skill => for_type::<SkillDoc>(fields),
        ResourceKind::PauseReason => for_type::<PauseReasonDoc>(fields),
        ResourceKind::Pronunciation => for_type::<PronunciationDoc>(fields),
        ResourceKind::MessageTemplate => for_type::<MessageTemplateDoc>(fields),
        ResourceKind::Media => for_type::<MediaDoc>(fields),
    }
}

fn for_type<D: Serialize + DeserializeOwned>(fields: &Fields) -> Result<Mapping, String> {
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
            let non_null = fields.into_iter().filter(|(_, value)| !value.is_null());
            Value::Mapping(non_null.map(|(name, value)| (name, without_nulls(value))).collect())
        }
        Value::Sequence(items) => Value::Sequence(items.into_iter().map(without_nulls).collect()),
        other => other,
    }
}
