//! The builds of the site that page tests serve. Each is made at most once in a run, when it is first asked for.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use site_build::Effort;

use super::FEATURES;
use super::selection::Options;
use super::suite::Suite;
use crate::failure::Failure;
use crate::release;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Site {
    /// One wasm file without optimisation. It is built in seconds after an edit, and costs every test a little more.
    Quick,
    /// A release without `wasm-opt`.
    Release,
    /// A copy of [`Site::Release`] without the service worker, which would load every file in every test.
    WithoutWorker,
    /// The site exactly as it is released.
    Exact,
}

impl Site {
    /// Returns the site for the tests of `suite`; `None` if they open no page.
    pub fn of(suite: Suite, options: &Options) -> Option<Self> {
        match suite {
            Suite::Release if options.builds_exact_release() => Some(Self::Exact),
            Suite::Release => Some(Self::Release),
            Suite::Journeys | Suite::Page if !options.builds_release() => Some(Self::Quick),
            _ if suite.is_of_pages() => Some(Self::WithoutWorker),
            _ => None,
        }
    }

    /// `dist` is not used, because a build with test hooks must not be deployed by mistake.
    pub fn folder(self, workspace: &Workspace) -> PathBuf {
        let name = match self {
            Self::Quick => "quick",
            Self::Release => "whole",
            Self::WithoutWorker => "plain",
            Self::Exact => "release",
        };
        workspace.target.join("page-tests").join(name)
    }
}

pub struct Sites<'a> {
    workspace: &'a Workspace,
    tools: &'a Toolbox,
    built: Mutex<BTreeMap<Site, PathBuf>>,
}

impl<'a> Sites<'a> {
    pub fn new(workspace: &'a Workspace, tools: &'a Toolbox) -> Self {
        Self { workspace, tools, built: Mutex::default() }
    }

    /// Builds a site unless this run has done so, and returns its folder.
    ///
    /// # Errors
    /// Returns an error when the build fails or is interrupted.
    pub fn get(&self, site: Site) -> Result<PathBuf, Failure> {
        let built = || self.built.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(folder) = built().get(&site) {
            return Ok(folder.clone());
        }

        let folder = self.build(site)?;
        built().insert(site, folder.clone());
        Ok(folder)
    }

    fn build(&self, site: Site) -> Result<PathBuf, Failure> {
        let Self { workspace, tools, .. } = self;
        let folder = site.folder(workspace);
        match site {
            Site::Quick => release::build_quickly(workspace, tools, FEATURES, &folder)?,
            Site::Release => {
                release::build_with(workspace, tools, FEATURES, Effort::Light, &folder)?;
            }
            Site::WithoutWorker => {
                site_build::files::replace(&self.get(Site::Release)?, &folder)?;
                site_build::remove_service_worker(&workspace.root, &folder)?;
            }
            Site::Exact => {
                release::build(workspace, tools, FEATURES, &folder)?;
            }
        }
        Ok(folder)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_short_run_and_a_single_page_test_wait_for_no_release() {
        let one_test = Options { filter: Some("a_seat".into()), ..Options::default() };
        assert_eq!(Site::of(Suite::Page, &one_test), Some(Site::Quick));
        assert_eq!(Site::of(Suite::Release, &one_test), Some(Site::Release));
        assert_eq!(Site::of(Suite::Journeys, &Options::default()), Some(Site::Quick));

        let full = Options { full: true, ..Options::default() };
        assert_eq!(Site::of(Suite::Journeys, &full), Some(Site::WithoutWorker));
        assert_eq!(Site::of(Suite::Page, &full), Some(Site::WithoutWorker));
        assert_eq!(Site::of(Suite::Native, &full), None);
    }
}
