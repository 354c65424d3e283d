//! Called by trunk after it has built the page (`Trunk.toml`), with the folders in environment variables.

use std::env;
use std::path::PathBuf;
use std::process::ExitCode;

/// The folder with the new files, before they replace those of the previous build.
const STAGING_VARIABLE: &str = "TRUNK_STAGING_DIR";
/// The folder of `index.html`.
const SOURCE_VARIABLE: &str = "TRUNK_SOURCE_DIR";

fn main() -> ExitCode {
    let folder = |variable| env::var_os(variable).map(PathBuf::from);
    let (Some(root), Some(staging)) = (folder(SOURCE_VARIABLE), folder(STAGING_VARIABLE)) else {
        eprintln!("error: {SOURCE_VARIABLE} and {STAGING_VARIABLE} are not set: trunk sets them when it calls this");
        return ExitCode::FAILURE;
    };
    match site_build::complete(&root, &staging) {
        Ok(()) => {
            println!("This site has no service worker: `cargo xtask build --release` makes one.");
            ExitCode::SUCCESS
        }
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}
