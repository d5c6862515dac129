//! A shard's audio routes, set by leg ID and stored by leg index. Pure.
//!
//! A leg with one source is *relayed* that source's packets as they arrive, undecoded. A leg with
//! several sources, or with an overlay, hears them *mixed* at its own frame times.

use std::collections::HashMap;

use yunling_switch_contract::LegId;

/// The routes among a shard's legs. The cost of a change depends only on the legs that it affects.
#[derive(Debug, Default)]
pub(crate) struct AudioRoutes {
    /// The requested audio sources of each listener. They may name legs that are not open.
    sources_by_listener: HashMap<LegId, Vec<LegId>>,
    /// The inverse of `sources_by_listener`.
    listeners_by_source: HashMap<LegId, Vec<LegId>>,
    index_by_id: HashMap<LegId, u32>,
    entries: Vec<RouteEntry>,
    /// The number of legs that are relayed packets.
    relay_count: usize,
}

/// One leg's routes.
#[derive(Debug, Default)]
struct RouteEntry {
    leg: Option<LegId>,
    has_overlay: bool,
    relay_listeners: Vec<u32>,
    /// The leg whose packets are relayed to this one.
    relay_source: Option<u32>,
    mix_sources: Vec<u32>,
    /// The number of times that this leg occurs in other legs' `mix_sources`.
    mix_count: usize,
}

impl AudioRoutes {
    /// Adds a leg at an index.
    pub(crate) fn add_leg(&mut self, leg: LegId, leg_index: u32) {
        if let Some(previous) = self.index_by_id.insert(leg.clone(), leg_index) {
            self.clear_routes(previous);
            // The previous leg with this ID can no longer be addressed.
            self.entries[previous as usize].leg = None;
        }
        let index = leg_index as usize;
        if index >= self.entries.len() {
            self.entries.resize_with(index + 1, RouteEntry::default);
        }
        self.entries[index].leg = Some(leg.clone());
        self.reroute(leg_index);
        self.reroute_listeners(&leg);
    }

    /// Removes an ended leg. Its audio sources are dropped, unless another leg with the same ID has
    /// replaced it.
    pub(crate) fn remove_leg(&mut self, leg: &LegId, leg_index: u32) {
        self.clear_routes(leg_index);
        if self.index_by_id.get(leg) == Some(&leg_index) {
            self.index_by_id.remove(leg);
            self.remove_sources(leg);
            self.reroute_listeners(leg);
        }
        if let Some(entry) = self.entries.get_mut(leg_index as usize) {
            // It has no listeners now.
            *entry = RouteEntry::default();
        }
    }

    /// Replaces the legs that a leg hears.
    pub(crate) fn set_sources(&mut self, leg: LegId, sources: Vec<LegId>) {
        self.remove_sources(&leg);
        if !sources.is_empty() {
            for source in &sources {
                let listeners = self.listeners_by_source.entry(source.clone()).or_default();
                if !listeners.contains(&leg) {
                    listeners.push(leg.clone());
                }
            }
            self.sources_by_listener.insert(leg.clone(), sources);
        }
        if let Some(leg_index) = self.index_of(&leg) {
            self.reroute(leg_index);
        }
    }

    /// Sets whether a leg has an overlay.
    pub(crate) fn set_overlay(&mut self, leg_index: u32, on: bool) {
        let Some(entry) = self.entries.get_mut(leg_index as usize) else { return };
        if entry.has_overlay != on {
            entry.has_overlay = on;
            self.reroute(leg_index);
        }
    }

    pub(crate) fn index_of(&self, leg: &LegId) -> Option<u32> {
        self.index_by_id.get(leg).copied()
    }

    /// The legs to which this leg's packets are relayed.
    pub(crate) fn relay_listeners(&self, leg_index: u32) -> &[u32] {
        self.entries.get(leg_index as usize).map_or(&[], |entry| &entry.relay_listeners)
    }

    /// Whether another leg's packets are relayed to this one.
    pub(crate) fn has_relay_source(&self, leg_index: u32) -> bool {
        self.entries.get(leg_index as usize).is_some_and(|entry| entry.relay_source.is_some())
    }

    /// The legs that this leg hears mixed.
    pub(crate) fn mix_sources(&self, leg_index: u32) -> &[u32] {
        self.entries.get(leg_index as usize).map_or(&[], |entry| &entry.mix_sources)
    }

    /// The legs that hear this leg mixed. This scans all legs, but is needed only for DTMF.
    pub(crate) fn mix_listeners(&self, leg_index: u32) -> Vec<u32> {
        let mixes_it = |entry: &&(u32, &RouteEntry)| entry.1.mix_sources.contains(&leg_index);
        (0..).zip(&self.entries).filter(|entry| mixes_it(&entry)).map(|(index, _)| index).collect()
    }

