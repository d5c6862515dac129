//! Invitation and password-reset links. Only keyed hashes of their tokens are stored.
use sea_orm::ActiveValue::Set;
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder};
use strum::{EnumString, IntoStaticStr};
use yunling_domain::{AccountId, Micros};

use crate::StoreError;
use crate::db::error::parse_stored;
use crate::entity::accounts::invitation::{ActiveModel, Column, Entity, Model};

#[derive(Debug, Clone, Copy, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum InvitationPurpose {
    Invitation,
    PasswordReset,
}

impl InvitationPurpose {
    /// Returns the name used in the database and the API.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// An unused link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invitation {
    pub id: String,
    /// Empty for platform operators.
    pub account: AccountId,
    pub email: String,
    pub purpose: InvitationPurpose,
    /// The role to grant, or the user's current role for a password reset.
    pub role: String,
    /// The recipient's name.
    pub name: Option<String>,
    pub token_hash: String,
    pub invited_by: String,
    pub created_at: Micros,
    pub expires_at: Micros,
}

impl TryFrom<Model> for Invitation {
    type Error = StoreError;

    fn try_from(row: Model) -> Result<Self, StoreError> {
        Ok(Self {
            id: row.id,
            account: AccountId::new(row.account),
            email: row.email,
            purpose: parse_stored(&row.purpose, "invitation", "purpose")?,
            role: row.role,
            name: row.name,
            token_hash: row.token_hash,
            invited_by: row.invited_by,
            created_at: Micros(row.created_at),
            expires_at: Micros(row.expires_at),
        })
    }
}

/// Stores a link, replacing any other for the same email address and account.
pub async fn insert(tx: &impl ConnectionTrait, new: &Invitation) -> Result<(), StoreError> {
    delete_for_email(tx, &new.account, &new.email).await?;
    let row = ActiveModel {
        id: Set(new.id.clone()),
        account: Set(new.account.to_string()),
        email: Set(new.email.clone()),
        purpose: Set(new.purpose.as_str().to_owned()),
        role: Set(new.role.clone()),
        name: Set(new.name.clone()),
        token_hash: Set(new.token_hash.clone()),
        invited_by: Set(new.invited_by.clone()),
        created_at: Set(new.created_at.0),
        expires_at: Set(new.expires_at.0),
    };
    Entity::insert(row).exec_without_returning(tx).await?;
    Ok(())
}

/// Lists the account's unexpired links, newest first.
pub async fn list(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    now: Micros,
) -> Result<Vec<Invitation>, StoreError> {
    let rows = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::ExpiresAt.gt(now.0))
        .order_by_desc(Column::CreatedAt)
        .order_by_asc(Column::Id)
        .all(connection)
        .await?;
    rows.into_iter().map(Invitation::try_from).collect()
}

/// Counts the account's pending invitations to addresses other than `email`.
pub async fn count_others_invited(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
    now: Micros,
) -> Result<u64, StoreError> {
    let pending = Entity::find()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Purpose.eq(InvitationPurpose::Invitation.as_str()))
        .filter(Column::Email.ne(email))
        .filter(Column::ExpiresAt.gt(now.0));
    Ok(pending.count(connection).await?)
}

/// Deletes a link. Returns false if the account has no such link, or it was used.
pub async fn delete(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    id: &str,
) -> Result<bool, StoreError> {
    let deleted = Entity::delete_many()
        .filter(Column::Id.eq(id))
        .filter(Column::Account.eq(account.as_str()))
        .exec(tx)
        .await?;
    Ok(deleted.rows_affected == 1)
}

/// Deletes any link for this email address and account.
pub async fn delete_for_email(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    email: &str,
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::Email.eq(email))
        .exec(tx)
        .await?;
    Ok(())
}

/// Deletes the links that a user created in an account, except those for `except_roles`.
pub async fn delete_by_inviter(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    invited_by: &str,
    except_roles: &[String],
) -> Result<(), StoreError> {
    Entity::delete_many()
        .filter(Column::Account.eq(account.as_str()))
        .filter(Column::InvitedBy.eq(invited_by))
        .filter(Column::Role.is_not_in(except_roles.iter().map(String::as_str)))
        .exec(tx)
        .await?;
    Ok(())
}

/// Lookups made before the account is known.
pub mod cross_tenant {
    use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};

    use super::{Column, ConnectionTrait, Entity, Invitation, Micros, StoreError};

    /// Returns the unexpired link whose token has one of these hashes.
    pub async fn find_by_token(
        connection: &impl ConnectionTrait,
        hashes: Vec<String>,
        now: Micros,
    ) -> Result<Option<Invitation>, StoreError> {
        let find = Entity::find()
            .filter(Column::TokenHash.is_in(hashes))
            .filter(Column::ExpiresAt.gt(now.0));
        find.one(connection).await?.map(Invitation::try_from).transpose()
    }

    /// Returns the unexpired invitations for an email address, excluding password resets.
    pub async fn find_by_email(
        connection: &impl ConnectionTrait,
        email: &str,
        now: Micros,
    ) -> Result<Vec<Invitation>, StoreError> {
        let find = Entity::find()
            .filter(Column::Email.eq(email))
            .filter(Column::Purpose.eq(super::InvitationPurpose::Invitation.as_str()))
            .filter(Column::ExpiresAt.gt(now.0));
        find.all(connection).await?.into_iter().map(Invitation::try_from).collect()
    }
}
