#!/bin/sh
# Makes the files of photos.e2e.ts in the current directory, in a box with --photos.
#
# Each good one is stored lying on its side, red on the left and blue on the right, with a note to turn it clockwise.
set -eu

work=$(mktemp -d)
halves='color=red:2016x3024[left];color=blue:2016x3024[right];[left][right]hstack'
convert() { ffmpeg -nostdin -loglevel error "$@"; }
date_film() { convert "$@" -c copy -metadata creation_time=2022-07-01T12:00:00Z film.mov; }

convert -filter_complex "$halves" -frames:v 1 camera.jpg
exiftool -quiet -overwrite_original -Orientation#=6 '-DateTimeOriginal=2023:07:01 14:00:00' -OffsetTimeOriginal=+02:00 camera.jpg

# Like a phone's, it has 12 megapixels and a small picture, and says both in Exif and in its container how to turn it.
# Debian 12's libheif cannot write that, so it was made with pillow-heif 1.9.
cp "$(dirname "$0")/phone.heic" .

# Its index is at the end, behind more than Hearth copies. Each release of ffmpeg knows only one of the ways to turn it.
convert -filter_complex "$halves,scale=1280:960,noise=all_strength=60:all_flags=t" -frames:v 30 -pix_fmt yuv420p \
    -c:v libx264 -preset ultrafast -qp 1 "$work/film.mov"
date_film -display_rotation -90 -i "$work/film.mov" 2>/dev/null || date_film -i "$work/film.mov" -metadata:s:v rotate=-90
[ "$(stat --format %s film.mov)" -gt $((40 << 20)) ]

head -c 600 phone.heic >cut.heic
printf '%s\n' 'ffconcat version 1.0' 'file file' >playlist.mp4
echo '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>' >drawing.heic
rm -r "$work"
