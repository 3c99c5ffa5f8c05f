"""Prints the libraries of the integrations that a new Home Assistant loads, given the folder of its package."""

import json
import re
import sys
from pathlib import Path

# Those of the start and of the onboarding, besides one for each type of entity.
INTEGRATIONS = ["analytics", "backup", "default_config", "hardware", "google_translate", "met", "radio_browser"]


def main(package: Path) -> None:
    manifests = {path.parent.name: json.loads(path.read_text()) for path in package.glob("components/*/manifest.json")}
    pending = INTEGRATIONS + [name for name, manifest in manifests.items() if manifest.get("integration_type") == "entity"]
    loaded: set[str] = set()
    while pending:
        name = pending.pop()
        if name not in loaded:
            loaded.add(name)
            pending += manifests[name].get("dependencies", []) + manifests[name].get("after_dependencies", [])
    libraries = {library for name in loaded for library in manifests[name].get("requirements", [])}
    # The second factor of the sign-in names its libraries in its code.
    libraries.update(re.findall(r'"(\w+==[\d.]+)"', (package / "auth/mfa_modules/totp.py").read_text()))
    print(*sorted(libraries), sep="\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
