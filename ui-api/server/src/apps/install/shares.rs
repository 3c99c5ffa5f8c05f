//! The Disk, its Secret and the Folder that an installation creates for a volume on another NAS.
//!
//! They are created only if the app is granted that Folder. A Folder of that name that exists is used as it is, and so is a
//! Disk for the same share. The password goes from the files into the Secret, and is in no plan.

use hearth_api::install::{InstallPlan, PlanRequest, PlannedShare};
use hearth_charts::import::{ShareAccount, ShareRequest, ShareSource};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::disk::{NfsSource, SmbSource};
use hearth_kinds::paths::{mount_point, split_reference};
use hearth_kinds::{Disk, DiskSpec, Folder, FolderSpec};
use hearth_meta::node::{ANY, MAIN};
use hearth_meta::{Problem, Text, text};

use super::observe::Observed;
use super::source::Source;
use crate::apps::catalog::verdict::cause_of;
use crate::network_disks::{save_account, secret_key, secret_name};

#[derive(Default)]
pub(crate) struct NewShares(Vec<NewShare>);

pub(crate) struct NewShare {
    /// The volume in the compose file.
    field: String,
    planned: PlannedShare,
    /// Of a Disk that is not new, this is what the file describes.
    disk: Disk,
    account: Option<ShareAccount>,
    folder: Folder,
}

impl NewShares {
    /// The Folders that are missing. The plan may count on them, so they are added to what was observed.
    pub(crate) fn find(
        source: &Source,
        request: &PlanRequest,
        observed: &mut Observed,
        store: &Store,
    ) -> Self {
        let mut shares = Self::default();
        if request.upgrade || !observed.can_grant {
            return shares;
        }
        let node = request.node.as_deref().filter(|node| *node != ANY).unwrap_or(MAIN);
        let disks = store.list(&Query::of::<Disk>()).items;
        let source = source.for_app(observed.earlier_spec());
        for wanted in source.shares.iter().filter(|it| observed.folders.insert(it.folder.clone())) {
            let (spec, directory, account) = describe(wanted, node, store);
            let place = spec.network_source().unwrap_or_default();
            let is_same =
                |other: &DiskSpec| other.network_source().is_some_and(|it| it.eq_ignore_ascii_case(&place));
            let existing =
                disks.iter().find(|it| it.node() == node && it.spec_of::<Disk>().is_some_and(is_same));
            let name = existing.map_or(wanted.disk.clone(), |disk| disk.name().to_owned());
            let path = Some(format!("{}/{directory}", mount_point(&name)).trim_end_matches('/').to_owned());
            let mut folder = Folder::new(
                &wanted.folder,
                FolderSpec { path, node: spec.node.clone(), ..FolderSpec::default() },
            );
            folder.metadata.namespace = Some(request.namespace().to_owned());
            let disk = Disk::new(&name, spec);
            let is_new_disk = existing.is_none();
            let planned =
                PlannedShare { source: place, folder: wanted.folder.clone(), disk: name, is_new_disk };
            shares.0.push(NewShare {
                field: format!("volumes.{}", wanted.volume),
                planned,
                disk,
                account,
                folder,
            });
        }
        shares
    }

    /// Keeps those whose Folder is granted, and says in the plan what becomes of them.
    pub(crate) fn add_to(&mut self, plan: &mut InstallPlan, may_add_disks: bool) {
        let granted = &plan.app.spec.permissions.folders;
        self.0.retain(|share| granted.iter().any(|it| split_reference(&it.folder).0 == share.planned.folder));
        for share in &mut self.0 {
            // Two volumes may be directories of one share.
            share.planned.is_new_disk &= !plan
                .shares
                .iter()
                .any(|it| it.disk == share.planned.disk && it.source == share.planned.source);
            plan.notes.retain(|note| {
                cause_of(note) != Some("ShareNeedsFolder")
                    || note.find_param("AboutField", "field") != Some(share.field.as_str())
            });
            plan.notes.push(share.note());
            plan.shares.push(share.planned.clone());
            if !may_add_disks {
                let message =
                    text!(AskAdminToInstall, "only an admin can allow this; ask an admin to install the app");
                plan.problems.push(Problem::new(&share.field, message));
            }
        }
    }

    /// Adds why the store would refuse one of the objects, such as for the name of a server.
    pub(crate) async fn dry_run(&self, plan: &mut InstallPlan, store: &Store, options: &WriteOptions) {
        if !plan.problems.is_empty() {
            return;
        }
        for share in &self.0 {
            for object in share.objects() {
                match store.create(object, options).await {
                    Ok(_) => {}
                    Err(WriteError::Invalid(problems)) => {
                        plan.problems
                            .extend(problems.iter().map(|it| Problem::new(&share.field, it.to_text())));
                    }
                    Err(error) => plan.problems.push(Problem::new(&share.field, error.to_string())),
                }
            }
        }
    }

    pub(crate) fn iter(&self) -> std::slice::Iter<'_, NewShare> {
        self.0.iter()
    }
}

/// The spec of the Disk, the directory on it, and its account.
fn describe(wanted: &ShareRequest, node: &str, store: &Store) -> (DiskSpec, String, Option<ShareAccount>) {
    let (server, node) = (wanted.server.clone(), (node != MAIN).then(|| node.to_owned()));
    match wanted.source.clone() {
        ShareSource::Nfs { path } => (
            DiskSpec { nfs: Some(NfsSource { server, path }), node, ..DiskSpec::default() },
            String::new(),
            None,
        ),
        ShareSource::Smb { share, directory, account } => {
            let credentials = account.as_ref().map(|_| secret_name(store, &wanted.disk));
            let smb = Some(SmbSource { server, share, credentials });
            (DiskSpec { smb, node, ..DiskSpec::default() }, directory, account)
        }
    }
}

impl NewShare {
    fn note(&self) -> Text {
        let PlannedShare { source, folder, disk, is_new_disk } = &self.planned;
        let source = format!("{source:.200}").replace(char::is_control, " ");
        if !is_new_disk {
            return text!(
                ShareUsesDisk,
                "The folder {folder} is added to the disk {disk} ({source}) and uses that disk's credentials."
            );
        }
        let note = text!(ShareBecomesDisk, "{source} is added as the disk {disk}, with the folder {folder}.");
        match &self.account {
            Some(account) if account.password.is_empty() => note.followed_by(
                " ",
                text!(
                    ShareLacksPassword,
                    "The files contain no password for the share; enter it under Disks after the installation."
                ),
            ),
            _ => note,
        }
    }

    fn objects(&self) -> Vec<Object> {
        let disk = self.planned.is_new_disk.then(|| Object::from_typed(&self.disk));
        disk.into_iter().chain([Object::from_typed(&self.folder)]).collect()
    }

    /// Writes each object after those that it names, so an interrupted installation can be repeated.
    pub(crate) async fn save(&self, store: &Store, options: &WriteOptions) -> Result<(), (Key, WriteError)> {
        let secret = self.disk.spec.smb.as_ref().and_then(|smb| smb.credentials.as_deref());
        if let Some((name, account)) = secret.zip(self.account.as_ref()).filter(|_| self.planned.is_new_disk)
        {
            let saved =
                save_account(store, name, (Some(&account.username), Some(&account.password)), options).await;
            saved.map_err(|error| (secret_key(name), error))?;
        }
        for object in self.objects() {
            let key = object.key();
            store.create(object, options).await.map_err(|error| (key, error))?;
        }
        Ok(())
    }
}
