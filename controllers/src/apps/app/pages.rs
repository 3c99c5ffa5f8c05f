//! Builds the objects that make an app's web UIs ("pages") reachable: the main page, and additional pages from
//! `spec.pages`, such as an admin UI on another port. Each page gets a Route (a reverse proxy entry) and an MdnsName (a
//! `.local` hostname).
//!
//! The main page's objects are named after the App. An additional page's objects carry the page name in a label.

use hearth_charts::admit::{AdmittedApp, Service};
use hearth_engine::Object;
use hearth_kinds::app::{PageStatus, refuse_for_replicas};
use hearth_kinds::container::PortState;
use hearth_kinds::route::{ANY_PORT, RouteMode, Splash, Upstream};
use hearth_kinds::{Access, App, AppPage, AppSpec, AppStatus, MdnsName, MdnsNameSpec, Route, RouteSpec};
use hearth_meta::{ObjectMeta, Problem, Text, labels, text};

use super::address::MainPort;
use super::children::Children;
use super::local_name::find_unpublished;
use super::render::Rendering;
use crate::support::naming::child_name;

/// A page as the proxy serves it.
pub(super) struct Page<'a> {
    /// `None` for the main page.
    additional: Option<&'a AppPage>,
    /// The name of its Route and of its MdnsName.
    pub(super) object_name: String,
    host: String,
    pub(super) container: String,
    /// `None` while the port depends on an image that is not pulled yet.
    port: Option<i32>,
}

/// Returns the app's pages, the main page first. The temporary copy of an app that tests a backup has no pages.
pub(super) fn list<'a>(rendering: &Rendering<'a>) -> Vec<Page<'a>> {
    let (spec, app) = (&rendering.app().spec, rendering.desired.name());
    let main = || {
        Some(Page {
            additional: None,
            object_name: app.to_owned(),
            host: spec.host().filter(|_| rendering.has_route())?,
            container: rendering.container_name(&rendering.main()?.name),
            port: if let MainPort::Known(port) = rendering.main_port() { Some(port) } else { None },
        })
    };
    let additional = |page: &'a AppPage| {
        Some(Page {
            additional: Some(page),
            object_name: child_name(app, &format!("page-{}", page.name)),
            host: spec.page_host(page).filter(|_| !rendering.is_unattended_copy())?,
            container: rendering.container_name(&page.service),
            port: Some(page.port.into()),
        })
    };
    main().into_iter().chain(list_possible(rendering).into_iter().filter_map(additional)).collect()
}

/// Returns the additional pages that the running version can serve. An earlier version may lack a service or a grant.
pub(super) fn list_possible<'a>(rendering: &Rendering<'a>) -> Vec<&'a AppPage> {
    let spec = &rendering.app().spec;
    spec.pages.iter().filter(|page| find_problem(spec, rendering.admitted, page).is_none()).collect()
}

/// The port that a service other than the main one must open before it is ready.
pub(super) fn readiness_port(rendering: &Rendering<'_>, service: &Service) -> Option<i32> {
    let page = list_possible(rendering).into_iter().find(|page| page.service == service.name)?;
    (rendering.main()?.name != service.name).then_some(page.port.into())
}

/// The name of the additional page that a Route belongs to.
pub(super) fn page_of(route: &ObjectMeta) -> Option<&String> {
    route.labels.as_ref()?.get(labels::PAGE)
}

/// Returns the access rules for the main page or for an additional page.
pub(super) fn access(app: &App, is_additional: bool) -> Option<Access> {
    app.spec.access.clone().map(|access| if is_additional { access.for_further_page() } else { access })
}

impl Page<'_> {
    pub(super) fn route(&self, rendering: &Rendering<'_>, mode: RouteMode, splash: Splash) -> Object {
        let (app, name) = (rendering.app(), rendering.desired.name());
        let (host_names, web_port, title) = match self.additional {
            None => (&app.spec.host_names, app.spec.web_port, name.to_owned()),
            Some(page) => (&page.host_names, page.web_port.map(i32::from), format!("{name} ({})", page.name)),
        };
        let upstream = self.port.filter(|_| mode != RouteMode::Splash);
        let upstream = upstream.map(|port| Upstream { container: self.container.clone(), port });
        let mode = if upstream.is_some() { mode } else { RouteMode::Splash };
        let spec = RouteSpec {
            hosts: [&self.host].into_iter().chain(host_names).cloned().collect(),
            port: Some(web_port.unwrap_or(ANY_PORT)),
            title: Some(title),
            mode,
            splash: (mode != RouteMode::Upstream).then_some(splash),
            upstream,
            device: None,
            access: access(app, self.additional.is_some()),
        };
        self.labelled(rendering.child(Route::new(&self.object_name, spec), None))
    }

    /// Renders the page's mDNS name. A VPS publishes none.
    pub(super) fn mdns_name(&self, rendering: &Rendering<'_>) -> Option<Object> {
        let name = MdnsName::new(&self.object_name, MdnsNameSpec { host: self.host.clone() });
        (!rendering.settings.is_hosted).then(|| self.labelled(rendering.child(name, None)))
    }

    fn labelled(&self, mut object: Object) -> Object {
        let label = self.additional.map(|page| (labels::PAGE.to_owned(), page.name.clone()));
        object.metadata.labels.get_or_insert_default().extend(label);
        object
    }
}

