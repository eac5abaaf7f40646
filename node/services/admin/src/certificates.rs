//! The certificates that the cluster orders by ACME.

use admin_api::{CertificateRow, ListCertificates, RenewCertificates};
use cluster_directory::Read;
use cluster_directory::limits::ORDER_NAMES_MAX;
use ingress::acme;
use mail_model::Domain;

use super::CallContext;
use super::failure::{ApiError, domain};

pub(super) async fn list(node: CallContext, _: ListCertificates) -> Result<Vec<CertificateRow>, ApiError> {
    ensure_acme(&node)?;
    let directory = &node.directory;
    let orders = directory.orders(Read::Fresh).await?;
    let names = directory.certificate_records(Read::Fresh).await?;
    Ok(acme::rows(&node.local, &orders, &names.records))
}

pub(super) async fn renew(node: CallContext, call: RenewCertificates) -> Result<Vec<String>, ApiError> {
    ensure_acme(&node)?;
    let (config, directory) = (&node.local.config, &node.directory);
    let mut names = call
        .names
        .iter()
        .map(|name| domain(name))
        .collect::<Result<Vec<_>, _>>()?;
    for name in &names {
        if !acme::is_wanted(name, config, directory).await? {
            return Err(ApiError::refused(format_args!(
                "{name} is not a name of the service, of webmail or of the console, and not autoconfig, autodiscover or mta-sts of its domains"
            )));
        }
    }
    if names.is_empty() {
        names = config.service.certificate_names();
    }
    for names in names.chunks(ORDER_NAMES_MAX).map(<[Domain]>::to_vec) {
        directory.change(cluster_directory::RenewCertificates { names }).await?;
    }
    Ok(names.iter().map(Domain::to_string).collect())
}

fn ensure_acme(node: &CallContext) -> Result<(), ApiError> {
    if node.local.config.acme.is_none() {
        return Err(ApiError::refused(format_args!(
            "node {} orders no certificates, since it was started without [acme] in its cluster file: see {}",
            node.local.name,
            cluster_config::page("docs/admin/certificates.md")
        )));
    }
    Ok(())
}
