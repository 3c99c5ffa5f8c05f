//! A web server on the loopback that keeps the titles of the messages which it has accepted.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, Mutex};

use serde_json::Value;

pub(super) struct Webhook {
    pub(super) url: String,
    status: Arc<AtomicU16>,
    titles: Arc<Mutex<Vec<String>>>,
}

impl Webhook {
    pub(super) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/hook", listener.local_addr().unwrap());
        let webhook = Self { url, status: Arc::new(200.into()), titles: Arc::default() };
        let (status, titles) = (webhook.status.clone(), webhook.titles.clone());
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let mut reader = BufReader::new(&stream);
                let head = (&mut reader).lines().map_while(Result::ok).take_while(|line| !line.is_empty());
                let length =
                    head.filter_map(|line| line.strip_prefix("content-length: ")?.parse().ok()).last();
                let body: Value =
                    serde_json::from_reader(reader.take(length.unwrap_or(0))).unwrap_or_default();
                let status = status.load(Ordering::Relaxed);
                if status == 200 {
                    titles.lock().unwrap().push(body["title"].as_str().unwrap_or_default().to_owned());
                }
                let _ = write!(stream, "HTTP/1.1 {status} \r\ncontent-length: 0\r\n\r\n");
            }
        });
        webhook
    }

    pub(super) fn answer_with(&self, status: u16) {
        self.status.store(status, Ordering::Relaxed);
    }

    /// A heartbeat has an empty one.
    pub(super) fn titles(&self) -> Vec<String> {
        self.titles.lock().unwrap().clone()
    }
}
