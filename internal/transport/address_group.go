package transport

import "net/netip"

// AddressGroup returns the group of addresses that share a limit. For IPv6 that is a /64 network, because a customer
// has at least 2^64 addresses.
func AddressGroup(a netip.Addr) netip.Prefix {
	a = a.Unmap().WithZone("")
	bits := 32
	if a.Is6() {
		bits = 64
	}
	p, _ := a.Prefix(bits) // fails only for an invalid number of bits
	return p
}
