//! Builds the site of a release with nothing but Rust and its wasm target, for `cargo install vcube-web`.
//!
//! Its code is larger than that of `cargo xtask package`, because nothing optimises it after it was linked.

use std::env;
use std::fmt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use site_build::{Bindings, Effort, Error, Kind, Release, Tools, compress};
use walrus::ModuleConfig;
use wasm_bindgen_cli_support::Bindgen;

fn main() -> ExitCode {
    let mut arguments = env::args_os().skip(1).map(PathBuf::from);
    let (Some(site), Some(target), None) = (arguments.next(), arguments.next(), arguments.next()) else {
        eprintln!("usage: site-build SITE TARGET, with the folders for the site and for intermediate files");
        return ExitCode::FAILURE;
    };
    match build(&site, &target) {
        Ok(()) => ExitCode::SUCCESS,
        Err(stop) => {
            eprintln!("error: {stop}");
            ExitCode::FAILURE
        }
    }
}

fn build(site: &Path, target: &Path) -> Result<(), Stop> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let release = Release { root: &root, target, features: "", packages: None, effort: Effort::Full };
    site_build::build(release, &RustAlone(release), site)?;
    Ok(compress::beside(site)?)
}

struct RustAlone<'a>(Release<'a>);

/// Why the build stops.
enum Stop {
    Site(Error),
    /// A step failed, for this reason.
    Step(String, String),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Site(error)
    }
}

impl fmt::Display for Stop {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Site(error) => error.fmt(out),
            Self::Step(step, reason) => write!(out, "{step}: {reason}"),
        }
    }
}

impl Tools for RustAlone<'_> {
    type Error = Stop;

    fn cargo(&self) -> Command {
        let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        command.arg("--locked").current_dir(self.0.root).env("CARGO_TARGET_DIR", self.0.target);
        command
    }

    fn run(&self, step: &str, command: &mut Command) -> Result<(), Stop> {
        let failed = |reason: String| Stop::Step(step.to_owned(), reason);
        let status = command.status().map_err(|error| failed(error.to_string()))?;
        if status.success() { Ok(()) } else { Err(failed(status.to_string())) }
    }

    fn bind(&self, wasm: &Path, bindings: Bindings<'_>, folder: &Path) -> Result<(), Stop> {
        let mut bindgen = Bindgen::new();
        bindgen.input_path(wasm).out_name(bindings.name).typescript(false);
        let chosen = match bindings.kind {
            Kind::Page => bindgen.keep_lld_exports(true).web(true),
            Kind::Worker => bindgen.no_modules(true),
        };
        let failed = |reason| Stop::Step(format!("binding {} to the browser", bindings.name), reason);
        chosen.and_then(|bindgen| bindgen.generate(folder)).map_err(|error| failed(format!("{error:#}")))
    }

    /// Removes the names of functions, which only debuggers read.
    fn optimise(&self, _: &[String], wasm: &Path) -> Result<(), Stop> {
        let mut settings = ModuleConfig::new();
        let parsed = settings.generate_name_section(false).generate_producers_section(false).parse_file(wasm);
        let written = parsed.and_then(|mut module| module.emit_wasm_file(wasm));
        written.map_err(|error| Stop::Step("removing names".to_owned(), format!("{error:#}")))
    }
}
