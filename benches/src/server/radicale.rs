//! Runs the distribution's Radicale with a private configuration and storage below the run's directory. The packaged configuration
//! is neither used nor modified.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::Context;

use super::process::{Process, wait_listening};
use super::{Launcher, Server};

/// Passwords are not hashed, since Radicale would compute the hash for every request, and a node does not.
const CONFIGURATION: &str = "\
ssl = True
certificate = certificate.pem
key = key.pem
[auth]
type = htpasswd
htpasswd_filename = users
htpasswd_encryption = plain
[storage]
filesystem_folder = storage
";

pub(super) fn start(
    dir: &Path,
    address: SocketAddr,
    users: &[String],
    collection: (&str, &str),
    items: &[(String, String)],
) -> anyhow::Result<Server> {
    write_collections(dir, users, collection, items).context("write the collections of Radicale")?;
    let certificate = rcgen::generate_simple_self_signed(["localhost".to_owned()]).context("make a certificate")?;
    let files = [
        ("certificate.pem", certificate.cert.pem()),
        ("key.pem", certificate.signing_key.serialize_pem()),
        ("users", users.join(":demo\n") + ":demo\n"),
        ("config", format!("[server]\nhosts = {address}\n{CONFIGURATION}")),
    ];
    for (name, text) in files {
        fs::write(dir.join(name), text).with_context(|| format!("write {name} of Radicale"))?;
    }
    let launcher = Radicale {
        dir: dir.to_owned(),
        address,
    };
    let mut processes = launcher.launch().context("`.ci/packages bench` installs Radicale")?;
    launcher.wait_ready(&mut processes).context("start Radicale")?;
    Ok(Server {
        name: "Radicale".to_owned(),
        description: "Debian's, with its own HTTPS server, which closes the connection after each request".to_owned(),
        is_second_build: false,
        smtp: Vec::new(),
        lmtp: Vec::new(),
        imap: Vec::new(),
        imaps: Vec::new(),
        pop3: Vec::new(),
        http: vec![address],
        trust_anchor: dir.join("certificate.pem"),
        dir: dir.to_owned(),
        roots: processes.iter().map(|process| process.child.id()).collect(),
        processes,
        launcher: Box::new(launcher),
    })
}

fn write_collections(
    dir: &Path,
    users: &[String],
    (name, tag): (&str, &str),
    mut items: &[(String, String)],
) -> std::io::Result<()> {
    for user in users {
        let collection = dir.join(format!("storage/collection-root/{user}/{name}"));
        fs::create_dir_all(&collection)?;
        fs::write(collection.join(".Radicale.props"), format!(r#"{{"tag": "{tag}"}}"#))?;
        for (name, text) in std::mem::take(&mut items) {
            fs::write(collection.join(name), text)?;
        }
    }
    Ok(())
}

struct Radicale {
    dir: PathBuf,
    address: SocketAddr,
}

impl Launcher for Radicale {
    fn launch(&self) -> anyhow::Result<Vec<Process>> {
        let mut command = Command::new("/usr/bin/radicale");
        command.args(["--config", "config"]).current_dir(&self.dir);
        command.stdin(Stdio::null()).stderr(File::create(self.dir.join("log"))?);
        Ok(vec![Process::start(command)?])
    }

    fn wait_ready(&self, processes: &mut [Process]) -> anyhow::Result<()> {
        let radicale = processes.first_mut().context("Radicale is not running")?;
        wait_listening(radicale, self.address, &self.dir.join("log"))
    }
}
