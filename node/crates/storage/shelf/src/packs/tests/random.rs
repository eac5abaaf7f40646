//! Random histories of deliveries, moves, erasures, snapshots, successors, renewals, sweeps and crashes.
//!
//! After each event, every reference leads to its piece, and every replica and view has what the model says. After a complete
//! sweep, the packs have no other piece.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::packs::Source;
use crate::{Column, KeyRange, ReplicaState, StateView};

/// Records by log index.
type Pieces = BTreeMap<u64, Bytes>;

#[derive(Clone, Copy, Debug)]
enum Event {
    Deliver {
        count: u8,
        len: usize,
    },
    Pack,
    /// Erases the pieces whose bit is set. Nothing syncs the deletion.
    Erase(u64),
    EraseDuringMove(u64),
    CrashDuringMove,
    Truncate,
    /// Stages the pieces whose bit is set, and lets the sweeper work before the install.
    Snapshot(u64),
    Succeed(u64),
    RemoveRetired,
    TakeView,
    DropViews,
    SweepSteps(u8),
    SweepAll,
    Crash(u64),
    Renew,
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        8 => (1..12_u8, 60..6_000_usize).prop_map(|(count, len)| Event::Deliver { count, len }),
        6 => Just(Event::Pack),
        4 => any::<(u64, u64)>().prop_map(|(a, b)| Event::Erase(a & b)),
        2 => any::<u64>().prop_map(Event::EraseDuringMove),
        1 => Just(Event::CrashDuringMove),
        1 => Just(Event::Truncate),
        2 => any::<(u64, u64)>().prop_map(|(a, b)| Event::Snapshot(a | b)),
        1 => any::<(u64, u64)>().prop_map(|(a, b)| Event::Succeed(a | b)),
        3 => Just(Event::RemoveRetired),
        1 => Just(Event::TakeView),
        1 => Just(Event::DropViews),
        8 => (1..8_u8).prop_map(Event::SweepSteps),
        2 => Just(Event::SweepAll),
        2 => any::<u64>().prop_map(Event::Crash),
        1 => Just(Event::Renew),
    ]
}

fn selected(pieces: &Pieces, bits: u64) -> Pieces {
    let mut pieces = pieces.clone();
    pieces.retain(|index, _| bits >> (index % 64) & 1 == 1);
    pieces
}

struct World {
    rig: Rig,
    /// The running replica of each of two groups, with its pieces.
    groups: [(ReplicaId, Pieces); 2],
    retired: BTreeMap<ReplicaId, Pieces>,
    views: Vec<(StateView, Pieces)>,
    has_adopted: [bool; 2],
    last_serial: u64,
    last_replica: u64,
}

impl World {
    fn new(can_punch: bool) -> Self {
        let mut world = Self {
            rig: Rig::new(),
            groups: [0, 0].map(|id| (ReplicaId(id), Pieces::new())),
            retired: BTreeMap::new(),
            views: Vec::new(),
            has_adopted: [false; 2],
            last_serial: 0,
            last_replica: 0,
        };
        world.rig.packs().files.can_punch.store(can_punch, Ordering::Relaxed);
        (0..2).for_each(|group| drop(world.create(group)));
        world
    }

    fn create(&mut self, group: usize) -> ReplicaStore {
        self.last_replica += 1;
        let (id, group_id) = (ReplicaId(self.last_replica), GroupId(group.try_into().unwrap()));
        self.groups[group] = (id, Pieces::new());
        self.rig.shelf.create_replica(id, group_id).unwrap()
    }

    fn store(&self, group: usize) -> ReplicaStore {
        self.rig.shelf.replica(self.groups[group].0).unwrap()
    }

    fn erase(store: &ReplicaStore, pieces: &mut Pieces, bits: u64) {
        let erased = selected(pieces, bits);
        if !erased.is_empty() {
            erase(store, erased.keys().copied());
            pieces.retain(|index, _| !erased.contains_key(index));
        }
    }

