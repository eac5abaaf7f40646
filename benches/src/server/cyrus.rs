//! Runs Debian's Cyrus with IMAP and JMAP, unpacked and configured as in `chaos-tests/scenarios/peers/cyrus.py`. It needs root.

use std::fs::File;
use std::net::SocketAddr;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context;
use serde_json::Value;

use super::process::{Process, run_checked, wait_listening};
use super::{Launcher, Server, loopback};

/// The administrator, and the only other user. Both have [`PASSWORD`].
pub(crate) const ADMIN: &str = "admin";
pub(crate) const USER: &str = "ann";
pub(crate) const PASSWORD: &str = "demo";

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/server/configure_cyrus.py");
const MODULES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../chaos-tests/scenarios");

pub(super) fn start(dir: &Path, base_port: u16) -> anyhow::Result<Server> {
    let (imap, http) = (loopback(base_port + 143), loopback(base_port + 80));
    let mut configure = Command::new("python3");
    configure.env("PYTHONPATH", MODULES).args(["-B", SCRIPT]).arg(dir);
    configure.args([imap, http].map(|address| address.port().to_string()));
    let output = run_checked(configure.args([ADMIN, USER, PASSWORD]));
    let output = output.context("configure Cyrus; it needs root and `.ci/packages cyrus`")?;
    // A download writes lines of its own.
    let last_line = output.trim_ascii_end().rsplit(|byte| *byte == b'\n').next();
    let paths: Value = serde_json::from_slice(last_line.unwrap_or_default()).context("read the paths of Cyrus")?;
    let path = |name: &str| {
        paths[name]
            .as_str()
            .map(PathBuf::from)
            .context("read the paths of Cyrus")
    };
    let launcher = Cyrus {
        dir: dir.to_owned(),
        master: path("master")?,
        libraries: path("libraries")?,
        addresses: [imap, http],
    };
    let mut processes = launcher.launch()?;
    launcher.wait_ready(&mut processes).context("start Cyrus")?;
    Ok(Server {
        name: "Cyrus".to_owned(),
        description: "Debian's, with conversations, without TLS".to_owned(),
        is_second_build: false,
        smtp: Vec::new(),
        lmtp: Vec::new(),
        imap: vec![imap],
        imaps: Vec::new(),
        pop3: Vec::new(),
        http: vec![http],
        trust_anchor: PathBuf::new(),
        dir: dir.to_owned(),
        roots: processes.iter().map(|process| process.child.id()).collect(),
        processes,
        launcher: Box::new(launcher),
    })
}

struct Cyrus {
    dir: PathBuf,
    master: PathBuf,
    libraries: PathBuf,
    addresses: [SocketAddr; 2],
}

impl Launcher for Cyrus {
    fn launch(&self) -> anyhow::Result<Vec<Process>> {
        let mut command = Command::new(&self.master);
        for (option, file) in [("-C", "imapd.conf"), ("-M", "cyrus.conf"), ("-p", "master.pid")] {
            command.arg(option).arg(self.dir.join(file));
        }
        command.env("LD_LIBRARY_PATH", &self.libraries).stdin(Stdio::null());
        // When it stops, it signals its whole process group.
        command.process_group(0).stderr(File::create(self.dir.join("log"))?);
        Ok(vec![Process::start(command)?])
    }

    fn wait_ready(&self, processes: &mut [Process]) -> anyhow::Result<()> {
        let master = processes.first_mut().context("Cyrus is not running")?;
        let mut addresses = self.addresses.iter();
        addresses.try_for_each(|address| wait_listening(master, *address, &self.dir.join("log")))
    }
}
