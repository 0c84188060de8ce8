package simulation

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// stepDraft is a step that is being drawn. Its first arguments narrow the choice of later ones, and of its actor.
type stepDraft struct {
	*drawer
	Step

	cause  Step       // the earlier step that this one reacts to; may be empty
	conv   *drawnConv // unnamed if the step is not about a conversation
	author string     // who created the step's message, invitation or device
	plan   *plan
}

// drawArgument returns a value of a kind, or "" if there is none.
func (s *stepDraft) drawArgument(kind argument) string {
	switch kind {
	case argRoom, argDirect, argConv:
		fitting := slices.DeleteFunc(slices.Clone(s.convs), func(c *drawnConv) bool {
			return kind != argConv && c.isDirect != (kind == argDirect)
		})
		s.conv = cmp.Or(preferRelated(s, fitting, func(c *drawnConv) string { return c.name }), s.conv)
		return s.conv.name
	case argMessage:
		return s.drawNamed(s.messages)
	case argInvitation:
		return s.drawNamed(s.links)
	case argDevice:
		return s.drawNamed(s.devices)
	case argUser, argNewAdmin:
		return s.someone(s.users)
	case argNewMember:
		strangers := s.usuallyWithout(s.users, s.conv.members)
		if s.isCasting && len(s.conv.members) == 1 { // so that a cut can divide the room
			strangers = s.usually(strangers, func(user string) bool {
				return s.homes[user] != s.homes[s.conv.members[0]]
			})
		}
		return s.someone(strangers)
	case argAnyone:
		return s.someone(oneOf(s.drawer, s.users, slices.Concat(s.admins, s.accounts)))
	case argMember:
		return s.someone(s.conv.members)
	case argNewOwner:
		return s.someone(s.usuallyWithout(s.conv.members, s.conv.owners))
	case argOwner:
		return s.someone(s.conv.owners)
	case argAdmin:
		return s.someone(s.admins)
	case argName:
		if findVerb(s.cause.Verb) != nil && slices.Contains(findVerb(s.cause.Verb).args, argName) {
			return s.cause.Args[0]
		}
		return s.newName("name")
	case argRegion:
		if len(s.convs) > 0 && findVerb(s.Verb).by == byNobody && s.chance(75) {
			// A fault matters where the latest room has members.
			return s.homes[oneOf(s.drawer, s.convs[len(s.convs)-1].members...)]
		}
		return oneOf(s.drawer, s.s.Regions...)
	case argRecovery:
		return oneOf(s.drawer, "with-backup", "without-backup", "without-database") // only a finale loses files
	case argNode:
		return oneOf(s.drawer, s.s.nodes()...)
	case argWait:
		return oneOf(s.drawer, "1s", "12s", "12s", "12s", "12s", "15s") // a standby takes over after 10 s
	case argMoment:
		return (time.Duration(s.rand.IntN(8))*s.s.Delay + s.s.Delay/2).String()
	case argClockStep: // nodes ignore a step of over 500 ms for a while, so only small ones reach the stamps at once
		return oneOf(s.drawer, "-2h", "-20s", "-400ms", "400ms", "20s", "5m", "2h")
	}

	if prefix, isNew := namePrefixes[kind]; isNew {
		return s.newName(prefix)
	}

	choices := kind.choices()
	if s.s.Zone == nil {
		choices = slices.DeleteFunc(choices, func(word string) bool { return word == "pinned" })
	} else if slices.Contains(choices, "pinned") && s.chance(50) {
		return "pinned"
	}
	return oneOf(s.drawer, choices...)
}

// namePrefixes maps each kind of argument that introduces a name to that name's prefix.
var namePrefixes = map[argument]string{
	argNewRoom:       "room",
	argNewDirect:     "dm",
	argNewMessage:    "m",
	argNewInvitation: "link",
	argNewDevice:     "device",
	argWord:          "w",
}

func (s *stepDraft) drawNamed(list []named) string {
	x := preferRelated(s, list, func(x named) string { return x.name })
	s.conv, s.author = cmp.Or(x.conv, s.conv), x.by
	return x.name
}