    /// Installs a snapshot with `pieces`, and takes them from the packs where that is possible.
    fn install(&mut self, group: usize, pieces: Pieces) {
        let (store, end) = (self.store(group), LogIndex(self.last_serial));
        store.discard_staged().unwrap();
        let staging = store.stage(b"tag").unwrap();
        let indexes = Vec::from_iter(pieces.keys().copied().map(LogIndex));
        let mut linked = staging.link_own_blobs(&indexes).unwrap();
        for view in self.rig.shelf.inactive_replica_views(store.group()).unwrap() {
            for &index in &indexes {
                if !linked.contains(&index) && staging.link_blob(&view, index, &pieces[&index.0]).unwrap() {
                    linked.insert(index);
                }
            }
        }
        let missing = indexes.into_iter().filter(|index| !linked.contains(index));
        staging
            .put_blobs(missing.map(|index| (index, pieces[&index.0].clone())))
            .unwrap();
        (0..5).for_each(|_| _ = self.rig.step());
        staging.complete().unwrap().install(end, Box::new(drop));
        store.purge(end, Bytes::new(), Box::new(drop));
        self.rig.shelf.sync().unwrap();
        self.groups[group].1 = pieces;
        // The log continues after the snapshot.
        self.last_serial += 1;
    }

    /// A crash may undo the erasures that were not synced.
    fn crash(&mut self, seed: u64) {
        self.rig.crash(Crash::KeepPrefix { seed });
        self.views.clear();
        for group in 0..2 {
            let store = self.store(group);
            // An erasure that has survived in part is finished by the next purge of the log.
            if store.has_freed_blobs(LogIndex(u64::MAX)).unwrap() {
                erase(&store, []);
            }
            for index in 0..=self.last_serial {
                if let Some(record) = stored(&store, index) {
                    self.groups[group].1.entry(index).or_insert(record);
                }
            }
        }
    }

    fn renew(&mut self) {
        let before = self.groups.clone();
        let mut packed = BTreeSet::new();
        for (group, (_, pieces)) in before.iter().enumerate() {
            let is_packed = |index: &u64| self.store(group).packed_checksum(LogIndex(*index)).unwrap().is_some();
            packed.extend(pieces.keys().copied().filter(is_packed).map(|index| (group, index)));
        }
        self.rig.renew();
        self.has_adopted = [true; 2];
        (self.views, self.retired) = (Vec::new(), BTreeMap::new());
        (0..2).for_each(|group| drop(self.create(group)));
        self.rig.sweep();
        for (group, index) in packed {
            let views = self
                .rig
                .shelf
                .inactive_replica_views(self.store(group).group())
                .unwrap();
            let is_adopted =
                |view: &StateView| view.blob(LogIndex(index)).unwrap().as_ref() == Some(&before[group].1[&index]);
            assert!(views.iter().any(is_adopted), "piece {index} was not adopted");
        }
        for (group, (_, pieces)) in before.into_iter().enumerate() {
            self.install(group, pieces);
        }
    }

