package report

import (
	"maps"
	"slices"

	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/internal/util/condition"
)

// These kinds of conditions also have a field of their own in Node, which the manual documents, and in reportpb.Node,
// which 1.3.0 reads. Other kinds need neither, and are declared where they are reported.
var (
	RestartFails        = condition.Kind{Name: "restart", Text: "would not return from a restart: {cause}"}
	GossipFails         = condition.Kind{Name: "gossip", Text: "{cause}"}
	ACMEFails           = condition.Kind{Name: "acme", Text: "edge.tls.acme certificate: {cause}"}
	WrongDatabase       = condition.Kind{Name: "wrong_database", Text: "{cause}"}
	CannotStoreFiles    = condition.Kind{Name: "files", Text: "cannot store files: {cause}"}
	SignInFails         = condition.Kind{Name: "sign_in", Text: "users cannot sign in: {cause}"}
	NotificationsFail   = condition.Kind{Name: "notifications", Text: "cannot notify users by {subject}: {cause}"}
	LinkIsStuck         = condition.Kind{Name: "stuck_link", Text: "the link from {subject} is stuck: {cause}"}
	DatabaseUnreachable = condition.Kind{
		Name: "database_unreachable",
		Text: "cannot read old messages from the database: {cause}",
	}
	SendHookFails = condition.Kind{
		Name: "send_hook",
		Text: "the send hook is failing, so {cause}: check the backend at send_hook.url",
	}
	SettingsArePending = condition.Kind{
		Name: "pending_settings",
		Text: "needs a restart to apply changes to {subject}: run parley admin restart",
	}
	NamesAreUncovered = condition.Kind{
		Name: "uncovered_names",
		Text: "edge.tls certificate is not valid for {subject}, which clients use: " +
			"replace it with one that covers every name of the service",
	}
	ProbesFail = condition.Kind{
		Name: "probes",
		Text: "probes are failing, so clients may be unable to chat there ({cause}): " +
			"check its load balancer, DNS name and certificate, and run parley status there",
	}
	RemovedRegionsRun = condition.Kind{
		Name: "removed_region_runs",
		Text: "was removed as lost, but its former nodes are running: stop them",
	}
)

// Watch adds sources of the node's conditions.
func (sources *Sources) Watch(more ...condition.Source) {
	sources.conditions = append(sources.conditions, more...)
}

// Conditions returns the conditions of this node, or nil while it is starting.
func (r *Reporter) Conditions() (all []condition.Condition) {
	sources := r.sources.Load()
	if sources == nil {
		return nil
	}

	for _, problem := range r.members.Problems() {
		all = append(all, GossipFails.New("", problem))
	}
	for _, source := range sources.conditions {
		all = append(all, source()...)
	}
	return all
}

// addCondition adds a condition to a node's answer, and to the field of its kind if there is one.
func addCondition(n *reportpb.Node, c condition.Condition) {
	n.Conditions = append(n.Conditions, &reportpb.Condition{Kind: c.Kind, Subject: c.Subject, Text: c.Text})

	switch c.Kind {
	case RestartFails.Name:
		n.RestartProblem = c.Cause
	case GossipFails.Name:
		n.GossipProblems = append(n.GossipProblems, c.Cause)
	case ACMEFails.Name:
		n.CertificateProblem = c.Cause
	case WrongDatabase.Name:
		n.DatabaseProblem = c.Cause
	case CannotStoreFiles.Name:
		n.FilesProblem = c.Cause
	case SignInFails.Name:
		n.SignInProblem = c.Cause
	case NotificationsFail.Name:
		failed := &reportpb.FailedNotifications{Way: c.Subject, Error: c.Cause}
		n.FailedNotifications = append(n.FailedNotifications, failed)
	case LinkIsStuck.Name:
		n.StuckLinks = append(n.StuckLinks, &reportpb.NamedText{Name: c.Subject, Text: c.Cause})
	case DatabaseUnreachable.Name:
		n.DatabaseError = c.Cause
	case SendHookFails.Name:
		n.SendHookProblem = c.Cause
	case SettingsArePending.Name:
		n.PendingSettings = c.Names()
	case NamesAreUncovered.Name:
		n.UncoveredNames = c.Names()
	case ProbesFail.Name:
		n.FailingProbes = append(n.FailingProbes, &reportpb.NamedText{Name: c.Subject, Text: c.Cause})
	case RemovedRegionsRun.Name:
		n.RemovedCallers = c.Names()
	}
}

func decodeConditions(encoded []*reportpb.Condition) (all []condition.Condition) {
	for _, c := range encoded {
		all = append(all, condition.Condition{Kind: c.GetKind(), Subject: c.GetSubject(), Text: c.GetText()})
	}
	return all
}

// AllConditions returns the node's conditions, also if it, or the node that has collected the status, runs 1.3.0.
func (n *Node) AllConditions() []condition.Condition {
	if len(n.Conditions) > 0 {
		return n.Conditions
	}

	var all []condition.Condition
	add := func(kind condition.Kind, cause string) {
		if cause != "" {
			all = append(all, kind.New("", cause))
		}
	}
	addEach := func(kind condition.Kind, causes map[string]string) {
		for _, subject := range slices.Sorted(maps.Keys(causes)) {
			all = append(all, kind.New(subject, causes[subject]))
		}
	}
	addList := func(kind condition.Kind, names []string) {
		all = append(all, kind.Listing(func() []string { return names })()...)
	}

	add(RestartFails, n.RestartProblem)
	for _, problem := range n.GossipProblems {
		add(GossipFails, problem)
	}
	add(ACMEFails, n.CertificateProblem)
	add(WrongDatabase, n.DatabaseProblem)
	add(CannotStoreFiles, n.FilesProblem)
	add(SignInFails, n.SignInProblem)
	addEach(NotificationsFail, n.FailedNotifications)
	addEach(LinkIsStuck, n.StuckLinks)
	add(DatabaseUnreachable, n.DatabaseError)
	add(SendHookFails, n.SendHookProblem)
	addList(SettingsArePending, n.PendingSettings)
	addList(NamesAreUncovered, n.UncoveredNames)
	addEach(ProbesFail, n.FailingProbes)
	addList(RemovedRegionsRun, n.RemovedCallers)
	return all
}
