//! Simulated machines for tests that follow a guide. They share only a kernel and a network. Each has its own network namespace,
//! mounts and host name, a file system with private writes, and bare disks.
//!
//! The scripts are in `chaos-tests/machines`: `world.sh` and `machine.sh` set the machines up, and `bin` has stand-ins for
//! systemd, `ssh`, `scp` and `gzip`. Names are in `/etc/hosts`, and disks are loop devices. The host's programs are available,
//! because its file system is the lower layer.
//!
//! Invariant: nothing outlives the `World` or the test process, however that process ends. The first process of the PID namespace
//! exits when its input closes. That ends all other processes, which releases the mounts, networks and disks.
//!
//! Must not know: what is run on the machines.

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
use limits::{BLOCK_TIMEOUT, DISK_BYTES, JOURNAL_LINES, MACHINES_START_TIMEOUT};

/// The host that represents the rest of the world, `192.0.2.1`.
pub const OUTSIDE: &str = "outside";
/// A PATH that includes administration programs.
const ADMIN_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// The specification of a machine.
#[derive(Clone, Copy, Debug)]
pub struct MachineSpec {
    /// The host name. The machine is reachable as `NAME.example.org`, and all machines as `mail.example.org`.
    pub name: &'static str,
    /// The machine's address, in `192.0.2.0/24`.
    pub address: &'static str,
    /// The number of bare disks. They appear as `/dev/sdb`, `/dev/sdc` and so on.
    pub disks: usize,
}

/// Three machines without disks.
pub const THREE_MACHINES: [MachineSpec; 3] = [
    MachineSpec {
        name: "n1",
        address: "192.0.2.11",
        disks: 0,
    },
    MachineSpec {
        name: "n2",
        address: "192.0.2.12",
        disks: 0,
    },
    MachineSpec {
        name: "n3",
        address: "192.0.2.13",
        disks: 0,
    },
];

/// A set of running machines.
pub struct World {
    dir: TempDir,
    unshare_process: Child,
    /// The PID of the first process in the PID namespace, as the host sees it.
    init_pid: String,
    specs: Vec<MachineSpec>,
    /// Held open, so that the disks last as long as this value.
    _disks: Vec<File>,
}

/// The result of a command.
#[derive(Debug)]
pub struct CommandResult {
    /// Whether the command exited with 0.
    pub is_success: bool,
    /// The command's standard output.
    pub stdout: String,
    /// The command's standard error.
    pub stderr: String,
}

/// Checks whether this host can run machines.
///
/// # Errors
/// The reason why this host cannot run machines.
pub fn check_host_support() -> Result<(), String> {
    let probe_script = "mount -t tmpfs tmpfs /mnt && ip link add type veth && \
                   nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }' && losetup -f";
    let mut unshare = Command::new("unshare");
    unshare.args(["--mount", "--net", "--pid", "--fork", "sh", "-c", probe_script]);
    let probe_result = unshare.env("PATH", ADMIN_PATH).output();
    match probe_result {
        Err(error) => Err(format!("unshare does not run: {error}")),
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => Err(String::from_utf8_lossy(&output.stderr).trim().to_owned()),
    }
}

/// Whether a test should skip its machines: this host cannot run them, and `HOLDFAST_WITHOUT_NAMESPACES` is set.
///
/// # Panics
/// When the host cannot run machines and the variable is not set.
#[must_use]
pub fn should_skip() -> bool {
    const SKIP_ENV: &str = "HOLDFAST_WITHOUT_NAMESPACES";
    let Err(reason) = check_host_support() else {
        return false;
    };
    assert!(
        std::env::var_os(SKIP_ENV).is_some(),
        "this host cannot run simulated machines, and {SKIP_ENV} is not set: {reason}"
    );
    eprintln!("skipped because {SKIP_ENV} is set: {reason}");
    true
}

/// Starts new machines and runs `steps` on the outside host. The steps are functions of a script in `chaos-tests/machines`.
/// Returns their output.
///
/// # Panics
/// When a step fails.
#[must_use]
pub fn run_steps(script: &str, specs: &[MachineSpec], steps: &str) -> String {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let binaries_dir = &*crate::process::directory();
    let world = World::start(specs, &source, binaries_dir);
    let shared = world.shared_dir();
    let variables = [("SOURCE", &*source), ("BUILT", binaries_dir), ("SHARED", &shared)];
    let variables = variables.map(|(name, path)| (name, path.to_str().expect("UTF-8")));
    let steps = format!(". \"$SOURCE/chaos-tests/machines/{script}\"\n{steps}");
    world.run_checked(OUTSIDE, &steps, "", &variables)
}

