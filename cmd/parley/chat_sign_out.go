package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
)

const onlyKeysWarning = "This machine may have the only keys to some of your encrypted messages, and signing out " +
	"deletes them. To read those messages again, you'll need the recovery code from when they were sent."

// signOutOfChat ends the remembered session, and deletes its user's keys. It warns before keys are lost.
func signOutOfChat(cmd *cobra.Command, url string) error {
	login, err := newChatLogin(cmd, url, true)
	if err != nil {
		return err
	}
	user, token := login.Remembered()
	if user == "" {
		return login.SignOut(cmd.Context())
	}

	if err := retireDevice(cmd, url, user, token); err != nil {
		return err
	}
	if err := login.SignOut(cmd.Context()); err != nil {
		return err
	}

	hadKeys, err := chate2e.Forget(chate2e.DefaultDir(url), user)
	if hadKeys && err == nil {
		_, err = fmt.Fprintln(cmd.ErrOrStderr(), "Deleted the encryption keys on this machine. "+
			"To read encrypted messages here again, you need another device or your recovery code.")
	}
	return err
}

// retireDevice prepares the deletion of a user's keys. It fails if the user wants to keep them.
func retireDevice(cmd *cobra.Command, url, user, token string) error {
	c, err := client.New(client.Config{
		URLs: []string{url}, Token: client.StaticToken(token), Device: "terminal", Compression: true,
	})
	if err != nil {
		return &usageError{err}
	}
	defer c.Close()

	session := chate2e.New(c, chate2e.Config{Dir: chate2e.DefaultDir(url)})
	defer session.Close()

	if session.WouldLoseKeys(cmd.Context(), user) {
		if err := askToDeleteKeys(cmd); err != nil {
			return err
		}
	}

	session.Retire(cmd.Context(), user)
	return nil
}

// askToDeleteKeys warns that keys may be lost, and fails if a person in a terminal doesn't agree. A script isn't asked.
func askToDeleteKeys(cmd *cobra.Command) error {
	out := cmd.ErrOrStderr()
	_, _ = fmt.Fprintln(out, onlyKeysWarning) // a closed output mustn't prevent signing out
	if !canAsk(cmd, out) {
		return nil
	}

	_, _ = fmt.Fprint(out, "Delete the keys and sign out? [y/N] ")
	answer := make(chan string, 1)
	go func() { // after Ctrl-C, this ends with the process
		line, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n')
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case word := <-answer:
		if word == "y" || word == "yes" {
			return nil
		}
		return errors.New("still signed in, and the keys are kept")
	case <-cmd.Context().Done():
		return context.Cause(cmd.Context())
	}
}
