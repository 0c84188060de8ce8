package status

import (
	"fmt"

	"github.com/parley-chat/parley/cluster/report"
)

// addBackup adds the problems with the scheduled backups. b may be nil.
func (l *problemList) addBackup(b *report.Backup) {
	if b == nil {
		return
	}

	if b.Why != "" {
		l.add("backup", "backup", "the latest backup failed and will be retried: %s", b.Why)
	}

	for _, x := range b.Unrelated {
		backups := "1 backup"
		if x.Count != 1 {
			backups = fmt.Sprint(x.Count, " backups")
		}
		if x.Log == "" {
			l.add("backup", "backup",
				"backup.to has %s of an unknown commit log, up to %s: %s. Such backups never expire: "+
					"fix the cause, or delete them", backups, x.Latest, x.Why)
			continue
		}
		l.add("backup", "backup",
			"backup.to has %s of an unrelated commit log (%s), up to %s. If this region started without "+
				"its data, stop it and check data_dir. If a restored copy of the region is running, stop the copy. "+
				"Then move or delete the wrong log's backups, which never expire",
			backups, x.Log, x.Latest)
	}
}
