//! Tests against a mock S3 server on loopback.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::http::request::Parts;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use object_store::signer::Url;
use parking_lot::Mutex;
use tokio::net::TcpListener;

use super::*;
use crate::{Archive, KeyId, Label};

const LIST_PAGE_SIZE: usize = 7;

#[derive(Default)]
struct Bucket {
    files: BTreeMap<String, Bytes>,
    /// Every write and deletion. Its position is its version id, and its time in seconds since 1970.
    versions: Vec<(String, Option<Bytes>)>,
    /// Whether a page of versions ends in the middle.
    cuts_off_versions: bool,
    /// The HTTP status and S3 error code of each of the next responses.
    refusals: VecDeque<(u16, &'static str)>,
    /// Whether the server rejects a write without a checksum, as with a default retention of Object Lock.
    has_lock: bool,
    /// Number of writes rejected for having a checksum. `None` if the server accepts checksums.
    refused_checksums: Option<u32>,
    conditions: ConditionalWriteSupport,
}

/// How the server handles `If-None-Match`.
#[derive(Clone, Copy, Default, PartialEq)]
enum ConditionalWriteSupport {
    #[default]
    Obeys,
    Refuses,
    Ignores,
}

fn error_response(status: u16, code: &str) -> Response<Full<Bytes>> {
    let body = format!("<Error><Code>{code}</Code></Error>");
    Response::builder().status(status).body(body.into()).unwrap()
}

impl Bucket {
    fn respond(&mut self, head: &Parts, body: Bytes) -> Response<Full<Bytes>> {
        let header = |name: &str| head.headers.get(name).map(|value| value.to_str().unwrap());
        assert!(header("authorization").unwrap().contains("Credential=ann/"));
        if let Some((status, code)) = self.refusals.pop_front() {
            return error_response(status, code);
        }
        let url = Url::parse(&format!("http://localhost{}", head.uri)).unwrap();
        let query: BTreeMap<_, _> = url.query_pairs().into_owned().collect();
        if query.contains_key("versions") {
            return Response::new(self.page_of_versions(&query).into());
        }
        let Some(key) = head.uri.path().strip_prefix("/bucket/") else {
            return Response::new(self.page(&query).into());
        };
        let checksum = STANDARD.encode(digest(&SHA256, &body));
        if self.has_lock && head.method == "PUT" && header("x-amz-checksum-sha256") != Some(&checksum) {
            return error_response(400, "InvalidRequest");
        }
        if let Some((refused, _)) = self.refused_checksums.as_mut().zip(header("x-amz-checksum-sha256")) {
            *refused += 1;
            return error_response(400, "InvalidArgument");
        }
        let condition = header("if-none-match").filter(|_| self.conditions != ConditionalWriteSupport::Ignores);
        if condition.is_some() && self.conditions == ConditionalWriteSupport::Refuses {
            return error_response(501, "NotImplemented");
        }
        let file = match query.get("versionId") {
            Some(id) => self.versions[id.parse::<usize>().unwrap()].1.as_ref(),
            None => self.files.get(key),
        };
        match (head.method.as_str(), file, header("range")) {
            ("PUT", Some(_), _) if condition == Some("*") => return error_response(412, "PreconditionFailed"),
            ("PUT", ..) => self.files.insert(key.to_owned(), body),
            ("DELETE", ..) => self.files.remove(key),
            (_, None, _) => return error_response(404, "NoSuchKey"),
            (_, Some(file), None) => {
                let full_response = Response::builder().header("content-length", file.len());
                return full_response.body(file.clone().into()).unwrap();
            }
            (_, Some(file), Some(range)) => {
                let (first, last) = range["bytes=".len()..].split_once('-').unwrap();
                let (first, last) = (first.parse().unwrap(), (file.len() - 1).min(last.parse().unwrap()));
                let range = format!("bytes {first}-{last}/{}", file.len());
                let part = Response::builder().status(206).header("content-range", range);
                return part.body(file.slice(first..=last).into()).unwrap();
            }
        };
        self.versions.push((key.to_owned(), self.files.get(key).cloned()));
        Response::builder().header("etag", "1").body(Full::default()).unwrap()
    }

