//! The limits of LDAP searches, with compile-time checks of their relations. A step of work takes about a nanosecond.

/// Length of a DN, in bytes.
pub const DN_BYTES_MAX: usize = 4_096;
/// Entries in one answer to a person or an anonymous client. Paging reaches the others.
pub const ENTRIES_MAX: usize = 2_000;
/// Entries in one answer to an application. Paging reaches the others.
pub const APPLICATION_ENTRIES_MAX: usize = 100_000;
/// Steps of work that a search may take on a thread that also serves other connections.
pub const QUICK_STEPS_MAX: usize = 500_000;
/// Steps of work that a search may take in a tree without entries.
pub const SEARCH_STEPS_MAX: usize = 50_000_000;
/// Further steps of work that a search may take for each entry of the tree.
pub const SEARCH_STEPS_PER_ENTRY: usize = 3_000;
/// Entries that an unsorted search examines before it first checks whether it has found enough. The number then doubles.
pub const FIRST_BATCH_ENTRIES: u32 = 2_048;
/// Entries up to which a filter lists the members of a team, or those with an indexed value. If there are more, it tests each entry.
pub const LISTED_MEMBERS_MAX: usize = 1_024;
/// Persons who may have changed since a tree was built. Each update packs them again; beyond this, the whole tree is built again.
pub const OVERLAY_PERSONS_MAX: usize = 4_096;

const _: () = assert!(ENTRIES_MAX < APPLICATION_ENTRIES_MAX && QUICK_STEPS_MAX < SEARCH_STEPS_MAX);

mail_model::limits_table!("ldap-tree":
    DN_BYTES_MAX, ENTRIES_MAX, APPLICATION_ENTRIES_MAX, QUICK_STEPS_MAX, SEARCH_STEPS_MAX, SEARCH_STEPS_PER_ENTRY,
    FIRST_BATCH_ENTRIES, LISTED_MEMBERS_MAX, OVERLAY_PERSONS_MAX,
);
