//! Tests of the archive commands, on a directory and through a real `sshd`. No node runs.

use std::fs;
use std::net::TcpListener;
use std::os::fd::OwnedFd;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::UNIX_EPOCH;

use backup_archive::destination::{Credential, Dir, connect};
use backup_archive::{Archive, BackupKey, BaseStart, DestinationErrorKind, Label, SegmentName, Writer};
use cli::bootstrap::RecoveryKey;
use mail_model::{ClusterId, EntryId, GroupId, Level, LevelMark, LogIndex, LogPosition, ReplicaId};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, User, getuid};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::commands::assert_documented;

const TOOL: &str = env!("CARGO_BIN_EXE_holdfast");
const GROUPS: [GroupId; 3] = [GroupId(0), GroupId(1), GroupId(2)];
const HOUR_MS: u64 = 3_600_000;

/// A log position whose timestamp is `index` hours after the epoch.
fn position(index: u64) -> LogPosition {
    let entry = EntryId {
        term: 1,
        leader: ReplicaId(1),
        index: LogIndex(index),
    };
    let time_ms = index * HOUR_MS;
    LogPosition { entry, time_ms }
}

/// A directory with the file `recovery`, and an archive in `$the archive`. Each group has base snapshots at indexes 10 and 40,
/// and the log up to index 50.
struct ArchiveFixture {
    dir: TempDir,
    root: PathBuf,
    key: BackupKey,
}

impl ArchiveFixture {
    async fn new() -> Self {
        let dir = TempDir::new().unwrap();
        let root = dir.path().join("$the archive");
        fs::create_dir(&root).unwrap();
        let (cluster, key, recovery) = (
            ClusterId([1; 16]),
            BackupKey::generate(),
            RecoveryKey::generate().unwrap(),
        );
        fs::write(dir.path().join("recovery"), recovery.to_string()).unwrap();
        let (authority, sealing) = (rcgen::KeyPair::generate().unwrap(), key.sealing_key().unwrap());
        let label = Label {
            cluster,
            key: sealing.id(),
            sealed_key: key.seal_to_authority(cluster, authority.public_key_raw()).unwrap(),
            sealed_authority_key: recovery.seal(cluster, authority.serialized_der()).unwrap(),
        };
        let archive = Archive::create(Arc::new(Dir::new(root.clone())), label).await.unwrap();
        let writer = Writer::new(archive, sealing).unwrap();
        for group in GROUPS {
            for base_index in [10, 40] {
                let start = BaseStart {
                    group,
                    position: position(base_index),
                    level: LevelMark::of(Level::MAX_SUPPORTED),
                    groups: GROUPS.into(),
                    ends_gap: false,
                };
                let mut base = writer.begin_base(start, &|| ()).await.unwrap();
                base.add_rows(vec![("row".into(), base_index.to_string().into())])
                    .await
                    .unwrap();
                base.finish().await.unwrap();
            }
            for after in [10, 20, 30, 40] {
                let name = SegmentName {
                    last: position(after + 10),
                    after: position(after).entry,
                    first_ms: position(after + 1).time_ms,
                };
                writer
                    .write_segment(group, name, vec![("entry".into(), None); 10])
                    .await
                    .unwrap();
            }
        }
        let fixture = Self { dir, root, key };
        for base in GROUPS
            .map(|group| fixture.names(&format!("groups/{group}/bases")))
            .concat()
        {
            let file = fs::File::open(fixture.root.join(base)).unwrap();
            file.set_modified(UNIX_EPOCH).unwrap();
        }
        fixture
    }

