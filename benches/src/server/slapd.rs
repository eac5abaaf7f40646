//! Runs the distribution's slapd with a private configuration and database below the run's directory. The packaged configuration
//! is neither used nor modified.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context;

use super::process::{Process, run_checked, wait_listening};
use super::{Launcher, Server};

/// The usual set-up of an address book, without the log line for each search.
const CONFIGURATION: &str = "\
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
loglevel 0
database mdb
maxsize 17179869184
index objectClass,uid eq
index cn,sn,givenName,mail eq,sub
";

pub(super) fn start(dir: &Path, address: SocketAddr, base: &str, ldif: &str) -> anyhow::Result<Server> {
    let launcher = Slapd {
        dir: dir.to_owned(),
        address,
    };
    let (configuration, entries) = (launcher.configuration(), dir.join("entries.ldif"));
    fs::create_dir_all(dir).with_context(|| format!("make {}", dir.display()))?;
    fs::write(
        &configuration,
        format!("{CONFIGURATION}suffix \"{base}\"\ndirectory \"{}\"\n", dir.display()),
    )?;
    fs::write(&entries, ldif)?;
    let mut load = Command::new("/usr/sbin/slapadd");
    load.args(["-q", "-f"]).arg(&configuration).arg("-l").arg(&entries);
    run_checked(&mut load).context("load slapd's database; `.ci/packages bench` installs slapd")?;
    let mut processes = launcher.launch()?;
    launcher.wait_ready(&mut processes).context("start slapd")?;
    Ok(Server {
        name: "slapd".to_owned(),
        description: "OpenLDAP, mdb, with indexes for equality and substrings, and no log".to_owned(),
        is_second_build: false,
        smtp: Vec::new(),
        lmtp: Vec::new(),
        imap: Vec::new(),
        imaps: Vec::new(),
        pop3: Vec::new(),
        http: Vec::new(),
        trust_anchor: PathBuf::new(),
        dir: dir.to_owned(),
        roots: processes.iter().map(|process| process.child.id()).collect(),
        processes,
        launcher: Box::new(launcher),
    })
}

struct Slapd {
    dir: PathBuf,
    address: SocketAddr,
}

impl Slapd {
    fn configuration(&self) -> PathBuf {
        self.dir.join("slapd.conf")
    }
}

impl Launcher for Slapd {
    fn launch(&self) -> anyhow::Result<Vec<Process>> {
        let mut command = Command::new("/usr/sbin/slapd");
        // With `-d` it stays in the foreground, and `none` prints only errors.
        command.args(["-d", "none", "-h", &format!("ldap://{}", self.address), "-f"]);
        command.arg(self.configuration()).stdin(Stdio::null());
        command.stderr(File::create(self.dir.join("log"))?);
        Ok(vec![Process::start(command)?])
    }

    fn wait_ready(&self, processes: &mut [Process]) -> anyhow::Result<()> {
        let slapd = processes.first_mut().context("slapd is not running")?;
        wait_listening(slapd, self.address, &self.dir.join("log"))
    }
}
