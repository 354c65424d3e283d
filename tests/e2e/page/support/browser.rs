//! A browser with its driver, which ends with the test, and the common operations on a page.

use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use fantoccini::wd::{WebDriverCompatibleCommand, WindowHandle};
use fantoccini::{Client, ClientBuilder, Locator};
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};

use crate::support::engine::Engine;

/// Maximum time to wait for a condition. This is far more than necessary, because two cores run a browser, three
/// nodes and the test.
const TIMEOUT: Duration = Duration::from_secs(20);
/// Firefox builds a profile when it starts, and several may do so at once.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// The interval between two checks of a condition.
const PAUSE: Duration = Duration::from_millis(50);
/// A page checks a condition this often before it reports that it is still false.
const CHECKS_PER_COMMAND: u32 = 20;

/// The appearance of the browser.
#[derive(Clone, Copy, Debug)]
pub struct Look {
    pub width: u32,
    pub height: u32,
    pub dark: bool,
    pub language: &'static str,
    /// The user's default font size in CSS pixels.
    pub text_px: u32,
    /// The port of a site of the loopback interface that appears as `http://booking.example` on the internet, if it sends
    /// the policy `treat-as-public-address`. Requires Chromium.
    pub internet_port: Option<u16>,
    /// Whether the browser accepts a certificate that nobody has signed.
    pub any_certificate: bool,
    /// Options of V8, separated by spaces. Other engines ignore them.
    pub v8_options: &'static str,
    /// Whether the test needs a Chromium with a user interface, which takes three times as much processor time.
    pub has_interface: bool,
    /// Whether the password manager is on, which drivers turn off. Chromium has one only with a user interface.
    pub saves_passwords: bool,
    /// The SHA-256 of a public key that Chromium trusts, in Base64. With `any_certificate`, it would cache nothing.
    pub trusted_key: Option<&'static str>,
}

impl Default for Look {
    fn default() -> Self {
        Self {
            width: 1280,
            height: 900,
            dark: false,
            language: "fr",
            text_px: 16,
            internet_port: None,
            any_certificate: false,
            v8_options: "",
            has_interface: false,
            saves_passwords: false,
            trusted_key: None,
        }
    }
}

pub struct Browser {
    pub engine: Engine,
    look: Look,
    client: Client,
    driver: Driver,
    _profile: tempfile::TempDir,
}

/// The process of the driver. It also ends if the browser fails to start.
struct Driver(Child);

impl Drop for Driver {
    fn drop(&mut self) {
        // The driver leads a separate process group, so the browser ends with it in any case.
        let group = format!("-{}", self.0.id());
        let _ = Command::new("kill").args(["-KILL", "--", &group]).stderr(Stdio::null()).status();
        let _ = self.0.wait();
    }
}

impl Browser {
    pub async fn start(look: Look) -> Self {
        use std::os::unix::process::CommandExt;
        let port = reference_cluster::harness::ports::free_port().expect("a free port");
        let profile = tempfile::tempdir().expect("a folder for the browser's profile");
        let engine = Engine::chosen();
        let driver = engine
            .driver(port, profile.path())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .map(Driver)
            .expect("the browser's driver is installed: `cargo xtask test` does that");
        let client = connect(port, &engine.capabilities(look, profile.path())).await;
        let browser = Self { engine, look, client, driver, _profile: profile };
        browser.client.set_window_size(look.width, look.height).await.expect("a window of this size");
        browser
    }

    /// The process of the driver, from which the browser descends.
    pub fn pid(&self) -> u32 {
        self.driver.0.id()
    }

    /// Emulates a screen of this size in CSS pixels, which may be narrower than the minimum size of a window.
    pub async fn resize(&self, width: u32, height: u32) {
        if self.engine != Engine::Chromium {
            self.client.set_window_size(width, height).await.expect("a window of this size");
            self.wait_for("the size of the page", &format!("return innerWidth === {width}")).await;
            return;
        }
        let screen = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.devtools("Emulation.setDeviceMetricsOverride", screen).await;
    }

    pub async fn goto(&self, url: &str) {
        self.client.goto(url).await.expect("the page loads");
    }

    /// Navigates to `url`, and returns whether anything answered.
    pub async fn reaches(&self, url: &str) -> bool {
        self.client.goto(url).await.is_ok()
    }

