#!/bin/sh
# Writes the media files in this folder, which the web client's tests also use. It needs Debian's ffmpeg,
# libimage-exiftool-perl, libavif-bin and libheif-examples.
#
# Each image is 96 by 64 pixels, red on the left and blue on the right. Those named located.* say that they must be
# rotated clockwise, and all files with that name say that they were made at 48.8583 N, 2.2945 E, in Paris.
set -eu
cd "$(dirname "$0")"

scene='color=red:48x64:d=1:r=2,pad=96:64:0:0:blue'
encode() { ffmpeg -v error -y -f lavfi -i "$@"; }

for type in jpg png webp tiff gif; do encode "$scene" -frames:v 1 -bitexact "located.$type"; done
encode "$scene" -frames:v 1 -pix_fmt pal8 plain.bmp
encode "$scene,hue=h=90*t" -plays 0 animated.apng
avifenc --irot 3 located.png located.avif >/dev/null
heif-enc -o located.heic located.png >/dev/null
exiftool -q -overwrite_original -n -Orientation=6 -Make=Camera -GPSLatitude=48.8583 -GPSLatitudeRef=N \
	-GPSLongitude=2.2945 -GPSLongitudeRef=E -XMP:GPSLatitude=48.8583 -XMP:City=Paris -XMP:Title=Tower \
	located.jpg located.png located.webp located.tiff located.gif located.avif located.heic
exiftool -q -overwrite_original -IPTC:City=Paris located.jpg located.tiff

place=+48.8583+002.2945/
encode "$scene" -c:v libvpx-vp9 -bitexact -metadata "location=$place" located.mp4
encode "$scene" -c:v libvpx-vp9 -bitexact -metadata "location=$place" located.webm
encode "$scene" -c:v mpeg4 -bitexact -metadata "location=$place" located.mov
exiftool -q -overwrite_original -n "-Keys:GPSCoordinates=48.8583 2.2945" -XMP:GPSLatitude=48.8583 located.mov
encode sine=d=1 -c:a libopus -b:a 6k -bitexact tone.ogg
