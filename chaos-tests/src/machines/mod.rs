//! Machines that share nothing but a kernel and a network, for tests that do as a guide says: each with its own network,
//! mounts and name, a file system on which what it writes is its own, and bare disks.
//!
//! What is played there, and by what, stands in `chaos-tests/machines`: `world.sh` and `machine.sh` set them up, and `bin`
//! has what stands in for systemd, `ssh` and `scp`. Names are in `/etc/hosts`; disks are loop devices; the host's own
//! programs are there, since its file system lies below.
//!
//! Invariant: nothing outlives the value, nor the process that holds it, however that ends: the first process of the PID
//! namespace ends with its input, all others with it, mounts and networks with them, and disks are let go by then.
//!
//! Must not know: what is run on them.

mod blocks;
pub mod limits;

use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::thread;

use nix::pty::{OpenptyResult, openpty};
use tempfile::TempDir;

pub use blocks::{Block, blocks};
use limits::{BLOCK_WITHIN, DISK_BYTES, JOURNAL_LINES, WORLD_WITHIN};

/// The place that is none of the machines: the rest of the world, `192.0.2.1`.
pub const OUTSIDE: &str = "outside";
/// A PATH that has programs of administrators.
const SEARCHED: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// A machine to be.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// Its name. It is reached as `NAME.example.org`, all together as `mail.example.org`.
    pub name: &'static str,
    /// Its address, in `192.0.2.0/24`.
    pub address: &'static str,
    /// Bare disks, as `/dev/sdb` and on.
    pub disks: usize,
}

/// Three machines without disks.
pub const THREE: [Shape; 3] = [
    Shape {
        name: "n1",
        address: "192.0.2.11",
        disks: 0,
    },
    Shape {
        name: "n2",
        address: "192.0.2.12",
        disks: 0,
    },
    Shape {
        name: "n3",
        address: "192.0.2.13",
        disks: 0,
    },
];

/// See the module.
pub struct World {
    dir: TempDir,
    first: Child,
    /// Its process id for the host.
    inside: String,
    shapes: Vec<Shape>,
    /// Held open, so that each stays as long as this value does.
    _disks: Vec<File>,
}

/// How a command ended.
#[derive(Debug)]
pub struct Ended {
    /// Whether it ended with 0.
    pub is_success: bool,
    /// What it wrote.
    pub output: String,
    /// What it complained of.
    pub errors: String,
}

/// Why there can be no machines here, if there is a reason.
///
/// # Errors
/// The reason.
pub fn may_have_machines() -> Result<(), String> {
    let try_all = "mount -t tmpfs tmpfs /mnt && ip link add type veth && \
                   nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }' && losetup -f";
    let mut unshare = Command::new("unshare");
    unshare.args(["--mount", "--net", "--pid", "--fork", "sh", "-c", try_all]);
    let tried = unshare.env("PATH", SEARCHED).output();
    match tried {
        Err(error) => Err(format!("unshare does not run: {error}")),
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => Err(String::from_utf8_lossy(&output.stderr).trim().to_owned()),
    }
}

/// Whether a test is to leave its machines out: there can be none here, and `HOLDFAST_WITHOUT_NAMESPACES` is set.
///
/// # Panics
/// When there can be none, and it is not set.
#[must_use]
pub fn are_left_out() -> bool {
    const EXCEPTION: &str = "HOLDFAST_WITHOUT_NAMESPACES";
    let Err(reason) = may_have_machines() else { return false };
    assert!(
        std::env::var_os(EXCEPTION).is_some(),
        "there can be no machines here, and {EXCEPTION} is not set: {reason}"
    );
    eprintln!("left out, as {EXCEPTION} says: {reason}");
    true
}

/// Runs `steps`, which are functions of a script in `chaos-tests/machines`, outside of new machines. Returns what they wrote.
///
/// # Panics
/// When one fails.
#[must_use]
pub fn play(script: &str, shapes: &[Shape], steps: &str) -> String {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let built = &*crate::process::directory();
    let world = World::start(shapes, &source, built);
    let shared = world.shared();
    let variables = [("SOURCE", &*source), ("BUILT", built), ("SHARED", &shared)];
    let variables = variables.map(|(name, path)| (name, path.to_str().expect("UTF-8")));
    let steps = format!(". \"$SOURCE/chaos-tests/machines/{script}\"\n{steps}");
    world.must(OUTSIDE, &steps, "", &variables)
}

impl World {
    /// Sets them up. They see two directories, which they cannot write to, as `/source` and `/built`.
    ///
    /// # Panics
    /// When something is refused; ask [`may_have_machines`] first.
    #[must_use]
    pub fn start(shapes: &[Shape], source: &Path, built: &Path) -> Self {
        let dir = tempfile::Builder::new()
            .prefix("holdfast-machines-")
            .tempdir()
            .expect("a directory");
        let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("machines");
        let mut disks = Vec::new();
        let mut descriptions = Vec::new();
        for shape in shapes {
            let mut description = format!("{}:{}", shape.name, shape.address);
            for number in 0..shape.disks {
                let (disk, numbers) = attach(&dir.path().join(format!("{}-{number}.disk", shape.name)));
                disks.push(disk);
                description = format!("{description}:{numbers}");
            }
            descriptions.push(description);
        }
        let memory = dir.path().join("memory");
        std::fs::create_dir(&memory).expect("a directory");
        let mut unshare = Command::new("unshare");
        unshare
            .args(["--mount", "--net", "--pid", "--uts", "--fork", "--kill-child", "bash"])
            .arg(scripts.join("world.sh"))
            .args([memory.as_path(), source, built, &scripts.join("bin")])
            .args(descriptions)
            .env("PATH", SEARCHED)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let mut first = unshare.spawn().expect("unshare runs");
        await_ready(&mut first);
        let inside = child_of(first.id());
        Self {
            dir,
            first,
            inside,
            shapes: shapes.to_vec(),
            _disks: disks,
        }
    }

