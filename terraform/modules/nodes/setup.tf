locals {
  template = "arn:${data.aws_partition.current.partition}:acm-pca:::template/EndEntityCertificate/V1"

  relay_files = ["relay/parley.yaml", var.relay.secret_file]

  settings = {
    region      = var.name
    aws_region  = var.aws_region
    authority   = aws_acmpca_certificate_authority_certificate.this[var.ca.signing].certificate_authority_arn
    template    = local.template
    parameters  = "/parley/${var.name}"
    relay_files = join(",", local.relay_files)
    package     = var.package.url
    sha256      = var.package.sha256
  }

  installers = {
    for name in fileset("${path.module}/programs", "*") :
    name => "install -m 755 /dev/stdin /usr/local/sbin/${name} <<'END'\n${file("${path.module}/programs/${name}")}END"
  }
  # Database nodes don't need these, and user data is limited to 16 KiB.
  node_programs = ["parley-refresh"]

  # Shell commands. What is in quotes has none itself: names, addresses and checksums.
  tools = join("\n", concat(
    [for name, value in local.settings : "${name}='${value}'"],
    [for name, installer in local.installers : installer if !contains(local.node_programs, name)],
    [file("${path.module}/common.sh")],
  ))
  node_tools = join("\n", concat([local.tools], [for name in local.node_programs : local.installers[name]]))
}
