//! Installs Holdfast on other machines as it is installed on this one: as the Debian package, or as files at the same paths.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, ensure};

use super::Target;
use crate::machine::Machine;

/// Where another machine keeps the package until it is installed. Only root can write there.
const REMOTE_PACKAGE: &str = "/var/cache/holdfast-quickstart.deb";

/// The files that a node needs, relative to the prefix of `make install`.
const REQUIRED_FILES: [&str; 5] = [
    "bin/holdfast",
    "bin/holdfast-node",
    "lib/systemd/system/holdfast-node@.service",
    "lib/sysusers.d/holdfast.conf",
    "lib/tmpfiles.d/holdfast.conf",
];
/// Directories whose entries are copied, too, if they have `holdfast` in their name.
const SHARED_DIRS: [&str; 9] = [
    "lib/systemd/system",
    "share",
    "share/doc",
    "share/man/man1",
    "share/man/man8",
    "share/bash-completion/completions",
    "share/zsh/site-functions",
    "share/zsh/vendor-completions",
    "share/fish/vendor_completions.d",
];

/// An installation of Holdfast.
pub(super) struct Programs {
    prefix: PathBuf,
}

impl Programs {
    /// The installation that the running program belongs to.
    pub(super) fn find() -> anyhow::Result<Self> {
        let program = std::env::current_exe().context("find the running program")?;
        let prefix = program.ancestors().nth(2).unwrap_or(Path::new("/")).to_owned();
        for file in REQUIRED_FILES.map(|file| prefix.join(file)) {
            ensure!(
                file.is_file(),
                "{} is missing: quickstart needs Holdfast as the Debian package or make install installs it",
                file.display()
            );
        }
        Ok(Self { prefix })
    }

    /// The path of `holdfast-node`, on every machine.
    pub(super) fn node_program(&self) -> String {
        self.prefix.join("bin/holdfast-node").display().to_string()
    }

    /// Builds the Debian package in `dir`, if this installation belongs to it. Returns its path.
    pub(super) fn repack(&self, dir: &Path) -> anyhow::Result<Option<PathBuf>> {
        let package = dir.join("holdfast.deb");
        let arguments = [&self.node_program(), &package.display().to_string()];
        Machine::Local
            .run(include_str!("scripts/repack.sh"), &arguments.map(String::as_str))
            .context("failed to build the Debian package from its installed files")?;
        Ok(package.is_file().then_some(package))
    }

    /// Installs the package on a remote machine that has apt, and copies the files to any other remote machine. On any machine,
    /// creates the user and the directories.
    pub(super) fn install(&self, Target { machine, facts, .. }: &Target, package: Option<&Path>) -> anyhow::Result<()> {
        if matches!(machine, Machine::Remote(_)) {
            match package.filter(|_| facts.programs.contains("apt-get")) {
                Some(package) => install_package(machine, package)?,
                None => self.copy_to(machine)?,
            }
        }
        machine.run(include_str!("scripts/register.sh"), &[&self.node_program()])?;
        Ok(())
    }

    fn copy_to(&self, machine: &Machine) -> anyhow::Result<()> {
        let mut tar = Command::new("tar");
        tar.args(["-cf", "-", "--"])
            .args(self.files())
            .current_dir(&self.prefix);
        let mut tar = tar.stdout(Stdio::piped()).spawn().context("run tar")?;
        let archive = tar.stdout.take().expect("stdout is piped");
        let prefix = self.prefix.display().to_string();
        let script = r#"umask 022; mkdir -p "$1"; tar -C "$1" -xf -; sync -f "$1""#;
        let unpacked = machine.run_with_input(script, &[&prefix], archive.into());
        let status = tar.wait()?;
        unpacked?;
        ensure!(status.success(), "failed to read the files in {prefix}");
        Ok(())
    }

    fn files(&self) -> Vec<PathBuf> {
        let mut files = Vec::from(REQUIRED_FILES.map(PathBuf::from));
        for dir in SHARED_DIRS.map(Path::new) {
            // Minimal systems have no manual pages.
            let entries = fs::read_dir(self.prefix.join(dir)).into_iter().flatten().flatten();
            let names = entries.map(|entry| entry.file_name());
            let own_names = names.filter(|name| name.to_string_lossy().contains("holdfast"));
            files.extend(own_names.map(|name| dir.join(name)));
        }
        files.sort();
        files.dedup();
        files
    }
}

fn install_package(machine: &Machine, package: &Path) -> anyhow::Result<()> {
    ensure!(
        machine
            .run("[ ! -e /usr/local/bin/holdfast-node ] || echo found", &[])?
            .is_empty(),
        "the programs and the unit of Holdfast below /usr/local would hide those of the package: remove them"
    );
    let file = File::open(package).with_context(|| format!("open {}", package.display()))?;
    machine.run_with_input(r#"umask 022; cat >"$1""#, &[REMOTE_PACKAGE], file.into())?;
    // dpkg needs no package server. If a dependency is missing, or another installation has the lock, apt-get takes over.
    let dpkg = machine.run(r#"dpkg --install "$1" >/dev/null 2>&1"#, &[REMOTE_PACKAGE]);
    if dpkg.is_err()
        && let Err(error) = machine.run(include_str!("scripts/packages.sh"), &[REMOTE_PACKAGE])
    {
        // apt refuses all work while a package is unpacked without its dependencies. This machine has no node yet.
        let _ = machine.run("dpkg --remove holdfast", &[]);
        return Err(error);
    }
    machine.run(r#"rm "$1""#, &[REMOTE_PACKAGE]).map(drop)
}
