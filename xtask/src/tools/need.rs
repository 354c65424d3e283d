//! What tests need besides Rust, as values, so that a run can say what it will install before it does.

use super::other_browsers::{FIREFOX, WEBKIT, geckodriver};
use super::servers::{ETCD, PROMETHEUS, PROXIES, SPRING};
use super::{Toolbox, chromium, npm, schemathesis, trunk, wasm_bindgen, wasm_target};
use crate::failure::Failure;
use crate::workspace::Workspace;

/// The needs are met in this order. Those that xtask can meet only on Debian come first, so that elsewhere nobody waits for a
/// build before being told what is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Chromium,
    /// A Chromium without a user interface. Tests run without it too, but take longer.
    HeadlessShell,
    Firefox,
    WebKit,
    Spring,
    Proxies,
    Prometheus,
    Etcd,
    /// `wasm-opt`, and axe-core, which checks the accessibility of a page.
    NpmPackages,
    Schemathesis,
    /// `wasm-bindgen` with its test runner, and Rust's standard library for the browser.
    Bindgen,
    Trunk,
}

impl Need {
    /// Describes each thing that [`Toolbox::provide`] would install.
    ///
    /// # Errors
    /// Returns an error when Cargo.lock cannot be read.
    pub fn to_install(self, workspace: &Workspace) -> Result<Vec<String>, Failure> {
        let parts = match self {
            Self::Chromium => vec![chromium::PACKAGES.to_install()],
            Self::HeadlessShell => vec![chromium::SHELL.to_install()],
            Self::Firefox => vec![FIREFOX.to_install(), geckodriver().to_install(workspace)],
            Self::WebKit => vec![WEBKIT.to_install()],
            Self::Spring => vec![SPRING.to_install()],
            Self::Proxies => vec![PROXIES.to_install()],
            Self::Prometheus => vec![PROMETHEUS.to_install()],
            Self::Etcd => vec![ETCD.to_install()],
            Self::NpmPackages => return Ok(npm::to_install(workspace)),
            Self::Schemathesis => return Ok(schemathesis::to_install(workspace)),
            Self::Bindgen => vec![wasm_target::to_install(workspace), wasm_bindgen(workspace)?.to_install(workspace)],
            Self::Trunk => vec![trunk().to_install(workspace)],
        };
        Ok(parts.into_iter().flatten().collect())
    }
}

impl Toolbox {
    /// Finds what is needed, or installs it.
    ///
    /// # Errors
    /// Returns an error when it can neither be found nor installed.
    pub fn provide(&mut self, workspace: &Workspace, need: Need) -> Result<(), Failure> {
        match need {
            Need::Chromium => self.chromedriver = Some(chromium::ensure()?),
            Need::HeadlessShell => {
                self.headless_shell = self.chromedriver.as_deref().and_then(chromium::headless_shell)
            }
            Need::Firefox => {
                FIREFOX.ensure()?;
                self.install(workspace, &[geckodriver()], Vec::new())?;
            }
            Need::WebKit => WEBKIT.ensure()?,
            Need::Spring => SPRING.ensure()?,
            Need::Proxies => PROXIES.ensure()?,
            Need::Prometheus => PROMETHEUS.ensure()?,
            Need::Etcd => ETCD.ensure()?,
            Need::NpmPackages => {
                let packages = npm::ensure(workspace)?;
                self.axe = Some(packages.axe_script());
                self.take(&packages);
            }
            Need::Schemathesis => self.add(Some(schemathesis::ensure(workspace)?)),
            Need::Bindgen => self.install(workspace, &[wasm_bindgen(workspace)?], Vec::new())?,
            Need::Trunk => self.install(workspace, &[trunk()], Vec::new())?,
        }
        Ok(())
    }
}
