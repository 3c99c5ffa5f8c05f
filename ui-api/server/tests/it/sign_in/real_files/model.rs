//! Two users change files at random, while an app fills the disks and the upkeep of the bins runs.
//!
//! The model predicts the shared directories and the contents of the bins, and both are compared after every step. A file
//! may vanish only if its deletion was confirmed, or if an app has filled the disk and the purge is reported.
#![allow(clippy::print_stdout, reason = "the steps and the seed are needed to repeat a failure")]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use axum::http::Method;
use serde_json::{Value, json};

use super::{
    BIN, Content, Home, KIB, MAIN_DISK, SHARES, Tree, USB_DISK, add_odd_tree, below, content_of, leave_free,
    ok, path_in, scan, send, upload,
};
use crate::test_server::{Answer, ApiClient};

/// Something in a bin that Undo has to bring back.
struct Deletion {
    share: &'static str,
    path: String,
    path_in_bin: String,
    tree: Tree,
}

/// The contents of paths, without owners and modes.
type Contents = BTreeMap<PathBuf, Content>;

struct Model {
    home: Home,
    random: fastrand::Rng,
    /// By absolute path, so that a file in a nested Folder is listed once.
    live: Contents,
    /// The files and symlinks in each bin.
    bins: BTreeMap<&'static str, Vec<Content>>,
    deletions: Vec<Deletion>,
    user: &'static str,
    step: usize,
    /// How often each operation has had each result.
    results: BTreeMap<String, usize>,
}

fn contents(top: &Path) -> Contents {
    scan(top).into_iter().map(|(path, entry)| (below(top, &path), entry.content)).collect()
}

fn scan_shares() -> Contents {
    SHARES.iter().flat_map(|(_, top)| contents(top.as_ref())).collect()
}

fn sorted_files(contents: impl IntoIterator<Item = Content>) -> Vec<Content> {
    let mut files = Vec::from_iter(contents.into_iter().filter(|content| *content != Content::Directory));
    files.sort();
    files
}

fn scan_bin(share: &str) -> Vec<Content> {
    sorted_files(contents(&path_in(share, BIN)).into_values())
}

/// The rest of `all`. Panics unless it contains all of `part`.
fn without(mut all: Vec<Content>, part: &[Content]) -> Vec<Content> {
    for content in part {
        let index = all.iter().position(|other| other == content);
        all.remove(index.unwrap_or_else(|| unreachable!("{content:?} is missing")));
    }
    all
}

impl Model {
    fn client(&self) -> &ApiClient {
        if self.user == "ben" { &self.home.ben } else { &self.home.anna }
    }

    async fn change(&mut self, share: &str, verb: &str, body: Value) -> Option<Value> {
        let answer = send(self.client(), Method::POST, &format!("{share}/{verb}"), &body.to_string()).await;
        self.judge(&format!("{verb} {share} {body}"), answer)
    }

    /// `None` for a refusal, after which nothing may have changed.
    fn judge(&mut self, request: &str, answer: Answer) -> Option<Value> {
        println!("{}: {} {request} -> {}", self.step, self.user, answer.text);
        let reason = answer.body["reason"].as_str().unwrap_or("done");
        let is_expected = ["done", "AlreadyExists", "DiskFull", "RecycleBinFull"].contains(&reason)
            || answer.text.contains("into itself");
        assert!(is_expected, "{}", answer.text);
        *self.results.entry(format!("{} {reason}", request.split(' ').next().unwrap())).or_default() += 1;
        answer.code.is_success().then_some(answer.body)
    }

