// Package cpu measures how busy the processors are that this process can use.
package cpu