    /// Like some servers, it ignores the delimiter.
    fn page_of_versions(&self, query: &BTreeMap<String, String>) -> String {
        let mut ids = Vec::from_iter((0..self.versions.len()).rev());
        ids.retain(|id| self.versions[*id].0.starts_with(&query["prefix"]));
        ids.sort_by_key(|id| &self.versions[*id].0);
        let marker = query.get("version-id-marker").map(|id| id.parse().unwrap());
        let start = ids.iter().position(|id| Some(*id) == marker).map_or(0, |at| at + 1);
        let end = ids.len().min(start + LIST_PAGE_SIZE);
        let mut page = format!("<IsTruncated>{}</IsTruncated>", end < ids.len());
        for id in &ids[start..end] {
            let (key, file) = &self.versions[*id];
            let time = jiff::Timestamp::from_second((*id).try_into().unwrap()).unwrap();
            let fields = format!("<Key>{key}</Key><VersionId>{id}</VersionId><LastModified>{time}</LastModified>");
            page += &match file {
                Some(file) => format!("<Version>{fields}<Size>{}</Size></Version>", file.len()),
                None => format!("<DeleteMarker>{fields}</DeleteMarker>"),
            };
            if *id == ids[end - 1] {
                page += &format!("<NextKeyMarker>{key}</NextKeyMarker><NextVersionIdMarker>{id}</NextVersionIdMarker>");
            }
        }
        let mut document = format!("<?xml version=\"1.0\"?>\n<ListVersionsResult>{page}</ListVersionsResult>");
        if self.cuts_off_versions {
            document.truncate(document.len() / 2);
        }
        document
    }

    fn page(&self, query: &BTreeMap<String, String>) -> String {
        let prefix = query.get("prefix").map_or("", String::as_str);
        let entry = |(key, file): (&String, &Bytes)| {
            Some(match key.strip_prefix(prefix)?.split_once('/') {
                Some((folder, _)) => format!("<CommonPrefixes><Prefix>{prefix}{folder}/</Prefix></CommonPrefixes>"),
                None => format!(
                    "<Contents><Key>{key}</Key><Size>{}</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>",
                    file.len()
                ),
            })
        };
        let mut entries: Vec<_> = self.files.iter().filter_map(entry).collect();
        entries.dedup();
        let start = query
            .get("continuation-token")
            .map_or(0, |token| token.parse().unwrap());
        let end = entries.len().min(start + LIST_PAGE_SIZE);
        let next = (end < entries.len()).then(|| format!("<NextContinuationToken>{end}</NextContinuationToken>"));
        let (entries, next) = (entries[start..end].concat(), next.unwrap_or_default());
        format!("<ListBucketResult>{entries}{next}</ListBucketResult>")
    }
}

async fn server() -> (Credential, Arc<Mutex<Bucket>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let credential = Credential {
        s3_key_id: Some("ann".to_owned()),
        s3_secret: Some("secret".to_owned()),
        s3_endpoint: Some(format!("http://{}", listener.local_addr().unwrap())),
        ..Credential::default()
    };
    let bucket = Arc::new(Mutex::new(Bucket::default()));
    let served = bucket.clone();
    let service = service_fn(move |request: Request<Incoming>| {
        let (bucket, (head, body)) = (served.clone(), request.into_parts());
        async move {
            let body = body.collect().await.unwrap().to_bytes();
            Ok::<_, Infallible>(bucket.lock().respond(&head, body))
        }
    });
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service.clone()));
        }
    });
    (credential, bucket)
}

fn connect_to(address: &str, credential: &Credential) -> Result<Arc<dyn Destination>, DestinationError> {
    connect(&address.parse().unwrap(), credential)
}

#[tokio::test]
async fn bucket_conforms_with_and_without_a_prefix() {
    let (credential, bucket) = server().await;
    assert_conforms(&*connect_to("s3://bucket", &credential).unwrap()).await;
    let others = ["site/mail/", "site/mailx"].map(|key| (key.to_owned(), Bytes::new()));
    bucket.lock().files.extend(others);
    assert_conforms(&*connect_to("s3://bucket/site/mail", &credential).unwrap()).await;
}

#[tokio::test]
async fn bucket_with_object_lock_accepts_every_write() {
    let (credential, bucket) = server().await;
    bucket.lock().has_lock = true;
    assert_conforms(&*connect_to("s3://bucket", &credential).unwrap()).await;
}

#[tokio::test]
async fn older_versions_have_the_originals_of_overwritten_and_deleted_files() {
    let (credential, bucket) = server().await;
    bucket.lock().conditions = ConditionalWriteSupport::Ignores;
    let current = connect_to("s3://bucket/mail", &credential).unwrap();
    let write = async |name, text: &'static str| current.create(name, text.into()).await.unwrap();
    for name in ["d/pruned", "d/rewritten"] {
        write(name, "old").await;
        current.delete(name).await.unwrap();
    }
    for name in ["d/rewritten", "d/overwritten", "d/deleted"] {
        write(name, "good").await;
    }
    current.delete("d/deleted").await.unwrap();
    for _ in 0..LIST_PAGE_SIZE {
        write("d/overwritten", "garbage").await;
    }
    write("d/later", "good").await;

    for (suffix, expected) in [
        ("", "later=good overwritten=garbage rewritten=good"),
        (
            "@versions",
            "deleted=good later=good overwritten=good pruned=old rewritten=old",
        ),
        (
            "@1970-01-01T00:00:05Z",
            "deleted=good later=good overwritten=good rewritten=good",
        ),
    ] {
        let view = connect_to(&format!("s3://bucket/mail{suffix}"), &credential).unwrap();
        let mut found = Vec::new();
        for (name, file) in view.list("d").await.unwrap().files {
            let bytes = view.read(&format!("d/{name}"), None).await.unwrap();
            assert_eq!(file.bytes, bytes.len() as u64);
            found.push(format!("{name}={}", String::from_utf8_lossy(&bytes)));
        }
        assert_eq!(found.join(" "), expected);
        assert_eq!(view.list("").await.unwrap().folders, ["d"]);
    }

    let view = connect_to("s3://bucket/mail@versions", &credential).unwrap();
    bucket
        .lock()
        .refusals
        .extend([(503, "SlowDown"), (403, "AccessDenied")]);
    assert_eq!(view.list("d").await.unwrap_err().kind, DestinationErrorKind::Denied);
    assert_eq!(view.read("d/overwritten", Some(1..3)).await.unwrap(), "oo");
    assert_eq!(
        view.read("d/never", None).await.unwrap_err().kind,
        DestinationErrorKind::NotFound
    );
    assert!(view.create("d/new", Bytes::new()).await.is_err() && view.delete("d/later").await.is_err());
}