    /// Whether any leg hears this leg mixed.
    pub(crate) fn is_mixed(&self, leg_index: u32) -> bool {
        self.entries.get(leg_index as usize).is_some_and(|entry| entry.mix_count > 0)
    }

    /// Whether any packets are relayed. If so, reads must not wait for the next wheel slot.
    pub(crate) fn has_relays(&self) -> bool {
        self.relay_count > 0
    }

    /// Removes a leg's audio sources.
    fn remove_sources(&mut self, leg: &LegId) {
        for source in self.sources_by_listener.remove(leg).unwrap_or_default() {
            if let Some(listeners) = self.listeners_by_source.get_mut(&source) {
                listeners.retain(|listener| listener != leg);
                if listeners.is_empty() {
                    self.listeners_by_source.remove(&source);
                }
            }
        }
    }

    /// Recomputes the routes of a leg's listeners, after it is added or removed.
    fn reroute_listeners(&mut self, leg: &LegId) {
        for listener in self.listeners_by_source.get(leg).cloned().unwrap_or_default() {
            if let Some(leg_index) = self.index_of(&listener) {
                self.reroute(leg_index);
            }
        }
    }

    /// Recomputes a listener's routes.
    fn reroute(&mut self, listener: u32) {
        self.clear_routes(listener);
        let entry = &self.entries[listener as usize];
        let source_indexes: Vec<u32> = entry
            .leg
            .iter()
            .filter_map(|leg| self.sources_by_listener.get(leg))
            .flatten()
            .filter_map(|source| self.index_by_id.get(source).copied())
            .filter(|leg_index| *leg_index != listener)
            .collect();
        match source_indexes.as_slice() {
            [] => {}
            [only] if !entry.has_overlay => {
                self.entries[*only as usize].relay_listeners.push(listener);
                self.entries[listener as usize].relay_source = Some(*only);
                self.relay_count += 1;
            }
            several => {
                several
                    .iter()
                    .for_each(|leg_index| self.entries[*leg_index as usize].mix_count += 1);
                self.entries[listener as usize].mix_sources = source_indexes;
            }
        }
    }