    fn pick_share(&mut self) -> &'static str {
        self.random.choice([self.user, self.user, "library", "movies", "usb"]).unwrap()
    }

    /// A path that Files lists. The top of a nested Folder is only a destination.
    fn pick(&mut self, share: &str, is_wanted: impl Fn(&Content) -> bool) -> Option<String> {
        let top = path_in(share, "");
        let entries = self.live.iter().filter(|(_, content)| is_wanted(content));
        let paths = entries.filter_map(|(path, _)| path.strip_prefix(&top).ok()?.to_str());
        self.random.choice(Vec::from_iter(paths)).map(str::to_owned)
    }

    fn pick_source(&mut self, share: &str) -> Option<String> {
        let path = self.pick(share, |content| !matches!(content, Content::Symlink(_)))?;
        SHARES.iter().all(|(_, top)| path_in(share, &path) != Path::new(top)).then_some(path)
    }

    fn pick_destination(&mut self, share: &str) -> String {
        let file = self.pick(share, |content| matches!(content, Content::File(..)));
        if let Some(file) = file.filter(|_| self.random.u8(..3) == 0) {
            return file;
        }
        let directory = self.pick(share, |content| *content == Content::Directory).unwrap();
        let long = "ü".repeat(123) + ".jpg";
        let name =
            self.random.choice(["a.jpg", "Italy", "link", "Copy #1 of a.jpg", " 50% ?:", &long]).unwrap();
        // Paths stay below the limit of their length.
        let directory = if directory.len() > 1000 { "" } else { &directory };
        Path::new(directory).join(name).to_str().unwrap().to_owned()
    }

    fn pick_conflict_rule(&mut self) -> (&'static str, bool) {
        (self.random.choice(["Refuse", "KeepBoth", "Replace", "Replace"]).unwrap(), self.random.u8(..3) == 0)
    }

    fn take(&mut self, top: &Path) -> Contents {
        self.live.extract_if(.., |path, _| path.starts_with(top)).collect()
    }

    /// Puts entries at the path of a response. A file that was there must be in the bin, unless its loss was confirmed.
    fn place(
        &mut self,
        (share, result): (&'static str, &Value),
        entries: Contents,
        (rule, permanently): (&str, bool),
    ) {
        let top = path_in(share, result["path"].as_str().unwrap());
        let replaced = Vec::from_iter(self.take(&top).into_values());
        assert!(replaced.is_empty() || rule == "Replace" && matches!(replaced[..], [Content::File(..)]));
        if !permanently || scan_bin(share).len() > self.bins[share].len() {
            self.bins.get_mut(share).unwrap().extend(replaced);
        }
        self.live.extend(entries.into_iter().map(|(path, content)| (below(&top, &path), content)));
    }

    async fn upload(&mut self) {
        let (share, rule) = (self.pick_share(), self.pick_conflict_rule());
        let (path, bytes) =
            (self.pick_destination(share), self.random.choice([1, 20, 200, 900]).unwrap() * KIB);
        let content = content_of(&format!("upload {}", self.step), bytes);
        let more = format!("&ifExists={}&permanently={}", rule.0, rule.1);
        let answer = upload(self.client(), (share, &path), &content, &more).await;
        if let Some(result) = self.judge(&format!("upload {share} {path} {bytes} {more}"), answer) {
            let file = Content::File(content[..64].to_owned(), content.len() as u64);
            self.place((share, &result), [(PathBuf::new(), file)].into(), rule);
        }
    }

    async fn transfer(&mut self, verb: &str) {
        let (share, to_share, rule) = (self.pick_share(), self.pick_share(), self.pick_conflict_rule());
        let (Some(path), to) = (self.pick_source(share), self.pick_destination(to_share)) else { return };
        let request =
            json!({ "path": path, "toShare": to_share, "to": to, "ifExists": rule.0, "permanently": rule.1 });
        let Some(result) = self.change(share, verb, request).await else { return };
        let source = path_in(share, &path);
        let mut entries = self.take(&source);
        if verb == "copy" {
            self.live.extend(entries.clone());
            let links = entries.extract_if(.., |_, content| matches!(content, Content::Symlink(_))).count();
            assert_eq!(result["skipped"], links);
        }
        let relative =
            |(path, content): (PathBuf, _)| (path.strip_prefix(&source).unwrap().to_owned(), content);
        self.place((to_share, &result), entries.into_iter().map(relative).collect(), rule);
    }

    async fn delete(&mut self) {
        let (share, permanently) = (self.pick_share(), self.random.u8(..6) == 0);
        let Some(path) = self.pick_source(share) else { return };
        let tree = scan(&path_in(share, &path));
        let request = json!({ "path": path, "permanently": permanently });
        let Some(result) = self.change(share, "delete", request).await else { return };
        let deleted = self.take(&path_in(share, &path));
        if !permanently {
            self.bins.get_mut(share).unwrap().extend(sorted_files(deleted.into_values()));
            self.deletions.push(Deletion {
                share,
                path,
                path_in_bin: result["path"].as_str().unwrap().into(),
                tree,
            });
        }
    }

    async fn undo(&mut self, index: usize) {
        let Deletion { share, path, path_in_bin, tree } = self.deletions.swap_remove(index);
        // The upkeep renames a file in the bin if a new directory has its name. It is restored at the end.
        let is_file = tree[Path::new("")].content != Content::Directory;
        if is_file && scan(&path_in(share, BIN).join(&path_in_bin)) != tree {
            return;
        }
        let place = path_in(share, &path);
        let is_open =
            |above: &Path| self.live.get(above).is_none_or(|content| *content == Content::Directory);
        let is_free = !self.live.contains_key(&place) && place.ancestors().all(is_open);
        let restored = self.restore(share, &path_in_bin).await;
        if is_free {
            assert_eq!((restored, scan(&place)), (path, tree));
        }
    }

    /// Nothing that exists may change, and exactly the restored files must appear.
    async fn restore(&mut self, share: &'static str, path: &str) -> String {
        let files = sorted_files(contents(&path_in(share, BIN).join(path)).into_values());
        self.user = if share == "ben" { "ben" } else { "anna" };
        let result = self.change(share, "restore", json!({ "path": path })).await.unwrap();
        let mut added = scan_shares();
        let kept = Contents::from_iter(added.extract_if(.., |path, _| self.live.contains_key(path)));
        assert_eq!((&kept, &sorted_files(added.values().cloned())), (&self.live, &files));
        self.live.extend(added);
        self.bins.insert(share, without(self.bins[share].clone(), &files));
        result["path"].as_str().unwrap().to_owned()
    }

    fn add_odd_tree(&mut self) {
        let (share, name) = (self.pick_share(), format!("old {}", self.step));
        let space = rustix::fs::statvfs(path_in(share, "")).unwrap();
        // Only `fill_disk` may cause a purge.
        if space.f_bavail > space.f_blocks * 11 / 100 {
            add_odd_tree(share, &name, &name);
            self.live.extend(contents(&path_in(share, &name)));
        }
    }

    async fn fill_disk(&mut self) {
        let disk = self.random.choice([MAIN_DISK, MAIN_DISK, USB_DISK]).unwrap();
        let percent = self.random.choice([8, 9, 12, 13, 14, 16, 20, 100]).unwrap();
        println!("{}: an app leaves {percent}% of {disk} free", self.step);
        let mut reported = Vec::new();
        for (share, _) in SHARES {
            reported.push(self.home.count_purged(share).await);
        }
        leave_free(disk, percent);
        self.home.run_upkeep_after(120);
        for ((share, _), before) in SHARES.into_iter().zip(reported) {
            let purged = without(self.bins.insert(share, scan_bin(share)).unwrap(), &self.bins[share]);
            assert_eq!(self.home.count_purged(share).await - before, purged.len() as u64, "{share}");
            if !purged.is_empty() {
                *self.results.entry("purge".into()).or_default() += 1;
                self.deletions.retain(|it| {
                    it.share != share || scan(&path_in(share, BIN).join(&it.path_in_bin)) == it.tree
                });
            }
        }
    }

    fn check(&mut self) {
        self.home.run_upkeep_after(120);
        assert_eq!(scan_shares(), self.live);
        for (share, files) in &self.bins {
            assert_eq!(scan_bin(share), sorted_files(files.clone()), "the bin of {share}");
            assert!(scan(&path_in(share, "#recycle/.unfinished")).len() <= 1, "{share} has a leftover");
        }
    }

    async fn run(&mut self, steps: usize) {
        for _ in 0..steps {
            (self.step, self.user) = (self.step + 1, self.random.choice(["anna", "ben"]).unwrap());
            match self.random.u8(..20) {
                0..4 => self.upload().await,
                4..6 => self.transfer("copy").await,
                6..11 => self.transfer("move").await,
                11..15 => self.delete().await,
                15..17 if !self.deletions.is_empty() => {
                    let index = self.random.usize(..self.deletions.len());
                    self.undo(index).await;
                }
                15..18 => self.add_odd_tree(),
                _ => self.fill_disk().await,
            }
            self.check();
        }
    }

    /// Whatever is still in a bin can be restored through what Files lists.
    async fn restore_everything(&mut self) {
        self.deletions.clear();
        for disk in [MAIN_DISK, USB_DISK] {
            leave_free(disk, 100);
        }
        for (share, _) in SHARES {
            let route = format!("{share}/entries?trash=true&limit=1000");
            let page = ok(send(self.home.user_of(share), Method::GET, &route, "").await);
            let entries = page["items"].as_array().unwrap().iter();
            let mut paths = Vec::from_iter(entries.map(|entry| entry["path"].as_str().unwrap()));
            // A folder's plain name also stands for its version.
            paths.sort_by_key(|path| !path.starts_with("Copy #"));
            for path in paths {
                self.restore(share, path).await;
            }
            assert_eq!(self.bins[share], []);
        }
        self.check();
    }
}

