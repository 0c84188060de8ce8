package config

import (
	"net/url"
	"path/filepath"
	"strings"
	"time"
)

// checkBackup checks the settings for backups. It does not check that the folder or bucket exists.
func (r *reader) checkBackup(c *Config) {
	b := c.Backup
	const form = "want a directory or s3://bucket/prefix"
	if b.To == "" {
		if standard := Defaults().Backup; b != standard {
			r.fail("backup.to", "missing: %s", form)
		}
		return
	}

	checkRange(r, "backup.every", b.Every, time.Minute, 365*24*time.Hour)
	if b.Keep < b.Every {
		r.fail("backup.keep", "%v: want at least backup.every (%v)", b.Keep, b.Every)
	}

	if !b.InS3() {
		below, err := filepath.Rel(c.DataDir, b.To)
		if !strings.Contains(b.To, "://") && err == nil && filepath.IsLocal(below) {
			r.fail("backup.to",
				"%q: inside data_dir, so it would be lost with the data: want a directory on another disk", b.To)
		}
	}

	r.checkBucket(bucketSettings{"backup", b.To, b.Endpoint, b.CredentialsFile, b.IAMRole, b.Insecure})
}

// bucketSettings are the settings for a folder or a bucket of an S3-compatible store.
type bucketSettings struct {
	section, to, endpoint, credentialsFile string
	iamRole, insecure                      bool
}

func (r *reader) checkBucket(b bucketSettings) {
	const form = "want a directory or s3://bucket/prefix"
	if !strings.HasPrefix(b.to, s3Scheme) {
		if strings.Contains(b.to, "://") {
			r.fail(b.section+".to", "%q: %s", b.to, form)
		}
		for _, s := range []struct {
			key string
			set bool
		}{{"endpoint", b.endpoint != ""}, {"credentials_file", b.credentialsFile != ""}, {"iam_role", b.iamRole}} {
			if s.set {
				r.fail(b.section+"."+s.key, "only valid when %s.to is s3://bucket/prefix", b.section)
			}
		}
		return
	}

	if u, err := url.Parse(b.to); err != nil || u.User != nil || u.Host == "" || u.RawQuery != "" || u.Fragment != "" {
		// The value is not shown, because it may contain a secret.
		r.fail(b.section+".to", "%s, with the credentials in %s.credentials_file", form, b.section)
	}
	if b.iamRole && b.credentialsFile != "" {
		r.fail(b.section+".iam_role", "want either this or %s.credentials_file, not both", b.section)
	}

	if b.endpoint == "" {
		return
	}
	u, err := url.Parse(b.endpoint)
	switch {
	case !isBase(b.endpoint) || err != nil:
		r.fail(b.section+".endpoint", "%q: want a URL without a path, such as https://s3.example.net", b.endpoint)
	case u.Scheme == "http" && !isLoopback(u.Hostname()) && !b.insecure:
		r.fail(b.section+".endpoint",
			`%q: remote host without TLS: want https, or set "insecure: true" in %s to allow it`, b.endpoint, b.section)
	}
}

func (r *reader) checkRecover(c Recover) {
	switch {
	case c.Node != "":
		if err := CheckNode(c.Node); err != nil {
			r.fail("recover.node", "%v", err)
		}
	case c.Backup != "":
		r.fail("recover.node", "missing: want the node that restores the region from recover.backup")
	case c.AllowEmptyShards:
		r.fail("recover.node", "missing: want the node that recovers the region with recover.allow_empty_shards")
	case len(c.LostVoters) > 0:
		r.fail("recover.node", "missing: want the node that recovers the region with recover.lost_voters")
	}

	if strings.Contains(c.Backup, "://") && !strings.HasPrefix(c.Backup, s3Scheme) {
		r.fail("recover.backup", "%q: want a directory or s3://bucket/prefix", c.Backup)
	}
}
