"""The parts of agent/package/try-images. Start with `commands`."""
