//! The server's files in a backup of the home.
//!
//! The authority of the API is not among them: it belongs to the tokens and kubeconfig files of one installation.

use std::collections::BTreeMap;
use std::path::PathBuf;

use hearth_controllers::operations::backups::HomeFiles;

use crate::auth::sign_in::records::{self, RecordFile};
use crate::private_file;

/// The authority that phones trust; recovery codes, passkeys and second factors. The second file ends the first run, so it is written last.
const FILES: [&str; 2] = ["pki/web-ca.pem", records::FILE];

/// With the data directory.
pub(super) struct ServerFiles(pub(super) PathBuf);

impl HomeFiles for ServerFiles {
    fn load(&self) -> Result<BTreeMap<String, Vec<u8>>, String> {
        let mut files = BTreeMap::new();
        for name in FILES {
            let text = private_file::read(&self.0.join(name)).map_err(|error| format!("{error:#}"))?;
            files.extend(text.map(|text| (name.to_owned(), text.into_bytes())));
        }
        Ok(files)
    }

    fn restore(&self, files: &BTreeMap<String, Vec<u8>>) -> Result<(), String> {
        for (name, bytes) in FILES.into_iter().filter_map(|name| Some((name, files.get(name)?))) {
            let write = || {
                let mut text = String::from_utf8_lossy(bytes).into_owned();
                if name == records::FILE {
                    text = RecordFile::new(&self.0).merge_with_backup(Some(&text))?;
                }
                private_file::create_folder(&self.0.join("pki"))?;
                private_file::write(&self.0.join(name), &text)
            };
            write().map_err(|error| format!("{error:#}"))?;
        }
        Ok(())
    }
}
