//! A device with its own Avahi. The stories in `testbed` use it too.
#![allow(clippy::disallowed_methods, reason = "the tests start Avahi")]

use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::os::fd::AsFd as _;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Mutex;
use std::time::Duration;

use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};
use serde::Serialize;
use serde::de::DeserializeOwned;
use zbus::{Connection, DynamicType, OwnedObjectPath, Type};

const SERVICE: &str = "org.freedesktop.Avahi";
const ESTABLISHED: i32 = 2;

pub(crate) struct Device {
    process: Child,
    /// Takes commands. The script ends with it.
    input: Option<ChildStdin>,
    answers: Mutex<BufReader<ChildStdout>>,
    /// The address of its D-Bus.
    pub(crate) bus: String,
    pub(crate) address: &'static str,
    /// Keeps the names that it has published.
    connection: tokio::sync::OnceCell<Connection>,
}

impl Device {
    pub(crate) fn start(folder: &Path, name: &str, address: &'static str) -> Self {
        let folder = folder.join(name);
        std::fs::create_dir(&folder).unwrap();
        let mut process = Command::new("unshare")
            .args(["--net", "--mount", "--uts", "sh", "-c", include_str!("host.sh"), "host.sh"])
            .args([folder.as_os_str(), address.as_ref()])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let input = process.stdin.take();
        let answers = Mutex::new(BufReader::new(process.stdout.take().unwrap()));
        let bus = format!("unix:path={}/bus", folder.display());
        let connection = tokio::sync::OnceCell::new();
        let device = Self { process, input, answers, bus, address, connection };
        device.read_answer("ready");
        device
    }

    /// Connects two devices by a network cable.
    pub(crate) fn connect(&self, other: &Self) {
        let link = Command::new("nsenter")
            .arg(format!("--net=/proc/{}/ns/net", self.process.id()))
            .args(["ip", "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns"])
            .arg(other.process.id().to_string())
            .status();
        assert!(link.unwrap().success(), "the devices are connected");
        self.run("network");
        other.run("network");
    }

    /// Runs a command of `host.sh`.
    pub(crate) fn run(&self, command: &str) {
        writeln!(self.input.as_ref().unwrap(), "{command}").unwrap();
        self.read_answer("done");
    }

    fn read_answer(&self, expected: &str) {
        let mut answer = String::new();
        self.answers.lock().unwrap().read_line(&mut answer).unwrap();
        assert_eq!(answer.trim_end(), expected);
    }

    /// Gives this thread the network of the device.
    pub(crate) fn enter_network(&self) {
        let network = File::open(format!("/proc/{}/ns/net", self.process.id())).unwrap();
        move_into_link_name_space(network.as_fd(), Some(LinkNameSpaceType::Network)).unwrap();
    }

    async fn call<R: DeserializeOwned + Type>(
        &self,
        (path, interface): (&str, &str),
        method: &str,
        arguments: &(impl Serialize + DynamicType),
    ) -> zbus::Result<R> {
        let connect = || async { zbus::connection::Builder::address(self.bus.as_str()).build().await };
        let connection = self.connection.get_or_try_init(connect).await?;
        let interface = format!("{SERVICE}.{interface}");
        let reply = connection.call_method(Some(SERVICE), path, Some(interface), method, arguments).await?;
        reply.body().deserialize()
    }

    pub(crate) async fn wait_until_running(&self) {
        while self.call::<i32>(("/", "Server"), "GetState", &()).await.ok() != Some(2) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    pub(crate) async fn resolve(&self, host: &str) -> Option<String> {
        self.resolve_with(host, 0).await
    }

    /// Avahi's number of the protocol is 0 for IPv4 and 1 for IPv6.
    pub(crate) async fn resolve_with(&self, host: &str, protocol: i32) -> Option<String> {
        let query = (-1, -1, host, protocol, 0_u32);
        let reply = self.call(("/", "Server"), "ResolveHostName", &query).await;
        let reply: (i32, i32, String, i32, String, u32) = reply.ok()?;
        Some(reply.4)
    }

    pub(crate) async fn publish(&self, host: &str) {
        let group: OwnedObjectPath = self.call(("/", "Server"), "EntryGroupNew", &()).await.unwrap();
        let group = (group.as_str(), "EntryGroup");
        let record = (-1, -1, 16_u32, host, self.address);
        self.call::<()>(group, "AddAddress", &record).await.unwrap();
        self.commit(group).await;
    }

    /// Announces an SMB server.
    #[allow(dead_code, reason = "the stories announce none")]
    pub(crate) async fn announce_smb(&self, name: &str) {
        let group: OwnedObjectPath = self.call(("/", "Server"), "EntryGroupNew", &()).await.unwrap();
        let group = (group.as_str(), "EntryGroup");
        let service = (-1, -1, 0_u32, name, "_smb._tcp", "", "", 445_u16, Vec::<Vec<u8>>::new());
        self.call::<()>(group, "AddService", &service).await.unwrap();
        self.commit(group).await;
    }

    async fn commit(&self, group: (&str, &str)) {
        self.call::<()>(group, "Commit", &()).await.unwrap();
        while self.call::<i32>(group, "GetState", &()).await.unwrap() != ESTABLISHED {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

impl Drop for Device {
    fn drop(&mut self) {
        drop(self.input.take());
        let _ = self.process.wait();
    }
}
