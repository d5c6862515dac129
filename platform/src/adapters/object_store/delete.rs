//! Deletes an object with all its versions. In a versioned bucket a plain DELETE only hides it.

use rusty_s3::Method;
use yunling_app::ports::ObjectError;

use super::request::Request;
use super::{S3, xml};

/// The version ID of an object that was stored without versioning.
const UNVERSIONED: &str = "null";

/// The outcome of a deletion.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Deletion {
    /// No version is left.
    Complete,
    /// A delete marker hides the object, but its versions cannot be listed and remain.
    Hidden,
    /// A delete marker hides the object, but the store refused to delete a version, with this error.
    Retained(String),
}

/// One page of an object's versions.
struct Versions {
    /// Data first, so that removing a delete marker never uncovers any.
    ids: Vec<String>,
    has_more: bool,
}

impl S3 {
    pub(crate) async fn delete_object(&self, key: &str) -> Result<Deletion, ObjectError> {
        if let Some(versions) = self.list_versions(key).await?
            && versions.ids.iter().any(|id| id != UNVERSIONED)
        {
            return self.delete_versions(key, versions).await;
        }
        let response = self.send(self.request(Method::Delete, key)).await?;
        let is_marker = ["x-amz-delete-marker", "x-oss-delete-marker", "x-cos-delete-marker"]
            .into_iter()
            .any(|name| response.headers().get(name).is_some_and(|value| value == "true"));
        if !is_marker {
            return Ok(Deletion::Complete);
        }
        match self.list_versions(key).await? {
            Some(versions) if !versions.ids.is_empty() => self.delete_versions(key, versions).await,
            _ => Ok(Deletion::Hidden),
        }
    }

    /// `None` if the store does not allow or support the listing.
    async fn list_versions(&self, key: &str) -> Result<Option<Versions>, ObjectError> {
        let name = self.object_name(key);
        let list = Request::new(Method::Get, self.bucket.base_url().clone());
        let page = match self.fetch(list.query("versions", "").query("prefix", &name)).await {
            Ok(page) => page,
            Err(failure) if failure.is_refusal() => return Ok(None),
            Err(failure) => return Err(failure.into()),
        };
        let entries =
            [xml::elements(&page, "Version"), xml::elements(&page, "DeleteMarker")].concat();
        // The prefix also matches longer names, which are listed after this one.
        let ids: Vec<String> = entries
            .iter()
            .filter(|entry| xml::text(entry, "Key").is_some_and(|listed_key| listed_key == name))
            .filter_map(|entry| xml::text(entry, "VersionId"))
            .filter(|id| !id.is_empty())
            .collect();
        let is_truncated = xml::text(&page, "IsTruncated").as_deref() == Some("true");
        Ok(Some(Versions { has_more: is_truncated && ids.len() == entries.len(), ids }))
    }

    async fn delete_versions(
        &self,
        key: &str,
        versions: Versions,
    ) -> Result<Deletion, ObjectError> {
        for id in &versions.ids {
            match self.send(self.request(Method::Delete, key).query("versionId", id)).await {
                Ok(_) => {}
                Err(failure) if failure.is_missing_object() => {}
                Err(failure) if failure.is_refusal() => {
                    // A delete marker hides the object, and lets a lifecycle rule expire it.
                    self.send(self.request(Method::Delete, key)).await?;
                    return Ok(Deletion::Retained(failure.to_string()));
                }
                Err(failure) => return Err(failure.into()),
            }
        }
        if versions.has_more {
            let problem = "more versions remain; the next attempt deletes them".to_owned();
            return Err(ObjectError::Unavailable(problem));
        }
        Ok(Deletion::Complete)
    }
}
