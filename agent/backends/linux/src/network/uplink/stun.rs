//! Asks a STUN server from which address it sees this machine (RFC 8489).

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, ToSocketAddrs as _, UdpSocket};
use std::time::Duration;

const COOKIE: u32 = 0x2112_a442;
const BINDING_REQUEST: [u8; 4] = [0, 1, 0, 0];
const BINDING_SUCCESS: [u8; 2] = [1, 1];
const ATTEMPTS: usize = 2;

pub(super) fn ask(server: &str) -> Option<Ipv4Addr> {
    exchange(server, Ipv4Addr::UNSPECIFIED.into(), parse)
}

pub(super) fn answers_over_ipv6(server: &str) -> bool {
    exchange(server, Ipv6Addr::UNSPECIFIED.into(), |answer, request| {
        find_attributes(answer, request).map(drop)
    })
    .is_some()
}

/// `read` gets an answer and the request.
fn exchange<T>(server: &str, from: IpAddr, read: impl Fn(&[u8], &[u8]) -> Option<T>) -> Option<T> {
    let socket = UdpSocket::bind((from, 0)).ok()?;
    socket
        .connect(server.to_socket_addrs().ok()?.find(|address| address.is_ipv4() == from.is_ipv4())?)
        .ok()?;
    socket.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
    let id = crate::base::private_files::random_id().ok()?;
    let request =
        [&BINDING_REQUEST, &COOKIE.to_be_bytes(), id.as_bytes().last_chunk::<12>()?.as_slice()].concat();
    let mut answer = [0; 576];
    (0..ATTEMPTS).find_map(|_| {
        let length = socket.send(&request).and_then(|_| socket.recv(&mut answer)).ok()?;
        read(answer.get(..length)?, &request)
    })
}

/// `None` unless it is the successful answer to this request.
fn find_attributes<'a>(answer: &'a [u8], request: &[u8]) -> Option<&'a [u8]> {
    let (header, attributes) = answer.split_at_checked(request.len())?;
    (header.starts_with(&BINDING_SUCCESS) && header[4..] == request[4..]).then_some(attributes)
}

fn parse(answer: &[u8], request: &[u8]) -> Option<Ipv4Addr> {
    let mut attributes = find_attributes(answer, request)?;
    loop {
        // XOR-MAPPED-ADDRESS for IPv4, with a port before the address.
        if let [0, 0x20, 0, 8, _, 1, _, _, address @ ..] = attributes {
            return Some(Ipv4Addr::from_bits(u32::from_be_bytes(*address.first_chunk()?) ^ COOKIE));
        }
        let [_, _, high, low] = *attributes.first_chunk()?;
        attributes =
            attributes.get(4 + usize::from(u16::from_be_bytes([high, low])).next_multiple_of(4)..)?;
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_whole_answer_to_the_request_counts() {
        let request = [&[0, 1, 0, 0, 0x21, 0x12, 0xa4, 0x42][..], b"twelve bytes"].concat();
        let attributes = b"\x80\x22\0\x03abc\0\0\x20\0\x08\0\x01\xa1\x47\xe1\x12\xa6\x43";
        let answer = [&[1, 1, 0, 20], &request[4..], attributes].concat();
        assert_eq!(super::parse(&answer, &request), Some([192, 0, 2, 1].into()));
        assert!((0..answer.len()).all(|length| super::parse(&answer[..length], &request).is_none()));
        assert_eq!(super::parse(&answer, &[&request[..19], b"!"].concat()), None);
    }
}
