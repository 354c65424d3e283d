//! The files of a site. A file `name` may have compressed copies `name.br` and `name.gz`, which are sent to clients that
//! accept them. One that has neither is compressed when it is loaded.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use axum::body::{Body, Bytes};
use axum::http::header::{CACHE_CONTROL, CONTENT_ENCODING, CONTENT_TYPE, ETAG, IF_NONE_MATCH, VARY};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;
use percent_encoding::percent_decode_str;
use ring::digest::{SHA256, digest};

use crate::gateway::compression;
use crate::headers;
use site_build::service_worker::{PAGES, is_named_by_content};

const PAGE: &str = "index.html";
/// The compressed copies, as the ending of their names and the name of the encoding, the smallest first.
const ENCODINGS: [(&str, &str); 2] = [(".br", "br"), (".gz", GZIP)];
const GZIP: &str = "gzip";
/// A file named after its content never changes.
const FOREVER: &str = "max-age=31536000, immutable";
/// Any other file may be stored, and is checked before each use.
const REVALIDATED: &str = "no-cache";
const NOT_STORED: &str = "no-store";
/// The number of headers for which a response has room, including those that the server adds.
const MAX_HEADERS: usize = 12;

/// The files of a site by their names, in memory.
#[derive(Clone)]
pub struct Files(BTreeMap<String, File>);

