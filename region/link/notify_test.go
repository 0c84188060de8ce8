package link

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/notify/pushtest"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/transport/transporttest"
)

// startNotifying has a region notify its users until the returned function is called.
func (s *testRegion) startNotifying(cfg notify.Config) (stop func()) {
	cfg.Logger = slog.New(slog.DiscardHandler)
	cfg.Active = func(context.Context, []string) (map[string]bool, error) { return nil, nil }
	n := notify.New(cfg, s.Region)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		n.Run(ctx, func(ctx context.Context, shard int) (<-chan struct{}, error) {
			leader, err := s.log.Shards()[shard].WaitLeadership(ctx)
			if err != nil {
				return nil, err
			}
			return leader.Done(), nil
		})
	}()
	return func() { cancel(); <-done }
}

func newPushService(t *testing.T) (*pushtest.Service, *notify.Push) {
	t.Helper()
	service := pushtest.New(t)
	key, err := notify.NewPushKey()
	require.NoError(t, err)
	push, err := notify.NewPush(key, "ops@example.net", []string{service.Host()})
	require.NoError(t, err)
	service.Key = push.PublicKey()
	return service, push
}

// ben's home bb is cut off from cc, and all three regions have the conversation. A message from aa notifies him once. He reads it
// in cc, and the notification is taken back when the link is repaired.
func TestPushArrivesOnceWhileRegionsAreCutOff(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb", "cc")
	shared := w.open("ann", "ben", "cid")
	service, push := newPushService(t)
	phone, hook := service.Subscribe(), newWebhook(t)
	to, err := notify.NewWebhook(hook.url, base64.StdEncoding.EncodeToString(make([]byte, 32)))
	require.NoError(t, err)
	for _, x := range []*logpb.NotificationChange{
		{Subscribe: &logpb.PushSubscription{Endpoint: phone.Endpoint, P256Dh: phone.P256DH, Auth: phone.Auth}}, {Level: "all"},
	} {
		x.User = "ben"
		require.NoError(t, w.sites["bb"].Accounts.ChangeNotifications(t.Context(), x))
	}
	for _, s := range w.sites {
		t.Cleanup(s.startNotifying(notify.Config{Push: push, Webhook: to, Delay: 20 * time.Millisecond}))
		for _, shard := range s.Shards() {
			eventually(t, "the position of notifications", func() bool {
				p, err := shard.ExportPosition(t.Context(), "@notifications")
				return err == nil && p != nil
			})
		}
	}
	w.setCut("bb", "cc", true)
	id := w.sites["aa"].say(shared.id, "ann", "hello")
	require.Equal(t, "hello", phone.Next().Content["text"])
	upto := event.Cursor{{Origin: id.Origin, Seq: id.Seq}}
	w.sites["cc"].waitFor(shared.id, upto)
	w.sites["cc"].do(shared.id, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: shared.id[:], User: "ben", Upto: logpb.FromCursor(upto)}})
	w.setCut("bb", "cc", false)
	eventually(t, "the read at the webhook", func() bool { return hook.count("read") > 0 })
	require.Zero(t, phone.Received())
}

// webhook counts the notifications of all regions by their text. It runs outside of the test's virtual time.
type webhook struct {
	url string

	mu       sync.Mutex
	received map[string]int
	refused  string // the text that it answers with an error
}

func newWebhook(t *testing.T) *webhook {
	t.Helper()
	h := &webhook{received: make(map[string]int)}
	server := httptest.NewUnstartedServer(h)
	server.Config.SetKeepAlivesEnabled(false) // virtual time stands still while a connection is open
	server.Start()
	t.Cleanup(server.Close)
	h.url = server.URL
	return h
}

