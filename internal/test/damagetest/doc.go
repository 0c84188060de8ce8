// Package damagetest damages files as a bad disk would.
package damagetest