// usually returns the names that meet a condition, or now and then all of them.
func (s *stepDraft) usually(names []string, meets func(string) bool) []string {
	fitting := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !meets(name) })
	if len(fitting) > 0 && (s.isCasting || s.chance(75)) {
		return fitting
	}
	return names
}

// usuallyWithout calls usually with the condition that a name is not in others.
func (s *stepDraft) usuallyWithout(names, others []string) []string {
	return s.usually(names, func(name string) bool { return !slices.Contains(others, name) })
}

// isRelated reports whether name is the actor or an argument of the step's cause.
func (s *stepDraft) isRelated(name string) bool {
	return name == s.cause.Actor || slices.Contains(s.cause.Args, name)
}

// someone returns one of the names, usually one that the step's cause mentions.
func (s *stepDraft) someone(names []string) string {
	return oneOf(s.drawer, s.usually(names, s.isRelated)...)
}

// preferRelated returns an element that the step's cause names, or else usually the newest one.
func preferRelated[T any](s *stepDraft, list []T, name func(T) string) T {
	related := slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !s.isRelated(name(x)) })
	switch {
	case len(related) > 0 && !s.isCasting:
		list = related
	case len(list) > 0 && (s.isCasting || s.chance(60)):
		list = list[len(list)-1:]
	}
	return oneOf(s.drawer, list...)
}

// drawActor returns someone who has had the given role, or "" if nobody has.
func (s *stepDraft) drawActor(role actor) string {
	other := func(names []string) string { return s.someone(s.usuallyWithout(names, s.Args)) }
	switch {
	case s.isCasting && (role == byMember || role == byOwner):
		return s.conv.owners[0]
	case s.isCasting && role == byAdministrator:
		return operator
	case s.isCasting && role == byAccount:
		return s.accounts[len(s.accounts)-1]
	}

	switch role {
	case byUser:
		return other(s.users)
	case byNewcomer:
		return s.newName("newcomer")
	case byNewAccount:
		return s.newName("person")
	case byStranger:
		return s.newName("stranger")
	case byMember:
		return other(s.conv.members)
	case byOwner:
		return other(s.conv.owners)
	case byAuthor:
		return s.author
	case byAccount:
		if s.author != "" {
			return s.author
		}
		return s.someone(s.accounts)
	case byAdministrator:
		if len(s.admins) > 0 && s.chance(55) {
			return s.someone(s.admins)
		}
		return operator
	case byOperator:
		return operator
	case byNobody:
	}
	return ""
}

// remember records what the step introduces, as if it succeeds.
func (s *stepDraft) remember(v *verb) {
	switch v.by {
	case byNewcomer:
		s.users, s.homes[s.Actor] = append(s.users, s.Actor), s.Region
	case byNewAccount:
		s.accounts, s.homes[s.Actor] = append(s.accounts, s.Actor), s.Region
	case byUser:
		s.conv.members = append(s.conv.members, s.Actor) // they join, if the step has a room
	default:
	}

	for i, kind := range v.args {
		s.rememberArgument(kind, s.Args[i])
	}

	if v.by == byNobody {
		for _, name := range s.Args {
			if region, _, _ := strings.Cut(name, "-"); slices.Contains(s.s.Regions, region) { // name may also be a node
				s.broken = append(s.broken, region)
			}
		}
	} else if s.plan.isValid {
		s.episode = append(s.episode, s.Step)
	}
}

func (s *stepDraft) rememberArgument(kind argument, value string) {
	made := named{name: value, by: s.Actor, conv: s.conv}
	switch kind {
	case argNewRoom, argNewDirect:
		s.conv = &drawnConv{name: value, isDirect: kind == argNewDirect}
		s.conv.members, s.conv.owners = []string{s.Actor}, []string{s.Actor}
		s.convs = append(s.convs, s.conv)
	case argNewMember:
		s.conv.members = append(s.conv.members, value)
	case argNewOwner:
		s.conv.owners = append(s.conv.owners, value)
	case argNewAdmin:
		s.admins = append(s.admins, value)
	case argNewMessage:
		s.messages = append(s.messages, made)
	case argNewInvitation:
		s.links = append(s.links, made)
	case argNewDevice:
		s.devices = append(s.devices, made)
	}
}
