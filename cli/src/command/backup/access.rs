//! Options for connecting to an archive and decrypting it.
//!
//! Invariant: secrets never appear on the command line, where other users could see them. The options take file names.

use std::io::{IsTerminal, Write, stdin};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

use anyhow::{Context, bail, ensure};
use backup_archive::destination::{Address, Credential, SshAddress, connect};
use backup_archive::{Archive, ArchiveError, BackupKey, InvalidBackupKey, Label};
use clap::Args;
use cluster_config::{ClusterConfig, text};

use crate::bootstrap;
use crate::bootstrap::RecoveryKey;
use crate::command::{Global, note};

const HELP_HEADING: &str = "Archive location options";
const KEY_FILE: &str = "backup.key";
const SYSTEM_KNOWN_HOSTS: &str = "/etc/ssh/ssh_known_hosts";
/// The base64 prefix of an OpenSSH private key, and the characters that follow if its cipher is `none`.
const OPENSSH_KEY_MARKERS: (&str, &str) = ("b3BlbnNzaC1rZXktdjEAAAAA", "BG5vbmU");

/// Options for connecting to an archive location.
#[derive(Args)]
pub(in crate::command) struct LocationOptions {
    /// Log in with this private key, ignoring your SSH configuration and agent; nodes require one
    #[arg(long, value_name = "FILE", help_heading = HELP_HEADING)]
    ssh_key: Option<PathBuf>,
    /// Read the SSH host key from this file [default: your known_hosts]
    #[arg(long, value_name = "FILE", help_heading = HELP_HEADING)]
    known_hosts: Option<PathBuf>,
    /// The id of the S3 access key [default: $AWS_ACCESS_KEY_ID]
    #[arg(long, value_name = "ID", requires = "s3_secret_file", help_heading = HELP_HEADING)]
    s3_key_id: Option<String>,
    /// A file with the secret of the S3 access key [default: the secret is $AWS_SECRET_ACCESS_KEY]
    #[arg(long, value_name = "FILE", requires = "s3_key_id", help_heading = HELP_HEADING)]
    s3_secret_file: Option<PathBuf>,
    /// The S3 server, such as https://s3.example.org [default: $AWS_ENDPOINT_URL, else Amazon's]
    #[arg(long, value_name = "URL", help_heading = HELP_HEADING)]
    s3_endpoint: Option<String>,
    /// The region of the bucket [default: $AWS_REGION, else us-east-1]
    #[arg(long, value_name = "NAME", help_heading = HELP_HEADING)]
    s3_region: Option<String>,
    /// Trust only the CA in this file for the S3 server [default: $AWS_CA_BUNDLE, else the CAs of the machine]
    #[arg(long, value_name = "FILE", help_heading = HELP_HEADING)]
    s3_ca: Option<PathBuf>,
}

impl LocationOptions {
    /// Builds a self-contained credential that nodes can use on any machine.
    pub(super) fn credential(&self, address: &Address) -> anyhow::Result<Credential> {
        let (has_ssh_options, has_s3_options) = self.specified_option_kinds();
        match address {
            Address::Dir(_) if !has_ssh_options && !has_s3_options => Ok(Credential::default()),
            Address::Ssh(ssh) if !has_s3_options => self.ssh_credential(ssh),
            Address::S3(_) if !has_ssh_options => self.s3_credential(),
            _ => bail!("these options do not apply to a location such as {address}"),
        }
    }

    /// Returns whether any SSH option was given, and whether any S3 option was given.
    fn specified_option_kinds(&self) -> (bool, bool) {
        let has_s3_options = self.s3_key_id.is_some() || self.s3_endpoint.is_some();
        let has_s3_options = has_s3_options || self.s3_region.is_some() || self.s3_ca.is_some();
        (self.ssh_key.is_some() || self.known_hosts.is_some(), has_s3_options)
    }

