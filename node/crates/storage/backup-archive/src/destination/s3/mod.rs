//! A backup destination in an S3 bucket. `object_store` signs and retries requests and parses listings; `transport` sends the
//! requests.
//!
//! Invariants
//! - The access key comes from the credential. The library is always given a key, so it never queries the instance metadata
//!   service.
//! - Every write sends `If-None-Match: *`, so it overwrites nothing.
//! - Every write sends the SHA-256 of its bytes, which Object Lock requires, unless the server accepts only writes without a
//!   checksum.

mod transport;
mod versions;

use std::error::Error;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use futures::future::BoxFuture;
use object_store::aws::{AmazonS3, AmazonS3Builder, AwsCredential, Checksum, S3ConditionalPut};
use object_store::list::{PaginatedListOptions, PaginatedListStore};
use object_store::path::Path;
use object_store::signer::Url;
use object_store::{
    BackoffConfig, GetOptions, ObjectStore, ObjectStoreExt, PutMode, PutPayload, RetryConfig, StaticCredentialProvider,
};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use self::transport::{Transport, is_unsupported};
pub(super) use self::versions::Versions;
#[cfg(feature = "fuzzing")]
pub use self::versions::fuzz_version_listing;
use super::address::is_safe_name;
use super::{
    Credential, Destination, DestinationError, DestinationErrorKind, FileMetadata, Listing, Operation, S3Address,
};
use crate::limits::{
    DESTINATION_CALL_CONCURRENCY, DESTINATION_CALL_TIMEOUT, S3_RETRIES, S3_RETRY_DELAY, S3_RETRY_TIMEOUT,
    TRANSFER_STEP_BYTES,
};

/// A [`Destination`] in an S3 bucket.
pub(super) struct S3 {
    address: S3Address,
    clients: Clients,
    refuses_checksums: AtomicBool,
    call_permits: Semaphore,
}

/// The ways to send a request to one bucket.
struct Clients {
    store: AmazonS3,
    /// The same bucket, for writes without a checksum.
    store_without_checksum: AmazonS3,
    /// This field and the following ones are for requests that the library does not have.
    transport: Transport,
    bucket_url: Url,
    region: String,
}

impl S3 {
    pub(super) fn new(address: &S3Address, credential: &Credential) -> Result<Self, DestinationError> {
        let clients = build_clients(&address.bucket, credential)
            .map_err(|cause| DestinationErrorKind::Other.with_cause(format!("reach {address}: {cause}")))?;
        Ok(Self {
            address: address.clone(),
            clients,
            refuses_checksums: AtomicBool::new(false),
            call_permits: Semaphore::new(DESTINATION_CALL_CONCURRENCY),
        })
    }

    /// The object key for a file name.
    fn path(&self, name: &str) -> Path {
        self.address.prefix.split('/').chain(name.split('/')).collect()
    }

    /// What the keys of a folder begin with. `None` for the root of the bucket.
    fn folder_prefix(&self, folder: &str) -> Option<String> {
        let path = self.path(folder);
        (!path.as_ref().is_empty()).then(|| format!("{path}/"))
    }

    /// Reads one version of a file, or else the current one.
    async fn read_version(
        &self,
        name: &str,
        version: Option<String>,
        range: Option<Range<u64>>,
    ) -> Result<Bytes, DestinationError> {
        let options = GetOptions {
            range: range.map(Into::into),
            version,
            ..GetOptions::default()
        };
        let path = self.path(name);
        let get = async { self.clients.store.get_opts(&path, options).await?.bytes().await };
        self.call((Operation::Read, name), get).await
    }

    async fn call<T>(
        &self,
        (operation, name): (Operation, &str),
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, DestinationError> {
        operation.validate_name(name)?;
        let with_permit = async {
            let _permit = self.call_permits.acquire().await;
            request.await
        };
        let (kind, cause) = match timeout(DESTINATION_CALL_TIMEOUT, with_permit).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(error)) => match causes(&error).find_map(|cause| cause.downcast_ref::<DestinationError>()) {
                Some(destination_error) => (destination_error.kind, destination_error.text.clone()),
                None => (DestinationErrorKind::Other, error.to_string()),
            },
            Err(_) => (DestinationErrorKind::Other, "timed out".to_owned()),
        };
        Err(kind.with_cause(format!("{operation} {}/{name}: {cause}", self.address)))
    }
}

fn store_error(cause: impl Into<Box<dyn Error + Send + Sync>>) -> object_store::Error {
    object_store::Error::Generic {
        store: "S3",
        source: cause.into(),
    }
}

/// Iterates over an error and its sources.
fn causes<'e>(error: &'e (dyn Error + 'static)) -> impl Iterator<Item = &'e (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&error| error.source())
}

