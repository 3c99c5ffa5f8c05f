//! Identifies the machine's Linux distribution, and finds the date on which its security support ends.

use std::path::Path;

use hearth_kinds::machine::updates::OperatingSystem;

use crate::base::kernel::read_text;

/// The program that manages the appliance's system slots. No other installation has it.
pub(super) const SLOTS: &str = "usr/lib/hearth/slots";

/// For each distribution, the column of distro-info-data with the end of its free security support. Debian's long-term
/// support arrives through the same apt source. Ubuntu's extended support needs a subscription.
const SUPPORT_COLUMNS: [(&str, &str); 2] = [("debian", "eol-lts"), ("ubuntu", "eol")];

/// The same dates, for systems on which distro-info-data is missing or predates the announcement.
const BUILT_IN_DATES: [(&str, &str, &str); 6] = [
    ("debian", "11", "2026-08-31"),
    ("debian", "12", "2028-06-30"),
    ("debian", "13", "2030-06-30"),
    ("ubuntu", "22.04", "2027-06-01"),
    ("ubuntu", "24.04", "2029-05-31"),
    ("ubuntu", "26.04", "2031-05-29"),
];

const MAX_NAME_CHARS: usize = 64;

/// `root` is `/` outside tests. A derivative has its own schedule, so it never gets the dates of its parent.
pub(super) fn identify(root: &Path) -> OperatingSystem {
    let files = ["etc/os-release", "usr/lib/os-release"];
    let release = files.iter().find_map(|file| read_text(root.join(file))).unwrap_or_default();
    let field = |key: &str| find_field(&release, key).unwrap_or_default();
    let (id, version) = (field("ID"), field("VERSION_ID"));
    let name = find_field(&release, "NAME").unwrap_or("Linux").trim_end_matches(" GNU/Linux");
    let mut system = OperatingSystem {
        name: format!("{name} {version}").trim().chars().take(MAX_NAME_CHARS).collect(),
        supported_until: load_support_date(root, id, version),
        is_appliance: root.join(SLOTS).exists(),
    };
    if system.support_end().is_none() {
        let built_in = BUILT_IN_DATES.iter().find(|row| row.0 == id && row.1 == version);
        system.supported_until = built_in.map(|row| row.2.to_owned());
    }
    system
}

fn find_field<'a>(release: &'a str, key: &str) -> Option<&'a str> {
    let value = release.lines().rev().find_map(|line| line.trim().strip_prefix(key)?.strip_prefix('='))?;
    Some(value.trim_matches(['"', '\'']))
}

fn load_support_date(root: &Path, id: &str, version: &str) -> Option<String> {
    let (_, title) = SUPPORT_COLUMNS.iter().find(|(distribution, _)| *distribution == id)?;
    let table = read_text(root.join(format!("usr/share/distro-info/{id}.csv")))?;
    let column = table.lines().next()?.split(',').position(|cell| cell == *title)?;
    // Ubuntu's versions look like "24.04 LTS". Debian's unstable release has none.
    let row =
        table.lines().find(|row| !version.is_empty() && row.split([',', ' ']).next() == Some(version))?;
    row.split(',').nth(column).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::identify;

    const DEBIAN: &str = "version,codename,series,created,release,eol,eol-lts,eol-elts\n\
        12,Bookworm,bookworm,2021-08-14,2023-06-10,2026-07-11,2028-07-31,2033-06-30\n\
        13,Trixie,trixie,2023-06-10,2025-08-09,2028-08-09,soon\n\
        14,Forky,forky,2025-08-09,2027-08-01,2030-08-01\n\
        ,Sid,sid,1993-08-16,,,2000-01-01\n";
    const UBUNTU: &str = "version,codename,series,created,release,eol,eol-server,eol-esm\n\
        20.04 LTS,Focal Fossa,focal,2019-10-17,2020-04-23,2025-05-29,2025-05-29,2030-04-23\n";

    #[test]
    fn prefers_system_dates_and_never_guesses() {
        let debian =
            |version: &str| format!("NAME=\"Debian GNU/Linux\"\nID=debian\nVERSION_ID=\"{version}\"\n");
        let cases = [
            (debian("12"), true, "Debian 12", Some("2028-07-31")),
            (debian("12"), false, "Debian 12", Some("2028-06-30")),
            (debian("13"), true, "Debian 13", Some("2030-06-30")),
            (debian("14"), true, "Debian 14", None),
            (debian("1"), true, "Debian 1", None),
            ("NAME='Debian GNU/Linux'\r\nID=debian\r\n".into(), true, "Debian", None),
            ("NAME=Ubuntu\nID=ubuntu\nVERSION_ID=20.04".into(), true, "Ubuntu 20.04", Some("2025-05-29")),
            ("NAME=Other\nID=other\nID_LIKE=debian\nVERSION_ID=12".into(), true, "Other 12", None),
            (String::new(), true, "Linux", None),
        ];
        for (release, has_tables, name, date) in cases {
            let root = tempfile::tempdir().unwrap();
            let tables = root.path().join("usr/share/distro-info");
            fs::create_dir_all(&tables).unwrap();
            fs::create_dir(root.path().join("etc")).unwrap();
            fs::write(root.path().join("etc/os-release"), &release).unwrap();
            if has_tables {
                fs::write(tables.join("debian.csv"), DEBIAN).unwrap();
                fs::write(tables.join("ubuntu.csv"), UBUNTU).unwrap();
            }
            let system = identify(root.path());
            assert_eq!((system.name.as_str(), system.supported_until.as_deref()), (name, date), "{release}");
        }
    }
}
