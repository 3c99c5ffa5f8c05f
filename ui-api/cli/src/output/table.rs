//! Tables of the server, fitted to the terminal's width and sorted with problems first.

use hearth_meta::duration;
use hearth_meta::{Summary, Timestamp};
use serde_json::Value;

use super::{
    Output, STOPPED, Style, UNAVAILABLE, display_width, one_line, paint, placement, strip_colors,
    summary_word,
};

/// Columns are not cut below this width; the terminal wraps the line instead.
const MIN_WIDTH: usize = 16;
/// The last column. It appears with the first row that is not on the main machine.
const MACHINE: &str = "MACHINE";
const GAP: &str = "  ";

/// A table.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    headings: Vec<String>,
    rows: Vec<Row>,
    /// The server's column definitions. A watch sends them only once.
    definitions: Vec<Value>,
}

/// One line of a table.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    /// The object's UID, if it has one.
    pub(crate) key: String,
    cells: Vec<String>,
    /// The index of the cell with the summary, and its rank in the order of rows.
    summary: Option<(usize, usize)>,
}

impl Table {
    pub(crate) fn new(headings: &[&str]) -> Self {
        Self { headings: headings.iter().map(|heading| heading.to_uppercase()).collect(), ..Self::default() }
    }

    pub(crate) fn push(&mut self, cells: Vec<String>) {
        // Made visible here, so that the width of the columns is right.
        let cells = cells.iter().map(|cell| visible_cell(cell)).collect();
        self.rows.push(Row { key: String::new(), cells, summary: None });
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Adds the rows of a server's table. They replace rows of the same objects.
    pub(crate) fn add_rows(&mut self, table: &Value, options: &Columns, now: Timestamp) {
        if let Some(definitions) =
            table["columnDefinitions"].as_array().filter(|definitions| !definitions.is_empty())
        {
            self.definitions.clone_from(definitions);
        }
        let definitions = self.definitions.as_slice();
        let is_visible =
            |index: &usize| options.wide || definitions[*index]["priority"].as_i64().unwrap_or(0) == 0;
        let columns: Vec<usize> = (0..definitions.len()).filter(is_visible).collect();
        if self.headings.is_empty() && !columns.is_empty() {
            let names = columns
                .iter()
                .filter_map(|index| definitions[*index]["name"].as_str())
                .map(str::to_uppercase);
            self.headings = if options.namespaces { vec!["NAMESPACE".to_owned()] } else { Vec::new() };
            self.headings.extend(names);
        }
        let status = self.headings.iter().position(|heading| heading == "STATUS");
        for row in table["rows"].as_array().into_iter().flatten() {
            let is_elsewhere = placement::describe_unless_main(&row["object"]).is_some();
            if is_elsewhere && self.headings.iter().all(|heading| heading != MACHINE) {
                self.headings.push(MACHINE.to_owned());
            }
            // Only the rows of some kinds have their whole object.
            let word = summary_word(&row["object"]["status"]);
            let mut row = read_row(row, &columns, definitions, options, now);
            if let (Some(word @ (STOPPED | UNAVAILABLE)), Some(cell)) =
                (word, status.and_then(|index| row.cells.get_mut(index)))
            {
                word.clone_into(cell);
            }
            row.summary = status.and_then(|index| Some((index, summary_rank(row.cells.get(index)?)?)));
            match self.rows.iter_mut().find(|old| old.key == row.key && !row.key.is_empty()) {
                Some(old) => *old = row,
                None => self.rows.push(row),
            }
        }
    }

    /// Removes the rows of a server's table.
    pub(crate) fn remove_rows(&mut self, table: &Value) {
        let removed: Vec<&str> = table["rows"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|row| row["object"]["metadata"]["uid"].as_str())
            .collect();
        self.rows.retain(|row| !removed.contains(&row.key.as_str()));
    }

    /// Sorts by summary with problems first, then by namespace and name.
    pub(crate) fn sort(&mut self) {
        self.rows.sort_by(|a, b| (a.rank(), &a.cells).cmp(&(b.rank(), &b.cells)));
    }

    /// The table as text, with headings.
    pub(crate) fn lines(&self, out: &Output) -> Vec<String> {
        self.lines_within(out, out.width())
    }

    /// The same for a place where each line is indented by two columns.
    pub(crate) fn indented_lines(&self, out: &Output) -> Vec<String> {
        self.lines_within(out, out.width().map(|width| width.saturating_sub(2)))
    }

    fn lines_within(&self, out: &Output, width: Option<usize>) -> Vec<String> {
        // Before the columns are measured, since a local time has another length.
        let mut table = self.clone();
        table.rows.iter_mut().flat_map(|row| &mut row.cells).for_each(|cell| *cell = out.localize(cell));
        let widths = table.widths(width);
        let heading = format_row(&self.headings, &widths, out);
        std::iter::once(paint(Style::Dim, &heading))
            .chain(table.rows.iter().map(|row| format_row(&row.cells_for(out), &widths, out)))
            .collect()
    }

    /// One row, for a watch that writes into a pipe.
    pub(crate) fn line_of(&self, key: &str, out: &Output) -> Option<String> {
        let row = self.rows.iter().find(|row| row.key == key)?;
        Some(format_row(&row.cells_for(out), &self.widths(out.width()), out))
    }

    fn widths(&self, limit: Option<usize>) -> Vec<usize> {
        let mut widths: Vec<usize> = self.headings.iter().map(|heading| display_width(heading)).collect();
        for row in &self.rows {
            for (index, (width, cell)) in widths.iter_mut().zip(&row.cells).enumerate() {
                // A summary is printed with a symbol before it.
                let symbol = if row.is_summary(index) { 2 } else { 0 };
                *width = (*width).max(display_width(cell) + symbol);
            }
        }
        let Some(limit) = limit else { return widths };
        let total =
            |widths: &[usize]| widths.iter().sum::<usize>() + GAP.len() * widths.len().saturating_sub(1);
        // Sentences are cut first, then the widest column, but never the first one, which holds names.
        while total(&widths) > limit {
            let sentence = self.headings.iter().position(|heading| SENTENCES.contains(&heading.as_str()));
            let sentence = sentence.filter(|index| widths[*index] > MIN_WIDTH);
            let widest = (1..widths.len())
                .filter(|index| widths[*index] > MIN_WIDTH)
                .max_by_key(|index| widths[*index]);
            let Some(index) = sentence.or(widest) else { break };
            widths[index] = MIN_WIDTH.max(widths[index].saturating_sub(total(&widths) - limit));
        }
        widths
    }
}

/// Headings of columns with sentences.
const SENTENCES: [&str; 4] = ["WHY", "MESSAGE", "WHAT", "DESCRIPTION"];

/// Which columns to show.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Columns {
    /// Also columns of low priority.
    pub(crate) wide: bool,
    /// Start with the namespace.
    pub(crate) namespaces: bool,
    /// Put this kind before the name, as in `app/photos`.
    pub(crate) kinds: Option<&'static str>,
}

