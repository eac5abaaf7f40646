//! Copies from the distribution's Dovecot as a master user. Dovecot has a private configuration, and listens on Unix sockets only.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::Path;
use std::process::{Child, Command};
use std::time::Duration;

use mail_client::{ClientError, ImapClient, Pop3Client, match_uidls};
use nix::sys::signal::{Signal, kill};
use nix::unistd::{Group, Pid, User, getuid};
use tempfile::TempDir;
use tokio::net::UnixStream;

use crate::mail_client::script::{master, password, uid};

const MESSAGES: [&str; 2] = ["Subject: one\r\n\r\n.a\r\n", "Subject: second\r\n\r\nb\r\n"];

struct Dovecot {
    process: Child,
    dir: TempDir,
}

impl Dovecot {
    fn start() -> Self {
        // Dovecot does not let root own mail.
        let owner = if getuid().is_root() {
            User::from_name("dovecot")
        } else {
            User::from_uid(getuid())
        };
        let owner = owner.unwrap().expect("install dovecot-imapd and dovecot-pop3d");
        let dir = TempDir::new().unwrap();
        let path = |name: &str| dir.path().join(name);
        fs::set_permissions(dir.path(), Permissions::from_mode(0o755)).unwrap();
        for name in ["ann", "ann/cur", "ann/new", "ann/tmp"] {
            fs::create_dir(path(name)).unwrap();
            chown(path(name), Some(owner.uid.as_raw()), None).unwrap();
        }
        fs::write(path("ann/cur/1.a:2,F"), MESSAGES[0]).unwrap();
        fs::write(path("ann/cur/2.b:2,"), MESSAGES[1]).unwrap();
        fs::write(path("masters"), "boss:{PLAIN}key\n").unwrap();
        fs::write(path("users"), "ann:{PLAIN}demo\n").unwrap();
        fs::write(path("dovecot.conf"), configuration(dir.path(), &owner)).unwrap();
        let process = Command::new("/usr/sbin/dovecot")
            .arg("-Fc")
            .arg(path("dovecot.conf"))
            .spawn();
        let process = process.expect("install dovecot-imapd and dovecot-pop3d");
        Self { process, dir }
    }

    async fn connect(&self, protocol: &str) -> UnixStream {
        for _ in 0..3000 {
            if let Ok(stream) = UnixStream::connect(self.dir.path().join(protocol)).await {
                return stream;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        panic!("Dovecot does not listen for {protocol}");
    }
}

impl Drop for Dovecot {
    fn drop(&mut self) {
        let _ = kill(Pid::from_raw(self.process.id().cast_signed()), Signal::SIGTERM);
        let _ = self.process.wait();
    }
}

fn configuration(dir: &Path, owner: &User) -> String {
    let (dir, User { name, uid, gid, .. }) = (dir.display(), owner);
    let group = Group::from_gid(*gid).unwrap().unwrap().name;
    let listener = |protocol: &str| {
        format!(
            "service {protocol}-login {{\n chroot =\n unix_listener {dir}/{protocol} {{\n mode = 0666\n }}\n\
             inet_listener {protocol} {{\n port = 0\n }}\n inet_listener {protocol}s {{\n port = 0\n }}\n}}\n"
        )
    };
    let settings = format!(
        "protocols = imap pop3\nbase_dir = {dir}/run\nstate_dir = {dir}/state\nlog_path = {dir}/log\n\
         ssl = no\ndisable_plaintext_auth = no\nauth_failure_delay = 0\n\
         default_internal_user = {name}\ndefault_internal_group = {group}\ndefault_login_user = {name}\n\
         first_valid_uid = {uid}\nmail_location = maildir:{dir}/%n\n\
         passdb {{\n driver = passwd-file\n args = {dir}/masters\n master = yes\n result_success = continue\n}}\n\
         passdb {{\n driver = passwd-file\n args = {dir}/users\n}}\n\
         userdb {{\n driver = static\n args = uid={uid} gid={gid} home={dir}/%n\n}}\n\
         service anvil {{\n chroot =\n}}\n"
    );
    settings + &listener("imap") + &listener("pop3")
}

/// Spawned, which also shows that the futures are `Send`.
#[tokio::test]
async fn a_master_user_copies_mail_and_uidls_and_changes_no_flag() {
    tokio::spawn(copy_as_master(Dovecot::start())).await.unwrap();
}

async fn copy_as_master(dovecot: Dovecot) {
    let mut imap = ImapClient::login(dovecot.connect("imap").await, &master("ann"))
        .await
        .unwrap();
    let inbox = imap.folders(&[]).await.unwrap().folders.remove(0);
    let state = imap.examine(&inbox).await.unwrap();
    assert_eq!((state.exists, state.uid_next), (2, uid(3)));
    let messages = imap.list_messages().await.unwrap().messages;

    let mut bodies = Vec::new();
    imap.start_fetch(&[uid(1), uid(2)]).await.unwrap();
    while imap.next_body(&mut bodies).await.unwrap().is_some() {}
    assert_eq!(bodies, MESSAGES.concat().as_bytes());

    let mut pop3 = Pop3Client::login(dovecot.connect("pop3").await, &master("ann"))
        .await
        .unwrap();
    // The partial list makes the client compare headers.
    for listed in [&messages[..], &messages[1..]] {
        let uidls = match_uidls(&mut imap, &mut pop3, listed).await.unwrap();
        assert_eq!(uidls.len(), listed.len());
        assert_eq!(uidls[&uid(2)], format!("00000002{:08x}", state.uid_validity.get()));
    }
    pop3.quit().await;

    let (state_after, list) = imap.list_folder(&inbox).await.unwrap();
    assert_eq!((state_after, list.messages, list.unlisted), (state, messages, 0));
    imap.logout().await;

    let refused = ImapClient::login(dovecot.connect("imap").await, &password("wrong")).await;
    assert!(matches!(refused, Err(ClientError::LoginRefused(_))));
}
