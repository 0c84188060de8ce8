// Package transfer has no code. Its packages bring data into Parley and take it out again, on request. For the
// continuous export of events, see region/export.
//
// # Packages
//
//	importer     writes users, conversations and files from another service
//	slackimport  reads a Slack export for the importer
//	exporter     gathers the data of a user or a room from all regions
//	archive      writes that data as a ZIP file
package transfer
