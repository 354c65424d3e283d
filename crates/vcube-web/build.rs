//! Puts the site into the program. A release build makes the site first, which takes minutes. Any other build, such as
//! that of the tests, contains none and needs `--site`.

use std::env;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

/// The environment variable with the folder of a finished site, which is used in place of a new one.
const SITE_VARIABLE: &str = "VCUBE_SITE";
const WASM: &str = "wasm32-unknown-unknown";
/// Variables with the compiler flags of this program, which are not meant for the site.
const FLAGS: [&str; 3] = ["CARGO_ENCODED_RUSTFLAGS", "CARGO_BUILD_RUSTFLAGS", "RUSTFLAGS"];
/// What the site is made from, in the folder of the repository, beside the other packages in [`PACKAGES`].
const SOURCES: [&str; 6] = ["src", "style", "index.html", "Cargo.toml", "Cargo.lock", ".cargo"];
const PACKAGES: &str = "crates";

fn main() -> ExitCode {
    match embed() {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            problem.lines().for_each(|line| println!("cargo::error={line}"));
            ExitCode::FAILURE
        }
    }
}

fn embed() -> Result<(), String> {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed={SITE_VARIABLE}");
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("cargo sets OUT_DIR")?);
    let site = match env::var_os(SITE_VARIABLE) {
        Some(finished) => Some(PathBuf::from(finished)),
        None if env::var("PROFILE").is_ok_and(|profile| profile == "release") => Some(build(&out)?),
        None => None,
    };
    let mut list = String::from("&[\n");
    if let Some(site) = site {
        println!("cargo::rerun-if-changed={}", site.display());
        list_files(&site, "", &mut list).map_err(|error| format!("{}: {error}", site.display()))?;
    }
    list.push(']');
    let file = out.join("site.rs");
    fs::write(&file, list).map_err(|error| format!("{}: {error}", file.display()))
}

/// Appends an entry with name and content for each file in `folder`. `path` is that of the folder in the site.
fn list_files(folder: &Path, path: &str, list: &mut String) -> std::io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let file = entry?.path();
        let name = format!("{path}{}", file.file_name().unwrap_or_default().to_string_lossy());
        if file.is_dir() {
            list_files(&file, &format!("{name}/"), list)?;
        } else {
            let file = file.canonicalize()?;
            // Writing to memory does not fail.
            let _ = writeln!(list, "({name:?}, include_bytes!({:?})),", file.display().to_string());
        }
    }
    Ok(())
}

/// Builds the site with `crates/site-build` and returns its folder.
fn build(out: &Path) -> Result<PathBuf, String> {
    let root = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").ok_or("cargo sets CARGO_MANIFEST_DIR")?).join("../..");
    // All packages count, so that none that the site or its build comes to use can be forgotten.
    let packages = fs::read_dir(root.join(PACKAGES)).map_err(|error| format!("{PACKAGES}: {error}"))?;
    let others = packages.flatten().map(|entry| entry.path()).filter(|path| !path.ends_with(env!("CARGO_PKG_NAME")));
    for source in SOURCES.map(|source| root.join(source)).into_iter().chain(others) {
        println!("cargo::rerun-if-changed={}", source.display());
    }
    require_wasm_target()?;
    let (site, target) = (out.join("site"), out.join("site-target"));
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    FLAGS.iter().for_each(|name| {
        cargo.env_remove(name);
    });
    // A target folder of its own, because this one is locked until the program is complete.
    cargo.current_dir(&root).env("CARGO_TARGET_DIR", &target);
    cargo.args(["run", "--locked", "--package", "site-build", "--features", "bindgen", "--"]).arg(&site).arg(&target);
    let status = cargo.status().map_err(|error| format!("cargo cannot be started: {error}"))?;
    if status.success() { Ok(site) } else { Err("The site could not be built: see the messages below.".into()) }
}

fn require_wasm_target() -> Result<(), String> {
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    let output = rustc.args(["--print", "target-libdir", "--target", WASM]).output();
    let folder = output.map_err(|error| format!("rustc cannot be started: {error}"))?.stdout;
    if Path::new(String::from_utf8_lossy(&folder).trim()).is_dir() {
        return Ok(());
    }
    let toolchain = env::var("RUSTUP_TOOLCHAIN").map_or_else(|_| String::new(), |name| format!(" --toolchain {name}"));
    Err(format!(
        "The site is compiled to WebAssembly, and Rust's standard library for {WASM} is missing.\n\
         Add it and try again: rustup target add{toolchain} {WASM}"
    ))
}