    /// Whether any of the options was given.
    pub(super) fn is_specified(&self) -> bool {
        self.specified_option_kinds() != (false, false)
    }

    /// Builds a credential for this user on this machine. Without `--ssh-key`, the user's SSH configuration and agent apply.
    pub(super) fn local_credential(&self, address: &Address) -> anyhow::Result<Credential> {
        Ok(match address {
            Address::Ssh(_) if self.ssh_key.is_none() => Credential {
                ssh_known_hosts: self.known_hosts.as_deref().map(read).transpose()?,
                ..Credential::default()
            },
            _ => self.credential(address)?,
        })
    }

    /// Opens the archive for this process.
    pub(super) async fn open(&self, address: &Address) -> anyhow::Result<Archive> {
        match Archive::open(connect(address, &self.local_credential(address)?)?).await {
            // The error already names the location.
            Err(ArchiveError::Place(error)) => Err(error.into()),
            Err(ArchiveError::Fault(fault)) => bail!(
                "open {address}: {fault}, and no copy of that label is intact: take it from another copy of the archive"
            ),
            opened => opened.with_context(|| format!("open {address}")),
        }
    }

    fn ssh_credential(&self, address: &SshAddress) -> anyhow::Result<Credential> {
        let Some(file) = &self.ssh_key else {
            bail!(
                "the nodes need a key for {address}: name its file with --ssh-key; ssh-keygen -t ed25519 -N '' -f FILE makes one"
            );
        };
        ensure!(
            address.has_user(),
            "name the user of that key, as in USER@HOST:DIRECTORY"
        );
        let key = private_key(&read(file)?).with_context(|| format!("use {}", file.display()))?;
        Ok(Credential {
            ssh_key: Some(key),
            ssh_known_hosts: Some(self.host_keys(address)?),
            ..Credential::default()
        })
    }

    /// The lines of `known_hosts` for this host.
    fn host_keys(&self, address: &SshAddress) -> anyhow::Result<String> {
        let known_hosts_text = match &self.known_hosts {
            Some(file) => read(file)?,
            None => {
                let user_file = std::env::home_dir().map(|home| home.join(".ssh/known_hosts"));
                let files = user_file.into_iter().chain([SYSTEM_KNOWN_HOSTS.into()]);
                let texts = files.filter(|file| file.exists()).map(|file| read(&file));
                texts.collect::<anyhow::Result<Vec<_>>>()?.join("\n")
            }
        };
        for name in address.known_hosts_names() {
            let lines =
                known_hosts_lines(&name, &known_hosts_text).context("run ssh-keygen (package openssh-client)")?;
            if !lines.is_empty() {
                return Ok(lines);
            }
        }
        bail!(
            "the key of the host of {address} is not known: connect to it once with ssh and compare the fingerprint, or name a \
             file that has its line with --known-hosts"
        )
    }

    fn s3_credential(&self) -> anyhow::Result<Credential> {
        let first_env_var = |names: &[&str]| {
            let values = names.iter().filter_map(|name| std::env::var(name).ok());
            values
                .map(|value| text::trimmed(&value).to_owned())
                .find(|value| !value.is_empty())
        };
        let (s3_key_id, s3_secret, s3_session_token) = match &self.s3_secret_file {
            Some(file) => (
                self.s3_key_id.clone(),
                Some(text::trimmed(&read(file)?).to_owned()),
                None,
            ),
            None => (
                first_env_var(&["AWS_ACCESS_KEY_ID"]),
                first_env_var(&["AWS_SECRET_ACCESS_KEY"]),
                first_env_var(&["AWS_SESSION_TOKEN"]),
            ),
        };
        ensure!(
            s3_key_id.is_some() && s3_secret.is_some(),
            "S3 needs an access key: give --s3-key-id and --s3-secret-file, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
        );
        let authority = self
            .s3_ca
            .clone()
            .or(first_env_var(&["AWS_CA_BUNDLE"]).map(PathBuf::from));
        Ok(Credential {
            s3_key_id,
            s3_secret,
            s3_session_token,
            s3_endpoint: (self.s3_endpoint.clone()).or(first_env_var(&["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"])),
            s3_region: (self.s3_region.clone()).or(first_env_var(&["AWS_REGION", "AWS_DEFAULT_REGION"])),
            s3_authority: authority.as_deref().map(read).transpose()?,
            ..Credential::default()
        })
    }
}