/// Builds one client that sends checksums and one that does not. Validates all settings first, because the library panics on text
/// that is invalid in a URL or header.
fn build_clients(bucket: &str, credential: &Credential) -> Result<Clients, String> {
    let (Some(key_id), Some(secret_key)) = (credential.s3_key_id.clone(), credential.s3_secret.clone()) else {
        return Err("the credential has no access key".to_owned());
    };
    let token = credential.s3_session_token.clone();
    let is_plain = |text: &String| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic());
    if !token.iter().chain([&key_id]).all(is_plain) || secret_key.is_empty() || secret_key.contains('\n') {
        return Err("the access key is empty, or contains invalid characters".to_owned());
    }
    let region = credential.s3_region.as_deref().unwrap_or("us-east-1");
    if !is_safe_name(region) {
        return Err("the region must be a name such as eu-central-1".to_owned());
    }
    let default_endpoint = || format!("https://s3.{region}.amazonaws.com");
    let endpoint = endpoint(&credential.s3_endpoint.clone().unwrap_or_else(default_endpoint));
    let endpoint =
        endpoint.ok_or("the endpoint must be a URL without user and bucket, such as https://s3.example.org:9000")?;
    let transport = Transport::new(endpoint.scheme() == "https", credential.s3_authority.as_deref())?;
    let key = AwsCredential {
        key_id,
        secret_key,
        token,
    };
    let retry = RetryConfig {
        backoff: BackoffConfig {
            init_backoff: S3_RETRY_DELAY,
            ..BackoffConfig::default()
        },
        max_retries: S3_RETRIES,
        retry_timeout: S3_RETRY_TIMEOUT,
    };
    let builder = AmazonS3Builder::new()
        .with_credentials(Arc::new(StaticCredentialProvider::new(key)))
        .with_http_connector(transport.clone())
        .with_endpoint(endpoint.as_str())
        .with_region(region)
        .with_bucket_name(bucket)
        .with_conditional_put(S3ConditionalPut::ETagMatch)
        // Not every server supports bulk delete.
        .with_disable_bulk_delete(true)
        .with_retry(retry);
    let build = |builder: AmazonS3Builder| builder.build().map_err(|error| error.to_string());
    Ok(Clients {
        store: build(builder.clone().with_checksum_algorithm(Checksum::SHA256))?,
        store_without_checksum: build(builder)?,
        transport,
        bucket_url: endpoint.join(bucket).map_err(|error| error.to_string())?,
        region: region.to_owned(),
    })
}

/// Parses a server URL that has only scheme, host and port. The default scheme is HTTPS.
fn endpoint(text: &str) -> Option<Url> {
    let scheme = if text.contains("://") { "" } else { "https://" };
    let url = Url::parse(&format!("{scheme}{text}")).ok()?;
    let is_bare = url.as_str() == format!("{}/", url.origin().ascii_serialization());
    let is_host = url
        .host_str()
        .is_some_and(|host| is_safe_name(host) || host.starts_with('['));
    (is_bare && is_host && ["http", "https"].contains(&url.scheme())).then_some(url)
}

impl Destination for S3 {
    fn create<'a>(&'a self, name: &'a str, bytes: Bytes) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            // Send in chunks, so that the transport sees progress on a slow connection.
            let payload: PutPayload = bytes
                .chunks(TRANSFER_STEP_BYTES)
                .map(|chunk| bytes.slice_ref(chunk))
                .collect();
            let path = self.path(name);
            let put = async |store: &AmazonS3| {
                let put = store.put_opts(&path, payload.clone(), PutMode::Create.into());
                self.call((Operation::Write, name), put).await.map(drop)
            };
            if self.refuses_checksums.load(Ordering::Relaxed) {
                return put(&self.clients.store_without_checksum).await;
            }
            let checksum_error = match put(&self.clients.store).await {
                Err(error) if is_unsupported(&error) => error,
                outcome => return outcome,
            };
            match put(&self.clients.store_without_checksum).await {
                Err(error) if error.kind != DestinationErrorKind::Exists => Err(checksum_error),
                outcome => {
                    self.refuses_checksums.store(true, Ordering::Relaxed);
                    outcome
                }
            }
        })
    }

    fn read<'a>(&'a self, name: &'a str, range: Option<Range<u64>>) -> BoxFuture<'a, Result<Bytes, DestinationError>> {
        Box::pin(self.read_version(name, None, range))
    }

    fn list<'a>(&'a self, folder: &'a str) -> BoxFuture<'a, Result<Listing, DestinationError>> {
        Box::pin(async move {
            let path = self.path(folder);
            let prefix = self.folder_prefix(folder);
            let pages = async {
                let (mut listing, mut page_token) = (Listing::default(), None);
                loop {
                    let options = PaginatedListOptions {
                        delimiter: Some("/".into()),
                        page_token,
                        ..PaginatedListOptions::default()
                    };
                    let page = self.clients.store.list_paginated(prefix.as_deref(), options).await?;
                    let files = page.result.objects.into_iter().map(|file| {
                        let written_ms = u64::try_from(file.last_modified.timestamp_millis()).unwrap_or(0);
                        let bytes = file.size;
                        (file.location, Some(FileMetadata { bytes, written_ms }))
                    });
                    let folders = page.result.common_prefixes.into_iter().map(|folder| (folder, None));
                    // Web consoles create an empty object with the name of the folder itself.
                    for (location, file) in files.chain(folders).filter(|(location, _)| *location != path) {
                        let added = listing.add(location.filename().unwrap_or_default().to_owned(), file);
                        added.map_err(store_error)?;
                    }
                    page_token = page.page_token.filter(|token| !token.is_empty());
                    if page_token.is_none() {
                        return Ok(listing);
                    }
                }
            };
            self.call((Operation::List, folder), pages).await
        })
    }

    fn delete<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<(), DestinationError>> {
        Box::pin(async move {
            let path = self.path(name);
            self.call((Operation::Delete, name), self.clients.store.delete(&path))
                .await
        })
    }
}
