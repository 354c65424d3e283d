//! Simulates a user who works on a page while a node dies, and records what the page displayed and reported.

use serde_json::json;

use crate::support::world::World;

/// Records every state of each section, and every error of the page. The browser's own messages about failed requests
/// are ignored.
const WATCH: &str = "
    window.states = {};
    const look = () => {
        for (const section of document.querySelectorAll('section[data-state]')) {
            const known = window.states[section.dataset.testid] ??= [];
            if (known.at(-1) !== section.dataset.state) known.push(section.dataset.state);
        }
    };
    new MutationObserver(look).observe(document, {subtree: true, childList: true, attributes: true, attributeFilter: ['data-state']});
    // The application clears the browser's own list when it is full.
    window.answered = [];
    new PerformanceObserver(list => {
        for (const {name, startTime, responseStatus} of list.getEntries()) {
            if (responseStatus === 200) window.answered.push({path: new URL(name).pathname, startTime});
        }
    }).observe({type: 'resource', buffered: true});
    window.complaints = [];
    addEventListener('error', event => window.complaints.push('error: ' + event.message));
    addEventListener('unhandledrejection', event => window.complaints.push('rejection: ' + event.reason));
    const say = console.error;
    console.error = (...words) => { window.complaints.push(words.join(' ')); say(...words); };";

/// A user working on a page.
pub struct Work {
    pub world: World,
    page: &'static str,
    sections: &'static [&'static str],
}

impl Work {
    /// Signs in, opens `path`, and waits until each of the sections displays data.
    pub async fn begin(account: &str, path: &'static str, sections: &'static [&'static str]) -> Self {
        Self::begin_in(World::start().await, account, path, sections).await
    }

    /// Signs in to `world`, opens `path`, and waits until each of the sections displays data.
    pub async fn begin_in(world: World, account: &str, path: &'static str, sections: &'static [&'static str]) -> Self {
        world.browser.before_every_page(WATCH).await;
        world.give_session(account).await;
        let work = Self { world, page: path, sections };
        work.world.open_and_settle(path).await;
        work.wait_until_ready().await;
        work
    }

    async fn wait_until_ready(&self) {
        for section in self.sections {
            self.world.browser.wait_for_element(&format!("[data-testid={section}][data-state=ready]")).await;
        }
    }

    /// Kills the node that receives the requests.
    pub async fn kill_node_in_use(&self) -> usize {
        let node = self.world.current().await;
        self.world.cluster.kill(node).unwrap();
        // Only answers to later requests count.
        self.world.browser.run("window.killedAt = performance.now()").await;
        node
    }

    /// Waits until the page has requested `path` again by itself and received an answer.
    pub async fn wait_until_asked(&self, path: &str) {
        let script =
            format!("return answered.some(entry => entry.startTime > window.killedAt && entry.path === '{path}')");
        self.world.browser.wait_for(path, &script).await;
    }

    /// Checks that the page is still the same and complete, and that no error occurred.
    pub async fn end(self) {
        let Self { world, page, sections } = &self;
        self.wait_until_ready().await;
        let name = page.trim_start_matches('/');
        world.browser.wait_for_element(&format!("main[data-page={name}]")).await;
        assert_eq!(world.browser.run("return location.pathname").await, json!(page));
        let states = world.browser.run("return window.states").await;
        println!("{page}: {states}");
        for section in *sections {
            let states = states[section].as_array().expect("the section exists");
            assert!(!states.contains(&json!("error")), "{page}: {section} was {states:?}");
        }
        assert_eq!(world.browser.run("return window.complaints").await, json!([]), "{page}");
    }
}