    /// Waits until `script` (the body of a function) returns a truthy value, and returns it.
    pub async fn wait_for(&self, what: &str, script: &str) -> Value {
        // The page repeats the check by itself, because each command through the driver takes 5 ms of processor time.
        let repeated = format!(
            "const check = async () => {{ {script}\n }};
             return (async () => {{
                 for (let left = {CHECKS_PER_COMMAND}; ; left -= 1) {{
                     const found = await check();
                     if (found || left === 1) return found;
                     await new Promise(resume => setTimeout(resume, {}));
                 }}
             }})()",
            PAUSE.as_millis()
        );

        let began = Instant::now();
        loop {
            // The command fails if the script throws, or if the browser goes to another page meanwhile.
            let found = self.client.execute(&repeated, vec![]).await;
            match found {
                Ok(value) if truthy(&value) => return value,
                _ if began.elapsed() > TIMEOUT => {
                    let text = self.text_of_page().await;
                    panic!("waited {TIMEOUT:?} for: {what}\nlast: {found:?}\nthe page says:\n{text}");
                }
                _ => tokio::time::sleep(PAUSE).await,
            }
        }
    }

    /// Waits until an element matches `css`.
    pub async fn wait_for_element(&self, css: &str) {
        self.wait_for(css, &format!("return document.querySelector({})", js(css))).await;
    }

    /// Waits until the text of the first element matching `css` contains `text`.
    pub async fn wait_for_text(&self, css: &str, text: &str) {
        let script =
            format!("const e = document.querySelector({}); return e && e.textContent.includes({})", js(css), js(text));
        self.wait_for(&format!("{css} says {text:?}"), &script).await;
    }

    /// Clicks the first element matching `css` like a user, so that it has to be visible and not covered.
    pub async fn click(&self, css: &str) {
        self.wait_for_element(css).await;
        let deadline = Instant::now() + TIMEOUT;
        loop {
            match self.try_click(css).await {
                Ok(()) => return,
                Err(error) if Instant::now() > deadline => panic!("{css} cannot be clicked: {error}"),
                // The element was replaced, covered or moved at the same moment.
                Err(_) => tokio::time::sleep(PAUSE).await,
            }
        }
    }

    /// WebDriver clicks at the place where the element was a moment ago. If the page has moved since, that click is held back.
    async fn try_click(&self, css: &str) -> Result<(), String> {
        const GUARD: &str = "
            window.clickGuard?.listening.abort();
            const wanted = document.querySelector(arguments[0]);
            const guard = window.clickGuard = {listening: new AbortController(), hasMissed: false};
            addEventListener('click', event => {
                if (!event.isTrusted) return;
                guard.listening.abort();
                guard.hasMissed = !!wanted?.isConnected && !event.composedPath().includes(wanted);
                if (!guard.hasMissed) return;
                event.preventDefault();
                event.stopImmediatePropagation();
            }, {capture: true, signal: guard.listening.signal})";
        const HAS_MISSED: &str = "window.clickGuard?.listening.abort(); return window.clickGuard?.hasMissed";

        let element = self.client.find(Locator::Css(css)).await.map_err(|error| error.to_string())?;
        self.client.execute(GUARD, vec![json!(css)]).await.map_err(|error| error.to_string())?;
        element.click().await.map_err(|error| error.to_string())?;

        // The click may have led to another page, or closed this one.
        match self.client.execute(HAS_MISSED, Vec::new()).await {
            Ok(Value::Bool(true)) => Err("it has moved away from under the pointer".to_owned()),
            _ => Ok(()),
        }
    }

    /// Presses an action of a row, which may be in its closed menu.
    pub async fn choose(&self, css: &str) {
        self.wait_for_element(css).await;
        let open = "closest('.menu-panel[hidden]')?.parentElement.querySelector('.menu-opener').click()";
        self.run(&format!("document.querySelector({})?.{open}", js(css))).await;
        self.click(css).await;
    }

    /// Follows a link of the header, which may be in a closed menu.
    pub async fn follow_menu(&self, path: &str) {
        let link = format!("header a[href='{path}']");
        self.wait_for_element(&link).await;
        let closed = format!("return !!document.querySelector({}).closest('.drop-panel[data-open=false]')", js(&link));
        if self.run(&closed).await == json!(true) {
            self.click(&format!(".drop:has(a[href='{path}']) > button")).await;
        }
        self.click(&link).await;
    }

    pub async fn type_into(&self, css: &str, text: &str) {
        self.wait_for_element(css).await;
        let element = self.client.find(Locator::Css(css)).await.expect("the field is there");
        element.send_keys(text).await.expect("the field accepts text");
    }