/// Pages that do not fit the services of the compose file.
pub(super) fn check(spec: &AppSpec, admitted: &AdmittedApp) -> Vec<Problem> {
    let problem = |(index, page): (usize, &AppPage)| {
        Some(find_problem(spec, admitted, page)?.under(&format!("spec.pages[{index}]")))
    };
    spec.pages.iter().enumerate().filter_map(problem).collect()
}

fn find_problem(spec: &AppSpec, admitted: &AdmittedApp, page: &AppPage) -> Option<Problem> {
    let services = || admitted.services.iter().filter(|service| !service.job);
    let Some(service) = services().find(|service| service.name == page.service) else {
        let message = text!(
            ServiceUnknown,
            "there is no service {name:?}; use one of {services}",
            name = page.service,
            services = Vec::from_iter(services().map(|service| service.name.as_str())).join(", ")
        );
        return Some(Problem::new("service", message));
    };
    let (is_main, port) = (admitted.main_service.as_ref() == Some(&page.service), i32::from(page.port));
    let is_granted =
        spec.permissions.ports.iter().any(|it| it.protocol.is_tcp() && it.host_port == page.port);
    if spec.permissions.host_network && is_main && spec.main_port != Some(port) && !is_granted {
        // Any other port may belong to another program of the machine.
        let message =
            text!(PagePortNotGranted, "must be a granted port with hostNetwork; add it to the app's ports");
        return Some(Problem::new("port", message));
    }
    let first = spec.pages.iter().find(|other| other.service == page.service).map(|it| i32::from(it.port));
    let only_port = if is_main { spec.main_port } else { first };
    let has_replicas = super::replicas::count(spec, service).is_some();
    (has_replicas && only_port != Some(port)).then(|| {
        refuse_for_replicas("port", text!(ReplicasHaveOnePort, "a replica gets visitors at only one port"))
    })
}

/// Adds the addresses of the additional pages to the status, and a warning for each that does not work.
pub(super) fn report(status: &mut AppStatus, rendering: &Rendering<'_>, children: &Children) {
    status.pages.clear();
    for page in list(rendering) {
        let Some(additional) = page.additional else { continue };
        let (url, domain_url) = find_urls(rendering, &page, additional);
        let route = children.route(&page.object_name).and_then(|route| route.status.as_ref());
        let unpublished = find_unpublished(children, &page.object_name, &url);
        status.pages.push(PageStatus {
            name: additional.name.clone(),
            url,
            domain_url,
            port: route.and_then(|route| route.port),
            name_unpublished: unpublished.is_some(),
        });
        status.warnings.extend(unpublished);
        status.warnings.extend(route.and_then(|route| route.port_problem.clone()).map(|problem| {
            text!(
                PageAnswersOnlyAtName,
                "Web UI {name} is only reachable by hostname: {problem}, or set a different webPort for it",
                name = additional.name
            )
        }));
        status.warnings.extend(find_closed_port(children, &page, additional));
    }
}

/// Returns the page's URLs, which are the URLs that an app with the page's hostnames would have.
fn find_urls(rendering: &Rendering<'_>, page: &Page<'_>, additional: &AppPage) -> (String, Option<String>) {
    let spec = AppSpec {
        local_name: page.host.strip_suffix(".local").map(str::to_owned),
        host_names: additional.host_names.clone(),
        secure_context: rendering.app().spec.secure_context,
        ..AppSpec::default()
    };
    let (app, settings) = (App::new(&page.object_name, spec), rendering.settings);
    let domain_url = settings.domain_url(&app);
    let url = domain_url.clone().filter(|_| settings.is_hosted).or_else(|| settings.url(&app));
    (url.unwrap_or_default(), domain_url)
}

fn find_closed_port(children: &Children, page: &Page<'_>, additional: &AppPage) -> Option<Text> {
    let port = children.container(&page.container)?.status.as_ref()?.port?;
    let is_closed =
        Some(port.number) == page.port && matches!(port.state, PortState::Closed | PortState::NeverOpen);
    is_closed.then(|| {
        text!(
            PagePortClosed,
            "Web UI {name} points to port {port} of {service}, which is not responding; correct the port, or remove the web UI",
            name = additional.name,
            port = additional.port,
            service = additional.service
        )
    })
}
