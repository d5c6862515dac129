//! Prerequisites of a PostgreSQL database and its role: UTF8 encoding, privileges and extensions.
use sea_orm::{ConnectionTrait, DbBackend};

use crate::StoreError;
use crate::db::backend;
use crate::db::restore_target::TABLES;

/// Selects the entries of the lists in [`UnmetPrerequisites`], each with its kind. It reads only
/// the catalogue, so it needs no privileges. `{tables}` is replaced with Yunling's tables.
const UNMET_SQL: &str = "
WITH me AS (SELECT quote_ident(current_user) AS role),
ours AS (
    SELECT c.oid, c.relname, c.relowner, n.nspname
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind = 'r'
    AND (n.nspname = 'apalis' OR (n.nspname = current_schema() AND c.relname IN ({tables})))
),
extensions AS (
    SELECT 'hstore' AS name
    -- The job library stops using pgcrypto with the migration that creates this function.
    UNION ALL SELECT 'pgcrypto' WHERE NOT EXISTS (
        SELECT 1 FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
        WHERE n.nspname = 'apalis' AND p.proname = 'generate_ulid')
)
SELECT 'migrate'::text, format('GRANT USAGE, CREATE ON SCHEMA %I TO %s', coalesce(current_schema(), 'public'), me.role)
FROM me WHERE NOT coalesce(has_schema_privilege(current_schema()::text, 'CREATE'), false)
UNION SELECT 'migrate', format('CREATE SCHEMA apalis AUTHORIZATION %s', me.role)
FROM me WHERE NOT EXISTS (SELECT 1 FROM pg_namespace WHERE nspname = 'apalis')
AND NOT has_database_privilege(current_database()::text, 'CREATE')
UNION SELECT 'migrate', format('GRANT CREATE ON SCHEMA apalis TO %s', me.role)
FROM me, pg_namespace n WHERE n.nspname = 'apalis' AND NOT has_schema_privilege(n.oid, 'CREATE')
UNION SELECT 'migrate', format('CREATE EXTENSION %s', x.name)
FROM extensions x WHERE NOT EXISTS (SELECT 1 FROM pg_extension WHERE extname::text = x.name)
AND NOT (has_database_privilege(current_database()::text, 'CREATE')
    AND EXISTS (SELECT 1 FROM pg_available_extensions a WHERE a.name::text = x.name))
UNION SELECT 'owner', pg_get_userbyid(ours.relowner)::text
FROM ours WHERE NOT pg_has_role(ours.relowner, 'USAGE')
UNION SELECT 'run', format('GRANT USAGE ON SCHEMA %I TO %s', n.nspname, me.role)
FROM me, pg_namespace n WHERE NOT has_schema_privilege(n.oid, 'USAGE') AND (n.nspname = 'apalis'
    OR n.oid IN (SELECT extnamespace FROM pg_extension WHERE extname::text IN (SELECT name FROM extensions)))
UNION SELECT 'run', format('GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA %I TO %s', ours.nspname, me.role)
FROM me, ours, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']) AS needed (privilege)
WHERE NOT has_table_privilege(ours.oid, needed.privilege)
AND (needed.privilege = 'SELECT' OR ours.relname NOT IN ('seaql_migrations', '_sqlx_migrations'))
UNION SELECT 'run', format('GRANT USAGE ON ALL SEQUENCES IN SCHEMA %I TO %s', ours.nspname, me.role)
FROM me, ours JOIN pg_depend d ON d.refobjid = ours.oid AND d.deptype = 'a'
JOIN pg_class s ON s.oid = d.objid AND d.classid = 'pg_class'::regclass
WHERE CASE WHEN s.relkind = 'S' THEN NOT has_sequence_privilege(s.oid, 'USAGE, UPDATE') ELSE false END
ORDER BY 1, 2";

/// The prerequisites that a database does not meet. Always empty on SQLite.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct UnmetPrerequisites {
    /// The database's encoding, if it is not UTF8.
    pub encoding: Option<String>,
    /// Statements that an administrator must run before this role can use the tables.
    pub runtime_grants: Vec<String>,
    /// Statements that an administrator must run before this role can migrate.
    pub migration_grants: Vec<String>,
    /// The owners of Yunling's tables that this role cannot act as. Only an owner can migrate.
    pub other_owners: Vec<String>,
}

/// Checks the database and the connection's role, without changing anything.
pub async fn check(connection: &impl ConnectionTrait) -> Result<UnmetPrerequisites, StoreError> {
    if connection.get_database_backend() != DbBackend::Postgres {
        return Ok(UnmetPrerequisites::default());
    }
    let sql = UNMET_SQL.replace("{tables}", &format!("'{}'", TABLES.join("', '")));
    let rows: Vec<(String, String)> = backend::query(connection, &sql, Vec::new()).await?;
    let entries = |kind: &str| -> Vec<String> {
        rows.iter().filter(|row| row.0 == kind).map(|row| row.1.clone()).collect()
    };
    let (runtime_grants, migration_grants, other_owners) =
        (entries("run"), entries("migrate"), entries("owner"));
    Ok(UnmetPrerequisites {
        encoding: wrong_encoding(connection).await?,
        runtime_grants,
        migration_grants,
        other_owners,
    })
}

/// Returns the database's encoding if it is not UTF8.
pub(crate) async fn wrong_encoding(
    connection: &impl ConnectionTrait,
) -> Result<Option<String>, StoreError> {
    if connection.get_database_backend() != DbBackend::Postgres {
        return Ok(None);
    }
    let sql = "SELECT current_setting('server_encoding')";
    let rows: Vec<(String,)> = backend::query(connection, sql, Vec::new()).await?;
    Ok(rows.into_iter().map(|(encoding,)| encoding).find(|encoding| encoding != "UTF8"))
}

/// Suggests a fix for a failed migration if privileges or extensions are missing.
pub async fn advice(connection: &impl ConnectionTrait) -> Option<String> {
    let unmet = check(connection).await.ok()?;
    if !unmet.other_owners.is_empty() {
        let owners = unmet.other_owners.join(", ");
        return Some(format!("run `yunling migrate` as the owner of the tables ({owners})"));
    }
    let statements = [unmet.migration_grants, unmet.runtime_grants].concat().join("; ");
    (!statements.is_empty()).then(|| format!("an administrator must run: {statements}"))
}
