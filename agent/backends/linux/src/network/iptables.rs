//! Hearth's chains of iptables, to each of which one built-in chain leads: `PREROUTING` of `mangle`, unless another is chosen.

use std::fmt;
use std::path::Path;

use hearth_backends::BackendError;

use crate::base::program;

pub(crate) const IPV4: &str = "iptables";
pub(crate) const IPV6: &str = "ip6tables";
/// The name of a chain has at most 28 characters.
const MAX_PREFIX_LENGTH: usize = 23;

/// Displayed as its name.
#[derive(Clone, Debug)]
pub(crate) struct Chain {
    name: String,
    table: &'static str,
    /// The built-in chain that leads to it.
    hook: &'static str,
}

impl Chain {
    /// `purpose` has at most four letters.
    pub(crate) fn new(name_prefix: &str, purpose: &str) -> Self {
        Self {
            name: format!("{name_prefix:.MAX_PREFIX_LENGTH$}-{purpose}"),
            table: "mangle",
            hook: "PREROUTING",
        }
    }

    pub(crate) fn in_nat_table(self) -> Self {
        Self { table: "nat", ..self }
    }

    pub(crate) fn in_filter_table(self, hook: &'static str) -> Self {
        Self { table: "filter", hook, ..self }
    }

    pub(crate) fn jump(&self) -> String {
        format!("-A {} -j {self}", self.hook)
    }

    /// The jump and the rules, each with whether a packet has matched it.
    pub(crate) fn load(&self, tool: &str) -> Result<Vec<(String, bool)>, BackendError> {
        let listing = program::run(&[tool, "-w", "-t", self.table, "-S", "-v"], "")?;
        let parse = |line: &str| {
            let mut words: Vec<&str> = line.split_whitespace().collect();
            let counters = words.iter().position(|word| *word == "-c").filter(|at| at + 3 <= words.len())?;
            let has_matched = words.drain(counters..counters + 3).nth(1) != Some("0");
            Some((words.join(" "), has_matched))
        };
        let (jump, start) = (self.jump(), format!("-A {self} "));
        Ok(listing
            .lines()
            .filter_map(parse)
            .filter(|(rule, _)| *rule == jump || rule.starts_with(&start))
            .collect())
    }

    /// Writes the rules, of which the first is the jump, in one transaction. Without any, the chain is removed.
    pub(crate) fn replace(&self, tool: &str, rules: &[String]) -> Result<(), BackendError> {
        let jumps = self.load(tool)?.into_iter().filter(|(rule, _)| *rule == self.jump());
        let input = self.input(jumps.map(|(rule, _)| rule), rules);
        program::run(&[&format!("{tool}-restore"), "-w", "--noflush"], &input).map(drop)
    }

    /// The input for `iptables-restore` that creates the chain after a boot; `None` without rules.
    pub(crate) fn first_input(&self, rules: &[String]) -> Option<String> {
        (!rules.is_empty()).then(|| self.input(std::iter::empty(), rules))
    }

    fn input(&self, old_jumps: impl Iterator<Item = String>, rules: &[String]) -> String {
        // Declaring the chain creates or empties it.
        let mut lines = vec![format!("*{}", self.table), format!(":{self} - [0:0]")];
        lines.extend(old_jumps.map(|rule| rule.replacen("-A", "-D", 1)));
        match rules.split_first() {
            Some((jump, rules)) => lines.extend([&[jump.replacen("-A", "-I", 1)], rules].concat()),
            None => lines.push(format!("-X {self}")),
        }
        format!("{}\nCOMMIT\n", lines.join("\n"))
    }
}

impl fmt::Display for Chain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

/// The program for each version of IP that the machine has.
pub(crate) fn tools() -> impl Iterator<Item = &'static str> {
    [IPV4].into_iter().chain(Path::new("/proc/net/if_inet6").exists().then_some(IPV6))
}
