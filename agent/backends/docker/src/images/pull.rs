//! Progress of a pull, summed over all layers.

use std::collections::HashMap;

use bollard::models::CreateImageInfo;
use hearth_backends::images::PullProgress;

/// Bytes by layer. Docker pulls three layers at a time and reports a layer's size only when it starts, so the total grows
/// during the pull. Extracting is not counted.
#[derive(Debug, Default)]
pub(super) struct LayerProgress {
    layers: HashMap<String, PullProgress>,
    /// The last count in the messages, by layer and status.
    counts: HashMap<(Option<String>, Option<String>), Option<i64>>,
}

impl LayerProgress {
    /// Whether a message differs from the last one of its kind. The containerd image store repeats its messages ten times
    /// a second, also while no byte arrives.
    pub(super) fn is_new(&mut self, message: &CreateImageInfo) -> bool {
        let count = message.progress_detail.as_ref().and_then(|detail| detail.current);
        self.counts.insert((message.id.clone(), message.status.clone()), count) != Some(count)
    }

    /// Adds a message of Docker and returns the progress of all layers.
    pub(super) fn update(&mut self, message: &CreateImageInfo) -> PullProgress {
        if let Some(layer) = &message.id {
            self.record(layer, message);
        }
        let mut total = PullProgress::default();
        for layer in self.layers.values() {
            total.done_bytes += layer.done_bytes;
            total.total_bytes += layer.total_bytes;
        }
        total
    }

    fn record(&mut self, layer: &str, message: &CreateImageInfo) {
        match message.status.as_deref() {
            Some("Downloading") => {
                let detail = message.progress_detail.as_ref();
                let done_bytes = detail.and_then(|detail| detail.current).unwrap_or_default().max(0);
                // The size is unknown if the registry does not report it.
                let total_bytes = detail.and_then(|detail| detail.total).unwrap_or_default().max(done_bytes);
                self.layers.insert(layer.to_owned(), PullProgress { done_bytes, total_bytes });
            }
            Some("Verifying Checksum" | "Download complete" | "Pull complete") => {
                if let Some(progress) = self.layers.get_mut(layer) {
                    progress.done_bytes = progress.total_bytes;
                }
            }
            // The layer exists already, is waiting, or is being extracted.
            _ => {}
        }
    }
}
