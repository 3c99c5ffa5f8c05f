//! Splits one command of a shell into words for a compose file. Variables stay, and literal dollars are doubled.

use crate::text::TextError;

/// What a shell would compute, and its replacement. Apps run as user 1000.
const SUBSTITUTIONS: [(&str, &str); 5] = [
    ("$(pwd)", "${PWD}"),
    ("`pwd`", "${PWD}"),
    ("%cd%", "${PWD}"),
    ("$(id -u)", "${UID}"),
    ("$(id -g)", "${GID}"),
];

/// The words with their lines.
pub(super) fn split(text: &str) -> Result<Vec<(String, usize)>, TextError> {
    let text = SUBSTITUTIONS.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
    let (mut words, mut word) = (Vec::new(), None::<String>);
    let (mut quote, mut is_ended, mut last) = (None, false, 1);
    for (line, number) in text.lines().zip(1..) {
        // Shells, PowerShell and cmd.exe each have their own mark for a line that continues.
        let continued = line.trim_end().strip_suffix(['\\', '`', '^']).filter(|_| quote != Some('\''));
        let mut characters = continued.unwrap_or(line).chars().peekable();
        let error = |message: &str| Err(TextError::new(number, message));
        while let Some(character) = characters.next() {
            let is_literal = quote == Some('\'');
            match character {
                '#' if word.is_none() => break,
                ' ' | '\t' if quote.is_none() => words.extend(word.take().map(|word| (word, number))),
                _ if is_ended => return error("only one command is converted; is a \\ missing above?"),
                '"' | '\'' if quote.is_none_or(|open| open == character) => {
                    quote = quote.xor(Some(character));
                    word.get_or_insert_default();
                }
                '\\' if quote.is_none() || !is_literal && characters.peek().is_some_and(is_special) => {
                    characters.next().into_iter().for_each(|next| push_literal(&mut word, next));
                }
                '$' | '`' if !is_literal && (character == '`' || characters.peek() == Some(&'(')) => {
                    return error("Hearth runs no commands to compute a value; write the value itself");
                }
                '$' if !is_literal && characters.peek().is_some_and(starts_variable) => {
                    word.get_or_insert_default().push('$');
                }
                ';' | '&' | '|' | '<' | '>' if quote.is_none() => {
                    return error(&format!(
                        "a shell would end the command at {character}; replace or quote it"
                    ));
                }
                _ => push_literal(&mut word, character),
            }
        }
        if quote.is_none() {
            words.extend(word.take().map(|word| (word, number)));
            is_ended |= continued.is_none() && crate::text::has_content(line);
        } else if continued.is_none() {
            push_literal(&mut word, '\n');
        }
        last = number;
    }
    if quote.is_some() { Err(TextError::new(last, "a quote is not closed")) } else { Ok(words) }
}

fn starts_variable(character: &char) -> bool {
    character.is_ascii_alphabetic() || matches!(character, '_' | '{')
}

/// Whether a backslash escapes this character inside double quotes.
fn is_special(character: &char) -> bool {
    matches!(character, '"' | '\\' | '$' | '`')
}

fn push_literal(word: &mut Option<String>, character: char) {
    let word = word.get_or_insert_default();
    word.push(character);
    word.extend((character == '$').then_some('$'));
}
