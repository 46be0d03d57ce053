//! Reports the state of each process: as a line when it is known, or with `-o json` in one document at the end.

use serde_json::{Value, json};

use super::component::Component;
use super::layout::Layout;
use super::process::Process;
use crate::output::Output;
use crate::output::failure::CliResult;

#[derive(Debug, Clone, Copy)]
pub enum State {
    Started(Process),
    AlreadyRunning(Process),
    Running(Process),
    Stopped(Process),
    Killed(Process),
    NotRunning,
}

pub struct Report<'a> {
    layout: &'a Layout,
    out: &'a Output,
    processes: Vec<Value>,
}

impl<'a> Report<'a> {
    pub fn new(layout: &'a Layout, out: &'a Output) -> Self {
        Self { layout, out, processes: Vec::new() }
    }

    pub fn add(&mut self, component: Component, state: State) {
        let url = self.layout.url(component);
        let (name, process, text) = match state {
            State::Started(it) => ("started", Some(it), format!("started: {url} (process {})", it.pid)),
            State::AlreadyRunning(it) => ("running", Some(it), format!("runs already (process {})", it.pid)),
            State::Running(it) => ("running", Some(it), format!("runs (process {})", it.pid)),
            State::Stopped(it) => ("stopped", Some(it), "stopped".to_owned()),
            State::Killed(it) => ("killed", Some(it), format!("killed (process {})", it.pid)),
            State::NotRunning => ("notRunning", None, "does not run".to_owned()),
        };
        // A closed standard output must not leave the cluster half started or half stopped.
        let _ = self.out.line(&format!("{component} {text}"));
        let pid = process.map(|process| process.pid);
        self.processes.push(json!({"name": component.dir_name(), "state": name, "pid": pid, "url": url}));
    }

    /// Prints the JSON document, if that format was selected, with the members of the object `details` added.
    pub fn finish(self, mut details: Value) -> CliResult {
        if !self.out.is_json() {
            return Ok(());
        }
        details["dir"] = json!(self.layout.dir);
        details["processes"] = Value::Array(self.processes);
        self.out.json(&details)
    }
}
