// Package alertmanagertest runs a real Alertmanager with the rules of package slorules, and records its pages.
package alertmanagertest