// ServeHTTP counts a notification.
func (h *webhook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var x struct {
		Text string
		Read bool
	}
	err := json.NewDecoder(r.Body).Decode(&x)
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil || x.Text == h.refused && !x.Read {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if x.Read {
		x.Text = "read"
	}
	h.received[x.Text]++
}

func (h *webhook) refuse(text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.refused = text
}

func (h *webhook) count(text string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.received[text]
}

// notifyingRegions are three regions in virtual time that notify their users. ann is at home in aa, whose standby is bb, and wants
// notifications of all messages in tea. cid writes there from cc.
type notifyingRegions struct {
	*testRegions

	tea   *room
	cfg   notify.Config
	ahead atomic.Int64      // of the clock for what is due later, in nanoseconds
	stops map[string]func() // of notifying, by region
}

func newNotifyingRegions(t *testing.T, cfg notify.Config) *notifyingRegions {
	t.Helper()
	w := &notifyingRegions{testRegions: newTestRegions(t), cfg: cfg, stops: make(map[string]func())}
	w.cfg.Now = w.now
	w.network, w.standbyAfter = transporttest.NewMemory(), 10*time.Second
	w.startWithStandby(func() {
		require.NoError(t, w.sites["aa"].Homes.RegisterLocally(t.Context(), "ann"))
		w.tea = w.open("ann", "cid")
	})
	eventually(t, "a replica at the standby", func() bool { return w.sites["bb"].Failovers.IsStandbyOf("aa") && w.sites["bb"].hasHistory(w.tea.id) })
	for name, s := range w.sites {
		w.stops[name] = s.startNotifying(w.cfg)
	}
	t.Cleanup(func() {
		for _, stop := range w.stops {
			stop()
		}
	})
	w.changeSettings(&logpb.NotificationChange{Level: "all"})
	return w
}

func (w *notifyingRegions) now() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

// skipHour makes due what is due within an hour.
func (w *notifyingRegions) skipHour() { w.ahead.Add(int64(time.Hour + time.Minute)) }

// changeSettings changes ann's settings in aa, and waits until the standby has them.
func (w *notifyingRegions) changeSettings(x *logpb.NotificationChange) {
	w.t.Helper()
	x.User = "ann"
	require.NoError(w.t, w.sites["aa"].Accounts.ChangeNotifications(w.t.Context(), x))
	eventually(w.t, "the settings at the standby", func() bool {
		own, err := w.sites["aa"].Accounts.Notifications(w.t.Context(), []string{"ann"})
		require.NoError(w.t, err)
		copied, err := w.sites["bb"].Accounts.Notifications(w.t.Context(), []string{"ann"})
		return err == nil && copied["ann"].GetTs() == own["ann"].GetTs()
	})
}

// waitForNotice waits until a region has a notice of ann, in any shard.
func (w *notifyingRegions) waitForNotice(name string, isWanted func(*logpb.Notice) bool) {
	w.t.Helper()
	eventually(w.t, "a notice in "+name, func() bool {
		return slices.ContainsFunc(w.sites[name].Shards(), func(s shard.Shard) bool {
			notices, err := s.NoticesOf(w.t.Context(), "ann")
			return err == nil && slices.ContainsFunc(notices, isWanted)
		})
	})
}

// waitUntilServedBy waits until the standby has decided that a region serves ann.
func (w *notifyingRegions) waitUntilServedBy(name string) {
	w.t.Helper()
	eventually(w.t, "ann is served by "+name, func() bool { return (w.sites["bb"].Failovers.Lost()["aa"] == "bb") == (name == "bb") })
}

func (w *notifyingRegions) setCutFrom(cut bool, name string, others ...string) {
	for _, other := range others {
		w.setCut(name, other, cut)
	}
}

// loseHome stops aa, and waits until its standby serves ann.
func (w *notifyingRegions) loseHome() {
	w.t.Helper()
	w.stops["aa"]()
	w.stop("aa")
	w.waitUntilServedBy("bb")
}

// restoreHome starts aa again, and waits until it serves ann.
func (w *notifyingRegions) restoreHome() {
	w.t.Helper()
	w.start("aa")
	w.stops["aa"] = w.sites["aa"].startNotifying(w.cfg)
	w.waitUntilServedBy("aa")
}

// Each message notifies ann once, whichever region serves her meanwhile.
func TestMessageNotifiesOnceWhicheverRegionServesTheUser(t *testing.T) {
	hook := newWebhook(t)
	clocktest.Bubble(t, func(t *testing.T) {
		to, err := notify.NewWebhook(hook.url, base64.StdEncoding.EncodeToString(make([]byte, 32)))
		require.NoError(t, err)
		w := newNotifyingRegions(t, notify.Config{Webhook: to})
		cc, tea := w.sites["cc"], w.tea
		notifies := func(text string) {
			t.Helper()
			eventually(t, text, func() bool { return hook.count(text) > 0 })
		}
		// sayAtNight sends a message in quiet hours, which end within an hour.
		sayAtNight := func(text string) {
			t.Helper()
			minute := uint32(w.now().UTC().Hour()*60 + w.now().UTC().Minute()) //nolint:gosec // of a day
			w.changeSettings(&logpb.NotificationChange{Quiet: &logpb.QuietHours{From: (minute + 1380) % 1440, To: (minute + 60) % 1440, Zone: "UTC"}})
			id := cc.say(tea.id, "cid", text)
			for _, name := range []string{"aa", "bb"} {
				w.waitForNotice(name, func(n *logpb.Notice) bool { return n.GetDue() > 0 && logpb.ToID(n.GetLatest()) == id })
			}
		}

		// The home region and the standby cannot reach each other. cc reaches both.
		w.setCutFrom(true, "aa", "bb")
		w.waitUntilServedBy("bb")
		cc.say(tea.id, "cid", "to both")
		notifies("to both")
		w.sites["aa"].say(tea.id, "cid", "to the home region alone")
		notifies("to the home region alone")
		w.setCutFrom(false, "aa", "bb")
		w.waitUntilServedBy("aa")

		// The home region is cut off from all others when quiet hours end. Then the standby is.
		sayAtNight("home cut off")
		w.setCutFrom(true, "aa", "bb", "cc")
		w.waitUntilServedBy("bb")
		w.skipHour()
		notifies("home cut off")
		w.setCutFrom(false, "aa", "bb", "cc")
		w.waitUntilServedBy("aa")
		sayAtNight("standby cut off")
		w.setCutFrom(true, "bb", "aa", "cc")
		w.waitUntilServedBy("bb")
		w.skipHour()
		notifies("standby cut off")
		w.setCutFrom(false, "bb", "aa", "cc")
		w.waitUntilServedBy("aa")

		// The home region returns right after the end of quiet hours.
		sayAtNight("back in the morning")
		w.setCutFrom(true, "aa", "bb", "cc")
		w.waitUntilServedBy("bb")
		w.setCutFrom(false, "aa", "bb", "cc")
		w.skipHour()
		notifies("back in the morning")
		w.waitUntilServedBy("aa")

		// The home region is lost when the webhook has to be tried again.
		hook.refuse("again")
		id := cc.say(tea.id, "cid", "again")
		w.waitForNotice("bb", func(n *logpb.Notice) bool { return n.GetAttempts() > 0 && logpb.ToID(n.GetLatest()) == id })
		w.loseHome()
		hook.refuse("")
		w.skipHour()
		notifies("again")
		w.restoreHome()

		// ann moves to cc in quiet hours.
		sayAtNight("moved")
		require.NoError(t, w.sites["aa"].Moves.MoveUser(t.Context(), "ann", "cc", func(homes.Stage) {}))
		w.skipHour()
		notifies("moved")
		time.Sleep(30 * time.Second) // virtual time, in which a region would repeat what another one has sent

		hook.mu.Lock()
		defer hook.mu.Unlock()
		require.Equal(t, map[string]int{
			"to both": 1, "to the home region alone": 1, "home cut off": 1, "standby cut off": 1, "back in the morning": 1, "again": 1, "moved": 1,
		}, hook.received)
	})
}