    fn apply(&mut self, group: usize, event: Event) {
        let (store, core) = (self.store(group), self.rig.shelf.core().clone());
        let keys = Vec::from_iter(self.groups[group].1.keys().map(|index| key_of(&store, *index)));
        let copy_page = || core.packs().unwrap().copy_page(&core, &keys, Source::Database).unwrap();
        match event {
            Event::Deliver { count, len } => {
                let records =
                    Vec::from_iter((1..=count.into()).map(|number: u64| record(self.last_serial + number, len)));
                self.last_serial += u64::from(count);
                let indexes = append(&store, records.clone());
                self.rig.shelf.sync().unwrap();
                self.groups[group]
                    .1
                    .extend(indexes.into_iter().map(|index| index.0).zip(records));
            }
            Event::Pack => _ = self.rig.packs().move_recent(&core, store.id(), 0).unwrap(),
            Event::Erase(bits) => Self::erase(&store, &mut self.groups[group].1, bits),
            Event::EraseDuringMove(bits) => {
                let page = copy_page();
                Self::erase(&store, &mut self.groups[group].1, bits);
                core.packs().unwrap().write_references(&core, page).unwrap();
            }
            Event::CrashDuringMove => {
                drop(copy_page());
                self.crash(0);
            }
            Event::Truncate => {
                if let Some((last, _)) = store.bounds().unwrap().last {
                    store.truncate_after(last.0.checked_sub(1).map(LogIndex), Box::new(drop));
                    self.groups[group].1.remove(&last.0);
                }
            }
            Event::Snapshot(bits) => self.install(group, selected(&self.groups[group].1, bits)),
            Event::Succeed(bits) => {
                let (id, pieces) = self.groups[group].clone();
                self.rig.shelf.retire_replica(id).unwrap();
                self.create(group);
                self.install(group, selected(&pieces, bits));
                self.retired.insert(id, pieces);
            }
            Event::RemoveRetired => {
                self.has_adopted[group] = false;
                for replica in self.rig.shelf.replicas().unwrap() {
                    if replica.state == ReplicaState::Retired && replica.group == store.group() {
                        self.rig.shelf.remove_retired(replica.id).unwrap();
                        self.retired.remove(&replica.id);
                    }
                }
            }
            Event::TakeView => self
                .views
                .push((store.state_view().unwrap(), self.groups[group].1.clone())),
            Event::DropViews => self.views.clear(),
            Event::SweepSteps(count) => {
                self.rig
                    .sweeper
                    .require_all(&self.rig.shelf, core.packs().unwrap())
                    .unwrap();
                (0..count).for_each(|_| _ = self.rig.step());
            }
            Event::SweepAll => {
                self.views.clear();
                assert!(self.rig.sweep().is_empty());
                // Adopted pieces hold back all freeing, and the sweep says so.
                let is_clean = self.rig.sweeper.leftovers().unwrap().is_empty();
                assert!(is_clean || self.has_adopted.contains(&true));
                assert!(
                    !is_clean || self.rig.packed_serials().is_subset(&self.stored_serials()),
                    "an erased piece is left"
                );
            }
            Event::Crash(seed) => self.crash(seed),
            Event::Renew => self.renew(),
        }
    }

    /// Reads every piece of every replica, in any state and generation.
    fn stored_serials(&self) -> BTreeSet<u64> {
        let (engine, mut serials) = (self.rig.shelf.core().engine().unwrap(), BTreeSet::new());
        let replicas = KeyRange::starting_at(1_u64.to_be_bytes());
        let scanned = engine.scan_uncached(Column::Blob, &replicas, &mut |_, record| {
            let start = record
                .windows(MARKER.len())
                .position(|window| window == MARKER)
                .unwrap();
            serials.insert(u64::from_le_bytes(
                *record[start + MARKER.len()..].first_chunk().unwrap(),
            ));
            ControlFlow::Continue(())
        });
        scanned.expect("a piece with a reference was freed");
        serials
    }

    fn check(&self) {
        self.stored_serials();
        let view_of = |store: ReplicaStore| store.state_view().unwrap();
        let running = (0..2).map(|group| (view_of(self.store(group)), &self.groups[group].1));
        let retired =
            (self.retired.iter()).map(|(id, pieces)| (view_of(self.rig.shelf.retired_replica(*id).unwrap()), pieces));
        let older = self.views.iter().map(|(view, pieces)| (view.clone(), pieces));
        for (view, pieces) in running.chain(retired).chain(older) {
            for (index, record) in pieces {
                assert!(
                    view.blob(LogIndex(*index)).unwrap().as_ref() == Some(record),
                    "piece {index}"
                );
            }
        }
        for (group, (id, pieces)) in self.groups.iter().enumerate() {
            let prefix = key_of(&self.store(group), 0);
            let keys = [Column::Blob, Column::Reference]
                .map(|column| self.rig.disk.keys(column))
                .concat();
            let own = keys
                .iter()
                .filter(|key| key.starts_with(&prefix[..crate::key::PREFIX_BYTES]));
            assert_eq!(
                BTreeSet::from_iter(own).len(),
                pieces.len(),
                "replica {id} has a deleted piece"
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 24,
        rng_seed: RngSeed::Fixed(106),
        failure_persistence: None,
        max_shrink_iters: 300,
        ..ProptestConfig::default()
    })]

    #[test]
    fn referenced_pieces_stay_and_all_others_leave(
        can_punch in any::<bool>(),
        events in prop::collection::vec((0..2_usize, event()), 40..100),
    ) {
        let mut world = World::new(can_punch);
        for (group, event) in events.into_iter().chain([(0, Event::RemoveRetired), (1, Event::RemoveRetired), (0, Event::SweepAll)]) {
            world.apply(group, event);
            world.check();
        }
    }
}