impl Row {
    fn cells_for(&self, out: &Output) -> Vec<String> {
        let format = |(index, cell): (usize, &String)| {
            if self.is_summary(index) { out.summary(cell) } else { cell.clone() }
        };
        self.cells.iter().enumerate().map(format).collect()
    }

    fn is_summary(&self, index: usize) -> bool {
        self.summary.is_some_and(|(summary, _)| summary == index)
    }

    fn rank(&self) -> usize {
        self.summary.map_or(Summary::ALL.len(), |(_, rank)| rank)
    }
}

fn read_row(row: &Value, columns: &[usize], definitions: &[Value], options: &Columns, now: Timestamp) -> Row {
    let metadata = &row["object"]["metadata"];
    let mut cells: Vec<String> =
        columns.iter().map(|index| cell_text(&row["cells"][*index], &definitions[*index], now)).collect();
    if let (Some(kind), Some(name)) = (options.kinds, cells.first_mut()) {
        *name = format!("{kind}/{name}");
    }
    if options.namespaces {
        cells.insert(0, metadata["namespace"].as_str().unwrap_or_default().to_owned());
    }
    if placement::is_placed(&row["object"]) {
        cells.push(visible_cell(&placement::describe(&row["object"])));
    }
    Row { key: metadata["uid"].as_str().unwrap_or_default().to_owned(), cells, summary: None }
}

fn cell_text(cell: &Value, definition: &Value, now: Timestamp) -> String {
    match cell {
        Value::Null => String::new(),
        Value::String(text) if definition["type"] == "date" || definition["format"] == "date" => {
            age(text, now)
        }
        Value::String(text) => visible_cell(text),
        other => other.to_string(),
    }
}

fn visible_cell(text: &str) -> String {
    one_line(&text.replace(['\n', '\t'], " "))
}

/// The time since a timestamp. Other texts are returned unchanged.
pub(crate) fn age(text: &str, now: Timestamp) -> String {
    match text.parse::<Timestamp>() {
        Ok(then) => duration::format(now.as_second() - then.as_second()),
        Err(_) => text.to_owned(),
    }
}

/// Problems come before changes in progress, and those before steady states.
fn summary_rank(word: &str) -> Option<usize> {
    const ORDER: [Summary; 8] = [
        Summary::Failed,
        Summary::NeedsYou,
        Summary::Degraded,
        Summary::Waiting,
        Summary::Removing,
        Summary::Progressing,
        Summary::Paused,
        Summary::Ready,
    ];
    let summaries = ORDER.iter().map(|summary| summary.as_str());
    [UNAVAILABLE].into_iter().chain(summaries).chain([STOPPED]).position(|known| known == word)
}

fn format_row(cells: &[String], widths: &[usize], out: &Output) -> String {
    let mut line = String::new();
    for (cell, width) in cells.iter().zip(widths) {
        if !line.is_empty() {
            line.push_str(GAP);
        }
        let cell =
            if display_width(cell) > *width { out.cut(&strip_colors(cell), *width) } else { cell.clone() };
        let padding = width.saturating_sub(display_width(&cell));
        line.push_str(&cell);
        line.push_str(&" ".repeat(padding));
    }
    line.trim_end().to_owned()
}

#[cfg(test)]
mod tests;
