//! `cargo xtask package`: writes archives that are installed without this repository, and without any tool.

use std::env::consts::{ARCH, OS};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use clap::Args;
use flate2::Compression;
use flate2::write::GzEncoder;
use sha2::{Digest as _, Sha256};
use site_build::{compress, files};
use tar::HeaderMode;

use crate::failure::Failure;
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{process, release};

/// The environment variable with the site that becomes part of `vcube-web`.
pub const SITE_VARIABLE: &str = "VCUBE_SITE";
/// The nodes of the sample configurations for web servers.
const SAMPLE_CONFIGURATION: &str = "{ \"nodes\": [\"/node/0\", \"/node/1\", \"/node/2\"] }\n";
const CHECKSUMS: &str = "SHA256SUMS";

#[derive(Args)]
pub struct Options {
    /// The folder for the archives. The default is `packages` in cargo's target folder.
    #[arg(long, value_name = "FOLDER")]
    to: Option<PathBuf>,
}

/// # Errors
/// Returns an error when a tool is missing and cannot be installed, or when the build fails.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let packages = options.to.clone().unwrap_or_else(|| workspace.target.join("packages"));
    let work = workspace.target.join("packages-work");
    fs::create_dir_all(&packages).map_err(Failure::file("create", &packages))?;
    files::empty(&work)?;
    let version = workspace.locked_version("vcube-web")?;

    let tools = Toolbox::new().with_bindgen(workspace)?.with_packages_of_a_release(workspace)?;
    let static_site = work.join(format!("vcube-site-{version}"));
    let site = static_site.join("site");
    release::build(workspace, &tools, "", &site)?;
    let configuration = site.join("config.json");
    fs::write(&configuration, SAMPLE_CONFIGURATION).map_err(Failure::file("write", &configuration))?;
    compress::beside(&site)?;

    let program = work.join(format!("vcube-web-{version}-{ARCH}-{OS}"));
    files::empty(&program)?;
    copy_into(
        &program,
        &[build_program(workspace, &tools, &site)?, workspace.root.join("crates/vcube-web/vcube-web.service")],
    )?;
    copy_into(&static_site, &["docs/nginx.conf", "docs/Caddyfile"].map(|name| workspace.root.join(name)))?;
    write_checksums(&static_site)?;
    let archives = work.join("archives");
    files::empty(&archives)?;
    for folder in [&program, &static_site] {
        archive(folder, &archives)?;
    }
    write_checksums(&archives)?;
    let written = files::files_below(&archives)?;
    copy_into(&packages, &written)?;
    println!("\nThe packages are in {}/:", workspace.shown(&packages));
    for file in written {
        println!("  {}", file.file_name().unwrap_or_default().to_string_lossy());
    }
    Ok(())
}

/// Compiles `vcube-web` with this site and returns the path of the program.
pub fn build_program(workspace: &Workspace, tools: &Toolbox, site: &Path) -> Result<PathBuf, Failure> {
    let mut command = tools.command(workspace, "cargo");
    command.args(["build", "--release", "--package", "vcube-web"]).env(SITE_VARIABLE, site);
    process::run("compiling vcube-web", &mut command, "read the messages above, starting with the first error")?;
    Ok(workspace.target.join("release").join("vcube-web"))
}

fn copy_into(folder: &Path, sources: &[PathBuf]) -> Result<(), Failure> {
    for source in sources {
        let target = folder.join(source.file_name().unwrap_or_default());
        fs::copy(source, target).map_err(Failure::file("copy", source))?;
    }
    Ok(())
}

/// Writes the hash of every file in `folder`, in the format that `sha256sum --check` reads.
fn write_checksums(folder: &Path) -> Result<(), Failure> {
    let mut lines = String::new();
    for file in files::files_below(folder)? {
        let content = fs::read(&file).map_err(Failure::file("read", &file))?;
        let hash: String = Sha256::digest(content).iter().map(|byte| format!("{byte:02x}")).collect();
        lines.push_str(&format!("{hash}  {}\n", file.trim_prefix(folder).display()));
    }
    let list = folder.join(CHECKSUMS);
    fs::write(&list, lines).map_err(Failure::file("write", &list))
}

/// Writes `NAME.tar.gz` with the folder `NAME` to `packages`. The same content always makes the same archive.
fn archive(folder: &Path, packages: &Path) -> Result<(), Failure> {
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    let path = packages.join(format!("{name}.tar.gz"));
    let file = File::create(&path).map_err(Failure::file("create", &path))?;
    let mut archive = tar::Builder::new(GzEncoder::new(file, Compression::best()));
    archive.mode(HeaderMode::Deterministic);
    archive
        .append_dir_all(&*name, folder)
        .and_then(|()| archive.into_inner()?.finish())
        .map_err(Failure::file("write", &path))?;
    Ok(())
}
