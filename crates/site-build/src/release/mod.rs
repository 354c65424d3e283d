//! The release build: the application as a small initial wasm file, and chunks that are loaded on demand.
//!
//! trunk does not support chunks (trunk-rs/trunk#1022). This package therefore performs the steps that trunk performs
//! for a single wasm file, and splits the file first. The application marks the split points with `wasm_split`
//! (`src/pages/chunks.rs`), and is linked with relocations, which show the code and data that only one chunk needs:
//!
//! ```text
//! cargo rustc ─ linked wasm ─ split ─┬─ first chunk ─ wasm-bindgen ─────┬─ wasm-opt ─ site
//!                                    ├─ split_<chunk>.wasm ─────────────┤
//!                                    ├─ chunk_<n>.wasm: shared code ────┘
//!                                    └─ __wasm_split.js, which loads them
//! ```
//!
//! The files of the application are in a folder named after a hash of their content, and refer only to files in that
//! folder. The service worker, which lists every file of the site, is created last.
//!
//! `cargo xtask` provides the [`Tools`] and runs this build for every kind of release.

mod quick;
mod site;
mod worker;

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use wasm_split_cli_support as splitter;

use crate::error::Error;
use crate::files::{copy_all, empty, files_below, hash_of, replace};
pub use quick::build_quickly;
use site::Source;
pub use worker::remove as remove_service_worker;

const BINARY: &str = "vcube-raft-frontend";
pub const TARGET: &str = "wasm32-unknown-unknown";

/// The files that each chunk loads in addition to those that every page loads, relative to the site.
pub type Chunks = BTreeMap<String, Vec<String>>;

/// The start pages of the roles, each with its chunk, for the report of sizes.
pub const START_PAGES: [(&str, &str); 3] = [("/user", "travel"), ("/provider", "provide"), ("/admin", "operate")];

/// What to build, and where.
#[derive(Clone, Copy)]
pub struct Release<'a> {
    /// The folder of the repository.
    pub root: &'a Path,
    /// Cargo's target folder, which also receives intermediate files.
    pub target: &'a Path,
    /// The cargo features of the application, separated by commas.
    pub features: &'a str,
    /// The folder with the packages installed by npm. The build itself reads none of them: [`Tools`] may.
    pub packages: Option<&'a Path>,
    pub effort: Effort,
}

/// How much time a build takes to make the site small and fast.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// For users.
    Full,
    /// For tests: without `wasm-opt`, which would take longer than it saves.
    Light,
}

/// The programs that a build runs.
pub trait Tools {
    /// Why a build stops.
    type Error: From<Error>;

    /// Returns a command that runs cargo in the repository.
    fn cargo(&self) -> Command;

    /// Runs a command to its end.
    ///
    /// # Errors
    /// Returns an error when the command fails or is interrupted.
    fn run(&self, step: &str, command: &mut Command) -> Result<(), Self::Error>;

    /// Runs wasm-bindgen on a file, and writes `NAME.js` and `NAME_bg.wasm` to `folder`.
    ///
    /// # Errors
    /// Returns an error when wasm-bindgen fails.
    fn bind(&self, wasm: &Path, bindings: Bindings<'_>, folder: &Path) -> Result<(), Self::Error>;

    /// Reduces the size of a wasm file, if there is a tool for it. `options` are those of `wasm-opt`.
    ///
    /// # Errors
    /// Returns an error when the tool fails.
    fn optimise(&self, options: &[String], wasm: &Path) -> Result<(), Self::Error>;

    /// Reduces the size of several files, in any order.
    ///
    /// # Errors
    /// Returns an error when the tool fails.
    fn optimise_all(&self, options: &[String], files: Vec<PathBuf>) -> Result<(), Self::Error> {
        files.iter().try_for_each(|file| self.optimise(options, file))
    }
}

/// The bindings between a wasm file and the browser.
#[derive(Clone, Copy)]
pub struct Bindings<'a> {
    /// The name of the files that are written.
    pub name: &'a str,
    pub kind: Kind,
}

/// What runs a wasm file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The page, by a module. Its chunks use the exports of the linker: the function table, the memory and the stack
    /// pointer.
    Page,
    /// A worker, by a classic script, because browsers supported workers before they supported module workers.
    Worker,
}