    /// Removes a listener's routes.
    fn clear_routes(&mut self, listener: u32) {
        let Some(entry) = self.entries.get_mut(listener as usize) else { return };
        let relay_source = entry.relay_source.take();
        let mix_sources = std::mem::take(&mut entry.mix_sources);
        if let Some(source) = relay_source {
            self.entries[source as usize]
                .relay_listeners
                .retain(|leg_index| *leg_index != listener);
            self.relay_count -= 1;
        }
        for leg_index in mix_sources {
            self.entries[leg_index as usize].mix_count -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn id(name: &str) -> LegId {
        LegId::new(name)
    }

    fn ids(names: &str) -> Vec<LegId> {
        names.split_whitespace().map(id).collect()
    }

    /// Builds routes with legs a to d at indexes 0 to 3.
    fn routes_with(audio_sources: &[(&str, &str)]) -> AudioRoutes {
        let mut routes = AudioRoutes::default();
        for (leg, leg_index) in ["a", "b", "c", "d"].into_iter().zip(0..) {
            routes.add_leg(id(leg), leg_index);
        }
        for (leg, sources) in audio_sources {
            routes.set_sources(id(leg), ids(sources));
        }
        routes
    }

    fn mixed(routes: &AudioRoutes) -> Vec<u32> {
        (0..4).filter(|leg_index| routes.is_mixed(*leg_index)).collect()
    }

    #[test]
    fn two_legs_are_relayed_and_three_are_mixed() {
        let two = routes_with(&[("a", "b"), ("b", "a")]);
        assert_eq!((two.relay_listeners(0), two.relay_listeners(1)), (&[1][..], &[0][..]));
        assert!(two.has_relays() && mixed(&two).is_empty());
        let three = routes_with(&[("a", "b c"), ("b", "a c"), ("c", "a b")]);
        assert_eq!(
            [0, 1, 2].map(|leg_index| three.mix_sources(leg_index).to_vec()),
            [[1, 2], [0, 2], [0, 1]]
        );
        assert!(!three.has_relays());
        assert_eq!(mixed(&three), [0, 1, 2]);
    }

    #[test]
    fn a_monitor_hears_without_being_heard() {
        let monitored = routes_with(&[("a", "b"), ("b", "a"), ("c", "a b")]);
        assert_eq!(monitored.relay_listeners(0), [1]);
        assert_eq!(monitored.mix_sources(2), [0, 1]);
        assert!(monitored.relay_listeners(2).is_empty());
        assert_eq!(mixed(&monitored), [0, 1]);
    }

    #[test]
    fn an_overlay_forces_mixing_while_it_lasts() {
        let mut routes = routes_with(&[("a", "b"), ("b", "a")]);
        routes.set_overlay(0, true);
        assert_eq!((routes.mix_sources(0), routes.relay_listeners(1)), (&[1][..], &[][..]));
        assert_eq!(routes.relay_listeners(0), [1], "the other leg is still relayed to");
        routes.set_overlay(0, false);
        assert_eq!(routes.relay_listeners(1), [0]);
    }

    #[test]
    fn routes_follow_legs_as_they_end_and_open() {
        let mut routes = routes_with(&[("a", "b c"), ("b", "a"), ("d", "e")]);
        routes.remove_leg(&id("c"), 2);
        assert_eq!(routes.relay_listeners(1), [0], "a single remaining source is relayed");
        routes.add_leg(id("e"), 2);
        assert_eq!(routes.relay_listeners(2), [3]);
        routes.remove_leg(&id("a"), 0);
        routes.add_leg(id("a"), 0);
        assert_eq!(routes.relay_listeners(0), [1], "b's route from a is restored by leg ID");
        assert!(routes.relay_listeners(1).is_empty(), "the reopened a has no route from b");
        routes.set_sources(id("b"), Vec::new());
        assert!(routes.relay_listeners(0).is_empty());
    }

    #[test]
    fn a_leg_with_the_same_id_replaces_the_first() {
        let mut routes = routes_with(&[("b", "a")]);
        routes.add_leg(id("a"), 3);
        routes.remove_leg(&id("a"), 0);
        assert_eq!(routes.relay_listeners(3), [1]);
    }

    #[test]
    fn a_leg_never_hears_itself() {
        let routes = routes_with(&[("a", "a b"), ("b", "a")]);
        assert!(mixed(&routes).is_empty());
        assert_eq!(routes.relay_listeners(1), [0]);
    }

    /// Compares the routes with ones computed from scratch.
    fn check(routes: &AudioRoutes) {
        let length = routes.entries.len();
        let (mut relay_listeners, mut mix_sources) =
            (vec![Vec::new(); length], vec![Vec::new(); length]);
        let mut mixed = vec![false; length];
        for (leg, sources) in &routes.sources_by_listener {
            let Some(listener) = routes.index_of(leg) else { continue };
            let indexes = sources.iter().filter_map(|source| routes.index_of(source));
            let source_indexes: Vec<u32> =
                indexes.filter(|leg_index| *leg_index != listener).collect();
            match source_indexes.as_slice() {
                [] => {}
                [only] if !routes.entries[listener as usize].has_overlay => {
                    relay_listeners[*only as usize].push(listener);
                }
                several => {
                    several.iter().for_each(|leg_index| mixed[*leg_index as usize] = true);
                    mix_sources[listener as usize] = source_indexes;
                }
            }
        }
        for leg_index in 0..length as u32 {
            let mut relayed = routes.relay_listeners(leg_index).to_vec();
            relayed.sort_unstable();
            relay_listeners[leg_index as usize].sort_unstable();
            assert_eq!(relayed, relay_listeners[leg_index as usize], "{leg_index}");
            assert_eq!(
                routes.mix_sources(leg_index),
                mix_sources[leg_index as usize],
                "{leg_index}"
            );
            assert_eq!(routes.is_mixed(leg_index), mixed[leg_index as usize], "{leg_index}");
        }
        assert_eq!(
            routes.has_relays(),
            relay_listeners.iter().any(|listeners| !listeners.is_empty())
        );
    }

    proptest! {
        #[test]
        fn incremental_updates_match_a_full_rebuild(
            changes in prop::collection::vec((0..6_u8, 0..4_usize, any::<u8>()), 0..60),
        ) {
            let names = ["a", "b", "c", "d"].map(id);
            let mut routes = AudioRoutes::default();
            // The leg at each of six indexes.
            let mut leg_slots: [Option<usize>; 6] = [None; 6];
            for (change, leg, choice) in changes {
                let sources: Vec<LegId> = (0..4).filter(|n| choice >> n & 1 == 1).map(|n| names[n].clone()).collect();
                let leg_index = usize::from(choice) % leg_slots.len();
                match change {
                    0 | 1 if leg_slots[leg_index].is_none() => {
                        leg_slots[leg_index] = Some(leg);
                        routes.add_leg(names[leg].clone(), leg_index as u32);
                    }
                    2 => {
                        if let Some(leg) = leg_slots[leg_index].take() {
                            routes.remove_leg(&names[leg], leg_index as u32);
                        }
                    }
                    3 | 4 => routes.set_sources(names[leg].clone(), sources),
                    _ => routes.set_overlay(leg_index as u32, choice > 127),
                }
                check(&routes);
            }
            for (leg_index, leg) in leg_slots.iter().enumerate() {
                if let Some(leg) = leg {
                    routes.remove_leg(&names[*leg], leg_index as u32);
                }
            }
            prop_assert!(!routes.has_relays());
        }
    }
}
