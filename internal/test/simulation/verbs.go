package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// verb is the single declaration of a request or a fault: how a scenario writes it, how it is drawn, and what it does.
type verb struct {
	name string
	// topic groups verbs for drawing. A scenario has only a few topics, so that their steps collide.
	topic topic
	// weight says how often the verb is drawn, compared with the others that the scenario has.
	weight int
	by     actor
	args   []argument
	// run declares what the step decides, and then executes it. It returns the response's error. The drawer calls it
	// without a world, to learn what it declares: see sketch.go.
	run func(*call) error
}

// topic is a group of verbs.
type topic string

const (
	topicTalk       topic = "talk" // in every scenario
	topicMessages   topic = "messages"
	topicPersonal   topic = "personal"
	topicMembers    topic = "members"
	topicSettings   topic = "settings"
	topicModeration topic = "moderation"
	topicAccounts   topic = "accounts"
	topicDevices    topic = "devices"
	topicHomes      topic = "homes"
	topicNames      topic = "names"
	topicTravel     topic = "travel"    // see drawJourney
	topicDownloads  topic = "downloads" // see drawDownloads
	topicStalls     topic = "stalls"    // see drawStalls
	topicScripted   topic = "scripted"  // see scriptedVerbs

	topicResetLinks topic = "reset links" // see drawResetLinks

	topicNetwork   topic = "network"
	topicRestarts  topic = "restarts"
	topicClocks    topic = "clocks"
	topicRecovery  topic = "recovery"
	topicBandwidth topic = "bandwidth" // see drawNarrowLinks
	topicDatabase  topic = "database"  // see drawDatabaseFaults
	topicSequels   topic = "sequels"   // see drawSequels and drawRemoval
)

// verbs lists all verbs.
var verbs = slices.Concat(
	messageVerbs, personalVerbs, roomVerbs, adminVerbs, deviceVerbs, nameVerbs, homeVerbs, travelVerbs, faultVerbs,
	databaseVerbs, stallVerbs, drainVerbs, resetLinkVerbs, scriptedVerbs)

func findVerb(name string) *verb {
	if i := slices.IndexFunc(verbs, func(v verb) bool { return v.name == name }); i >= 0 {
		return &verbs[i]
	}
	return nil
}

func verbNames() (names []string) {
	for _, v := range verbs {
		names = append(names, v.name)
	}
	return names
}

// usage returns the form of a step, such as "USER@REGION add ROOM USER".
func (v *verb) usage() string {
	step := Step{Actor: "USER", Region: "REGION", Verb: v.name}
	switch v.by {
	case byNobody:
		step.Actor = ""
	case byOperator:
		step.Actor = operator
	}
	for _, arg := range v.args {
		step.Args = append(step.Args, arg.usage())
	}
	return step.String()
}

// actor says who is drawn for a verb. It is someone who has had that role at some time: people keep trying what they
// were once allowed to do.
type actor int

const (
	byNobody        actor = iota // a fault
	byUser                       // anyone with a token
	byNewcomer                   // a user who doesn't exist yet
	byMember                     // a member of the verb's room
	byOwner                      // an owner of the verb's room
	byAuthor                     // the author of the verb's message
	byAccount                    // a user with a password
	byNewAccount                 // a user with a password who doesn't exist yet
	byStranger                   // someone whom no other step knows
	byAdministrator              // an administrator or an operator
	byOperator
)

// allows reports whether the named actor is valid for this kind of step at all.
func (a actor) allows(name string) bool {
	switch a {
	case byNobody:
		return name == ""
	case byOperator:
		return name == operator
	case byAdministrator:
		return name != ""
	}
	return name != "" && name != operator
}

// argument is the kind of a verb's argument. The kinds that begin with "new" introduce a name or give someone a role.
// Any other text is a choice of words, such as "on|off".
type argument string

const (
	argRoom          argument = "ROOM"
	argNewRoom       argument = "new ROOM"
	argConv          argument = "CONVERSATION" // a room or a direct conversation
	argDirect        argument = "DIRECT"
	argNewDirect     argument = "new DIRECT"
	argUser          argument = "USER"
	argAnyone        argument = "any USER" // includes users with a password
	argMember        argument = "member USER"
	argNewMember     argument = "new member USER"
	argOwner         argument = "owner USER"
	argNewOwner      argument = "new owner USER"
	argAdmin         argument = "administrator USER"
	argNewAdmin      argument = "new administrator USER"
	argMessage       argument = "MESSAGE"
	argNewMessage    argument = "new MESSAGE"
	argInvitation    argument = "INVITATION"
	argNewInvitation argument = "new INVITATION"
	argDevice        argument = "DEVICE"
	argNewDevice     argument = "new DEVICE"
	argWord          argument = "WORD"
	argName          argument = "NAME" // a username that strangers may compete for
	argRegion        argument = "REGION"
	argNode          argument = "NODE"
	argWait          argument = "DURATION"
	argMoment        argument = "short DURATION" // a few times the delay between regions
	argClockStep     argument = "signed DURATION"
	argKbit          argument = "24|64|256"
	argRole          argument = "owner|member"
	argOnOff         argument = "on|off"
	argRecovery      argument = "with-backup|without-backup|without-database|without-files|with-dump|without-dump"
	argRemoval       argument = "planned|interrupted|lost"
)

// usage returns the last word of the kind.
func (a argument) usage() string { return string(a[strings.LastIndex(string(a), " ")+1:]) }

// choices returns the words that the argument can be, or nil if it isn't a choice.
func (a argument) choices() []string {
	if !strings.Contains(string(a), "|") {
		return nil
	}
	return strings.Split(string(a), "|")
}

// check returns an error for a value that no run can use. A name that no earlier step introduces is valid, and makes
// the run skip its step, so that a scenario remains valid when any of its steps is removed.
func (a argument) check(s *Scenario, value string) (err error) {
	choices := a.choices()
	switch a {
	case argRegion:
		return s.checkRegions(value)
	case argWait, argMoment, argClockStep:
		_, err = time.ParseDuration(value)
	case argNode:
		choices = s.nodes()
	}
	if choices != nil && !slices.Contains(choices, value) {
		return fmt.Errorf("%q: want one of %s", value, strings.Join(choices, ", "))
	}
	return err
}

// args returns its arguments, which keeps the tables of verbs short.
func args(kinds ...argument) []argument { return kinds }
