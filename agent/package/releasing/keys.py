"""The two signing keys: Ed25519 for the manifest, which the agent verifies, and OpenPGP for apt and the checksums."""

import base64
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from .system import ReleaseError, run

MANIFEST_KEY = "manifest.pem"
APT_KEY = "apt.asc"
# How each Ed25519 public key starts in DER.
ED25519_PREFIX = bytes.fromhex("302a300506032b6570032100")


@contextmanager
def gnupg_home() -> Iterator[Path]:
    """A private directory, so that the caller's own keyring is neither read nor changed."""
    with TemporaryDirectory() as home:
        try:
            yield Path(home)
        finally:
            run("gpgconf", "--homedir", home, "--kill", "gpg-agent")


def gpg(home: Path, *words: str | Path, stdin: bytes = b"") -> bytes:
    options = ["--batch", "--pinentry-mode=loopback", "--passphrase", "", "--digest-algo=SHA512"]
    return run("gpg", "--homedir", home, *options, *words, stdin=stdin)


def create_keys(directory: Path) -> None:
    if any((directory / name).exists() for name in (MANIFEST_KEY, APT_KEY)):
        raise ReleaseError(f"{directory} has keys already, on which installations may rely; choose another folder")
    with gnupg_home() as home:
        gpg(home, "--quick-generate-key", "Hearth releases", "ed25519", "sign", "never")
        secrets = {
            APT_KEY: gpg(home, "--armor", "--export-secret-keys"),
            MANIFEST_KEY: run("openssl", "genpkey", "-algorithm", "ed25519"),
        }
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    for name, secret in secrets.items():
        (directory / name).touch(mode=0o600, exist_ok=False)
        (directory / name).write_bytes(secret)


def load_public_key(path: Path) -> bytes:
    options = ["-pubin"] if path.suffix == ".pub" else ["-passin", "pass:"]
    try:
        key = run("openssl", "pkey", *options, "-in", path, "-pubout", "-outform", "DER")
    except ReleaseError as error:
        raise ReleaseError(f"{path} must be a key in PEM without a passphrase: {error}") from None
    if not key.startswith(ED25519_PREFIX):
        raise ReleaseError(f"{path} is not an Ed25519 key; 'agent/package/release keys' creates one")
    return key


class Keys:
    """A folder of keys. Its files `*.pub` are further keys that may sign the manifest."""

    def __init__(self, directory: Path, home: Path) -> None:
        for name in (MANIFEST_KEY, APT_KEY):
            if not (directory / name).is_file():
                raise ReleaseError(f"{directory / name} is missing; 'agent/package/release keys' creates new keys")
        self.home = home
        self.manifest_key = directory / MANIFEST_KEY
        self.trusted = [load_public_key(path) for path in (self.manifest_key, *sorted(directory.glob("*.pub")))]
        try:
            gpg(home, "--import", directory / APT_KEY)
            # Otherwise a useless key would be noticed only after the build.
            self.clearsign(b"")
        except ReleaseError as error:
            raise ReleaseError(f"{directory / APT_KEY} must be a secret key without a passphrase: {error}") from None

    def public_manifest_keys(self) -> list[str]:
        return [base64.b64encode(key).decode() for key in self.trusted]

    def sign_manifest(self, content: bytes) -> bytes:
        # With Ed25519, OpenSSL cannot read from a pipe.
        file = self.home / "manifest"
        file.write_bytes(content)
        return run("openssl", "pkeyutl", "-sign", "-rawin", "-inkey", self.manifest_key, "-in", file)

    def has_signed(self, manifest: Path, signature: Path) -> bool:
        file = self.home / "public.der"
        verify = ["openssl", "pkeyutl", "-verify", "-rawin", "-pubin", "-keyform", "DER"]
        for key in self.trusted:
            file.write_bytes(key)
            try:
                run(*verify, "-inkey", file, "-in", manifest, "-sigfile", signature)
            except ReleaseError:
                continue
            return True
        return False

    def public_apt_key(self, *options: str) -> bytes:
        return gpg(self.home, *options, "--export")

    def clearsign(self, content: bytes) -> bytes:
        return gpg(self.home, "--clearsign", stdin=content)

    def sign_detached(self, content: bytes) -> bytes:
        return gpg(self.home, "--armor", "--detach-sign", stdin=content)
