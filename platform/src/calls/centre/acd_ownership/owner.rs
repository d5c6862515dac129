//! The owner's side: loads an account and the agents that other nodes release, and lends agents to
//! former owners.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_domain::AccountId;
use yunling_domain::centre::PhoneType;
use yunling_domain::centre::acd::Release;
use yunling_store::StoreError;
use yunling_store::attempts::Attempt;
use yunling_store::centre::agents::in_calls_elsewhere;

use super::{AcdOwnership, Agents, ContactCentres, STORE_TIMEOUT};
use crate::calls::cluster::adoption;
use crate::calls::context::CallContext;
use crate::cluster::{AcdOwner, Cluster};

const STRANDED_TIMEOUT: Duration = Duration::from_millis(Release::STRANDED_MS.unsigned_abs());

impl ContactCentres {
    /// Blocks the agent of a dead node's leg if it left their phone ringing. Another node may be
    /// unable to cancel that INVITE.
    pub(crate) fn block_if_stranded(&self, leg: &Attempt) {
        let is_ringing = leg.dialog.is_none() && leg.ended_at.is_none();
        if let Some(info) =
            leg.queued.info.as_ref().filter(|info| info.endpoint != PhoneType::Browser)
            && let Some(agent) = info.agent.as_ref().filter(|_| is_ringing)
            && self.cluster().is_some()
        {
            let state = self.state(&leg.queued.account);
            state.lock().ownership.stranded.insert(agent.to_string(), Instant::now());
        }
    }

    /// Loads the account, and then each agent that another node has released.
    pub(super) async fn take_agents(
        &self,
        context: &Arc<CallContext>,
        cluster: &Cluster,
        account: &AccountId,
        owner: &AcdOwner,
    ) -> Result<(), StoreError> {
        let (is_new, missing, none_blocked) = {
            let state = self.state(account);
            let AcdOwnership { owns_acd, remote, retained, blocked, stranded, .. } =
                &state.lock().ownership;
            (
                !owns_acd,
                if *owns_acd { remote.clone() } else { retained.clone() },
                blocked.is_empty() && stranded.is_empty(),
            )
        };
        let others =
            owner.retained_agents.iter().filter(|(process, _)| **process != cluster.process);
        let remote: Agents = others.flat_map(|(_, agents)| agents.clone()).collect();
        if !is_new && none_blocked && remote.is_empty() {
            return Ok(());
        }
        let released = &missing - &remote;
        // A new owner loads every agent except those that it retained from an earlier period as
        // owner.
        let is_loaded =
            |agent: &str| if is_new { !missing.contains(agent) } else { released.contains(agent) };
        if is_new || !released.is_empty() {
            if is_new && self.context().is_some() {
                // No call is offered until the agents' states are loaded.
                self.with_state(account, |state, now| {
                    state.set_blocked(&state.all_agents() - &missing, now)
                });
            }
            adoption::complete(context, account).await?;
            cluster.forget_released_agents(account).await?;
            self.load(context, account, is_loaded).await?;
        }
        if owner.retained_agents.contains_key(&cluster.process) {
            cluster.retain_agents(account, &Agents::new()).await?;
        }
        let _no_adoption = context.adoption.in_doubt.lock().await;
        let in_calls = in_calls_elsewhere(self.app.store().reader(), account, context.node).await?;
        // A node without the database cannot store the end of a call, so its report counts instead.
        let in_calls = in_calls.into_iter().filter(|(node, _)| !cluster.is_cut_off(node));
        let mut busy: Agents = in_calls.map(|(_, agent)| agent).chain(remote.clone()).collect();
        self.with_state(account, |state, now| {
            for agent in state.all_agents().iter().filter(|agent| is_loaded(agent)) {
                state.expect_page(agent, now);
            }
            let mut stranded = std::mem::take(&mut state.ownership.stranded);
            stranded.retain(|_, since| since.elapsed() < STRANDED_TIMEOUT);
            busy.extend(stranded.keys().cloned());
            state.set_blocked(busy, now);
            remote.iter().for_each(|agent| state.disconnect(agent));
            state.ownership = AcdOwnership {
                owns_acd: true,
                remote,
                stranded,
                blocked: std::mem::take(&mut state.ownership.blocked),
                withheld: std::mem::take(&mut state.ownership.withheld),
                ..AcdOwnership::default()
            };
        });
        Ok(())
    }

    /// Lends former owners the agents that they ask for, each when idle. Their callers came first,
    /// so those agents get no further offers here.
    pub(super) async fn lend_agents(
        &self,
        cluster: &Cluster,
        account: &AccountId,
    ) -> Result<(), StoreError> {
        let mut borrowers = BTreeMap::new();
        for (process, report) in cluster.centre_reports(account) {
            borrowers.extend(report.wanted.into_iter().map(|agent| (agent, process.clone())));
        }
        if borrowers.is_empty() && self.state(account).lock().ownership.withheld.is_empty() {
            return Ok(());
        }
        self.with_state(account, |state, now| {
            if state.ownership.withheld.is_empty() {
                tracing::info!(%account, "reserving agents for the callers of a former home");
            }
            state.set_withheld(borrowers.keys().cloned().collect());
            let AcdOwnership { remote, stranded, .. } = &state.ownership;
            borrowers.retain(|agent, _| {
                !remote.contains(agent) && !stranded.contains_key(agent) && !state.is_busy(agent)
            });
            // If the write below fails, `take_agents` takes them back.
            state.ownership.remote.extend(borrowers.keys().cloned());
            state.set_blocked(&state.ownership.blocked | &state.ownership.remote, now);
        });
        if !borrowers.is_empty() {
            self.journal.flush(STORE_TIMEOUT).await;
            cluster.lend_agents(account, &borrowers).await?;
            self.with_state(account, |state, _| {
                borrowers.keys().for_each(|agent| state.disconnect(agent));
            });
        }
        Ok(())
    }
}
