//! Compiles and runs the backend in `tests/spring`: three nodes with Spring MVC in one process.

use std::fs::File;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use reference_cluster::harness::ports::free_port;
use reference_cluster::seed::demo_account;
use serde_json::{Value, json};

const SOURCES: &str = "../spring";

/// Where Debian installs Java libraries, and those that Spring MVC, Jackson and Tomcat need.
const LIBRARIES: &str = "/usr/share/java";
const JARS: [&str; 23] = [
    "commons-logging",
    "jackson-annotations",
    "jackson-core",
    "jackson-databind",
    "spring3-aop",
    "spring3-beans",
    "spring3-context",
    "spring3-core",
    "spring3-expression",
    "spring3-web",
    "spring3-web.servlet",
    "tomcat9-annotations-api",
    "tomcat9-api",
    "tomcat9-catalina",
    "tomcat9-coyote",
    "tomcat9-el-api",
    "tomcat9-jaspic-api",
    "tomcat9-jni",
    "tomcat9-jsp-api",
    "tomcat9-juli",
    "tomcat9-servlet-api",
    "tomcat9-util",
    "tomcat9-util-scan",
];

/// Options of the virtual machine for programs that run for seconds: they cost half of the processor time.
const SHORT_LIVED: [&str; 2] = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/// The nodes. They end when this is dropped, however this process ends.
pub struct Backend {
    ports: Vec<u16>,
    process: Child,
    commands: ChildStdin,
    answers: BufReader<ChildStdout>,
}

impl Backend {
    /// Starts three nodes with these options, which `tests/spring/Imitations.java` describes.
    pub async fn start(options: &'static [&'static str]) -> Self {
        tokio::task::spawn_blocking(|| Self::run(options)).await.expect("the backend starts")
    }

    fn run(options: &[&str]) -> Self {
        let ports: Vec<u16> = (0..3).map(|_| free_port().expect("a free port")).collect();
        let listed: Vec<String> = ports.iter().map(u16::to_string).collect();
        let log = Path::new(env!("CARGO_TARGET_TMPDIR")).join("spring.log");
        let mut process = Command::new("java")
            .args(SHORT_LIVED)
            // Java ignores TMPDIR, the folder that is removed after each test.
            .arg(format!("-Djava.io.tmpdir={}", std::env::temp_dir().display()))
            // Spring 4 defines classes in a way that newer versions of Java allow only on request.
            .args(["-Xmx192m", "--add-opens", "java.base/java.lang=ALL-UNNAMED", "-cp"])
            .arg(format!("{}:{}", classes().display(), libraries()))
            .args(["Backend", &format!("--ports={}", listed.join(","))])
            .args(options)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(&log).expect("a log file"))
            .spawn()
            .expect("Java is installed: `cargo xtask test --only spring` does that");
        let commands = process.stdin.take().expect("a pipe");
        let answers = BufReader::new(process.stdout.take().expect("a pipe"));
        let mut backend = Self { ports, process, commands, answers };
        backend.wait_for("ready", &log);
        backend
    }

    fn wait_for(&mut self, word: &str, log: &Path) {
        let mut line = String::new();
        self.answers.read_line(&mut line).expect("the process answers");
        assert_eq!(line.trim(), word, "{}", std::fs::read_to_string(log).unwrap_or_default());
    }

    fn command(&mut self, command: &str) {
        writeln!(self.commands, "{command}").expect("the process listens");
        self.wait_for("done", Path::new(""));
    }

    /// Closes the port of node `index`, and all of its connections.
    pub fn kill(&mut self, index: usize) {
        self.command(&format!("kill {index}"));
    }

    pub fn restart(&mut self, index: usize) {
        self.command(&format!("start {index}"));
    }

    /// Ends every session.
    pub fn expire_sessions(&mut self) {
        self.command("expire");
    }

    pub fn urls(&self) -> Vec<String> {
        self.ports.iter().map(|port| format!("http://127.0.0.1:{port}")).collect()
    }

    /// Returns the response of the first node that answers to a GET of a demo account.
    pub async fn get(&self, account: &str, path: &str) -> Value {
        let client = reqwest::Client::builder().no_proxy().build().expect("a client");
        let account = demo_account(account).expect("a demo account");
        let login = json!({ "email": account.email, "password": account.password });
        for url in self.urls() {
            let Ok(answer) = client.post(format!("{url}/api/auth/login")).json(&login).send().await else { continue };
            let answer: Value = answer.json().await.expect("JSON");
            let token = answer["token"].as_str().unwrap_or_default();
            let answer = client.get(format!("{url}{path}")).bearer_auth(token).send().await.expect("an answer");
            return answer.json().await.expect("JSON");
        }
        panic!("no node answers");
    }
}

impl Drop for Backend {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn libraries() -> String {
    JARS.map(|jar| format!("{LIBRARIES}/{jar}.jar")).join(":")
}

/// Returns the folder with the compiled classes. They are compiled again when a source has changed.
fn classes() -> PathBuf {
    let mut sources: Vec<PathBuf> =
        std::fs::read_dir(SOURCES).expect("the sources").flatten().map(|entry| entry.path()).collect();
    sources.sort();
    let mut hasher = DefaultHasher::new();
    for source in &sources {
        std::fs::read(source).expect("a source").hash(&mut hasher);
    }
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("spring-{:016x}", hasher.finish()));
    if !folder.is_dir() {
        // Another test may do the same at this moment.
        let made = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a folder");
        let options = SHORT_LIVED.map(|option| format!("-J{option}"));
        let mut command = Command::new("javac");
        command.args(options).args(["-proc:none", "-parameters", "-cp", &libraries(), "-d"]).arg(made.path());
        let status =
            command.args(&sources).status().expect("javac is installed: `cargo xtask test --only spring` does that");
        assert!(status.success(), "tests/spring cannot be compiled");
        // This fails if the other test was faster.
        let _ = std::fs::rename(made.keep(), &folder);
    }
    folder
}
