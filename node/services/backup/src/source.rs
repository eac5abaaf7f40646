//! Opens the backup that a cluster is restored from.

use anyhow::Context;
use backup_archive::Reader;
use backup_archive::destination::{Credential, connect};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::restored::BackupSource;

pub(super) async fn open_reader(source: &BackupSource) -> anyhow::Result<Reader> {
    let credential = STANDARD.decode(&source.credential).ok();
    let credential = credential.and_then(|bytes| Credential::from_bytes(&bytes));
    let credential = credential.context("the credential for the backup destination is damaged")?;
    let open = async {
        let archive = backup_archive::Archive::open(connect(&source.place.parse()?, &credential)?).await?;
        anyhow::Ok(Reader::new(archive, source.key.parse()?)?)
    };
    open.await
        .with_context(|| format!("open the backup in {}", source.place))
}
