//! Creates the site of a release from `index.html`, with the same result for its links as trunk would produce.

use std::fs;
use std::path::{Path, PathBuf};

use crate::page::{Tag, attribute, tags};

use super::{Chunks, as_javascript};
use crate::error::Error;
use crate::files::hash_of;

/// The script that requests the chunks. A build of trunk has none, so `index.html` does not link it.
const PRELOAD: &str = "src/boot/preload.js";

/// The page as it is in the repository.
pub struct Source {
    path: PathBuf,
    html: String,
}

impl Source {
    /// # Errors
    /// Returns an error when the page of the repository at `root` cannot be read.
    pub fn read(root: &Path) -> Result<Self, Error> {
        let path = root.join("index.html");
        let html = read(&path)?;
        Ok(Self { path, html })
    }

    /// Returns the links that are meant for trunk.
    fn links(&self) -> impl Iterator<Item = Tag> {
        tags(&self.html, "link").filter(|tag| self.attribute(*tag, "data-trunk").is_some())
    }

    fn attribute(&self, tag: Tag, name: &str) -> Option<&str> {
        attribute(tag.text(&self.html), name)
    }

    /// Returns the file that a link refers to.
    fn file(&self, tag: Tag) -> PathBuf {
        self.path.with_file_name(self.attribute(tag, "href").unwrap_or_default())
    }

    /// Returns the options that trunk would pass to `wasm-opt`: the optimisation level, and the wasm features that
    /// the compiler uses.
    ///
    /// # Errors
    /// Returns an error when the page does not specify them.
    pub fn wasm_opt_options(&self) -> Result<impl Iterator<Item = String>, Error> {
        let of_rust = |name| self.links().find_map(|tag| self.attribute(tag, name));
        let (Some(level), Some(features)) = (of_rust("data-wasm-opt"), of_rust("data-wasm-opt-params")) else {
            return Err(Error::unexpected(&self.path, "no link has data-wasm-opt and data-wasm-opt-params"));
        };
        Ok(std::iter::once(format!("-O{level}")).chain(features.split_whitespace().map(str::to_owned)))
    }

    /// Returns the names of the programs that run in workers.
    pub fn workers(&self) -> impl Iterator<Item = &str> {
        self.links().filter(|tag| self.is_worker(*tag)).filter_map(|tag| self.attribute(tag, "data-bin"))
    }

    fn is_worker(&self, tag: Tag) -> bool {
        self.attribute(tag, "data-type") == Some("worker")
    }

    /// Copies the scripts that need no processing into the application's folder, where the application looks for
    /// them.
    ///
    /// # Errors
    /// Returns an error when one of them cannot be copied.
    pub fn copy_scripts(&self, application: &Path) -> Result<(), Error> {
        for script in self.links().filter(|tag| self.is_copied_script(*tag)).map(|tag| self.file(tag)) {
            let name = script.file_name().unwrap_or_default();
            fs::copy(&script, application.join(name)).map_err(Error::file("copy", &script))?;
        }
        Ok(())
    }

    fn is_copied_script(&self, tag: Tag) -> bool {
        self.attribute(tag, "rel") == Some("copy-file")
            && self.attribute(tag, "href").is_some_and(|file| file.ends_with(".js"))
    }

    /// Creates the page and the files that it links in `staging`, except for the parts that [`crate::complete`] adds to every
    /// kind of build. `folder` is that of the application. `more` is inserted into the head of the page.
    ///
    /// # Errors
    /// Returns an error when a file cannot be read or written, or when a link is of an unknown kind.
    pub fn lay_out(&self, folder: &str, chunks: &Chunks, staging: &Path, more: &str) -> Result<(), Error> {
        let preload = read(&self.path.with_file_name(PRELOAD))?;
        let start = format!("{}{more}", start_of(folder, chunks, &preload));

        let mut page = String::with_capacity(self.html.len());
        let mut copied = 0;
        for tag in self.links() {
            page.push_str(&self.html[copied..tag.start]);
            page.push_str(&self.in_place_of(tag, &start, staging)?);
            copied = tag.end;
        }
        page.push_str(&self.html[copied..]);

        let index = staging.join("index.html");
        fs::write(&index, page).map_err(Error::file("write", &index))
    }

