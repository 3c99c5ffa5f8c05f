//! Turns the error output of `git` and `ssh` into a [`GitError`].

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use hearth_backends::git::{GitError, GitRemote};

const MAX_CAUSE_CHARS: usize = 300;
/// `read.sh` prints this line before it reconnects.
const NEXT_ATTEMPT: &str = "Trying another host key type\n";
const REPOSITORY_MISSING: &str = "' not found|repository not found|does not appear to be a git repository|cannot find repository|could not be found";

/// Lowercase phrases, separated by `|`, and the error that each indicates. The first match counts.
fn known_errors() -> [(&'static str, GitError); 8] {
    [
        ("no space left on device|attempting to allocate|out of memory", GitError::TooLarge),
        ("died of signal 9|died of signal 24", GitError::TimedOut),
        ("returned error: 30", GitError::Redirected),
        (
            "authentication failed|could not read username|returned error: 401|returned error: 403",
            GitError::Authentication,
        ),
        ("permission denied (", GitError::DeployKeyRejected),
        (
            "certificate verification failed|ssl certificate|subject name|ca cert",
            GitError::UntrustedCertificate,
        ),
        ("not found in upstream", GitError::BranchMissing),
        (REPOSITORY_MISSING, GitError::RepositoryMissing),
    ]
}

const CONNECTION_FAILURES: &str = "unable to access|ssh: |connection closed|connection reset|timed out|\
    rpc failed|early eof|hung up unexpectedly|unexpected disconnect";

pub(super) fn explain(stderr: &str, remote: &GitRemote) -> GitError {
    let stderr = stderr.rsplit_once(NEXT_ATTEMPT).map_or(stderr, |(_, last)| last);
    // These lines are the server's own text, which may repeat the request.
    let lines =
        Vec::from_iter(stderr.lines().filter(|line| !line.starts_with("remote:") && !line.is_empty()));
    let text = lines.join("\n").to_lowercase();
    let mentions = |phrases: &str| phrases.split('|').any(|phrase| text.contains(phrase));
    if let Some((_, error)) = known_errors().into_iter().find(|(phrases, _)| mentions(phrases)) {
        return error;
    }
    // GitLab gives this reason only in its own lines. Other phrases there, such as a full disk, are not about this machine.
    let with_remote_lines = stderr.to_lowercase();
    if REPOSITORY_MISSING.split('|').any(|phrase| with_remote_lines.contains(phrase)) {
        return GitError::RepositoryMissing;
    }
    let cause = clean(lines.first().copied().unwrap_or("git ended unexpectedly"), remote);
    if mentions(CONNECTION_FAILURES) { GitError::Unreachable(cause) } else { GitError::Failed(cause) }
}

/// Removes the token, control characters, and durations, which would change the source's status at every poll.
fn clean(line: &str, remote: &GitRemote) -> String {
    let mut line = line.trim_start_matches("fatal: ").trim().to_owned();
    if let Some(token) = remote.token.as_deref().map(str::trim).filter(|token| !token.is_empty()) {
        let login = format!("{}:{token}", remote.username.as_deref().map_or("git", str::trim));
        line = line.replace(token, "***").replace(&BASE64_STANDARD_NO_PAD.encode(login), "***");
    }
    if let Some((before, rest)) = line.split_once(" after ")
        && let Some((_, after)) = rest.split_once(" ms").or_else(|| rest.split_once(" milliseconds"))
    {
        line = format!("{before}{after}");
    }
    line.chars().filter(|letter| !letter.is_control()).take(MAX_CAUSE_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use hearth_backends::git::{GitError, GitRemote};

    use super::{NEXT_ATTEMPT, explain};

    #[test]
    fn cause_is_stable_and_free_of_the_token() {
        let remote = GitRemote { token: Some("s3cret\n".into()), ..GitRemote::default() };
        let refused =
            "fatal: unable to access 'https://a/b/': Failed to connect to a port 443 after 12 ms: Refused\n";
        let cause = "unable to access 'https://a/b/': Failed to connect to a port 443: Refused";
        assert_eq!(explain(refused, &remote), GitError::Unreachable(cause.into()));
        let echo = "remote: s3cret\nfatal: remote error: \u{1b}s3cret Z2l0OnMzY3JldA==\n";
        assert_eq!(explain(echo, &remote), GitError::Failed("remote error: *** ***==".into()));
    }

    #[test]
    fn remote_lines_reveal_only_a_missing_repository() {
        let refusal = |reason: &str| {
            let stderr =
                format!("remote: \nremote: {reason}\nfatal: Could not read from remote repository.\n");
            explain(&stderr, &GitRemote::default())
        };
        assert_eq!(
            refusal("ERROR: The project you were looking for could not be found"),
            GitError::RepositoryMissing
        );
        assert_eq!(
            refusal("No space left on device"),
            GitError::Failed("Could not read from remote repository.".into())
        );
    }

    #[test]
    fn mismatch_of_another_key_type_is_not_the_cause() {
        assert!(include_str!("read.sh").contains(&format!("echo '{}' >&2", NEXT_ATTEMPT.trim_end())));
        let stderr = format!("Host key verification failed.\n{NEXT_ATTEMPT}fatal: bad object\n");
        assert_eq!(explain(&stderr, &GitRemote::default()), GitError::Failed("bad object".into()));
    }
}
