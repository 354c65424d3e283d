//! Compiles test programs and lists their tests.

use std::path::PathBuf;
use std::process::Command;

use serde::Deserialize;

use super::suite::Suite;
use crate::failure::Failure;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// A compiled test program: the unit tests or one integration test of a package.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    pub package: String,
    /// The name of the integration test; that of the library or binary for unit tests.
    pub name: String,
    pub path: PathBuf,
    /// The folder of the package, in which cargo runs tests.
    pub folder: PathBuf,
    pub tests: Vec<Listed>,
}

/// A test of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    pub name: String,
    /// Whether it is marked `#[ignore]`.
    pub is_ignored: bool,
}

/// A message of cargo about something that it has compiled.
#[derive(Deserialize)]
struct Artifact {
    /// Such as `path+file:///repo/crates/lab#0.1.0` or `path+file:///repo#name@0.1.0`, if the folder has another name.
    package_id: String,
    manifest_path: PathBuf,
    target: Target,
    profile: Profile,
    executable: Option<PathBuf>,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

/// Compiles the native test programs that these suites need.
///
/// # Errors
/// Returns an error when the compilation fails or is interrupted.
pub fn compile(workspace: &Workspace, tools: &Toolbox, suites: &[Suite]) -> Result<Vec<Program>, Failure> {
    let mut command = tools.command(workspace, "cargo");
    // With fewer packages, cargo would choose other features of the libraries, and compile them again.
    command.args(["test", "--no-run", "--workspace", "--message-format=json-render-diagnostics"]);
    if suites.iter().all(|suite| suite.is_of_pages()) {
        // This leaves out the application's own native build. The page tests start `vcube-node` and `vcube-web`, which cargo
        // builds for the tests `nodes` and `server`.
        command.args(["--test", "page", "--test", "nodes", "--test", "server"]);
    }

    let mut programs: Vec<Program> = Vec::new();
    let status = process::follow("compiling the tests", &mut command, "install Rust from https://rustup.rs", |line| {
        programs.extend(test_program(line));
    })?;
    if !status.success() {
        let advice = "read the messages above, starting with the first error";
        return Err(Failure::command("compiling the tests", &command, process::ended(status), advice));
    }

    for program in &mut programs {
        program.tests = program.list(workspace, tools)?;
    }
    Ok(programs)
}

/// Returns the test program that a line of cargo's output is about.
fn test_program(line: &str) -> Option<Program> {
    let artifact: Artifact = serde_json::from_str(line).ok()?;
    let path = artifact.executable.filter(|_| artifact.profile.test)?;
    let folder = artifact.manifest_path.parent()?.to_owned();
    let (place, version) = artifact.package_id.rsplit_once('#')?;
    let package = version.split_once('@').map_or_else(|| place.rsplit('/').next(), |(name, _)| Some(name))?.to_owned();
    Some(Program { package, name: artifact.target.name, path, folder, tests: Vec::new() })
}

impl Program {
    /// Returns a command that starts this program like cargo does.
    pub fn command(&self, workspace: &Workspace, tools: &Toolbox) -> Command {
        let mut command = tools.command(workspace, &self.path.to_string_lossy());
        command.current_dir(&self.folder).env("CARGO_MANIFEST_DIR", &self.folder);
        command
    }

    /// Asks the program for its tests.
    fn list(&self, workspace: &Workspace, tools: &Toolbox) -> Result<Vec<Listed>, Failure> {
        let list = |more: &[&str]| {
            let mut command = self.command(workspace, tools);
            let text = process::capture(command.args(["--list", "--format", "terse"]).args(more));
            text.ok_or_else(|| Failure::unexpected(&self.path, "it does not list its tests"))
        };
        let ignored = names(&list(&["--ignored"])?);
        let all = names(&list(&[])?);
        Ok(all.into_iter().map(|name| Listed { is_ignored: ignored.contains(&name), name }).collect())
    }
}

/// Parses lines such as `rules::a_dead_node: test`.
fn names(list: &str) -> Vec<String> {
    list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_program_is_recognised_in_the_output_of_cargo() {
        let line = r#"{"reason":"compiler-artifact","package_id":"path+file:///repo/crates/lab#0.1.0","manifest_path":"/repo/crates/lab/Cargo.toml",
            "target":{"name":"runs","kind":["test"]},"profile":{"test":true},"executable":"/target/runs-1"}"#;
        let program = test_program(line).map(|program| (program.package, program.name, program.path));
        assert_eq!(program, Some(("lab".to_owned(), "runs".to_owned(), "/target/runs-1".into())));
        let named = test_program(&line.replace("crates/lab#", "#app@")).map(|program| program.package);
        assert_eq!(named.as_deref(), Some("app"));
        assert_eq!(test_program(&line.replace("true", "false")), None, "a program that is not a test");
        assert_eq!(test_program(r#"{"reason":"build-finished","success":true}"#), None);
    }

    #[test]
    fn only_tests_are_taken_from_a_list() {
        assert_eq!(names("a::b: test\nc: benchmark\n\n2 tests, 1 benchmark"), ["a::b"]);
    }
}
