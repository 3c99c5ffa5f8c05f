//! Parts of the Kubernetes API that the server computes on request instead of storing them.

use crate::OtherProtocol;
use crate::endpoint::endpoints;

endpoints! {
    /// Lists or watches the catalog's packages.
    ListPackages: GET "/apis/hearth.dev/v1/packages" { access: Permission("list packages"), returns: OtherProtocol }

    /// Returns one package of the catalog.
    ShowPackage(name): GET "/apis/hearth.dev/v1/packages/{name}"
        { access: Permission("get packages"), returns: OtherProtocol }

    /// Runs a command in a container over a WebSocket, for `hearth exec` and `kubectl exec`. With `oneOff=true`, it runs in
    /// a temporary copy of the container, which need not be running.
    ExecInPod(namespace, name): GET "/api/v1/namespaces/{namespace}/pods/{name}/exec"
        { access: Permission("create pods/exec"), returns: OtherProtocol }

    /// Runs a command in a container, for clients that send this request with POST.
    PostExecInPod(namespace, name): POST "/api/v1/namespaces/{namespace}/pods/{name}/exec"
        { access: Permission("create pods/exec"), returns: OtherProtocol }

    /// Streams a container's log, for `kubectl logs`.
    ReadPodLog(namespace, name): GET "/api/v1/namespaces/{namespace}/pods/{name}/log"
        { access: Permission("get pods/log"), returns: OtherProtocol }

    /// Lists or watches the machines as Kubernetes Nodes.
    ListNodes: GET "/api/v1/nodes" { access: Permission("list nodes"), returns: OtherProtocol }

    /// Returns one machine as a Kubernetes Node.
    ShowNode(name): GET "/api/v1/nodes/{name}" { access: Permission("get nodes"), returns: OtherProtocol }

    /// Reports the CPU and memory usage of Pods and Nodes, for `kubectl top`.
    ShowResourceMetrics(path): GET "/apis/metrics.k8s.io/v1beta1/{*path}"
        { access: Permission("read pods or nodes in metrics.k8s.io"), returns: OtherProtocol }
}
