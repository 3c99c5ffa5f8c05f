"""The parts of agent/package/release. Start with `commands`."""
