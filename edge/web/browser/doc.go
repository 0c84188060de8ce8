// Package browser runs the web client's tests in a real browser. Its folders hold them:
//
//	conversation  reading and writing messages
//	page          the list, notifications, use without a network, by keyboard and on a phone
//	layout        messages, the sidebar, the welcome screen, directions and time zones, for make check-web
//	languages     choosing a language, and a tour in a pseudo-locale; in each translation in make check-web
//	scripts       mentions and other text in scripts without spaces, or from right to left
//	late          messages that arrive above the screen, for make check-web
//	threads       threads, for make check-web
//	activity      the activity view, for make check-web
//	rooms         browsing and managing rooms, for make check-web
//	habits        links to rooms and messages, unread and saved messages, formatting and @here, for make check-web
//	input         typing, shortcuts, suggestions, selections and being away, for make check-web
//	search        searching messages
//	signin        signing in, with a token and at an OpenID provider
//	accounts      built-in accounts: their screens, a team in three regions, and a standby; in full in make check-web
//	content       highlighted code, emoji codes, forwarding and profiles, for make check-web
//	panel         the details panel and the settings, for make check-web
//	calls         calls between three regions, directly and through relays, for make check-calls
//	direct        files and messages over direct connections, and the latency that they gain, for make check-calls
//	admin         the admin console, for make check-web
//	encryption    encrypted conversations in the page, in three regions, for make check-e2e
//	protocol      end-to-end encryption in the JavaScript client, also with the Go client, for make check-e2e
//	regions       three users in three regions of parley dev; in full in make check-web, and for make pictures
//	app           the example apps for browsers and phones, built from the packed client, for make check-app
//	engines       the core in Chromium, Firefox and WebKit, for make check-engines
//	network       distant, silent and intercepted networks, upgrades and pushes, for make check-web
//	outage        real regions whose old messages are unavailable; in full in make check-web
//	screens       accessibility and speed, for make check-web
//
// person.mjs performs what a user does. scripted.mjs is a server that tests control. Except for screens, tests compare
// what users see, never how soon.
package browser
