//! The packet filter for what comes out of one interface: a chain of its name in each of three tables.

use hearth_backends::BackendError;

use crate::base::program;

/// Each table with the chain that leads to Hearth's.
const TABLES: [(&str, &str); 3] = [("mangle", "PREROUTING"), ("nat", "PREROUTING"), ("filter", "INPUT")];

/// For the tables `mangle`, `nat` and `filter`, without the name of the chain.
pub(crate) type Rules = [Vec<String>; 3];

pub(crate) struct Filter {
    /// Also the name of the chains.
    interface: String,
    /// What this process has written, and how iptables has then listed it. Its versions spell rules differently.
    written: Option<(Rules, Vec<Vec<String>>)>,
}

impl Filter {
    pub(crate) fn new(interface: &str) -> Self {
        Self { interface: interface.to_owned(), written: None }
    }

    fn list(&self) -> Result<Vec<Vec<String>>, BackendError> {
        let is_own =
            |line: &&str| line.starts_with("-A ") && line.split(' ').any(|word| word == self.interface);
        let of_table = |(table, _): &(&str, &str)| {
            let listing = program::run(&["iptables", "-w", "-t", table, "-S"], "")?;
            Ok(listing.lines().filter(is_own).map(str::to_owned).collect())
        };
        TABLES.iter().map(of_table).collect()
    }

    /// Rules that cannot be read count as missing, so that writing them fails and closes the interface.
    pub(crate) fn has(&self, rules: &Rules) -> bool {
        self.written
            .as_ref()
            .is_some_and(|(written, listed)| written == rules && self.list().as_ref() == Ok(listed))
    }

    /// Each table changes at once.
    pub(crate) fn write(&mut self, rules: Option<&Rules>) -> Result<(), BackendError> {
        let (chain, mut lines) = (&self.interface, Vec::new());
        for (index, ((table, hook), listed)) in TABLES.iter().zip(self.list()?).enumerate() {
            let jump = format!("{hook} -i {chain} -j {chain}");
            // Declaring the chain creates or empties it.
            lines.extend([format!("*{table}"), format!(":{chain} - [0:0]")]);
            lines.extend(listed.iter().filter(|line| line.ends_with(&jump)).map(|_| format!("-D {jump}")));
            lines.extend(rules.iter().flat_map(|all| &all[index]).map(|rule| format!("-A {chain} {rule}")));
            lines.push(if rules.is_some() { format!("-I {jump}") } else { format!("-X {chain}") });
            lines.push("COMMIT".into());
        }
        self.written = None;
        program::run(&["iptables-restore", "-w", "--noflush"], &(lines.join("\n") + "\n"))?;
        self.written = rules.cloned().zip(Some(self.list()?));
        Ok(())
    }
}