    /// The directory that each machine sees as `/run/machines`, as [`OUTSIDE`] sees it. `NAME.pid` there names a process of
    /// each machine.
    #[must_use]
    pub fn shared(&self) -> PathBuf {
        self.dir.path().join("memory/shared")
    }

    /// Runs commands at a place, as root, at a terminal on which `input` is typed.
    ///
    /// # Panics
    /// When they cannot be run at all.
    #[must_use]
    pub fn run(&self, place: &str, commands: &str, input: &str, variables: &[(&str, &str)]) -> Ended {
        let OpenptyResult { master, slave } = openpty(None, None).expect("a terminal");
        let mut enter = Command::new("timeout");
        enter
            .args(["--kill-after=5", &BLOCK_WITHIN.as_secs().to_string()])
            .args([
                "setsid",
                "--ctty",
                "nsenter",
                "-t",
                &self.inside,
                "-m",
                "-n",
                "-u",
                "-p",
                "--",
            ]);
        if place != OUTSIDE {
            let pid = self.shared().join(format!("{place}.pid"));
            let script = "exec nsenter -t $(cat \"$0\") -m -n -u -- \"$@\"";
            enter.args(["sh", "-c", script]).arg(pid);
        }
        enter.args(["bash", "-euo", "pipefail", "-c", &format!("cd\n{commands}")]);
        enter
            .env("PATH", SEARCHED)
            .envs(variables.iter().copied())
            .stdin(slave)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut typing = File::from(master);
        typing.write_all(input.as_bytes()).expect("it waits there");
        let output = enter.output().expect("timeout and nsenter run");
        // It hangs up, so not before they have ended.
        drop(typing);
        Ended {
            is_success: output.status.success(),
            output: String::from_utf8_lossy(&output.stdout).into_owned(),
            errors: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }

    /// The same, of which success is expected; gives what it wrote.
    ///
    /// # Panics
    /// When it fails, with what the machines have to say.
    pub fn must(&self, place: &str, commands: &str, input: &str, variables: &[(&str, &str)]) -> String {
        let ended = self.run(place, commands, input, variables);
        assert!(
            ended.is_success,
            "on {place}:\n{commands}\nwrote:\n{}\ncomplained:\n{}\n{}",
            ended.output,
            ended.errors,
            self.journals()
        );
        ended.output
    }

    /// The end of each unit's journal, on all machines.
    #[must_use]
    pub fn journals(&self) -> String {
        let tail = format!("tail -v -n {JOURNAL_LINES} /var/log/units/*.log");
        let shown = self.shapes.iter().map(|shape| {
            let ended = self.run(shape.name, &tail, "", &[]);
            format!("{}: {}{}", shape.name, ended.output, ended.errors)
        });
        shown.collect()
    }
}

impl Drop for World {
    fn drop(&mut self) {
        // Its input ends, and it with all that it started.
        drop(self.first.stdin.take());
        // The command that watches over it ends it otherwise.
        let _ = self.first.wait();
    }
}

/// A new disk with its major and minor number. It lasts as long as the file is open or it is mounted.
fn attach(backing: &PathBuf) -> (File, String) {
    let file = File::create(backing).expect("a file");
    file.set_len(DISK_BYTES).expect("room for holes");
    let losetup = |arguments: &[&str]| {
        let output = Command::new("losetup")
            .args(arguments)
            .env("PATH", SEARCHED)
            .output()
            .expect("losetup runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    };
    let device = losetup(&["--find", "--show", &backing.display().to_string()]);
    let numbers = losetup(&["--noheadings", "--output", "MAJ:MIN", &device]);
    let disk = File::open(&device).expect("the device opens");
    // Detached when the last user has closed it.
    losetup(&["--detach", &device]);
    (disk, numbers)
}

/// Waits for the machines to be there.
fn await_ready(first: &mut Child) {
    let output = first.stdout.take().expect("it was asked for");
    let (tell, told) = mpsc::channel();
    thread::spawn(move || {
        let mut line = String::new();
        let read = BufReader::new(output).read_line(&mut line);
        // The test has given up if nobody listens.
        let _ = tell.send(read.map(|_| line));
    });
    let line = told.recv_timeout(WORLD_WITHIN);
    let is_ready = matches!(&line, Ok(Ok(line)) if line == "ready\n");
    if !is_ready {
        drop(first.stdin.take());
        let _ = first.kill();
        panic!("the machines were not there in {} s: {line:?}", WORLD_WITHIN.as_secs());
    }
}

/// The one child of a process.
fn child_of(pid: u32) -> String {
    let list =
        std::fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).expect("the kernel tells of children");
    let mut children = list.split_whitespace();
    let child = children.next().expect("it has one");
    assert_eq!(children.next(), None, "it has one");
    child.to_owned()
}