/// Passes on the outcome of a command that has read an archive. If that was a bucket and something is wrong, it first says how to
/// read the older versions.
pub(super) fn advise_versions(place: &Address, outcome: anyhow::Result<ExitCode>) -> anyhow::Result<ExitCode> {
    if !outcome.as_ref().is_ok_and(|code| *code == ExitCode::SUCCESS) {
        note_versions(place);
    }
    outcome
}

/// Says how to read the older versions, if `place` names the current files of a bucket.
pub(in crate::command) fn note_versions(place: &Address) {
    if matches!(place, Address::S3(_)) && !place.reads_versions() {
        note(&format!(
            "if files were overwritten or deleted, a bucket with versioning or Object Lock still has them: repeat the command with \
             the location {place}@versions"
        ));
    }
}

fn read(file: &Path) -> anyhow::Result<String> {
    text::read_file(file).with_context(|| format!("read {}", file.display()))
}

/// Normalizes a private key for `ssh`: no indentation, and a final newline.
fn private_key(file_text: &str) -> anyhow::Result<String> {
    let lines = file_text.lines().map(text::trimmed).filter(|line| !line.is_empty());
    let key: String = lines.flat_map(|line| [line, "\n"]).collect();
    ensure!(
        key.starts_with("-----BEGIN") && key.contains("PRIVATE KEY-----"),
        "the file is not an OpenSSH private key; the private key is the file without .pub"
    );
    let (key_prefix, no_cipher) = OPENSSH_KEY_MARKERS;
    let has_passphrase = key
        .split_once(key_prefix)
        .is_some_and(|(_, rest)| !rest.starts_with(no_cipher));
    ensure!(
        !has_passphrase && !key.contains("ENCRYPTED"),
        "the key has a passphrase, which nodes cannot enter: create a key without one"
    );
    Ok(key)
}

/// Returns the lines of `known_hosts` for a host. `ssh-keygen` also finds names that are hashed or patterns.
fn known_hosts_lines(name: &str, known_hosts: &str) -> std::io::Result<String> {
    let mut command = Command::new("ssh-keygen");
    command.args(["-q", "-F", name, "-f", "/dev/stdin"]);
    let command = command.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.stderr(Stdio::null()).spawn()?;
    let input = child.stdin.take();
    let output = std::thread::scope(|scope| {
        scope.spawn(move || input.map(|mut input| writeln!(input, "{known_hosts}")));
        child.wait_with_output()
    })?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let lines = stdout.lines().filter(|line| !line.starts_with('#'));
    Ok(lines.flat_map(|line| [line, "\n"]).collect())
}

/// The `--key` option, which decrypts an archive.
#[derive(Args)]
pub(in crate::command) struct KeyOption {
    /// A file with the backup key or the recovery key [default: backup.key beside the administrator's certificate; else the
    /// key is read from standard input]
    #[arg(long, value_name = "FILE", num_args = 0..=1)]
    key: Option<Option<PathBuf>>,
}

/// One of the two keys that open an archive.
pub(super) enum ArchiveKey {
    Backup(BackupKey),
    Recovery(RecoveryKey),
}

impl KeyOption {
    /// Whether `--key` is on the command line, with or without a file.
    pub(super) fn is_specified(&self) -> bool {
        self.key.is_some()
    }

