//! The scripts of level 2. The same commands are recorded at level 1, where the new field must have no effect.

use cluster_directory::DrainShelf;
use cluster_directory::testing::bootstrap_command;

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-1/directory-drains", Directory, drains),
    ("level-2/directory-drains", Directory, drains),
];

fn drains(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.describe("the last drain says whether risk is accepted, and a cancelled drain accepts none");
    let shelf = bootstrap_command().shelves[0].id;
    for (drained, accept_risk) in [(true, true), (true, true), (true, false), (true, true), (false, true)] {
        log.expect_changed(DrainShelf {
            shelf,
            drained,
            accept_risk,
        });
    }
}
