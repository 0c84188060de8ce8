package state

import (
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/releasetest"
)

// additions is what an entry version has added to the one before.
type additions struct {
	effects  int      // the number of its constants in versions.go
	commands []string // by their field in logpb.Command
	records  []string // by the name of their carrier, which binaries store if they don't know it
	settings []string // with their right, and the value that grants it
}

// releasedVersions never changes, except that a release adds its version. Released voters know exactly this much, so
// anything else that is declared with one of these versions would make the states differ.
var releasedVersions = []additions{
	1: {
		effects: 1,
		commands: []string{
			"post_event", "create_conversation", "add_members", "remove_members", "register_user", "read_mark",
			"trim_content", "move_user", "backfill", "drop_replica", "erase_events", "backlog_full", "upgrade",
		},
		records: []string{"homes"},
	},
	2: {effects: 1, commands: []string{"measurements"}},
	3: {
		effects: 17,
		commands: []string{
			"revoke_tokens", "read_marks", "change_room", "compact", "reader_position", "prepare_move", "moving",
			"failover", "put_bot", "removed_files", "export_position", "index_threads", "put_profile", "invitation",
			"change_notifications", "notices", "new_users_home", "take_over_user", "mail_quota",
		},
		records: []string{"_revocations", "_profiles", "_bots", "_notifications", "_notices"},
	},
	4: {
		effects: 25,
		commands: []string{
			"create_pinned_room", "report_message", "resolve_reports", "delete_message", "set_retention",
			"advance_retention", "expire_events", "audit", "seen", "configure_room", "administer_room", "empty_room",
			"join_default_room", "welcomed", "mark_thread", "put_account", "change_profile", "add_records",
			"erase_records", "joins", "remove_region", "move_invitation", "claim_account", "set_binding",
			"reserve_name", "release_name", "change_login", "merge_login", "set_keys_in_use", "set_placement",
		},
		records: []string{"_bindings", "_logins", "_records", "_retention", "_accounts", "_audit", "_report"},
		settings: []string{
			"[public private] PUBLIC_ROOM public",
			"[announcement discussion] DISCUSSION_ROOM discussion",
			"[archived unarchived] UNARCHIVED_ROOM unarchived",
			"[default optional] DEFAULT_ROOM default",
		},
	},
	5: {
		effects: 16,
		commands: []string{
			"erase_reported_texts", "finalize_deletion", "import_history", "keep_records", "refund_mail", "renew_bot",
			"set_sign_up_rule",
		},
	},
	6: {
		effects:  14,
		commands: []string{"check_position", "expire_roaming", "set_home_exemption"},
		records:  []string{"_exemptions"},
	},
	7: {effects: 13},
	8: {effects: 16, records: []string{"_duplicates"}},
	9: {effects: 5, commands: []string{"record_region"}, records: []string{"_regions"}},
	10: {
		effects:  15,
		commands: []string{"list_node", "set_drain", "update_grace", "use_partition"},
		records:  []string{"_nodes"},
	},
}

func TestReleasedVersionsGainNothing(t *testing.T) {
	releases := releasetest.All(t)
	require.Len(t, releasedVersions[1:], int(releases[len(releases)-1].Entries), "add the release to releasedVersions")

	for version, want := range releasedVersions {
		got := additionsOf(t, uint32(version))
		const advice = "the %s of version %d, which is released: declare new ones with a later version"
		require.Equal(t, want.effects, got.effects, advice, "constants", version)
		require.ElementsMatch(t, want.commands, got.commands, advice, "commands", version)
		require.ElementsMatch(t, want.records, got.records, advice, "kinds of records", version)
		require.ElementsMatch(t, want.settings, got.settings, advice, "room settings", version)
	}
}

// additionsOf returns what is declared with a version.
func additionsOf(t *testing.T, version uint32) (a additions) {
	t.Helper()
	source, err := os.ReadFile("versions.go")
	require.NoError(t, err)
	a.effects = len(regexp.MustCompile(fmt.Sprintf(`(?m)^\t\w+ += %d$`, version)).FindAll(source, -1))

	for name, cmd := range everyCommand(t) {
		since := findCommand(cmd, Version).since
		if since == version {
			a.commands = append(a.commands, name)
		}
		require.Equal(t, since <= max(version, 1), Supports(version, cmd), name)
	}

	for _, k := range recordKinds {
		switch {
		case k.since != version:
		case k.carrier == homeCarrier:
			a.records = append(a.records, "homes")
		default:
			a.records = append(a.records, RecordItem(k.carrier.none).GetEnvelope().GetUser())
		}
	}

	for _, s := range roomSettings {
		if s.since == version {
			a.settings = append(a.settings, fmt.Sprint(s, s.right, " ", s.grant))
		}
	}
	return a
}
