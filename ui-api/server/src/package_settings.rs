//! Finds the settings of a `package.yaml` among an App's files that the App does not have.
//!
//! A package only requests permissions, and `hearth install` copies its settings into the App. For an App from a manifest,
//! nothing does that: only the App's own fields count, so that a pull request shows every grant in one place.

use hearth_charts::package::{self, Need, PACKAGE_FILE, PackageFile, PackageSpec, PortProtocol};
use hearth_kinds::AppSpec;
use hearth_meta::{DeviceClass, Problem};

/// A setting of the package that has no effect.
pub(crate) struct IgnoredSetting {
    pub(crate) problem: Problem,
    /// Whether the app fails without the setting, or is more open than its package.
    pub(crate) is_essential: bool,
}

pub(crate) fn find_package(app: &AppSpec) -> Option<PackageSpec> {
    let file = app.files.iter().find(|file| file.path == PACKAGE_FILE)?;
    Some(PackageFile::parse(&file.content).ok()?.spec)
}

pub(crate) fn find_ignored(app: &AppSpec) -> Vec<IgnoredSetting> {
    let Some(package) = find_package(app) else { return Vec::new() };
    let requests =
        find_missing_grants(&package, app).into_iter().filter(|(_, _, need)| need.is_granted_by_default());
    let requests = requests.map(|(field, subject, need)| {
        let verb = if need == Need::Required { "requires" } else { "recommends" };
        let message = format!(
            "{PACKAGE_FILE} {verb} {subject}, but only the App can grant that; add it here, or set `need: Optional` in \
             {PACKAGE_FILE}"
        );
        IgnoredSetting {
            problem: Problem::new(format!("spec.permissions.{field}"), message),
            is_essential: need == Need::Required,
        }
    });
    let settings = find_missing_fields(&package, app).into_iter().map(|(name, field, is_essential)| {
        let message = format!("`{name}` in {PACKAGE_FILE} has no effect; set this field of the App, or change {PACKAGE_FILE} to match");
        IgnoredSetting { problem: Problem::new(format!("spec.{field}"), message), is_essential }
    });
    requests.chain(settings).collect()
}

/// Each request without a grant: the field of `spec.permissions`, what is requested, and how much it is needed.
fn find_missing_grants(package: &PackageSpec, app: &AppSpec) -> Vec<(&'static str, String, Need)> {
    let (requested, granted) = (&package.permissions, &app.permissions);
    let mut missing = Vec::new();
    for port in requested.ports.iter().filter(|_| !granted.host_network) {
        let wanted = (port.container_port, port.protocol == PortProtocol::Tcp);
        if granted.ports.iter().all(|it| (it.container_port, it.protocol.is_tcp()) != wanted) {
            missing.push(("ports", format!("container port {}", port.container_port), port.need));
        }
    }
    // The admin chooses the Folder, and the device of a class.
    for folder in
        requested.folders.iter().filter(|it| granted.folders.iter().all(|grant| grant.path != it.path))
    {
        missing.push(("folders", format!("the folder {} at {}", folder.folder, folder.path), folder.need));
    }
    for device in &requested.devices {
        // The digit stands for the part of the name that a pattern leaves open.
        let class = DeviceClass::of(&device.path.replace('*', "0"));
        if granted.devices.iter().all(|grant| DeviceClass::of(&grant.path) != class) {
            missing.push(("devices", format!("the device {}", device.path), device.need));
        }
    }
    for capability in &requested.capabilities {
        if granted.capabilities.iter().all(|grant| grant.name != capability.name) {
            missing.push(("capabilities", format!("the capability {}", capability.name), capability.need));
        }
    }
    // A request names a package, which may be installed under any name.
    for other in requested.apps.iter().filter(|_| granted.apps.is_empty()) {
        missing.push(("apps", format!("access to the app {}", other.name), other.need));
    }
    if let Some(request) = requested.host_network.as_ref().filter(|_| !granted.host_network) {
        missing.push(("hostNetwork", "host networking".to_owned(), request.need));
    }
    if let Some(request) = requested.lan.as_ref().filter(|_| !granted.reaches_lan()) {
        missing.push(("lan", "local network access".to_owned(), request.need));
    }
    missing
}

/// Each other setting that the App lacks: its name in the package, the App's field, and whether it is essential.
fn find_missing_fields(package: &PackageSpec, app: &AppSpec) -> Vec<(&'static str, &'static str, bool)> {
    let has_other_service = app.main_service.as_ref().is_some_and(|name| *name != package.main_service);
    // Without `mainPort`, the App uses the Compose file's first port, which is usually the package's.
    let has_other_port =
        app.main_port.zip(package.main_port).is_some_and(|(own, other)| own != i32::from(other));
    let lacks_sign_in = package.access == package::Access::Household && app.access.is_none();
    let has_internet = !package.permissions.internet && app.permissions.internet;
    let lacks_deadline =
        package.migration_deadline_seconds.is_some() && app.migration_deadline_seconds.is_none();
    let checks = [
        (has_other_service, "mainService", "mainService", true),
        (lacks_sign_in, "access", "access", true),
        (has_internet, "permissions.internet", "permissions.internet", true),
        (has_other_port, "mainPort", "mainPort", false),
        (package.requires_https && !app.secure_context, "requiresHttps", "secureContext", false),
        (!package.databases.is_empty() && app.databases.is_empty(), "databases", "databases", false),
        (!package.hooks.is_empty() && app.hooks.is_empty(), "hooks", "hooks", false),
        (package.oidc.is_some() && app.oidc.is_none(), "oidc", "oidc", false),
        (package.backup.is_some() && app.backup.is_none(), "backup", "backup", false),
        (
            !package.needed_files.is_empty() && app.needed_files.is_empty(),
            "neededFiles",
            "neededFiles",
            false,
        ),
        (lacks_deadline, "migrationDeadlineSeconds", "migrationDeadlineSeconds", false),
    ];
    checks
        .into_iter()
        .filter(|check| check.0)
        .map(|(_, name, field, is_essential)| (name, field, is_essential))
        .collect()
}