/// Builds the site in the folder `dist`.
///
/// # Errors
/// Returns an error when a step fails or is interrupted.
pub fn build<T: Tools>(release: Release<'_>, tools: &T, dist: &Path) -> Result<Chunks, T::Error> {
    let work = release.target.join("release-site");
    let (application, staging) = (work.join("application"), work.join("site"));
    empty(&work)?;
    // Both programs have the same features, so that their dependencies are compiled only once.
    let features = if release.features.is_empty() { "split" } else { &format!("split,{}", release.features) };
    let whole = compile(release, tools, BINARY, features, &["--", "-C", "link-args=--emit-relocs"])?;
    let first = work.join("app.wasm");
    let chunks = cut_into_chunks(&whole, &first, &application)?;
    let source = Source::read(release.root)?;
    bind_programs(tools, &source, &first, |worker| compile(release, tools, worker, features, &[]), &application)?;
    if release.effort == Effort::Full {
        let options: Vec<String> = source.wasm_opt_options()?.collect();
        let mut files = files_below(&application)?;
        files.retain(|file| file.extension().is_some_and(|ending| ending == "wasm"));
        tools.optimise_all(&options, files)?;
    }

    let folder = copy_application(&application, &staging)?;
    let paths = |names: Vec<String>| names.into_iter().map(|name| format!("{folder}/{name}.wasm")).collect();
    let chunks: Chunks = chunks.into_iter().map(|(chunk, names)| (chunk, paths(names))).collect();
    source.lay_out(&folder, &chunks, &staging, &worker::mark())?;
    crate::complete(release.root, &staging)?;

    // A browser stores the program of a worker, like a chunk, only for those who need it.
    let mut optional = chunks.clone();
    for name in source.workers() {
        optional.insert(name.to_owned(), vec![format!("{folder}/{name}.js"), format!("{folder}/{name}_bg.wasm")]);
    }
    worker::write(release.root, &staging, &optional)?;
    replace(&staging, dist)?;
    Ok(chunks)
}

/// Writes the `page`, the workers and their scripts into the folder `application`. `wasm_of` returns the file of a worker.
fn bind_programs<T: Tools>(
    tools: &T,
    source: &Source,
    page: &Path,
    wasm_of: impl Fn(&str) -> Result<PathBuf, T::Error>,
    application: &Path,
) -> Result<(), T::Error> {
    tools.bind(page, Bindings { name: "app", kind: Kind::Page }, application)?;
    source.copy_scripts(application)?;

    for name in source.workers() {
        tools.bind(&wasm_of(name)?, Bindings { name, kind: Kind::Worker }, application)?;
    }
    Ok(())
}

/// Copies the files of the application into a folder of `site` that is named after their content, and returns that name.
fn copy_application(application: &Path, site: &Path) -> Result<String, Error> {
    let folder = format!("app-{}", hash_of(&files_below(application)?)?);
    copy_all(application, &site.join(&folder))?;
    Ok(folder)
}

/// Formats the addresses of each chunk's files as a JavaScript object. The build generates these names, so they need no
/// escaping.
fn as_javascript(chunks: &Chunks) -> String {
    let mut entries = Vec::new();
    for (chunk, files) in chunks {
        let addresses: Vec<String> = files.iter().map(|file| format!("\"/{file}\"")).collect();
        entries.push(format!("{chunk}: [{}]", addresses.join(", ")));
    }
    format!("{{ {} }}", entries.join(", "))
}

/// Compiles a program for the browser and returns its wasm file. The application is linked with the relocations that
/// are needed to split it, which `linking` requests.
fn compile<T: Tools>(
    release: Release<'_>,
    tools: &T,
    program: &str,
    features: &str,
    linking: &[&str],
) -> Result<PathBuf, T::Error> {
    let mut command = tools.cargo();
    command.args(without_home());
    command.args(["rustc", "--release"]);
    command.args(["--target", TARGET, "--bin", program, "--features", features]).args(linking);
    tools.run(&format!("compiling {program}"), &mut command)?;
    Ok(release.target.join(TARGET).join("release").join(format!("{program}.wasm")))
}

/// Returns the arguments of cargo that keep the home folder of whoever builds the site out of it.
///
/// Messages of a panic contain the file in which it occurred. For a library, that would be a path in the home folder,
/// which visitors should not see, and which would change the name of every file. The part up to the library is
/// therefore left out.
fn without_home() -> impl Iterator<Item = String> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(|| Some(env::home_dir()?.join(".cargo")));
    // Every registry has its own folder there.
    let registries = home.and_then(|home| fs::read_dir(home.join("registry").join("src")).ok());
    registries.into_iter().flatten().flatten().flat_map(|registry| {
        // Cargo adds the flag to those in .cargo/config.toml.
        let flag = format!("--remap-path-prefix={}=", registry.path().join("").display());
        ["--config".to_owned(), format!("build.rustflags=['{flag}']")]
    })
}

/// Writes the first chunk to `first`, and the others with the script that loads them to `application`. Returns the
/// names of the files of each chunk, without `.wasm`.
fn cut_into_chunks(whole: &Path, first: &Path, application: &Path) -> Result<BTreeMap<String, Vec<String>>, Error> {
    println!("cutting the application into chunks");
    let wasm = fs::read(whole).map_err(Error::file("read", whole))?;
    let mut options = splitter::Options::new(&wasm);
    options.output_dir = application;
    options.main_out_path = first;
    options.main_module = "./app.js";
    let cut = splitter::transform(options)
        .map_err(|error| Error::unexpected(whole, format!("it cannot be cut: {error:#}")))?;
    Ok(cut.prefetch_map.into_iter().collect())
}