    /// Presses a key for the focused element.
    pub async fn press(&self, key: &str) {
        let focused = self.client.active_element().await.expect("an element has the focus");
        focused.send_keys(key).await.expect("the element accepts keys");
    }

    /// Returns the result of a function with this body.
    pub async fn run(&self, script: &str) -> Value {
        self.client.execute(script, vec![]).await.expect("the script runs")
    }

    /// Returns the value of an expression. The driver keeps the results of [`Browser::run`] in the page's heap, but not
    /// those of this function.
    pub async fn evaluate(&self, expression: &str) -> Value {
        let parameters = json!({ "expression": expression, "returnByValue": true });
        self.devtools("Runtime.evaluate", parameters).await["result"]["value"].take()
    }

    /// Returns the result of an async function with this body, or `{"error": name, "message": …}` if it is rejected.
    pub async fn run_async(&self, body: &str) -> Value {
        let script = format!(
            "const done = arguments[arguments.length - 1]; (async () => {{ {body} }})().then(done, \
             error => done({{error: error.name, message: error.message}}))"
        );
        self.client.execute_async(&script, vec![]).await.expect("the script runs")
    }

    pub async fn count(&self, css: &str) -> usize {
        let found = self.run(&format!("return document.querySelectorAll({}).length", js(css))).await;
        usize::try_from(found.as_u64().unwrap_or_default()).unwrap_or_default()
    }

    pub async fn attribute(&self, css: &str, name: &str) -> Option<String> {
        let script = format!("return document.querySelector({})?.getAttribute({})", js(css), js(name));
        self.run(&script).await.as_str().map(str::to_owned)
    }

    /// Returns the visible part of the page as a PNG.
    pub async fn picture(&self) -> Vec<u8> {
        self.client.screenshot().await.expect("the browser takes a picture")
    }

    pub async fn reload(&self) {
        self.client.refresh().await.expect("the page reloads");
    }

    pub async fn back(&self) {
        self.client.back().await.expect("there is a page to go back to");
    }

    pub async fn forward(&self) {
        self.client.forward().await.expect("there is a page to go forward to");
    }

    /// Returns the path and query in the address bar.
    pub async fn address(&self) -> String {
        self.run("return location.pathname + location.search").await.as_str().unwrap_or_default().to_owned()
    }

    /// Runs `script` in every later page before the page's own scripts. Requires Chromium.
    pub async fn before_every_page(&self, script: &str) {
        self.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": script })).await;
    }

    /// Sends a command of Chromium's DevTools protocol to the current tab, and returns the response. Requires Chromium.
    pub async fn devtools(&self, command: &'static str, parameters: Value) -> Value {
        assert_eq!(self.engine, Engine::Chromium, "{command} requires Chromium");
        let body = json!({ "cmd": command, "params": parameters });
        self.client.issue_cmd(VendorCommand("goog/cdp/execute", body)).await.expect("Chromium accepts the command")
    }

    /// Saves a password for `site` in the browser's own password manager. Requires [`Look::saves_passwords`].
    pub async fn save_password(&self, site: &str, username: &str, password: &str) {
        let given = format!("const [url, username, password] = {};", json!([site, username, password]));
        let saved = if self.engine == Engine::Firefox {
            let add = "const login = Cc['@mozilla.org/login-manager/loginInfo;1'].createInstance(Ci.nsILoginInfo);
                       login.init(url, url, null, username, password);
                       await Services.logins.addLoginAsync(login);
                       return true";
            self.set_firefox_context("chrome").await;
            let saved = self.run_async(&format!("{given} {add}")).await;
            self.set_firefox_context("content").await;
            saved
        } else {
            let add = "const manager = chrome.passwordsPrivate;
                       await manager.getSavedPasswordList();
                       await manager.addPassword({ url, username, password, note: '', useAccountStore: false });
                       while ((await manager.getSavedPasswordList()).length === 0);
                       return true";
            self.goto("chrome://password-manager/passwords").await;
            self.run_async(&format!("{given} {add}")).await
        };
        assert_eq!(saved, true, "the password is saved");
    }

    /// Chooses whether scripts run in the page (`content`) or in Firefox's own interface (`chrome`).
    async fn set_firefox_context(&self, context: &str) {
        let command = VendorCommand("moz/context", json!({ "context": context }));
        self.client.issue_cmd(command).await.expect("Firefox accepts the command");
    }

