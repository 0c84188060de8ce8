// Package geodns writes a zone and settings for PowerDNS, which then resolves one name to the region nearest to each
// client.
//
// # Guarantees
//
//   - PowerDNS checks each address. Of the regions with a ready address, it selects the one nearest to the client by
//     coordinates, and answers with the ready addresses there. It selects a drained region only if no other is ready.
//     If none is ready, or none was checked yet, it answers with an address of the nearest region.
//   - An AAAA answer is empty if the selected region has no ready IPv6 address. An A answer considers only IPv4
//     addresses, so a region with only IPv6 locks nobody out.
//   - Each region has its own name below the zone, which resolves to its ready addresses.
//   - Only the shared name's check has the parameter dns, so a drained region keeps its own name.
//   - Names and addresses are validated, so that they cannot add other content to the files.
//
// The package has no state, and makes no network requests.
package geodns
