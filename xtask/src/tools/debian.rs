//! Installs browsers, servers and other programs from Debian's packages.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::failure::Failure;
use crate::process;

/// The folder with a link for each service that systemd starts at boot.
const ENABLED_SERVICES: &str = "/etc/systemd/system/multi-user.target.wants";

/// Packages that are installed together.
pub struct DebianPackages {
    /// The description for the user, such as "Chromium with chromedriver".
    pub what: &'static str,
    pub names: &'static [&'static str],
    /// The approximate download size in megabytes.
    pub megabytes: u32,
    /// What to install on other systems.
    pub elsewhere: &'static str,
    /// Looks for the programs or files, which may also come from another source.
    pub is_installed: fn() -> bool,
}

impl DebianPackages {
    /// Describes what [`DebianPackages::ensure`] would install; `None` if that is not needed or not possible.
    pub fn to_install(&self) -> Option<String> {
        if (self.is_installed)() || obstacle().is_some() {
            return None;
        }
        Some(format!("{}: with apt-get, about {} MB", self.what, self.megabytes))
    }

    /// Installs the packages unless they are installed.
    ///
    /// # Errors
    /// Returns an error when they are missing and this is not Debian, the user is not root, or apt-get fails.
    pub fn ensure(&self) -> Result<(), Failure> {
        if (self.is_installed)() {
            return Ok(());
        }

        self.install()?;
        if !(self.is_installed)() {
            return Err(self.missing("apt-get installed it, but it was not found afterwards"));
        }
        Ok(())
    }

    /// Installs the packages with apt-get. A server among them is for tests, and does not stay enabled as a service.
    fn install(&self) -> Result<(), Failure> {
        if let Some(obstacle) = obstacle() {
            return Err(self.missing(obstacle));
        }
        println!("{}: installing with apt-get, about {} MB", self.what, self.megabytes);
        self.apt(&["update"])?;
        let before = entries_of(Path::new(ENABLED_SERVICES));
        let installed = self.apt(&[&["install", "--yes", "--no-install-recommends"][..], self.names].concat());
        // An installation that fails may have enabled something too.
        entries_of(Path::new(ENABLED_SERVICES)).difference(&before).try_for_each(|link| disable(link))?;
        installed
    }

    /// Returns the error that states what is missing, why, and how to install it.
    fn missing(&self, why: &str) -> Failure {
        let names = self.names.join(" ");
        Failure::Missing {
            what: self.what.into(),
            why: why.into(),
            advice: format!("as root on Debian: apt-get install {names}; elsewhere: {}", self.elsewhere),
        }
    }

    fn apt(&self, arguments: &[&str]) -> Result<(), Failure> {
        let mut command = Command::new("apt-get");
        // Neither a pseudo-terminal nor questions.
        command.args(["--quiet", "-o", "Dpkg::Use-Pty=0"]).args(arguments).env("DEBIAN_FRONTEND", "noninteractive");
        // Keeps systemd from starting the servers among the packages.
        command.env("SYSTEMD_OFFLINE", "1");
        let names = self.names.join(" ");
        let advice = format!("run `apt-get update && apt-get install {names}` manually and read its output");
        process::run(&format!("installing {}", self.what), &mut command, &advice)
    }
}

fn entries_of(folder: &Path) -> BTreeSet<PathBuf> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

/// Disables the service that `link` enables, for systemd and for the older init scripts. Upgrades keep it so.
fn disable(link: &Path) -> Result<(), Failure> {
    let name = link.file_stem().unwrap_or_default().to_string_lossy();
    fs::remove_file(link).map_err(Failure::file("remove", link))?;
    if Path::new("/etc/init.d").join(&*name).exists() {
        let advice = format!("run `update-rc.d {name} disable` manually, or {name} starts at the next boot");
        process::run(&format!("disabling {name}"), Command::new("update-rc.d").args([&name, "disable"]), &advice)?;
    }
    println!("{name}: not enabled as a service, because only tests use it");
    Ok(())
}

/// Returns why xtask cannot install packages on this system; `None` if it can.
pub fn obstacle() -> Option<&'static str> {
    if !is_debian(&fs::read_to_string("/etc/os-release").unwrap_or_default()) {
        Some("xtask can install it only on Debian")
    } else if !rustix::process::geteuid().is_root() {
        Some("only root can install it")
    } else {
        None
    }
}

/// Returns whether this is Debian itself. Its derivatives provide browsers under other names, or as snaps without a
/// driver.
fn is_debian(os_release: &str) -> bool {
    os_release.lines().any(|line| line == "ID=debian" || line == "ID=\"debian\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debian_is_told_from_its_derivatives() {
        assert!(is_debian("PRETTY_NAME=\"Debian\"\nID=debian\n"));
        assert!(!is_debian("ID=ubuntu\nID_LIKE=debian\n"));
    }
}
