// Package inventorypb defines the requests that "parley admin where" uses to ask other regions what they store.
package inventorypb
