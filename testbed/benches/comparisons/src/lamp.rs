//! The kind that all benchmarks use, and its controller, which never finds a difference.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::StreamExt;
use futures::stream::BoxStream;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Trigger, Unavailable, Wait,
};
use hearth_engine::store::StoreHooks;
use hearth_engine::{Key, Object, OpenOptions, Store, SystemClock, WriteOptions};
use hearth_meta::{CommonStatus, HasCommonStatus, KindInfo, Reason, Scope};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::sync::mpsc;

pub(crate) const KIND: &str = "Lamp";

#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(group = "test.dev", version = "v1", kind = "Lamp", plural = "lamps", namespaced)]
#[kube(status = "LampStatus", derive = "PartialEq")]
pub(crate) struct LampSpec {
    color: String,
    #[serde(default)]
    env: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct LampStatus {
    #[serde(flatten)]
    common: CommonStatus,
}

impl HasCommonStatus for LampStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

/// A controller that reports every lamp as in sync.
pub(crate) struct Lamps {
    /// What it does while it observes.
    pub(crate) activity: Activity,
    /// Keys to reconcile again.
    pub(crate) due: std::sync::Mutex<Option<mpsc::UnboundedReceiver<Key>>>,
}

/// Additional work of each observation.
pub(crate) enum Activity {
    Nothing,
    /// Sends the lamp's key, so that it is due again immediately.
    Requeue(mpsc::UnboundedSender<Key>),
    /// Sends the lamp's name, takes some time, and makes the lamp due again after a delay.
    Work {
        work: Duration,
        again: Duration,
        names: mpsc::UnboundedSender<String>,
    },
}

impl Lamps {
    pub(crate) fn new(activity: Activity) -> Self {
        Self { activity, due: std::sync::Mutex::new(None) }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NoStep;

impl Step for NoStep {
    fn description(&self) -> String {
        "Do nothing".into()
    }
    fn event(&self) -> (&'static str, String) {
        ("Done", "Did nothing".into())
    }
}

#[async_trait]
impl Controller for Lamps {
    type Kind = Lamp;
    type Subject = Desired<Lamp>;
    type Observed = ();
    type Step = NoStep;
    const NAME: &'static str = "lamp";

    fn backend_events(&self) -> Option<BoxStream<'static, Trigger>> {
        let due = self.due.lock().ok()?.take()?;
        let triggers = futures::stream::unfold(due, |mut due| async {
            let key = due.recv().await?;
            Some((Trigger::Key(key), due))
        });
        Some(triggers.boxed())
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        Ok(Vec::new())
    }

    async fn observe(&self, lamp: &Desired<Lamp>) -> Result<(), Unavailable> {
        // The receiver is dropped at the end of the measurement.
        match &self.activity {
            Activity::Requeue(due) => {
                let _ = due.send(Key::new(KIND, lamp.namespace(), lamp.name()));
            }
            Activity::Work { work, names, .. } => {
                let _ = names.send(lamp.name().to_owned());
                tokio::time::sleep(*work).await;
            }
            _ => {}
        }
        Ok(())
    }

    fn diff(&self, _: &Desired<Lamp>, (): &()) -> Comparison {
        Comparison::Owned(Vec::new())
    }

    fn plan(&self, lamp: &Desired<Lamp>, (): &()) -> Plan<NoStep> {
        match &self.activity {
            Activity::Work { work, again, .. } => {
                let until = lamp.now.saturating_add(*work + *again);
                let wait = Wait::new(Reason::DependencyNotReady, "It is due again soon");
                Plan::wait(until.map_or(wait.clone(), |until| wait.until(until)))
            }
            _ => Plan::nothing(),
        }
    }

    async fn act(&self, _: &NoStep, _: &Desired<Lamp>, _: &StepContext) -> Result<(), StepError> {
        Ok(())
    }

    fn status(
        &self,
        lamp: &Desired<Lamp>,
        observed: Result<&(), &Unavailable>,
        end: &Outcome<NoStep>,
    ) -> StatusReport<Lamp> {
        let common = end.common_status(lamp.deleting, observed.copied(), Reason::InSync);
        StatusReport { status: LampStatus { common }, conditions: Vec::new() }
    }
}

/// Opens a store for lamps.
pub(crate) async fn open(folder: &Path, hooks: StoreHooks) -> anyhow::Result<Store> {
    let kind = |kind: &'static str, scope| KindInfo {
        has_status: true,
        ..KindInfo::new("test.dev", kind, (kind, kind), scope)
    };
    let kinds = vec![kind("Namespace", Scope::Cluster), kind(KIND, Scope::Namespaced)];
    let options = OpenOptions { data_dir: folder.to_owned(), kinds, clock: Arc::new(SystemClock::start()) };
    Ok(Store::open_with_hooks(options, hooks).await?)
}

pub(crate) async fn create_namespace(store: &Store, name: &str) -> anyhow::Result<()> {
    let namespace = json!({"apiVersion": "test.dev/v1", "kind": "Namespace", "metadata": {"name": name}});
    let namespace = Object::from_value(namespace).map_err(anyhow::Error::msg)?;
    store.create(namespace, &WriteOptions::default()).await?;
    Ok(())
}

pub(crate) fn lamp(namespace: &str, name: &str, color: String) -> anyhow::Result<Object> {
    let lamp = json!({
        "apiVersion": "test.dev/v1", "kind": KIND,
        "metadata": {"name": name, "namespace": namespace}, "spec": {"color": color}
    });
    Object::from_value(lamp).map_err(anyhow::Error::msg)
}

/// A lamp with as many fields as a typical Container.
pub(crate) fn large_lamp(namespace: &str, name: &str) -> anyhow::Result<Object> {
    let mut lamp = lamp(namespace, name, "red".into())?;
    let env: BTreeMap<String, String> =
        (0..20).map(|number| (format!("SETTING_NUMBER_{number}"), format!("value of {name}"))).collect();
    lamp.body.insert("spec".into(), json!({"color": "red", "env": env}));
    Ok(lamp)
}

/// Creates many objects concurrently.
pub(crate) async fn create_all(store: &Store, objects: Vec<Object>) -> anyhow::Result<()> {
    let created = objects.into_iter().map(|object| {
        let store = store.clone();
        async move { store.create(object, &WriteOptions::default()).await }
    });
    let mut created = futures::stream::iter(created).buffer_unordered(256);
    while let Some(created) = created.next().await {
        created?;
    }
    Ok(())
}
