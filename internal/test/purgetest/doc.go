// Package purgetest searches the files of a node for text, as someone who has its disk could.
package purgetest
