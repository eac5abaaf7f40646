//! Runs the distribution's Dovecot with a private configuration below the run's directory: sdbox, a sync for every write,
//! loopback ports, and any account name, all under one system user. The packaged configuration is neither used nor modified.

use std::fs::{self, DirBuilder};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, chown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use nix::unistd::{Group, Uid, User, getgid, getuid};

use super::process::{Process, run_checked, wait_listening};
use super::{Clock, Launcher, Server, loopback};
use crate::limits::{CONNECTIONS, IDLE_SESSIONS, MIXED_CLIENTS};

/// The user that Dovecot's packages create. It owns the mail when this program runs as root, because Dovecot does not allow root
/// to own mail.
const SYSTEM_USER: &str = "dovecot";

pub(super) fn start(dir: &Path) -> anyhow::Result<Server> {
    let program = program()?;
    let version = Command::new(&program).arg("--version").output();
    let version = String::from_utf8_lossy(&version.context("ask Dovecot for its version")?.stdout).into_owned();
    let owner = Owner::find()?;
    ensure_traversable(dir)?;
    // Dovecot's processes run as several users, which all must be able to traverse the directory.
    DirBuilder::new()
        .mode(0o755)
        .create(dir)
        .with_context(|| format!("make {}", dir.display()))?;
    let mail = dir.join("mail");
    fs::create_dir(&mail).with_context(|| format!("make {}", mail.display()))?;
    chown(&mail, Some(owner.uid), Some(owner.gid))
        .with_context(|| format!("change the owner of {}", mail.display()))?;
    let certificate = rcgen::generate_simple_self_signed(["localhost".to_owned()]).context("make a certificate")?;
    let certificate_path = dir.join("certificate.pem");
    let ports = Ports {
        lmtp: free_address()?,
        imap: free_address()?,
        imaps: free_address()?,
        pop3: free_address()?,
    };
    let texts = [
        (certificate_path.clone(), certificate.cert.pem()),
        (dir.join("key.pem"), certificate.signing_key.serialize_pem()),
        (dir.join("dovecot.conf"), configuration(dir, &owner, &ports)),
    ];
    for (file, text) in texts {
        fs::write(&file, text).with_context(|| format!("write {}", file.display()))?;
    }
    let launcher = Master {
        program,
        dir: dir.to_owned(),
        ports,
        clock: Clock::default(),
    };
    let mut processes = launcher.launch().context("start Dovecot")?;
    launcher.wait_ready(&mut processes).context("start Dovecot")?;
    let version = version.split_whitespace().next().unwrap_or_default();
    Ok(Server {
        name: "Dovecot".to_owned(),
        description: format!("Dovecot {version}, sdbox, mail_fsync=always, one copy"),
        is_second_build: false,
        smtp: Vec::new(),
        lmtp: vec![ports.lmtp],
        imap: vec![ports.imap],
        imaps: vec![ports.imaps],
        pop3: vec![ports.pop3],
        http: Vec::new(),
        trust_anchor: certificate_path,
        dir: dir.to_owned(),
        roots: processes.iter().map(|process| process.child.id()).collect(),
        processes,
        launcher: Box::new(launcher),
    })
}

/// Dovecot's processes may run as a different user than this process.
fn ensure_traversable(dir: &Path) -> anyhow::Result<()> {
    for ancestor in dir.ancestors().skip(1) {
        let mode = fs::metadata(ancestor)
            .with_context(|| format!("stat {}", ancestor.display()))?
            .mode();
        ensure!(
            mode & 0o001 != 0,
            "Dovecot's users cannot traverse {}: choose a directory with other parents using --dir DIR",
            ancestor.display()
        );
    }
    Ok(())
}

/// Dovecot's listening addresses.
#[derive(Clone, Copy)]
struct Ports {
    lmtp: SocketAddr,
    imap: SocketAddr,
    imaps: SocketAddr,
    pop3: SocketAddr,
}

/// The process that starts all others.
struct Master {
    program: PathBuf,
    dir: PathBuf,
    ports: Ports,
    clock: Clock,
}

impl Launcher for Master {
    fn launch(&self) -> anyhow::Result<Vec<Process>> {
        let mut command = self.clock.command(&self.program);
        let file = self.dir.join("dovecot.conf");
        command.arg("-F").arg("-c").arg(file).stdin(Stdio::null());
        Ok(vec![Process::start(command)?])
    }

    fn wait_ready(&self, processes: &mut [Process]) -> anyhow::Result<()> {
        let master = processes.first_mut().context("Dovecot was not started")?;
        for address in [self.ports.lmtp, self.ports.imap, self.ports.imaps, self.ports.pop3] {
            wait_listening(master, address, &self.dir.join("log"))?;
        }
        Ok(())
    }

    fn set_scripts(&self, users: &[String], script: &Path) -> anyhow::Result<()> {
        let (owner, file) = (Owner::find()?, self.dir.join("dovecot.conf"));
        for user in users {
            let home = self.dir.join("mail").join(user);
            fs::create_dir_all(&home)?;
            chown(&home, Some(owner.uid), Some(owner.gid))?;
            fs::write(home.join(".dovecot.sieve"), fs::read(script)?)?;
        }
        let settings = fs::read_to_string(&file)? + "protocol lmtp {\n  mail_plugins = sieve\n}\n";
        Ok(fs::write(file, settings)?)
    }

    fn has_run_scripts(&self, user: &str) -> anyhow::Result<bool> {
        // Pigeonhole saves a script when it has compiled it.
        Ok(self.dir.join("mail").join(user).join(".dovecot.svbin").exists())
    }

