//! Reads a JSON array that arrives in pieces. restic prints its lists on one line, which may be larger than the memory.

use hearth_backends::transfers::MAX_DESCRIPTION_BYTES;
use serde::de::DeserializeOwned;

#[derive(Default)]
pub(super) struct ArrayReader {
    /// The beginning of an element whose end has not arrived yet.
    unread: Vec<u8>,
    is_closed: bool,
}

impl ArrayReader {
    /// Passes on each element that this piece completes. The elements must be objects.
    pub(super) fn read<T: DeserializeOwned>(
        &mut self,
        piece: &[u8],
        found: &mut impl FnMut(T),
    ) -> Result<(), String> {
        self.unread.extend_from_slice(piece);
        let mut position = 0;
        while let Some(&byte) = self.unread.get(position) {
            if b"[],".contains(&byte) || byte.is_ascii_whitespace() {
                self.is_closed |= byte == b']';
                position += 1;
                continue;
            }
            let mut elements =
                serde_json::Deserializer::from_slice(&self.unread[position..]).into_iter::<T>();
            match elements.next() {
                Some(Ok(element)) => found(element),
                Some(Err(error)) if !error.is_eof() => return Err(error.to_string()),
                _ => break,
            }
            position += elements.byte_offset();
        }
        self.unread.drain(..position);
        if self.unread.len() > MAX_DESCRIPTION_BYTES {
            return Err(format!("one entry has more than {} MiB", MAX_DESCRIPTION_BYTES >> 20));
        }
        Ok(())
    }

    /// A list that was cut off must not look like a shorter one.
    pub(super) fn finish(self) -> Result<(), String> {
        if self.is_closed && self.unread.is_empty() { Ok(()) } else { Err("the list is incomplete".into()) }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::ArrayReader;

    fn read(text: &str, piece_bytes: usize) -> Result<Value, String> {
        let (mut reader, mut elements) = (ArrayReader::default(), Vec::new());
        for piece in text.as_bytes().chunks(piece_bytes) {
            reader.read(piece, &mut |element: Value| elements.push(element))?;
        }
        reader.finish().map(|()| Value::Array(elements))
    }

    #[test]
    fn reads_elements_that_are_split_anywhere() {
        let list = json!([{ "tags": ["a],\"{", "Größe"], "size": 1234 }, {}, { "id": null, "ratio": -1.5 }]);
        for piece_bytes in 1..40 {
            assert_eq!(read(&format!("{list}\n"), piece_bytes).as_ref(), Ok(&list), "{piece_bytes}");
        }
        assert_eq!(read("[]\n", 1), Ok(json!([])));
    }

    #[test]
    fn rejects_a_list_that_is_cut_off_or_malformed() {
        for text in ["", "[", "[{}", "[{},", "[{\"tags\":[]", "[{}]{", "[{]}]", "Fatal: no repository"] {
            assert!(read(text, 3).is_err(), "{text}");
        }
    }
}
