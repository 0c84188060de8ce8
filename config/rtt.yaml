# Round-trip times between real regions, in milliseconds. --wan true emulates these, and --wan FILE takes a file in the
# same format. Each pair of regions is listed once, in either order.
#
# Source: AWS regions as measured by https://www.cloudping.co, from the sample in the simulator of
# github.com/libp2p/jvm-libp2p (AwsLatencies.kt). Each value is the rounded mean of both directions. Real values vary by
# a few milliseconds from day to day, and by more from year to year.
#
# Each name stands for the AWS region with the suffix -1 (us-east is us-east-1), except for us-central (us-east-2),
# us-west (us-west-2) and au-southeast (ap-southeast-2).
#
# A name with the suffix -b, such as us-east-b, is a second region in the same place, 2 ms from the first.
#
# Links have unlimited bandwidth, unless the file has a second section with kbit/s in each direction:
#
#   bandwidth_kbit:
#     us-east: { ap-south: 1000 }
rtt_ms:
  us-east: { us-central: 13, us-west: 64, ca-central: 15, sa-east: 114, eu-west: 70, eu-central: 92, eu-north: 112, eu-south: 102, af-south: 232, me-south: 160, ap-south: 186, ap-southeast: 212, ap-east: 188, ap-northeast: 146, au-southeast: 199 }
  us-central: { us-west: 52, ca-central: 25, sa-east: 124, eu-west: 79, eu-central: 102, eu-north: 121, eu-south: 111, af-south: 242, me-south: 170, ap-south: 196, ap-southeast: 200, ap-east: 176, ap-northeast: 134, au-southeast: 187 }
  us-west: { ca-central: 60, sa-east: 174, eu-west: 119, eu-central: 141, eu-north: 158, eu-south: 151, af-south: 274, me-south: 212, ap-south: 218, ap-southeast: 162, ap-east: 136, ap-northeast: 98, au-southeast: 140 }
  ca-central: { sa-east: 125, eu-west: 70, eu-central: 92, eu-north: 108, eu-south: 100, af-south: 225, me-south: 163, ap-south: 187, ap-southeast: 210, ap-east: 186, ap-northeast: 144, au-southeast: 198 }
  sa-east: { eu-west: 177, eu-central: 204, eu-north: 215, eu-south: 213, af-south: 343, me-south: 272, ap-south: 298, ap-southeast: 322, ap-east: 299, ap-northeast: 257, au-southeast: 312 }
  eu-west: { eu-central: 27, eu-north: 42, eu-south: 35, af-south: 158, me-south: 96, ap-south: 120, ap-southeast: 182, ap-east: 212, ap-northeast: 201, au-southeast: 256 }
  eu-central: { eu-north: 22, eu-south: 12, af-south: 161, me-south: 86, ap-south: 110, ap-southeast: 158, ap-east: 189, ap-northeast: 223, au-southeast: 249 }
  eu-north: { eu-south: 31, af-south: 178, me-south: 105, ap-south: 131, ap-southeast: 178, ap-east: 211, ap-northeast: 243, au-southeast: 295 }
  eu-south: { af-south: 170, me-south: 78, ap-south: 102, ap-southeast: 149, ap-east: 180, ap-northeast: 214, au-southeast: 238 }
  af-south: { me-south: 145, ap-south: 159, ap-southeast: 203, ap-east: 241, ap-northeast: 356, au-southeast: 412 }
  me-south: { ap-south: 35, ap-southeast: 86, ap-east: 122, ap-northeast: 162, au-southeast: 178 }
  ap-south: { ap-southeast: 56, ap-east: 89, ap-northeast: 125, au-southeast: 146 }
  ap-southeast: { ap-east: 38, ap-northeast: 69, au-southeast: 93 }
  ap-east: { ap-northeast: 46, au-southeast: 127 }
  ap-northeast: { au-southeast: 107 }