    fn set_clock(&mut self, clock: Clock) -> anyhow::Result<()> {
        self.clock = clock;
        Ok(())
    }
}

fn program() -> anyhow::Result<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut search_dirs: Vec<PathBuf> = std::env::split_paths(&path).collect();
    search_dirs.extend(["/usr/sbin".into(), "/usr/local/sbin".into()]);
    let found = search_dirs
        .iter()
        .map(|dir| dir.join("dovecot"))
        .find(|file| file.is_file());
    found.context(
        "there is no Dovecot: install dovecot-lmtpd, dovecot-imapd and dovecot-pop3d, or leave it out of --servers",
    )
}

/// Copies a Maildir to sdbox below `dir`, with syncs, and returns how long that took.
pub(crate) fn doveadm_backup(dir: &Path, maildir: &Path) -> anyhow::Result<Duration> {
    let (home, configuration) = (dir.join("doveadm"), dir.join("doveadm.conf"));
    let Owner { uid, gid, user, .. } = Owner::find()?;
    fs::create_dir(&home)?;
    run_checked(
        Command::new("chown")
            .arg("-R")
            .arg(format!("{uid}:{gid}"))
            .args([&home, maildir]),
    )?;
    let settings = format!(
        "ssl = no\nmail_fsync = always\nstats_writer_socket_path =\nfirst_valid_uid = 1\nmail_uid = {uid}\nmail_gid = {gid}\n\
         mail_location = maildir:{}\nnamespace inbox {{\ninbox = yes\nseparator = /\n}}\n",
        maildir.display()
    );
    fs::write(&configuration, settings)?;
    nix::unistd::sync();
    let mut command = Command::new("doveadm");
    command
        .env("USER", user)
        .env("HOME", &home)
        .arg("-c")
        .arg(configuration);
    let started = Instant::now();
    run_checked(command.args(["backup", &format!("sdbox:{}/mail", home.display())]))?;
    Ok(started.elapsed())
}

/// The user that owns the mail and runs Dovecot's processes.
struct Owner {
    uid: u32,
    gid: u32,
    user: String,
    group: String,
}

impl Owner {
    fn find() -> anyhow::Result<Self> {
        let user = if getuid().is_root() {
            User::from_name(SYSTEM_USER)?.with_context(|| format!("there is no user {SYSTEM_USER}"))?
        } else {
            User::from_uid(getuid())?.context("this user has no name")?
        };
        let gid = if getuid().is_root() { user.gid } else { getgid() };
        let group = Group::from_gid(gid)?.context("this group has no name")?;
        ensure!(user.uid != Uid::from_raw(0), "root must not own the mail");
        Ok(Self {
            uid: user.uid.as_raw(),
            gid: gid.as_raw(),
            user: user.name,
            group: group.name,
        })
    }
}

/// Returns an address with a currently unused port.
fn free_address() -> anyhow::Result<SocketAddr> {
    let listener = TcpListener::bind(loopback(0)).context("find a free port")?;
    Ok(listener.local_addr()?)
}

fn configuration(dir: &Path, owner: &Owner, ports: &Ports) -> String {
    let Owner { uid, gid, user, group } = owner;
    let dir = dir.display();
    let connections = CONNECTIONS.into_iter().max().unwrap_or(1);
    let sessions = IDLE_SESSIONS[0] + 100;
    // This is what Dovecot's manual calls high-performance mode. Login processes serve many connections each, and the other
    // processes are pre-forked and reused, which saves two forks per login. Passwords are in clear text to avoid hashing.
    format!(
        "\
protocols = lmtp imap pop3
listen = 127.0.0.1
base_dir = {dir}/run
state_dir = {dir}/state
log_path = {dir}/log
import_environment = $import_environment LD_PRELOAD
ssl = yes
ssl_cert = <{dir}/certificate.pem
ssl_key = <{dir}/key.pem
disable_plaintext_auth = no
auth_username_format = %Ln
default_internal_user = {user}
default_internal_group = {group}
default_login_user = {user}
mail_uid = {uid}
mail_gid = {gid}
first_valid_uid = {uid}
mail_location = sdbox:{dir}/mail/%n
mail_fsync = always
lmtp_user_concurrency_limit = 0
mail_max_userip_connections = 0
auth_cache_size = 10M
passdb {{
  driver = static
  args = password=demo
}}
userdb {{
  driver = static
  args = uid={uid} gid={gid} home={dir}/mail/%n allow_all_users=yes
}}
service anvil {{
  chroot =
  client_limit = 4000
}}
service auth {{
  client_limit = 4000
}}
service lmtp {{
  process_min_avail = {connections}
  inet_listener lmtp {{
    port = {lmtp_port}
  }}
}}
service imap-login {{
  chroot =
  service_count = 0
  client_limit = 2000
  process_min_avail = 2
  inet_listener imap {{
    port = {imap_port}
  }}
  inet_listener imaps {{
    port = {imaps_port}
  }}
}}
service pop3-login {{
  chroot =
  inet_listener pop3 {{
    port = {pop3_port}
  }}
  inet_listener pop3s {{
    port = 0
  }}
}}
service imap {{
  service_count = 0
  process_limit = {sessions}
  process_min_avail = {clients}
}}
",
        clients = MIXED_CLIENTS,
        lmtp_port = ports.lmtp.port(),
        imap_port = ports.imap.port(),
        imaps_port = ports.imaps.port(),
        pop3_port = ports.pop3.port(),
    )
}