/// Returns how often each operation has had each result, or `None` outside the private host.
async fn run_seeds(seeds: u64, steps: usize) -> Option<BTreeMap<String, usize>> {
    let first: u64 = std::env::var("HEARTH_TEST_SEED").map_or(1, |seed| seed.parse().unwrap());
    let (home, random) = (Box::pin(Home::start()).await?, fastrand::Rng::with_seed(first));
    let (live, bins) = (scan_shares(), SHARES.map(|(share, _)| (share, Vec::new())).into());
    let mut model = Model {
        home,
        random,
        live,
        bins,
        deletions: Vec::new(),
        user: "anna",
        step: 0,
        results: BTreeMap::new(),
    };
    for seed in first..first + seeds {
        println!("HEARTH_TEST_SEED={seed}");
        model.random.seed(seed);
        model.run(steps).await;
        model.restore_everything().await;
        // The next seed starts with empty shares.
        super::shell(
            r#"for top; do find "$top" -mindepth 1 -maxdepth 1 ! -name '#recycle' ! -name Movies -exec rm -r {} +; done"#,
            &SHARES.map(|(_, top)| top),
        );
        model.live = scan_shares();
    }
    println!("{:#?}", model.results);
    Some(model.results)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn random_changes_lose_no_file() {
    run_seeds(1, 80).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long, and needs the real machine"]
async fn long_random_changes_lose_no_file() {
    let Some(results) = run_seeds(12, 300).await else { return };
    for result in
        ["move done", "restore done", "copy DiskFull", "upload DiskFull", "delete RecycleBinFull", "purge"]
    {
        assert!(results.contains_key(result), "no step has ended with {result}");
    }
}