    fn file(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Runs `holdfast backup COMMAND PLACE MORE` in the directory, with the recovery key on standard input.
    fn run_at(&self, command: &str, location: &str, extra_args: &str) -> (i32, String, String) {
        let mut tool = Command::new(TOOL);
        tool.current_dir(self.dir.path())
            .args(["--dir", ".", "backup", command, location]);
        tool.args(extra_args.split_whitespace())
            .stdin(fs::File::open(self.file("recovery")).unwrap());
        let (output, text) = (tool.output().unwrap(), |bytes| String::from_utf8(bytes).unwrap());
        (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
    }

    fn run(&self, command: &str, extra_args: &str) -> (i32, String, String) {
        self.run_at(command, self.root.to_str().unwrap(), extra_args)
    }

    fn json(&self, command: &str, extra_args: &str) -> (i32, Value) {
        let (status, stdout, stderr) = self.run(command, &format!("{extra_args} --json"));
        let value = serde_json::from_str(&stdout).expect(&stderr);
        assert_documented(&format!("`backup {command}`"), &value);
        (status, value)
    }

    /// The names of the files in a folder of the archive, ascending.
    fn names(&self, folder: &str) -> Vec<String> {
        let entries = fs::read_dir(self.root.join(folder)).unwrap();
        let mut names: Vec<_> = entries
            .map(|entry| format!("{folder}/{}", entry.unwrap().file_name().display()))
            .collect();
        names.sort();
        names
    }

    fn change(&self, name: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = fs::read(self.root.join(name)).unwrap();
        change(&mut bytes);
        fs::write(self.root.join(name), bytes).unwrap();
    }
}

#[tokio::test]
async fn check_reports_damaged_truncated_and_missing_files() {
    let fixture = ArchiveFixture::new().await;
    assert_eq!(fixture.json("check", "").0, 0);
    let (damaged, truncated) = (&fixture.names("groups/0/packs")[0], &fixture.names("groups/1/bases")[1]);
    let missing = &fixture.names("groups/2/packs")[0];
    fixture.change(damaged, |bytes| *bytes.last_mut().unwrap() ^= 1);
    fixture.change(truncated, |bytes| bytes.truncate(30));
    for name in [missing, &fixture.names("groups/1/log")[1]] {
        fs::remove_file(fixture.root.join(name)).unwrap();
    }
    let (status, stdout, _) = fixture.run("check", "");
    assert_eq!(status, 3);
    for part in [
        &format!("fault\t{damaged}\tis damaged\tholdfast backup run writes again"),
        &format!("fault\t{truncated}\tis cut off after 30 bytes\t"),
        &format!(", which were in {}\t", &missing["groups/2/".len()..]),
        "fault\tgroups/1/log\tlacks the entries 21 to 30\t",
        "gap\t1\t1970-01-01 20:00:00\t",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    assert_eq!(fixture.json("check", "").0, 3);

    let (_, listed) = fixture.json("list", "");
    assert_eq!([&listed["from_ms"], &listed["latest_ms"]], [10 * HOUR_MS, 50 * HOUR_MS]);
    assert_eq!(
        listed["gaps"],
        json!([{"group": 1, "from_ms": 20 * HOUR_MS, "until_ms": 40 * HOUR_MS}])
    );
    assert_eq!(listed["days"][1]["groups"], 3);
    fs::remove_dir_all(fixture.root.join("groups/2")).unwrap();
    assert_eq!(fixture.json("list", "").1["from_ms"], Value::Null);
}

#[tokio::test]
async fn check_shows_the_end_of_each_group_and_names_one_that_ends_early() {
    let fixture = ArchiveFixture::new().await;
    fs::remove_file(fixture.root.join(&fixture.names("groups/1/log")[3])).unwrap();
    let (status, stdout, _) = fixture.run("check", "");
    assert_eq!(status, 3);
    for part in [
        "fault\tgroups/1/log\tlacks the entries 41 to 50\t",
        "group\t1\t1970-01-02 16:00:00\n",
        "group\t2\t1970-01-03 02:00:00\n",
    ] {
        assert!(stdout.contains(part), "{part}\n{stdout}");
    }
    assert_eq!(
        fixture.json("list", "").1["gaps"],
        json!([{"group": 1, "from_ms": 40 * HOUR_MS, "until_ms": null}])
    );
}

#[tokio::test]
async fn prune_skips_a_faulty_group_and_dry_run_deletes_nothing() {
    let fixture = ArchiveFixture::new().await;
    let later = fixture.names("groups/1/bases")[1].replace("1.1.40-", "1.1.50-");
    fs::write(fixture.root.join(later), "no base").unwrap();
    let leftover = fixture.root.join("groups/2/packs/.partOld");
    fs::File::create(&leftover).unwrap().set_modified(UNIX_EPOCH).unwrap();
    let bases = || GROUPS.map(|group| fixture.names(&format!("groups/{group}/bases")).len());

    assert_eq!(fixture.json("prune", "--keep-days 99999").1["backups"], 0);
    assert!(!leftover.exists());
    for (extra_args, remaining_bases) in [("--dry-run", [2, 3, 2]), ("", [1, 3, 1])] {
        let (status, report) = fixture.json("prune", &format!("--keep-days 30 {extra_args}"));
        assert_eq!((status, bases()), (3, remaining_bases), "{report}");
        assert_eq!(
            [
                &report["backups"],
                &report["log_files"],
                &report["troubles"][0]["group"]
            ],
            [2, 6, 1]
        );
    }
}

#[tokio::test]
async fn backup_key_is_derived_from_recovery_key_without_overwriting() {
    let fixture = ArchiveFixture::new().await;
    let key_text = format!("\u{feff}{}\r\n", fs::read_to_string(fixture.file("recovery")).unwrap());
    let key_text: Vec<_> = key_text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(fixture.file("recovery"), &key_text).unwrap();
    for _ in 0..2 {
        assert_eq!(fixture.json("key", "--out key").0, 0);
        assert_eq!(
            fs::read_to_string(fixture.file("key")).unwrap(),
            format!("{}\n", fixture.key)
        );
    }
    assert_eq!(
        fixture.file("key").metadata().unwrap().permissions().mode() & 0o777,
        0o600
    );
    assert!(fixture.run("key", "--out recovery").2.contains("is not overwritten"));
    assert_eq!(fs::read(fixture.file("recovery")).unwrap(), key_text);

    fs::write(fixture.file("other"), BackupKey::generate().to_string()).unwrap();
    let (status, _, stderr) = fixture.run("check", "--key other");
    assert!(
        status == 1 && stderr.contains("is sealed to the backup key"),
        "{stderr}"
    );
}

/// Starts an `sshd` for each connection to a loopback port. The key `writer` is append-only, and `admin` is not. Returns the
/// port, and the count of connections.
fn sshd(fixture: &ArchiveFixture) -> (u16, Arc<AtomicUsize>) {
    let [host, writer, admin] = ["host", "writer", "admin"].map(|name| {
        let mut keygen = Command::new("ssh-keygen");
        keygen
            .args(["-q", "-t", "ed25519", "-N", "", "-f"])
            .arg(fixture.file(name));
        assert!(keygen.status().expect("openssh-client is installed").success());
        fs::read_to_string(fixture.file(&format!("{name}.pub"))).unwrap()
    });
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (port, dir) = (listener.local_addr().unwrap().port(), fixture.dir.path().display());
    let (root, programs) = (fixture.root.display(), Path::new(TOOL).parent().unwrap().display());
    let keys = format!("restrict,command=\"holdfast backup serve --append-only '{root}'\" {writer}restrict {admin}");
    let config = format!(
        "HostKey {dir}/host\nAuthorizedKeysFile {dir}/keys\nStrictModes no\nPasswordAuthentication no\nKbdInteractiveAuthentication no\n\
         KexAlgorithms curve25519-sha256\nSetEnv PATH={programs}:/usr/bin:/bin\n"
    );
    for (name, text) in [
        ("keys", keys),
        ("sshd_config", config),
        ("known", format!("other.example {admin}[127.0.0.1]:{port} {host}")),
        ("wrong", format!("[127.0.0.1]:{port} {admin}")),
    ] {
        fs::write(fixture.file(name), text).unwrap();
    }
    // Only an sshd that runs as root needs this directory, and only root can create it.
    let _ = fs::create_dir("/run/sshd");
    let (count, config) = (Arc::new(AtomicUsize::new(0)), fixture.file("sshd_config"));
    let thread_count = count.clone();
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            thread_count.fetch_add(1, Ordering::SeqCst);
            let (stream, mut sshd) = (OwnedFd::from(stream.unwrap()), Command::new("/usr/sbin/sshd"));
            sshd.arg("-if").arg(&config).stderr(Stdio::null());
            let sshd = sshd.stdin(stream.try_clone().unwrap()).stdout(stream);
            let mut sshd = sshd.spawn().expect("openssh-server is installed");
            std::thread::spawn(move || sshd.wait());
        }
    });
    (port, count)
}

