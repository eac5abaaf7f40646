//! Runs Debian's rspamd, spamd and clamd with test signatures, and the services that rspamd needs. They use their standard ports,
//! so they need a private network.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread::{self, JoinHandle};

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tempfile::TempDir;

use crate::machines::blocks;
use crate::process::client::retry_while_temporary;

/// The directory to which the manual setup writes its rspamd settings.
const RSPAMD_DIR: &str = "/etc/rspamd";

/// Sets up the filters' rules and data directories. Runs in their directory, after the manual setup's settings are applied.
const SETUP_SCRIPT: &str = r#"
mkdir rspamd/override.d spamd clamd
# Compiling all rules and public suffixes would take most of the trial's time.
printf '%s\n' org test >rspamd/suffixes
echo "disable_hyperscan = true; url_tld = '$PWD/rspamd/suffixes';" >rspamd/override.d/options.inc
cat >rspamd/rspamd.local.lua <<'END'
config.regexp.OUR_JUNK = { re = '/rspamd-junk/{body}', score = 8 }
config.regexp.OUR_WORST = { re = '/rspamd-refuse/{body}', score = 100 }
END
cp /etc/spamassassin/*.pre spamd/
cat >spamd/local.cf <<END
bayes_path $PWD/spamd/bayes
bayes_auto_learn 0
body OUR_JUNK /\bspamd-junk/
score OUR_JUNK 8
body OUR_WORST /\bspamd-refuse/
score OUR_WORST 100
END
chmod 777 spamd
echo "Our.Virus:0:*:$(printf clamd-refuse | od -An -tx1 | tr -d ' \n')" >clamd/ours.ndb
printf '%s\n' 'Foreground yes' "DatabaseDirectory $PWD/clamd" "LocalSocket $PWD/clamd.ctl" 'TCPSocket 3310' 'TCPAddr 127.0.0.1' \
    'StreamMaxLength 25M' >clamd.conf
printf '%s\n' server: 'username: ""' 'chroot: ""' 'pidfile: ""' 'local-zone: "." static' >unbound.conf
"#;

/// A program: its name, its TCP port on loopback, and its command.
#[derive(Clone, Copy)]
pub(super) struct Program(pub(super) &'static str, u16, &'static str);

/// A resolver for which no name exists.
pub(super) const UNBOUND: Program = Program("unbound", 53, "unbound -d -c unbound.conf");
pub(super) const REDIS: Program = Program("redis", 6_379, "redis-server --bind 127.0.0.1 --save ''");
pub(super) const FILTERS: [Program; 3] = [
    Program(
        "rspamd",
        11_333,
        "rspamd --no-fork --insecure --var=LOCAL_CONFDIR=$PWD/rspamd --var=DBDIR=$PWD/rspamd --var=RUNDIR=$PWD --var=LOGDIR=$PWD",
    ),
    Program(
        "spamd",
        783,
        "spamd --local --listen 127.0.0.1 --siteconfigpath $PWD/spamd --nouser-config --username nobody --allow-tell --syslog stderr",
    ),
    Program("clamd", 3_310, "clamd --config-file clamd.conf"),
];

/// Creates the programs' directory.
pub(super) fn set_up() -> TempDir {
    let dir = TempDir::with_prefix("holdfast-filters-").expect("a directory");
    // spamd drops root privileges.
    fs::set_permissions(&dir, fs::Permissions::from_mode(0o755)).expect("this process owns the directory");
    let page = blocks(include_str!("../../../docs/admin/manual-setup.md"))
        .expect("the manual setup's code blocks are well-formed");
    let settings = page.iter().find(|block| block.text.contains(RSPAMD_DIR));
    let settings = settings
        .expect("the manual setup configures rspamd")
        .text
        .replace(RSPAMD_DIR, "rspamd");
    let status = shell(dir.path(), &(settings + SETUP_SCRIPT))
        .status()
        .expect("there is a shell");
    assert!(
        status.success(),
        "the filters cannot be set up: run .ci/packages filters"
    );
    dir
}

/// Checks that rspamd and spamd have each learned one message as spam.
pub(super) fn ensure_one_spam_learned(dir: &Path) {
    let script = "redis-cli hget RS learns_spam | grep -qx 1\n\
                  sa-learn --dbpath spamd/bayes --dump magic | grep -q ' 1  *0  *non-token data: nspam'";
    let status = shell(dir, script).status().expect("there is a shell");
    assert!(status.success(), "a filter has not learned the message");
}

fn shell(dir: &Path, script: &str) -> Command {
    let mut command = Command::new("sh");
    command.args(["-ec", &format!("PATH=$PATH:/usr/sbin\n{script}")]);
    command.current_dir(dir).stdin(Stdio::null());
    command
}

/// A program with all its processes. They are killed when it is dropped.
pub(super) struct RunningProgram(Child);

impl Program {
    /// Starts the program and waits until it listens.
    pub(super) fn start(self, dir: &Path) -> RunningProgram {
        let Self(name, port, command) = self;
        let path = dir.join(format!("{name}.out"));
        let log = File::create(&path).expect("a file");
        let mut command = shell(dir, &format!("exec {command} 2>&1"));
        let mut running = RunningProgram(command.stdout(log).process_group(0).spawn().expect("there is a shell"));
        let try_connect = || match running.0.try_wait() {
            Ok(None) => TcpStream::connect(("127.0.0.1", port)).map_err(|_| true),
            _ => Err(false),
        };
        let is_listening = retry_while_temporary(|is_running| *is_running, try_connect).is_ok();
        assert!(
            is_listening,
            "{name} does not start: {}",
            fs::read_to_string(path).unwrap_or_default()
        );
        running
    }

    /// Starts an impostor that returns garbage on the program's port, once the port is free.
    pub(super) fn impostor(self) -> Impostor {
        let listener = retry_while_temporary(|_| true, || TcpListener::bind(("127.0.0.1", self.1)))
            .expect("the program's port is free");
        let serve = move || {
            // A connection without a request is the signal to stop.
            for mut stream in listener.incoming().flatten() {
                if matches!(stream.read(&mut [0; 1 << 16]), Ok(0)) {
                    return;
                }
                // The node may have closed the connection.
                let _ = stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 12\r\n\r\n<b>\x1b[31m\xff OK\0");
            }
        };
        Impostor(self.1, Some(thread::spawn(serve)))
    }
}

impl RunningProgram {
    pub(super) fn signal(&self, signal: Signal) -> io::Result<()> {
        Ok(killpg(Pid::from_raw(self.0.id().cast_signed()), signal)?)
    }
}

impl Drop for RunningProgram {
    fn drop(&mut self) {
        // The program may have exited already.
        let _ = self.signal(Signal::SIGKILL).and(self.0.wait());
    }
}

/// See [`Program::impostor`]. Releases the port when dropped.
pub(super) struct Impostor(u16, Option<JoinHandle<()>>);

impl Drop for Impostor {
    fn drop(&mut self) {
        // If nothing listens, the thread has already ended.
        drop(TcpStream::connect(("127.0.0.1", self.0)));
        let _ = self.1.take().map(JoinHandle::join);
    }
}