#[tokio::test]
async fn list_of_versions_that_breaks_off_is_an_error() {
    let (credential, bucket) = server().await;
    let current = connect_to("s3://bucket/mail", &credential).unwrap();
    current.create("d/file", "good".into()).await.unwrap();
    let view = connect_to("s3://bucket/mail@versions", &credential).unwrap();
    bucket.lock().cuts_off_versions = true;
    assert!(view.list("d").await.is_err());
    bucket.lock().cuts_off_versions = false;
    assert_eq!(view.read("d/file", None).await.unwrap(), "good");
}

#[tokio::test]
async fn checksums_are_omitted_if_the_server_rejects_them() {
    let (credential, bucket) = server().await;
    bucket.lock().refused_checksums = Some(0);
    assert_conforms(&*connect_to("s3://bucket", &credential).unwrap()).await;
    assert_eq!(bucket.lock().refused_checksums, Some(1));
}

#[tokio::test]
async fn missing_support_for_conditional_writes_is_detected() {
    let replaces_files = async |conditions| {
        let (credential, bucket) = server().await;
        bucket.lock().conditions = conditions;
        let label = Label {
            cluster: mail_model::ClusterId([1; 16]),
            key: KeyId(1),
            sealed_key: Vec::new(),
            sealed_authority_key: String::new(),
        };
        Archive::create(connect_to("s3://bucket", &credential)?, label)
            .await?
            .replaces_files()
            .await
    };
    assert_eq!(replaces_files(ConditionalWriteSupport::Obeys).await, Ok(false));
    assert_eq!(replaces_files(ConditionalWriteSupport::Ignores).await, Ok(true));
    let error = replaces_files(ConditionalWriteSupport::Refuses)
        .await
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("NotImplemented; backups need a server with conditional writes"),
        "{error}"
    );
}

#[tokio::test]
async fn error_responses_are_classified_and_temporary_ones_retried() {
    let (credential, bucket) = server().await;
    let destination = connect_to("s3://bucket", &credential).unwrap();
    let refuse = |status, code| bucket.lock().refusals.push_back((status, code));
    refuse(409, "ConditionalRequestConflict");
    refuse(503, "SlowDown");
    write_label(&*destination).await;
    assert_eq!(bucket.lock().files.len(), 1);
    for (status, code, expected_kind) in [
        (404, "NoSuchBucket", DestinationErrorKind::Other),
        (403, "AccessDenied", DestinationErrorKind::Denied),
        (507, "StorageFull", DestinationErrorKind::Full),
    ] {
        (0..3).for_each(|_| refuse(status, code));
        let (read, listed) = (destination.read("a", None).await, destination.list("a").await);
        for outcome in [read.map(drop), listed.map(drop), destination.delete("a").await] {
            let error = outcome.unwrap_err();
            assert!(error.kind == expected_kind && error.text.ends_with(code), "{error:?}");
        }
    }
}

#[tokio::test]
async fn invalid_credential_is_rejected_before_any_request() {
    let (valid, _) = server().await;
    let corruptions: [fn(&mut Credential); 6] = [
        |invalid| (invalid.s3_key_id, invalid.s3_secret) = (None, None),
        |invalid| invalid.s3_key_id = Some("a\nb".to_owned()),
        |invalid| invalid.s3_region = Some("a/b".to_owned()),
        |invalid| invalid.s3_endpoint.as_mut().unwrap().push_str("/bucket"),
        |invalid| invalid.s3_endpoint.as_mut().unwrap().push_str("999"),
        |invalid| invalid.s3_authority = Some("text".to_owned()),
    ];
    for (number, corrupt) in corruptions.into_iter().enumerate() {
        let mut invalid = valid.clone();
        corrupt(&mut invalid);
        assert!(connect_to("s3://bucket", &invalid).is_err(), "{number}");
    }
}
