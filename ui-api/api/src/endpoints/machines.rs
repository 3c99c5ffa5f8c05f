//! Machines, their updates and their network. These are read on request, and the actions are not desired state.

use crate::endpoint::endpoints;
use crate::joining::{JoinToken, JoinTokenRequest};
use crate::line::{Line, LineQuery};
use crate::machine::{MachineSettings, MachineUpdates, PowerRequest, ReleaseRequest};
use crate::machines::{ListedMachine, NodeQuery};
use crate::phones::RemoteOffer;
use crate::{List, OtherProtocol};

endpoints! {
    /// Lists all machines with their health, resource usage and apps.
    ListMachines: GET "/hearth/v1/machines" { access: Admins, returns: List<ListedMachine> }

    /// Creates the token with which a machine joins. Earlier tokens for that machine stop working.
    CreateJoinToken(name): POST "/hearth/v1/machines/{name}/token"
        { access: Admins, body: JoinTokenRequest, returns: JoinToken }

    /// Opens the connection of a joined machine's agent, which proves its key after the protocol upgrade.
    ConnectMachine(name): GET "/hearth/v1/machines/{name}/link" { access: Anyone, returns: OtherProtocol }

    /// Shows the main server's hostname, time zone and network interfaces.
    ShowMachineSettings: GET "/hearth/v1/machine" { access: Admins, returns: MachineSettings }

    /// Restarts or shuts down the main server.
    ShutDownMachine: POST "/hearth/v1/machine/power" { access: Admins, body: PowerRequest }

    /// Confirms a NetworkChange, so that it is not rolled back. Send the request to the new IP address, or from the
    /// server itself.
    ConfirmNetworkChange(name): POST "/hearth/v1/machine/network-changes/{name}/confirm" { access: Admins }

    /// Shows the available updates for Hearth and the operating system.
    ShowMachineUpdates: GET "/hearth/v1/machine/updates" { access: Admins, query: NodeQuery, returns: MachineUpdates }

    /// Checks for updates for Hearth and the operating system.
    CheckMachineUpdates: POST "/hearth/v1/machine/updates/check"
        { access: Admins, query: NodeQuery, returns: MachineUpdates }

    /// Downloads the available Hearth release, and requests its installation.
    InstallRelease: POST "/hearth/v1/machine/updates/hearth"
        { access: Admins, query: NodeQuery, body: ReleaseRequest, returns: MachineUpdates }

    /// Starts installing the operating system's security updates.
    InstallSecurityUpdates: POST "/hearth/v1/machine/updates/security"
        { access: Admins, query: NodeQuery, returns: MachineUpdates }

    /// Starts the automatic updates that are waiting for the update window, including a restart if that is automatic too.
    RunScheduledUpdates: POST "/hearth/v1/machine/updates/run"
        { access: Admins, query: NodeQuery, returns: MachineUpdates }

    /// Checks the internet connection for CGNAT, double NAT and IPv6, and reports which remote access methods can work.
    CheckInternetConnection: GET "/hearth/v1/line" { access: Admins, query: LineQuery, returns: Line }

    /// Reports whether the VPN is available for new devices, and how they reach the dashboard.
    ShowRemoteOffer: GET "/hearth/v1/remote-offer" { access: SignedIn, returns: RemoteOffer }
}
