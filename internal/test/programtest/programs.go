package programtest

// Program is something that tests need besides Go. One of Debian, Conda, NPM and Hint says how to get it.
type Program struct {
	// Name is looked up in PATH and in /usr/sbin, unless the program is a set of npm packages.
	Name string
	// Glob matches the program's file where its package keeps it outside of PATH. It may be relative to the
	// repository.
	Glob string
	// Probe has arguments with which the program fails if it is too old, and Version says which one is needed.
	Probe   []string
	Version string

	Debian string // the Debian package
	Conda  string // the conda-forge packages, separated by spaces
	NPM    string // the directory of package-lock.json, relative to the repository
	// DebianSince is the first release of Debian whose package is new enough, if that matters.
	DebianSince int
	// Hint replaces the usual advice on how to install the program.
	Hint string
	// IsPlatform means that it is the operating system, whose tests make test runs too.
	IsPlatform bool

	// Only names the make targets that need the program, separated by spaces. It is empty if make test-all needs it.
	Only string
}

// kubernetes has the server and the client, whose versions must match.
const kubernetes = "kubernetes-server=1.34 kubernetes-client=1.34"

// Debian 12 has Node.js 18, and its npm depends on that.
const (
	firstDebianWithNode = 13
	nodeHint            = "from https://nodejs.org; on Debian 13 or later: sudo apt-get install nodejs npm"
)

// Programs is the only list of what tests, the gate and the slow tests need.
var Programs = []Program{
	{
		Name:       "Linux",
		Glob:       "/proc/self/stat",
		Hint:       "for /proc, GNU tools, or loopback addresses such as 127.0.0.2",
		IsPlatform: true,
	},

	{Name: "bash", Debian: "bash"},
	{Name: "chromium", Debian: "chromium"},
	{Name: "chromium-headless-shell", Debian: "chromium-headless-shell"},
	{Name: "curl", Debian: "curl"},
	{Name: "initdb", Glob: "/usr/lib/postgresql/*/bin/initdb", Debian: "postgresql"},
	{Name: "jq", Debian: "jq"},
	{Name: "nginx", Debian: "nginx-light"},
	{
		Name:        "node",
		Probe:       []string{"-e", "process.exit(parseInt(process.versions.node) >= 20 ? 0 : 1)"},
		Version:     "20 or later",
		Debian:      "nodejs",
		DebianSince: firstDebianWithNode,
		Hint:        nodeHint,
	},
	{Name: "npm", Debian: "npm", DebianSince: firstDebianWithNode, Hint: nodeHint},
	{Name: "openssl", Debian: "openssl"},
	{Name: "pebble", Debian: "pebble"}, // the ACME server
	{Name: "pgbouncer", Debian: "pgbouncer"},
	{Name: "prometheus-alertmanager", Debian: "prometheus-alertmanager"},
	{Name: "promtool", Debian: "prometheus"},
	{Name: "browser-modules", NPM: "edge/web/browser"},
	{Name: "client-modules", NPM: "edge/client/js"},

	{Name: "git", Debian: "git", Only: "gate"},
	{Name: "gcc", Debian: "gcc", Only: "gate"}, // for the race detector
	{Name: "stdio.h", Glob: "/usr/include/stdio.h", Debian: "libc6-dev", Only: "gate"},
	{Name: "protoc", Debian: "protobuf-compiler", Only: "gate"},
	{Name: "eslint-modules", NPM: ".ci/js", Only: "gate js check-web-mutants"},

	{Name: "fcm-modules", NPM: "region/notify/examples/fcm", Only: "check-notifications"},

	{Name: "haproxy", Debian: "haproxy", Only: "check-servers"},
	{Name: "pdns_server", Debian: "pdns-server", Only: "check-operations check-servers"},
	{Name: "pdns_control", Debian: "pdns-server", Only: "check-operations"},
	{
		Name:   "nginx-stream",
		Glob:   "/usr/lib/nginx/modules/ngx_stream_module.so",
		Debian: "libnginx-mod-stream",
		Only:   "check-servers",
	},
	{Name: "pdns-bind", Glob: "/usr/lib/*/pdns/libbindbackend.so", Debian: "pdns-backend-bind", Only: "check-servers"},
	{
		Name:   "pdns-geoip",
		Glob:   "/usr/lib/*/pdns/libgeoipbackend.so",
		Debian: "pdns-backend-geoip",
		Only:   "check-operations check-servers",
	},

	{Name: "firefox-esr", Debian: "firefox-esr", Only: "check-engines"},
	{Name: "WebKitWebDriver", Debian: "webkit2gtk-driver", Only: "check-engines"},
	{Name: "Xvfb", Debian: "xvfb", Only: "check-engines"},

	{Name: "amqp-consume", Debian: "amqp-tools", Only: "check-export"},
	{Name: "rabbitmq-server", Debian: "rabbitmq-server", Only: "check-export"},

	{
		Name:   "ip",
		Debian: "iproute2",
		Only:   "check-aws check-disk check-narrow check-notifications check-package check-reports check-systemd",
	},
	{Name: "mkfs.ext4", Debian: "e2fsprogs", Only: "check-disk check-reports check-systemd"},
	{Name: "mmdebstrap", Debian: "mmdebstrap", Only: "check-systemd"},
	{Name: "nft", Debian: "nftables", Only: "check-narrow check-reports"},
	{Name: "prometheus", Debian: "prometheus", Only: "check-incidents check-operations check-pages check-slo"},
	{Name: "qemu-system-x86_64", Debian: "qemu-system-x86", Only: "check-systemd"},
	{Name: "ssh-keygen", Debian: "openssh-client", Only: "check-aws check-systemd"},
	{Name: "strace", Debian: "strace", Only: "check-disk check-incidents"},
	{Name: "systemd-analyze", Debian: "systemd", Only: "check-package"},
	{Name: "vde_plug", Debian: "vdeplug", Only: "check-narrow"},
	{Name: "wirefilter", Debian: "vde-wirefilter", Only: "check-narrow"},

	// These two aren't taken from PATH, where pip may have put another version, or one without its optional modules.
	{Name: "awscli", Glob: ".tools/conda/bin/aws", Conda: "awscli=2", Only: "check-aws"},
	{
		Name:  "moto",
		Glob:  ".tools/conda/bin/moto_server",
		Conda: "moto=5.1.22 cbor2 flask flask-cors",
		Only:  "check-aws",
	},

	{Name: "etcd", Conda: "etcd", Only: "check-kubernetes"},
	{Name: "helm", Conda: "kubernetes-helm=4", Only: "check-kubernetes"},
	{Name: "kube-apiserver", Conda: kubernetes, Only: "check-kubernetes"},
	{Name: "kube-controller-manager", Conda: kubernetes, Only: "check-kubernetes"},
	{Name: "kubectl", Conda: kubernetes, Only: "check-kubernetes"},
	{Name: "mailpit", Conda: "mailpit", Only: "check-notifications"},
	// The oldest that the modules allow.
	{Name: "terraform", Conda: "terraform=1.5.7", Only: "check-aws check-operations check-terraform"},
	{
		Name:  "terraform-provider-aws",
		Glob:  ".tools/conda/plugins/*/hashicorp/aws/*/*/terraform-provider-aws_v*",
		Conda: "terraform-provider-aws=6.46.0",
		Only:  "check-aws",
	},
	{Name: "tofu", Conda: "opentofu=1.11.5", Only: "check-aws"},
}