    /// Returns the number of bytes in use after a garbage collection, on the page's heap and outside it.
    pub async fn heap_in_use(&self) -> f64 {
        self.devtools("HeapProfiler.collectGarbage", json!({})).await;
        let usage = self.devtools("Runtime.getHeapUsage", json!({})).await;
        let number = |name: &str| usage[name].as_f64().unwrap_or_default();
        number("usedSize") + number("backingStorageSize")
    }

    /// Returns the current tab.
    pub async fn tab(&self) -> WindowHandle {
        self.client.window().await.expect("there is a tab")
    }

    /// Opens an empty tab and makes it the current one.
    pub async fn open_tab(&self) -> WindowHandle {
        let opened = self.client.new_window(true).await.expect("another tab").handle;
        self.take_tab(&opened).await;
        opened
    }

    /// Closes the current tab and makes `next` the current one.
    pub async fn close_tab(&self, next: &WindowHandle) {
        self.client.close_window().await.expect("the tab can be closed");
        self.take_tab(next).await;
    }

    /// Makes a tab the current one.
    pub async fn take_tab(&self, tab: &WindowHandle) {
        self.client.switch_to_window(tab.clone()).await.expect("the tab is there");
    }

    /// Minimises the window or restores it.
    pub async fn show(&self, shown: bool) {
        if self.engine != Engine::Chromium {
            let done = match shown {
                true => self.client.set_window_size(self.look.width, self.look.height).await,
                false => self.client.minimize_window().await,
            };
            return done.expect("the window is minimised or restored");
        }
        // Otherwise the driver makes Chromium treat every tab as focused.
        self.devtools("Emulation.setFocusEmulationEnabled", json!({ "enabled": shown })).await;
        let window = self.devtools("Browser.getWindowForTarget", json!({})).await;
        let state = if shown { "normal" } else { "minimized" };
        let bounds = json!({ "windowId": window["windowId"], "bounds": { "windowState": state } });
        self.devtools("Browser.setWindowBounds", bounds).await;
    }

    async fn text_of_page(&self) -> String {
        let text = self.client.execute("return `${location.href}\\n${document.body.innerText}`", vec![]).await;
        text.ok().and_then(|text| text.as_str().map(str::to_owned)).unwrap_or_default()
    }
}

/// A command that only one driver has: its path and its body.
#[derive(Debug)]
struct VendorCommand(&'static str, Value);

impl WebDriverCompatibleCommand for VendorCommand {
    fn endpoint(&self, base_url: &url::Url, session_id: Option<&str>) -> Result<url::Url, url::ParseError> {
        base_url.join(&format!("session/{}/{}", session_id.unwrap_or_default(), self.0))
    }

    fn method_and_body(&self, _: &url::Url) -> (http::Method, Option<String>) {
        (http::Method::POST, Some(self.1.to_string()))
    }
}

/// Formats `text` as a JavaScript literal.
pub fn js(text: &str) -> String {
    Value::from(text).to_string()
}

fn truthy(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false)) && *value != json!(0) && *value != json!("")
}

/// Connects to the driver, which needs a moment before it listens.
async fn connect(port: u16, capabilities: &serde_json::Map<String, Value>) -> Client {
    let deadline = Instant::now() + START_TIMEOUT;
    let address = format!("http://127.0.0.1:{port}");
    loop {
        let mut builder = ClientBuilder::new(HttpConnector::new());
        // WebKitWebDriver never answers if the browser exits immediately.
        match tokio::time::timeout(START_TIMEOUT, builder.capabilities(capabilities.clone()).connect(&address)).await {
            Ok(Ok(client)) => return client,
            Ok(Err(error)) if Instant::now() > deadline => panic!("no browser within {START_TIMEOUT:?}: {error}"),
            Ok(Err(_)) => tokio::time::sleep(PAUSE).await,
            Err(_) => panic!("the browser did not start within {START_TIMEOUT:?}"),
        }
    }
}

#[tokio::test]
async fn a_click_reaches_its_button_and_no_other_although_the_page_moves_under_the_pointer() {
    let browser = Browser::start(Look::default()).await;
    let page = "window.clicked = [];
        document.body.innerHTML = '<button id=other hidden>button</button><button id=wanted>button</button>';
        wanted.onpointerover = () => other.hidden = false;
        document.body.onclick = event => clicked.push(event.target.id)";
    browser.goto("about:blank").await;
    browser.run(page).await;

    browser.click("#wanted").await;
    assert_eq!(browser.run("return clicked").await, json!(["wanted"]));
}