#[derive(Clone)]
struct File {
    media_type: HeaderValue,
    caching: HeaderValue,
    plain: Variant,
    /// The compressed copies with the names of their encodings.
    compressed: Vec<(&'static str, Variant)>,
}

/// The content of a file in one encoding.
#[derive(Clone)]
struct Variant {
    content: Bytes,
    tag: HeaderValue,
}

impl Files {
    /// Creates a site from files that are part of the program.
    pub fn embedded(files: &[(&str, &'static [u8])]) -> Self {
        Self::new(files.iter().map(|(name, content)| ((*name).to_owned(), Bytes::from_static(content))))
    }

    /// Reads the site in `folder`.
    ///
    /// # Errors
    /// Returns an error when a file cannot be read or when there is no page.
    pub fn read(folder: &Path) -> io::Result<Self> {
        let in_folder = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", folder.display()));
        let mut files = Vec::new();
        for path in site_build::files::files_below(folder).map_err(io::Error::other)? {
            let name = path.trim_prefix(folder).to_string_lossy().replace('\\', "/");
            files.push((name, Bytes::from(fs::read(&path).map_err(in_folder)?)));
        }
        let site = Self::new(files);
        if site.0.contains_key(PAGE) {
            Ok(site)
        } else {
            Err(io::Error::new(io::ErrorKind::NotFound, format!("{} contains no {PAGE}", folder.display())))
        }
    }

    fn new(files: impl IntoIterator<Item = (String, Bytes)>) -> Self {
        let mut files: BTreeMap<String, Bytes> = files.into_iter().collect();
        let names: Vec<String> = files.keys().cloned().collect();
        let mut site = BTreeMap::new();
        for name in names {
            // A compressed copy has been taken with its file, whose name comes first.
            let Some(content) = files.remove(&name) else { continue };
            let compressed = ENCODINGS.iter().filter_map(|(ending, encoding)| {
                let (name, content) = files.remove_entry(&format!("{name}{ending}"))?;
                Some((*encoding, Variant::new(&name, content)))
            });
            let compressed = compressed.collect();
            site.insert(name.clone(), File::new(&name, content, compressed));
        }
        Self(site)
    }

    /// Returns a warning if the page names files of the build that the site lacks, as after a copy that was interrupted.
    pub(crate) fn warning(&self) -> Option<String> {
        let page = self.0.get(PAGE).and_then(|page| str::from_utf8(&page.plain.content).ok()).unwrap_or_default();
        let names = page.split(['"', '\'']).filter_map(|quoted| quoted.strip_prefix('/'));
        let is_missing = |name: &&str| is_named_by_content(name) && name.contains('.') && !self.0.contains_key(*name);
        let missing: BTreeSet<&str> = names.filter(is_missing).collect();
        let names = Vec::from_iter(missing).join(", ");
        (!names.is_empty())
            .then(|| format!("The site lacks {names}, so the application may not start. Copy the whole build again."))
    }

    /// Adds a file, or replaces the one with this name.
    pub fn insert(&mut self, name: &str, content: String) {
        self.0.insert(name.to_owned(), File::new(name, content.into(), Vec::new()));
    }

    /// Returns the response to a request for `path`.
    pub fn response(&self, path: &str, headers: &HeaderMap) -> Response {
        let name = percent_decode_str(path.trim_start_matches('/')).decode_utf8_lossy();
        match (self.0.get(&*name), self.0.get(PAGE)) {
            (Some(file), _) => file.response(headers),
            (None, Some(page)) if is_page(path) => page.response(headers),
            (None, Some(page)) if may_be_typed(path) => page.as_not_found(headers),
            // A missing file belongs to another build, which may be installed next.
            _ => (StatusCode::NOT_FOUND, [(CACHE_CONTROL, NOT_STORED)], "There is nothing at this address.\n")
                .into_response(),
        }
    }
}

/// Returns whether the application has a page at this path. No other path succeeds, so that a monitor which asks a wrong
/// one does not report a dead cluster as healthy.
fn is_page(path: &str) -> bool {
    let parts = || path.trim_end_matches('/').split('/');
    PAGES.iter().map(|page| page.trim_end_matches('/').split('/')).any(|page| {
        page.clone().count() == parts().count()
            && page.zip(parts()).all(|(expected, part)| expected == part || expected.starts_with(':'))
    })
}

/// Returns whether a person may have meant a page. Only names of files contain a dot, and calls are meant for a node.
fn may_be_typed(path: &str) -> bool {
    let is_call = ["/node/", "/api/", "/reservations/"].iter().any(|calls| path.starts_with(calls));
    !is_call && !path.rsplit('/').next().unwrap_or_default().contains('.')
}

impl File {
    fn new(name: &str, content: Bytes, mut compressed: Vec<(&'static str, Variant)>) -> Self {
        if compressed.is_empty() {
            compressed.extend(gzip(&content).map(|copy| (GZIP, Variant::new(&format!("{name}.gz"), copy))));
        }
        let media_type = mime_guess::from_path(name).first_or_octet_stream();
        let charset = if media_type.type_() == mime_guess::mime::TEXT { "; charset=utf-8" } else { "" };
        let media_type = HeaderValue::from_str(&format!("{media_type}{charset}"));
        let caching = if is_named_by_content(name) { FOREVER } else { REVALIDATED };
        Self {
            media_type: media_type.unwrap_or(HeaderValue::from_static("application/octet-stream")),
            caching: HeaderValue::from_static(caching),
            plain: Variant::new(name, content),
            compressed,
        }
    }

    /// Returns the page with the status 404. The application then says that there is no such page, and offers its menu.
    fn as_not_found(&self, headers: &HeaderMap) -> Response {
        let mut unconditional = headers.clone();
        unconditional.remove(IF_NONE_MATCH);
        let mut response = self.response(&unconditional);
        *response.status_mut() = StatusCode::NOT_FOUND;
        response.headers_mut().remove(ETAG);
        response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(NOT_STORED));
        response
    }

    fn response(&self, headers: &HeaderMap) -> Response {
        let compressed = self.compressed.iter().find(|(encoding, _)| headers::accepts(headers, encoding));
        let (encoding, variant) = match compressed {
            Some((encoding, variant)) => (Some(*encoding), variant),
            None => (None, &self.plain),
        };
        let mut known = headers::entries(headers, &IF_NONE_MATCH);
        let is_known = known.any(|tag| tag == "*" || tag.trim_start_matches("W/") == variant.tag);
        let mut response = if is_known {
            StatusCode::NOT_MODIFIED.into_response()
        } else {
            Response::new(Body::from(variant.content.clone()))
        };
        let headers = response.headers_mut();
        headers.reserve(MAX_HEADERS);
        headers.insert(CACHE_CONTROL, self.caching.clone());
        headers.insert(ETAG, variant.tag.clone());
        if !self.compressed.is_empty() {
            headers.insert(VARY, HeaderValue::from_static("accept-encoding"));
        }
        if !is_known {
            headers.insert(CONTENT_TYPE, self.media_type.clone());
            if let Some(encoding) = encoding {
                headers.insert(CONTENT_ENCODING, HeaderValue::from_static(encoding));
            }
        }
        response
    }
}

impl Variant {
    fn new(name: &str, content: Bytes) -> Self {
        // Where the name identifies the content, it is not read, so that a copy which nobody asks for stays out of memory.
        let hash = if is_named_by_content(name) {
            digest(&SHA256, format!("{name} {}", content.len()).as_bytes())
        } else {
            digest(&SHA256, &content)
        };
        let hash: String = hash.as_ref()[..8].iter().map(|byte| format!("{byte:02x}")).collect();
        let tag = HeaderValue::from_str(&format!("\"{hash}\"")).unwrap_or(HeaderValue::from_static("\"\""));
        Self { content, tag }
    }
}

/// Returns a compressed copy, if it saves at least a tenth. Images do not.
fn gzip(content: &[u8]) -> Option<Bytes> {
    if (content.len() as u64) < compression::MIN_BYTES {
        return None;
    }
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    let compressed = encoder.write_all(content).and_then(|()| encoder.finish()).ok()?;
    (compressed.len() < content.len() / 10 * 9).then(|| compressed.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{header_map, text_of};

    #[test]
    fn a_file_that_changes_gets_another_tag_even_if_it_keeps_its_length() {
        let mut files = Files::embedded(&[]);
        let mut tag_of = |content: &str| {
            files.insert("config.json", content.into());
            files.response("/config.json", &HeaderMap::new()).headers()[ETAG].clone()
        };

        assert_eq!(tag_of("[1]"), tag_of("[1]"));
        assert_ne!(tag_of("[1]"), tag_of("[2]"));
    }

    #[test]
    fn a_tag_that_a_proxy_has_weakened_is_recognised() {
        let files = Files::embedded(&[("a.js", b"let a;")]);
        let weak = format!("W/{}", files.response("/a.js", &HeaderMap::new()).headers()[ETAG].to_str().unwrap());

        assert_eq!(files.response("/a.js", &header_map(&[("if-none-match", &weak)])).status(), 304);
    }

    #[tokio::test]
    async fn neither_a_call_nor_a_missing_file_is_answered_with_the_page() {
        let files = Files::embedded(&[(PAGE, b"page")]);

        for (path, is_page) in
            [("/v1.2/typo", true), ("/api/health", false), ("/reservations/7", false), ("/a/b.js", false)]
        {
            let response = files.response(path, &HeaderMap::new());
            assert_eq!((response.status().as_u16(), response.headers().get(ETAG)), (404, None), "{path}");
            assert_eq!(text_of(response).await == "page", is_page, "{path}");
        }
    }

    #[test]
    fn a_file_of_the_build_that_the_page_names_and_the_site_lacks_is_warned_of() {
        let page =
            br#"<a href="/login"><script>load('/app-0123456789abcdef/app.js', "/app-0123456789abcdef/app_bg.wasm")"#;
        let files = Files::embedded(&[(PAGE, page), ("app-0123456789abcdef/app.js", b"")]);
        assert!(files.warning().unwrap().starts_with("The site lacks app-0123456789abcdef/app_bg.wasm, so"));
        assert_eq!(Files::embedded(&[(PAGE, b"<a href='/login'>")]).warning(), None);
    }

    #[test]
    fn a_folder_without_the_page_is_no_site() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("a.js"), "").unwrap();

        assert!(Files::read(folder.path()).is_err_and(|error| error.to_string().ends_with("contains no index.html")));
    }
}
