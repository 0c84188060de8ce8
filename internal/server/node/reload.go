package node

import (
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/transport"
)

// reloader applies configuration changes to a node. One goroutine uses it at a time.
type reloader struct {
	node      *Node
	load      func() (*config.Config, error)
	log       *logger
	inUse     config.Config // the node's configuration, with the changes that were applied
	isStarted bool

	certificates *certificateWatcher
}

// reload is one attempt to apply a valid configuration. A hook that applies a setting copies it from next to inUse,
// and claims it.
type reload struct {
	next    *config.Config
	loaded  *configFiles // of next
	inUse   *config.Config
	claimed []string
}

// claim records that the settings whose keys have these prefixes are applied.
func (r *reload) claim(prefixes ...string) { r.claimed = append(r.claimed, prefixes...) }

func (r *reload) isClaimed(key string) bool {
	return slices.ContainsFunc(r.claimed, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// reloadWhileStarting reloads on each signal until stop is called. A starting node may be waiting for others because
// of a wrong key or certificate, which an operator can then correct. stop reports whether there were signals. If so,
// the caller must reload again, because most settings can be applied only to a started node.
func (r *reloader) reloadWhileStarting(signals <-chan os.Signal) (stop func() bool) {
	started, stopped, reloaded := make(chan struct{}), make(chan struct{}), false
	go func() {
		defer close(stopped)
		for {
			select {
			case <-signals:
				r.reload()
				reloaded = true
			case <-r.certificates.due():
				r.certificates.check(&r.inUse, r.node.loaded)
			case <-started:
				return
			}
		}
	}()

	return func() bool {
		close(started)
		<-stopped
		return reloaded
	}
}

// reload reads the configuration and all the files that it names. It changes nothing unless all of them are valid.
// Settings that cannot change while the node runs keep their values, and are logged each time.
func (r *reloader) reload() {
	next, err := r.load()
	if err != nil {
		r.log.Error("invalid configuration: keeping the running one", "err", err)
		return
	}
	n, changed := r.node, r.inUse.Differences(next)
	next.Region, next.Node = r.inUse.Region, r.inUse.Node
	delete(next.Links, next.Region) // in case the file now belongs to another region
	loaded, err := readConfigFiles(next, transport.TCP(), n.log)
	if err == nil && r.isStarted {
		err = n.encryption.CheckKeys(loaded.encryptionKeys, loaded.lostKeys)
	}
	if err == nil && r.isStarted {
		err = n.links.SetAddresses(next.Links) // the only change that can reject a configuration, so it comes first
	}
	if err != nil {
		r.log.Error("cannot apply the configuration: keeping the running one", "err", err)
		return
	}
	for _, key := range slices.Sorted(maps.Keys(loaded.digests)) {
		if loaded.digests[key] != n.loaded.digests[key] && !slices.Contains(changed, key) {
			changed = append(changed, key) // only the content of its file has changed
		}
	}

	attempt := &reload{next: next, loaded: loaded, inUse: &r.inUse}
	r.log.reload(attempt)
	n.loaded.reloadCertificates(attempt)
	n.reloadGossip(attempt)
	if r.isStarted {
		n.reloadAdmin(attempt)
		for _, p := range n.parts {
			if p.reload != nil {
				p.reload(attempt)
			}
		}
	}
	n.setInUse(new(r.inUse))
	r.finish(attempt, changed)
}

// finish logs which of the changed settings were applied, and records the digests of their files. It keeps the
// others for parley status.
func (r *reloader) finish(attempt *reload, changed []string) {
	var applied, postponed []string
	for _, key := range changed {
		switch {
		case attempt.isClaimed(key):
			applied = append(applied, key)
			r.node.loaded.digests[key] = attempt.loaded.digests[key]
		case r.isStarted && (key == "log.voters" || key == "log.shards"):
			r.log.Warn("this setting applies only to a region's first start; "+
				"to change the voters, run parley admin voters", "setting", key)
		default:
			postponed = append(postponed, key)
		}
	}

	if r.isStarted {
		r.node.pending.Store(&postponed)
	}

	r.log.Info("configuration reloaded", "changed", applied)
	switch {
	case len(postponed) == 0:
	case r.isStarted:
		r.log.Warn("some changed settings need a restart", "settings", postponed)
	default:
		r.log.Info("other changed settings must wait until the node has started", "settings", postponed)
	}
}

// pendingSettings returns the settings that differed from those in use at the latest reload, and need a restart.
func (n *Node) pendingSettings() []string {
	if keys := n.pending.Load(); keys != nil {
		return *keys
	}
	return nil
}