impl World {
    /// Starts the machines. They see the two directories read-only as `/source` and `/built`.
    ///
    /// # Panics
    /// When the setup is denied. Call [`check_host_support`] first.
    #[must_use]
    pub fn start(specs: &[MachineSpec], source: &Path, binaries_dir: &Path) -> Self {
        let dir = tempfile::Builder::new()
            .prefix("holdfast-machines-")
            .tempdir()
            .expect("a directory");
        let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("machines");
        let mut disks = Vec::new();
        let mut descriptions = Vec::new();
        for spec in specs {
            let mut description = format!("{}:{}", spec.name, spec.address);
            for number in 0..spec.disks {
                let (disk, numbers) = attach_disk(&dir.path().join(format!("{}-{number}.disk", spec.name)));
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
            .args([memory.as_path(), source, binaries_dir, &scripts.join("bin")])
            .args(descriptions)
            .env("PATH", ADMIN_PATH)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let mut unshare_process = unshare.spawn().expect("unshare runs");
        await_ready(&mut unshare_process);
        let init_pid = child_of(unshare_process.id());
        Self {
            dir,
            unshare_process,
            init_pid,
            specs: specs.to_vec(),
            _disks: disks,
        }
    }

    /// Returns the path, on the [`OUTSIDE`] host, of the directory that each machine sees as `/run/machines`. For each machine,
    /// the file `NAME.pid` in that directory holds the PID of one of its processes.
    #[must_use]
    pub fn shared_dir(&self) -> PathBuf {
        self.dir.path().join("memory/shared")
    }

    /// Runs commands as root on a host, with `input` typed at its terminal.
    ///
    /// # Panics
    /// When the commands cannot be run at all.
    #[must_use]
    pub fn run(&self, host: &str, commands: &str, input: &str, variables: &[(&str, &str)]) -> CommandResult {
        let OpenptyResult { master, slave } = openpty(None, None).expect("a terminal");
        let mut enter = Command::new("timeout");
        enter
            .args(["--kill-after=5", &BLOCK_TIMEOUT.as_secs().to_string()])
            .args([
                "setsid",
                "--ctty",
                "nsenter",
                "-t",
                &self.init_pid,
                "-m",
                "-n",
                "-u",
                "-p",
                "--",
            ]);
        if host != OUTSIDE {
            let pid = self.shared_dir().join(format!("{host}.pid"));
            let script = "exec nsenter -t $(cat \"$0\") -m -n -u -- \"$@\"";
            enter.args(["sh", "-c", script]).arg(pid);
        }
        enter.args(["bash", "-euo", "pipefail", "-c", &format!("cd\n{commands}")]);
        enter
            .env("PATH", ADMIN_PATH)
            .envs(variables.iter().copied())
            .stdin(slave)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut terminal = File::from(master);
        terminal
            .write_all(input.as_bytes())
            .expect("the terminal buffers the input");
        let output = enter.output().expect("timeout and nsenter run");
        // Dropping this hangs up the terminal, so do it only after the commands have ended.
        drop(terminal);
        CommandResult {
            is_success: output.status.success(),
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        }
    }

    /// Like [`Self::run`], but expects success and returns the output.
    ///
    /// # Panics
    /// When the commands fail. The message includes the machines' journals.
    pub fn run_checked(&self, host: &str, commands: &str, input: &str, variables: &[(&str, &str)]) -> String {
        let result = self.run(host, commands, input, variables);
        assert!(
            result.is_success,
            "on {host}:\n{commands}\nwrote:\n{}\ncomplained:\n{}\n{}",
            result.stdout,
            result.stderr,
            self.journals()
        );
        result.stdout
    }

    /// The end of each unit's journal, on all machines.
    #[must_use]
    pub fn journals(&self) -> String {
        let tail = format!("tail -v -n {JOURNAL_LINES} /var/log/units/*.log");
        let tails = self.specs.iter().map(|spec| {
            let result = self.run(spec.name, &tail, "", &[]);
            format!("{}: {}{}", spec.name, result.stdout, result.stderr)
        });
        tails.collect()
    }
}

impl Drop for World {
    fn drop(&mut self) {
        // Closing its input ends the first process and all its descendants.
        drop(self.unshare_process.stdin.take());
        // If closing the input does not end the first process, its supervising command does.
        let _ = self.unshare_process.wait();
    }
}

/// Attaches a new disk, and returns it with its major and minor number. The disk lasts while the file is open or the disk is
/// mounted.
fn attach_disk(backing: &PathBuf) -> (File, String) {
    let file = File::create(backing).expect("a file");
    file.set_len(DISK_BYTES).expect("a sparse file can be created");
    let losetup = |arguments: &[&str]| {
        let output = Command::new("losetup")
            .args(arguments)
            .env("PATH", ADMIN_PATH)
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

/// Waits until the machines are ready.
fn await_ready(unshare_process: &mut Child) {
    let output = unshare_process.stdout.take().expect("stdout is piped");
    let (ready_tx, ready_rx) = mpsc::channel();
    thread::spawn(move || {
        let mut line = String::new();
        let read = BufReader::new(output).read_line(&mut line);
        // If the receiver is gone, the test has timed out.
        let _ = ready_tx.send(read.map(|_| line));
    });
    let line = ready_rx.recv_timeout(MACHINES_START_TIMEOUT);
    let is_ready = matches!(&line, Ok(Ok(line)) if line == "ready\n");
    if !is_ready {
        drop(unshare_process.stdin.take());
        let _ = unshare_process.kill();
        panic!(
            "the machines were not ready within {} s: {line:?}",
            MACHINES_START_TIMEOUT.as_secs()
        );
    }
}

/// The one child of a process.
fn child_of(pid: u32) -> String {
    let list =
        std::fs::read_to_string(format!("/proc/{pid}/task/{pid}/children")).expect("the kernel lists child processes");
    let mut children = list.split_whitespace();
    let child = children.next().expect("the process has a child");
    assert_eq!(children.next(), None, "the process has only one child");
    child.to_owned()
}
