//! One stopped shelf, and copies of it that are opened under a fault.

use std::fs;
use std::io::Read;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;

use clap::ValueEnum;
use shelf::{Column, Engine, KeyRange, RocksEngine, SharedPool, ShelfLabel};
use tempfile::TempDir;

use super::cases::Fault;
use super::files::{self, Files};
use super::user::{DOUBTFUL, REFUSED, Task, UNREADABLE_BODY};
use crate::fault_fs::{self, CallFault, FileKind, Loss, Mount, TracedCall};
use crate::process::limits::WAIT_TIMEOUT;

/// Openings that have written to the shelf before its last one.
const EARLIER_OPENINGS: usize = 2;

/// How the shelf was last stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    InOrder,
    PowerCut,
}

/// Where the shelf has its bodies and its database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Layout {
    /// One disk, and no packs.
    BlobFiles,
    /// Packs, and the database on a second disk.
    FastDisk,
    /// Packs, and the database moves to a second disk at the next opening.
    Moving,
}

/// How a case may end.
pub(super) enum Outcome {
    RowsEqual,
    Refused,
    NotTriggered,
}

type Rows = Vec<(&'static str, Vec<u8>, Vec<u8>)>;

pub(super) struct Rig {
    pub(super) layout: Layout,
    /// The shelf and the state directory of its node.
    pub(super) files: Files,
    /// The same files after each earlier opening.
    pub(super) earlier_files: Vec<Files>,
    /// The calls of a process that opens, reads and closes the shelf.
    pub(super) reader_calls: Vec<TracedCall>,
    /// The calls of a process that also writes.
    pub(super) writer_calls: Vec<TracedCall>,
    /// The replica contents that the shelf's writer reported.
    acknowledged: String,
    /// All rows of the shelf's database.
    rows: Rows,
    program: PathBuf,
    pool: SharedPool,
    mount: Mount,
    _dir: TempDir,
}

impl Rig {
    pub(super) fn new(program: &Path, layout: Layout, stop: Stop) -> Self {
        let dir = tempfile::tempdir().expect("a directory can be made");
        let mount_point = dir.path().join("mounted");
        fs::create_dir(&mount_point).expect("a directory can be made");
        let mut rig = Self {
            // A moving shelf is written on one disk.
            layout: if layout == Layout::Moving {
                Layout::BlobFiles
            } else {
                layout
            },
            files: Files::new(),
            earlier_files: Vec::new(),
            reader_calls: Vec::new(),
            writer_calls: Vec::new(),
            acknowledged: String::new(),
            rows: Rows::new(),
            program: program.to_owned(),
            pool: SharedPool::new(1, 8 << 20).expect("threads can be started"),
            mount: Mount::new(&dir.path().join("behind"), &mount_point, 0).expect("the file system can be mounted"),
            _dir: dir,
        };
        rig.write_shelf(layout != Layout::BlobFiles, stop);
        rig.layout = layout;
        rig.writer_calls = rig.trace(Task::Extend);
        rig.reader_calls = rig.trace(Task::Read);
        rig.rows = rig.stored_rows().expect("the shelf opens without a fault");
        rig
    }

    /// The directory of the database after an opening.
    pub(super) fn database(&self) -> &'static Path {
        Path::new(match self.layout {
            Layout::BlobFiles => "shelf/db",
            Layout::FastDisk | Layout::Moving => "fast/tested/db",
        })
    }

    fn write_shelf(&mut self, has_packs: bool, stop: Stop) {
        files::write(self.mount.backing_dir(), &Files::new());
        if has_packs {
            self.run_on_mount(Task::Pack);
        }
        for _ in 0..EARLIER_OPENINGS {
            self.run_on_mount(Task::Write);
            self.earlier_files.push(files::read(self.mount.backing_dir()));
        }
        self.acknowledged = self.run_on_mount(match stop {
            Stop::InOrder => Task::Install,
            Stop::PowerCut => Task::InstallAndDie,
        });
        // With this seed, part of the last write survives.
        let lost = self.mount.lose_unsynced(Loss::Some { seed: 1 });
        lost.expect("files can be changed");
        self.files = files::read(self.mount.backing_dir());
    }

    /// The calls of a task without a fault.
    fn trace(&self, task: Task) -> Vec<TracedCall> {
        self.reset(&self.files);
        self.mount.trace(None);
        assert_eq!(self.run_on_mount(task), self.acknowledged, "without a fault");
        self.mount.end_trace().0
    }

    /// Runs a case. The error describes the violation.
    pub(super) fn run(&self, fault: &Fault) -> Result<Outcome, String> {
        match fault {
            Fault::SingleCall(call, call_fault) => self.run_single_call_fault(call, *call_fault),
            Fault::NoLinks(links) => {
                self.reset(&self.files);
                let fault = self.mount.inject(fault_fs::Fault::NoLinks(*links));
                let output = self.run_on_mount(Task::Read);
                self.mount.end(fault);
                self.expect_all_rows(&output)
            }
            Fault::Damage(path, content, _) => self.run_damaged(path, content.clone()),
            Fault::OldRollback(linked, _) => {
                self.reset(&self.files.clone().into_iter().chain(linked.clone()).collect());
                self.expect_all_rows(&self.run_on_backing_dir(Task::ReadOnce))
            }
        }
    }

    fn run_single_call_fault(&self, call: &TracedCall, call_fault: CallFault) -> Result<Outcome, String> {
        let is_power_cut = call_fault == CallFault::PowerCut;
        self.reset(&self.files);
        self.mount.trace(Some((call.clone(), call_fault)));
        let output = self.run_on_mount(if is_power_cut { Task::Extend } else { Task::Read });
        let (calls, is_triggered) = self.mount.end_trace();
        let outcome = if is_power_cut {
            let seed = calls.len() as u64;
            let lost = self.mount.lose_unsynced(Loss::Some { seed });
            lost.expect("files can be changed");
            self.expect_acknowledged(&self.run_on_backing_dir(Task::ReadOnce))?
        } else {
            self.expect_all_rows(&output)?
        };
        Ok(if is_triggered { outcome } else { Outcome::NotTriggered })
    }

    fn run_damaged(&self, damaged: &Path, content: Option<Vec<u8>>) -> Result<Outcome, String> {
        let mut before = self.files.clone();
        before.remove(damaged);
        before.extend(content.map(|content| (damaged.to_owned(), content)));
        self.reset(&before);
        let output = self.run_on_backing_dir(Task::ReadOnce);
        let after = files::read(self.mount.backing_dir());
        // The shelf was written below the mount point, so it has recorded a new path of its fast directory.
        before.remove(Path::new("shelf/fast-dirs"));
        let lost = if output.starts_with(REFUSED) {
            before.iter().find(|(path, content)| after.get(*path) != Some(content))
        } else if output.starts_with(DOUBTFUL) && FileKind::of(damaged) == FileKind::Wal {
            // The shelf opened: its old files are set aside, and a compaction may have merged tables.
            let must_survive = |path: &Path| path.starts_with(self.database()) && FileKind::of(path) != FileKind::Sst;
            let is_kept = |content| after.values().any(|kept| kept == content);
            before
                .iter()
                .find(|(path, content)| must_survive(path) && !is_kept(*content))
        } else if output.starts_with(DOUBTFUL) && damaged.starts_with("state/marks")
            || output.starts_with(UNREADABLE_BODY) && damaged.starts_with("shelf/packs")
        {
            return self.expect_stored_rows().map(|()| Outcome::Refused);
        } else {
            return self.expect_all_rows(&output);
        };
        match lost {
            Some((lost, _)) => Err(format!("{} is lost; {output}", lost.display())),
            None => Ok(Outcome::Refused),
        }
    }

    fn expect_acknowledged(&self, output: &str) -> Result<Outcome, String> {
        if output == self.acknowledged {
            Ok(Outcome::RowsEqual)
        } else {
            Err(format!("{output:?} instead of {:?}", self.acknowledged))
        }
    }

    /// Checks both the data that the opened shelf served and the data that it left on disk.
    fn expect_all_rows(&self, output: &str) -> Result<Outcome, String> {
        let outcome = self.expect_acknowledged(output)?;
        self.expect_stored_rows().map(|()| outcome)
    }

    fn expect_stored_rows(&self) -> Result<(), String> {
        if self.stored_rows()? == self.rows {
            Ok(())
        } else {
            Err("the stored rows differ".to_owned())
        }
    }

    fn stored_rows(&self) -> Result<Rows, String> {
        let database = self.mount.backing_dir().join(self.database());
        let engine = RocksEngine::open(&ShelfLabel::new("stored", 1), &database, &self.pool);
        let (engine, mut rows) = (engine.map_err(|error| error.to_string())?, Rows::new());
        for column in Column::ALL {
            let scanned = engine.scan_uncached(column, &KeyRange::all(), &mut |key, value| {
                rows.push((column.name(), key.to_vec(), value.to_vec()));
                ControlFlow::Continue(())
            });
            scanned.map_err(|error| error.to_string())?;
        }
        Ok(rows)
    }

    fn reset(&self, files: &Files) {
        self.mount.forget_files();
        files::write(self.mount.backing_dir(), files);
    }

    fn run_on_mount(&self, task: Task) -> String {
        self.use_shelf(task, self.mount.mount_point())
    }

    /// Runs the task directly on the backing directory: much faster, and without call faults.
    fn run_on_backing_dir(&self, task: Task) -> String {
        self.use_shelf(task, self.mount.backing_dir())
    }

    /// Runs the task in a child process and returns its output.
    fn use_shelf(&self, task: Task, root: &Path) -> String {
        let mut command = Command::new(&self.program);
        let task = task.to_possible_value().expect("no task is hidden from clap");
        command.args(["use-shelf", task.get_name()]).arg(root);
        command.args((self.layout != Layout::BlobFiles).then_some("--fast-disk"));
        let mut child = command
            .stdout(Stdio::piped())
            .spawn()
            .expect("the child process starts");
        let mut output = child.stdout.take().expect("a pipe");
        let (sender, child_output) = mpsc::channel();
        thread::spawn(move || {
            let mut text = String::new();
            // The receiver is gone after the timeout.
            let _ = sender.send(output.read_to_string(&mut text).map(|_| text));
        });
        let child_output = child_output.recv_timeout(WAIT_TIMEOUT);
        child.kill().expect("the child process can be killed");
        child.wait().expect("the child process exits");
        child_output.map_or_else(|_| "it hangs".to_owned(), |text| text.expect("text").trim().to_owned())
    }
}
