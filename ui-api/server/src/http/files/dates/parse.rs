//! Finds the time at which a photo or a film was taken, in seconds since 1970.

use std::io::{BufReader, Read, Seek};

use exif::{In, Tag, Value};
use k8s_openapi::jiff::tz::{Offset, TimeZone};
use k8s_openapi::jiff::{Timestamp, civil};

/// QuickTime and MP4 count from 1904.
const SECONDS_BEFORE_1970: i64 = 2_082_844_800;

/// `zone` is for a photo that records none.
pub(super) fn date_of_photo(file: &mut BufReader<impl Read + Seek>, zone: &TimeZone) -> Option<i64> {
    // Many cameras and editors write some field wrongly.
    let read = exif::Reader::new().continue_on_error(true).read_from_container(file);
    let fields = read.or_else(|error| error.distill_partial_result(drop)).ok()?;
    let text = |tag| match &fields.get_field(tag, In::PRIMARY)?.value {
        Value::Ascii(lines) => lines.first(),
        _ => None,
    };
    let mut taken = exif::DateTime::from_ascii(text(Tag::DateTimeOriginal)?).ok()?;
    let offset = text(Tag::OffsetTimeOriginal).and_then(|it| taken.parse_offset(it).ok().and(taken.offset));
    let zone = match offset {
        Some(minutes) => TimeZone::fixed(Offset::from_seconds(i32::from(minutes) * 60).ok()?),
        None => zone.clone(),
    };
    let [month, day, hour, minute, second] =
        [taken.month, taken.day, taken.hour, taken.minute, taken.second].map(u8::cast_signed);
    let time = civil::DateTime::new(taken.year.cast_signed(), month, day, hour, minute, second, 0).ok()?;
    Some(zone.to_timestamp(time).ok()?.as_second())
}

/// The creation time in the movie header, `moov/mvhd`.
pub(super) fn date_of_film(file: &mut BufReader<impl Read + Seek>) -> Option<i64> {
    enter_box(file, *b"moov")?;
    enter_box(file, *b"mvhd")?;
    let [version, ..] = read_array::<4>(file)?;
    let since_1904 = match version {
        0 => i64::from(u32::from_be_bytes(read_array(file)?)),
        _ => i64::from_be_bytes(read_array(file)?),
    };
    // Programs that know no time write zero, or the beginning of 1970.
    let seconds = since_1904.checked_sub(SECONDS_BEFORE_1970).filter(|seconds| *seconds > 0)?;
    Timestamp::from_second(seconds).ok().map(Timestamp::as_second)
}

/// Skips boxes up to the content of the next one of this type.
fn enter_box(file: &mut BufReader<impl Read + Seek>, wanted: [u8; 4]) -> Option<()> {
    loop {
        let (size, kind) = (u32::from_be_bytes(read_array(file)?), read_array::<4>(file)?);
        let content_bytes = match size {
            1 => u64::from_be_bytes(read_array(file)?).checked_sub(16),
            _ => u64::from(size).checked_sub(8),
        };
        if kind == wanted {
            return Some(());
        }
        file.seek_relative(i64::try_from(content_bytes?).ok()?).ok()?;
    }
}

fn read_array<const N: usize>(file: &mut impl Read) -> Option<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact(&mut bytes).ok().map(|()| bytes)
}

#[cfg(test)]
mod tests {
    use std::io::{BufReader, Cursor};

    use exif::experimental::Writer;
    use exif::{Field, In, Tag, Value};
    use k8s_openapi::jiff::tz::TimeZone;

    /// 2024-07-01 12:00 UTC.
    const NOON: i64 = 1_719_835_200;

    fn date_of_photo(time: &str, offset: &str) -> Option<i64> {
        let fields = [(Tag::DateTimeOriginal, time), (Tag::OffsetTimeOriginal, offset)]
            .map(|(tag, text)| Field { tag, ifd_num: In::PRIMARY, value: Value::Ascii(vec![text.into()]) });
        let (mut writer, mut file) = (Writer::new(), Cursor::new(Vec::new()));
        for field in &fields {
            writer.push_field(field);
        }
        writer.write(&mut file, false).unwrap();
        file.set_position(0);
        let berlin = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        super::date_of_photo(&mut BufReader::new(file), &berlin)
    }

    #[test]
    fn photo_without_offset_has_the_zone_of_the_machine() {
        assert_eq!(date_of_photo("2024:07:01 07:00:00", "-05:00"), Some(NOON));
        assert_eq!(date_of_photo("2024:07:01 14:00:00", "   :  "), Some(NOON));
        assert_eq!(date_of_photo("0000:00:00 00:00:00", ""), None);
    }

    #[test]
    fn film_has_the_time_of_its_header() {
        let date = |parts: &[&[u8]]| super::date_of_film(&mut BufReader::new(Cursor::new(parts.concat())));
        let (time, moov) =
            ((NOON + super::SECONDS_BEFORE_1970).to_be_bytes(), b"\0\0\0\x74moov\0\0\0\x6cmvhd");
        let long_box = b"\0\0\0\x01mdat\0\0\0\0\0\0\0\x12ab";
        assert_eq!(date(&[long_box, moov, &[0; 4], &time[4..]]), Some(NOON));
        assert_eq!(date(&[moov, &[1, 0, 0, 0], &time]), Some(NOON));
        assert_eq!(date(&[moov, &[0; 8]]), None);
        // A box that claims no size, and one that claims too much.
        assert_eq!(date(&[b"\0\0\0\0mdat", moov, &[0; 4], &time[4..]]), None);
        assert_eq!(date(&[b"\0\0\0\x01mdat", &[0xff; 8], moov]), None);
    }
}
