//! The programs of the fake machine that make pictures. They decode nothing, and only recognize a file by its beginning.

use crate::machine::Machine;

const JPEG: &[u8] = b"\xff\xd8\xff";
/// With their offsets: HEIC, AVIF and MP4, Matroska, Ogg, TIFF in both byte orders, and PNG.
const SIGNATURES: [(usize, &[u8]); 6] =
    [(4, b"ftyp"), (0, b"\x1a\x45\xdf\xa3"), (0, b"OggS"), (0, b"II*\0"), (0, b"MM\0*"), (0, b"\x89PNG")];

impl Machine {
    /// Sets the Debian packages for pictures that the machine lacks.
    pub fn set_missing_programs(&self, packages: &[&str]) {
        let packages = packages.iter().map(|name| (*name).to_owned()).collect();
        self.update(|state| state.disk.shared.missing_programs = packages);
    }
}

/// A JPEG file is its own picture, and every other known format is grey.
pub(super) fn render(content: Vec<u8>) -> Option<Vec<u8>> {
    if content.starts_with(JPEG) {
        return Some(content);
    }
    let is_known = SIGNATURES
        .iter()
        .any(|(offset, bytes)| content.get(*offset..).is_some_and(|it| it.starts_with(bytes)));
    is_known.then(grey_jpeg)
}

/// One block of 8 by 8 pixels, all of whose coefficients are zero.
fn grey_jpeg() -> Vec<u8> {
    let segments: [&[u8]; 8] = [
        b"\xff\xd8\xff\xdb\0\x43\0",
        &[1; 64],
        b"\xff\xc0\0\x0b\x08\0\x08\0\x08\x01\x01\x11\0",
        b"\xff\xc4\0\x14\0\x01",
        &[0; 16],
        b"\xff\xc4\0\x14\x10\x01",
        &[0; 16],
        b"\xff\xda\0\x08\x01\x01\0\0\x3f\0\x3f\xff\xd9",
    ];
    segments.concat()
}
