//! The quick build, for a page test after an edit: one wasm file from an incremental compilation, and no service worker.

use std::path::Path;

use super::site::Source;
use super::{BINARY, Bindings, Chunks, Kind, TARGET, Tools, copy_application};
use crate::files::empty;

/// Builds the site of the repository at `root` with these cargo `features` in the folder `dist`. `target` is cargo's target
/// folder.
///
/// # Errors
/// Returns an error when a step fails or is interrupted.
pub fn build_quickly<T: Tools>(
    root: &Path,
    target: &Path,
    features: &str,
    tools: &T,
    dist: &Path,
) -> Result<(), T::Error> {
    let mut command = tools.cargo();
    command.args(["build", "--profile", "test", "--target", TARGET, "--bins", "--features", features]);
    tools.run("compiling the application", &mut command)?;

    let application = target.join("quick-site");
    empty(&application)?;
    let wasm_of = |program: &str| target.join(TARGET).join("debug").join(format!("{program}.wasm"));
    tools.bind(&wasm_of(BINARY), Bindings { name: "app", kind: Kind::Page }, &application)?;
    let source = Source::read(root)?;
    source.copy_scripts(&application)?;
    for name in source.workers() {
        tools.bind(&wasm_of(name), Bindings { name, kind: Kind::Worker }, &application)?;
    }

    empty(dist)?;
    let folder = copy_application(&application, dist)?;
    source.lay_out(&folder, &Chunks::new(), dist, "")?;
    Ok(crate::complete(root, dist)?)
}
