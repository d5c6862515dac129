//! The platform's status, for the operator.

pub(crate) mod announcements;
pub(crate) mod audit;
pub(crate) mod calendar;
pub(crate) mod jobs;
pub(crate) mod mobile_areas;
pub(crate) mod overview;
pub(crate) mod requests;

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use yunling_app::system::status::{DiskSpace, PlatformStatus};
use yunling_app::{App, system};
use yunling_domain::Micros;
use yunling_store::cluster::lease::NodeRow;

use super::Problem;
use super::conventions::principal::OperatorPrincipal;
use super::conventions::query::format_time;
use crate::api::tags::Tags;

/// The platform's status.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct SystemStatus {
    /// This node's software version.
    version: String,
    nodes: Vec<NodeStatus>,
    database: DatabaseStatus,
    /// The disk that holds this node's data folder.
    disk: Option<DiskStatus>,
    /// Active calls on all nodes.
    calls_now: u64,
    config: ConfigStatus,
}

/// A node.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct NodeStatus {
    /// The node number.
    node: String,
    /// The node's roles: any of `api`, `calls` and `workers`.
    roles: Vec<String>,
    /// The node's software version.
    version: Option<String>,
    started_at: Option<String>,
    /// When the node's lease expires. It is renewed every second.
    lease_until: String,
    is_alive: bool,
    /// Whether this is the responding node.
    is_this: bool,
}

/// The database status.
#[derive(Debug, Object)]
struct DatabaseStatus {
    /// `sqlite` or `postgresql`.
    kind: String,
    bytes: u64,
}

/// Disk space, in bytes.
#[derive(Debug, Object)]
struct DiskStatus {
    free: u64,
    total: u64,
}

/// The node's active configuration.
#[derive(Debug, Object)]
struct ConfigStatus {
    /// Increases with each change.
    version: i64,
}

impl NodeStatus {
    fn new(row: NodeRow, this_node: &str, now: Micros) -> Self {
        let roles = row.roles.iter().flat_map(|roles| roles.split(','));
        Self {
            roles: roles.map(str::to_owned).collect(),
            version: row.version,
            started_at: row.started_at.map(format_time),
            lease_until: format_time(row.until),
            is_alive: row.until > now,
            is_this: row.node == this_node,
            node: row.node,
        }
    }
}

impl From<DiskSpace> for DiskStatus {
    fn from(DiskSpace { free, total }: DiskSpace) -> Self {
        Self { free, total }
    }
}

pub(super) struct SystemApi;

#[OpenApi]
impl SystemApi {
    /// Get the system status
    ///
    /// Returns the status of nodes, database, disk and calls. For platform operators only.
    #[oai(
        path = "/api/v1/system",
        method = "get",
        operation_id = "getSystem",
        tag = "Tags::System"
    )]
    async fn get_system(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<SystemStatus>, Problem> {
        let PlatformStatus { nodes, database, database_bytes, disk, calls_now, config_version } =
            system::get_status(&app, &operator.0).await?;
        let (this_node, now) = (app.settings().node.0.to_string(), app.clock().now());
        Ok(Json(SystemStatus {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            nodes: nodes.into_iter().map(|row| NodeStatus::new(row, &this_node, now)).collect(),
            database: DatabaseStatus { kind: database.to_owned(), bytes: database_bytes },
            disk: disk.map(DiskStatus::from),
            calls_now,
            config: ConfigStatus { version: config_version },
        }))
    }
}
