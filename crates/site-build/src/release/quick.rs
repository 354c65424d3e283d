//! The quick build, for a page test after an edit: one wasm file from an incremental compilation, and no service worker.

use std::path::Path;

use super::site::Source;
use super::{BINARY, Chunks, TARGET, Tools, bind_programs, copy_application};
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
    let source = Source::read(root)?;
    bind_programs(tools, &source, &wasm_of(BINARY), |worker| Ok(wasm_of(worker)), &application)?;

    empty(dist)?;
    let folder = copy_application(&application, dist)?;
    source.lay_out(&folder, &Chunks::new(), dist, "")?;
    Ok(crate::complete(root, dist)?)
}