    /// Returns the HTML that replaces a link for trunk. `start` is the HTML that starts the application.
    fn in_place_of(&self, tag: Tag, start: &str, staging: &Path) -> Result<String, Error> {
        let file = self.file(tag);
        let copy = |name: &str| fs::copy(&file, staging.join(name)).map_err(Error::file("copy", &file));
        match self.attribute(tag, "rel") {
            Some("inline") if file.extension().is_some_and(|ending| ending == "js") => {
                Ok(format!("<script>{}</script>", read(&file)?))
            }
            Some("inline") if file.extension().is_some_and(|ending| ending == "html") => read(&file),
            Some("icon") => {
                let name = format!("favicon-{}.svg", hash_of(std::slice::from_ref(&file))?);
                copy(&name)?;
                Ok(format!("<link rel=\"icon\" type=\"image/svg+xml\" href=\"/{name}\">"))
            }
            Some("copy-file") if self.is_copied_script(tag) => Ok(String::new()),
            Some("copy-file") => {
                copy(&file.file_name().unwrap_or_default().to_string_lossy())?;
                Ok(String::new())
            }
            // Not loaded by the page: the application starts the worker on demand.
            Some("rust") if self.is_worker(tag) => Ok(String::new()),
            Some("rust") => Ok(start.to_owned()),
            _ => Err(Error::unexpected(&self.path, format!("{} is not known here", tag.text(&self.html)))),
        }
    }
}

/// Returns the HTML that loads and starts the application. `preload` is the text of [`PRELOAD`].
fn start_of(folder: &str, chunks: &Chunks, preload: &str) -> String {
    let mut modules = format!(r#"<link rel="modulepreload" href="/{folder}/app.js">"#);
    if !chunks.is_empty() {
        modules += &format!("\n    <link rel=\"modulepreload\" href=\"/{folder}/__wasm_split.js\">");
    }

    let chunks = as_javascript(chunks);
    format!(
        r#"{modules}
    <script>vcube.build = {{ firstChunk: "/{folder}/app_bg.wasm", chunks: {chunks} }};</script>
    <script>{preload}</script>
    <script type="module">
      import init from "/{folder}/app.js";
      init({{ module_or_path: vcube.wasm }});
    </script>"#
    )
}

fn read(file: &Path) -> Result<String, Error> {
    fs::read_to_string(file).map_err(Error::file("read", file))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(html: &str) -> Source {
        Source { path: PathBuf::from("/nowhere/index.html"), html: html.to_owned() }
    }

    #[test]
    fn the_optimiser_gets_what_the_page_has_trunk_pass() {
        let page = source("<link data-trunk rel=rust data-wasm-opt=z data-wasm-opt-params='--enable-a --enable-b'>");
        let options: Vec<String> = page.wasm_opt_options().map(Iterator::collect).unwrap_or_default();
        assert_eq!(options, ["-Oz", "--enable-a", "--enable-b"]);
        assert!(source("<link data-trunk rel=rust>").wasm_opt_options().is_err());
    }

    #[test]
    fn a_worker_is_built_and_nothing_in_the_page_loads_it() {
        let page =
            source("<link data-trunk rel=rust data-type=worker data-bin=w><link data-trunk rel=rust data-bin=a>");
        assert_eq!(page.workers().collect::<Vec<_>>(), ["w"]);
        let made: Vec<_> =
            page.links().filter_map(|tag| page.in_place_of(tag, "<script>", Path::new("/nowhere")).ok()).collect();
        assert!(made.len() == 2 && made[0].is_empty() && made[1].contains("<script"), "{made:?}");
    }

    #[test]
    fn only_a_page_with_chunks_asks_for_their_loader() {
        let chunks = Chunks::from([("travel".to_owned(), vec!["app-1/split_travel.wasm".to_owned()])]);
        assert!(start_of("app-1", &chunks, "").contains("/app-1/__wasm_split.js"));
        assert!(!start_of("app-1", &Chunks::new(), "").contains("__wasm_split.js"));
    }

    #[test]
    fn a_link_of_an_unknown_kind_is_refused() {
        let page = source("<link data-trunk rel=sass href=a.scss>");
        let refused =
            page.links().map(|tag| page.in_place_of(tag, "", Path::new("/nowhere"))).all(|made| made.is_err());
        assert!(refused && page.links().count() == 1);
    }
}