/// Finds the `ssh` process that this process has started for a port. Returns its pid and its key file.
fn find_ssh_child(port: u16) -> (Pid, PathBuf) {
    let found = fs::read_dir("/proc").unwrap().find_map(|entry| {
        let dir = entry.ok()?.path();
        let status = fs::read_to_string(dir.join("status")).ok()?;
        status
            .contains(&format!("\nPPid:\t{}\n", std::process::id()))
            .then_some(())?;
        let line = fs::read_to_string(dir.join("cmdline")).ok()?;
        line.contains(&format!("\0Port={port}\0")).then_some(())?;
        let key = line.split_once("IdentityFile=\"")?.1.split_once('"')?.0;
        Some((Pid::from_raw(dir.file_name()?.to_str()?.parse().ok()?), key.into()))
    });
    found.unwrap()
}

#[tokio::test]
async fn ssh_node_key_is_append_only_and_killed_connection_reconnects() {
    let fixture = ArchiveFixture::new().await;
    let ((port, connections), user) = (sshd(&fixture), User::from_uid(getuid()).unwrap().unwrap().name);
    let address = format!("ssh://{user}@127.0.0.1:{port}{}", fixture.root.display());
    let text = |name| fs::read_to_string(fixture.file(name)).ok();
    let credential = Credential {
        ssh_key: text("writer"),
        ssh_known_hosts: text("known"),
        ..Credential::default()
    };
    let backend = connect(&address.parse().unwrap(), &credential).unwrap();
    backend.create("new", "bytes".into()).await.unwrap();
    assert_eq!(
        backend.delete("new").await.unwrap_err().kind,
        DestinationErrorKind::Denied
    );
    let (ssh, key_file) = find_ssh_child(port);
    assert!(!key_file.exists(), "the key is on disk only during the log-in");
    kill(ssh, Signal::SIGKILL).unwrap();
    assert_eq!(backend.read("new", None).await.unwrap(), "bytes");
    assert_eq!(connections.load(Ordering::SeqCst), 2);

    fs::write(
        fixture.file("saved"),
        format!("\u{feff}{}", text("admin").unwrap().trim().replace('\n', "\r\n")),
    )
    .unwrap();
    for (key, hosts, status, part) in [
        ("writer", "known", 1, "this key may only add files"),
        ("admin", "wrong", 1, "Host key verification failed"),
        ("admin", "recovery", 1, "is not known"),
        ("admin.pub", "known", 1, "not an OpenSSH private key"),
        ("saved", "known", 0, "backups of groups: 3,"),
    ] {
        let output = fixture.run_at(
            "prune",
            &address,
            &format!("--keep-days 1 --ssh-key {key} --known-hosts {hosts}"),
        );
        assert!(
            output.0 == status && (output.1.contains(part) || output.2.contains(part)),
            "{output:?}"
        );
    }
}