    /// Reads the key from the named file, or else from standard input. Skips `backup.key`, because only the recovery key decrypts
    /// everything.
    pub(super) fn read_explicit(&self) -> anyhow::Result<ArchiveKey> {
        match &self.key {
            Some(Some(file)) => ArchiveKey::parse(&read(file)?).with_context(|| format!("use {}", file.display())),
            _ => ArchiveKey::prompt(),
        }
    }

    /// Returns the backup key of the archive with this label. This method may prompt on the terminal, so do not call it while
    /// progress is shown.
    pub(super) fn key(&self, global: &Global, label: &Label) -> anyhow::Result<BackupKey> {
        if let Some(Some(file)) = &self.key {
            return read_key_file(file, label);
        }
        let default_file = global.cluster().ok().map(|config| default_key_file(&config));
        match default_file
            .filter(|file| file.exists())
            .map(|file| read_key_file(&file, label))
        {
            Some(Ok(key)) => return Ok(key),
            Some(Err(error)) => note(&format!("{error:#}")),
            None => {}
        }
        ArchiveKey::prompt()?.open(label)
    }
}

impl ArchiveKey {
    /// Reads one line from standard input. On a terminal, prompts without echo.
    pub(super) fn prompt() -> anyhow::Result<Self> {
        let line = if stdin().is_terminal() {
            rpassword::prompt_password("recovery key or backup key: ")
        } else {
            text::read_nonblank_line(stdin().lock())
        };
        let line = line.context("read the key")?;
        ensure!(
            !text::trimmed(&line).is_empty(),
            "no key on standard input: give the recovery key, which holdfast init showed once, or the backup key"
        );
        Self::parse(&line)
    }

    /// Reads either key from the text of a file.
    pub(super) fn parse(file_text: &str) -> anyhow::Result<Self> {
        let visible = file_text.chars().filter(|character| !text::is_invisible(*character));
        let normalized: String = visible
            .map(|character| if text::is_dash(character) { '-' } else { character })
            .collect();
        match normalized.parse() {
            Ok(key) => Ok(Self::Backup(key)),
            Err(other @ InvalidBackupKey::MissingPrefix) => {
                let key = normalized.parse::<RecoveryKey>();
                Ok(Self::Recovery(key.with_context(|| {
                    format!("{other}, and this is not a recovery key either")
                })?))
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the backup key, if it matches the archive with this label.
    pub(super) fn open(&self, label: &Label) -> anyhow::Result<BackupKey> {
        let key = match self {
            Self::Backup(key) => key.clone(),
            Self::Recovery(recovery) => {
                let authority = recovery.open(label.cluster, &label.sealed_authority_key)?;
                let key = BackupKey::open_by_authority(label.cluster, &authority, &label.sealed_key);
                key.context("the recovery key does not open the backup key in the label of the archive")?
            }
        };
        let (required_id, actual_id) = (label.key, key.sealing_key()?.id());
        ensure!(
            required_id == actual_id,
            ArchiveError::OtherKey {
                needs: required_id,
                has: actual_id
            }
        );
        Ok(key)
    }
}

fn read_key_file(file: &Path, label: &Label) -> anyhow::Result<BackupKey> {
    let key = ArchiveKey::parse(&read(file)?).and_then(|key| key.open(label));
    key.with_context(|| format!("use {}", file.display()))
}

/// The default path of the administrator's backup key file.
pub(super) fn default_key_file(config: &ClusterConfig) -> PathBuf {
    config.admin_dir.join(KEY_FILE)
}

/// Writes the key to a new file that only its owner can read. Accepts an existing file with the same key, and never overwrites a
/// file.
pub(super) fn save_key(file: &Path, key: &BackupKey) -> anyhow::Result<()> {
    if !file.exists() {
        return Ok(bootstrap::save_secret(file, &format!("{key}\n"))?);
    }
    ensure!(
        matches!(ArchiveKey::parse(&read(file)?), Ok(ArchiveKey::Backup(existing)) if existing == *key),
        "{} exists, does not contain this key, and is not overwritten",
        file.display()
    );
    Ok(())
}
