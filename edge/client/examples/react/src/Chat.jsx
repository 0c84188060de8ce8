import { useState } from 'react';

import { useClient, useRoom } from './hooks.jsx';

/** Shows a public room, and lets the user post in it. */
export function Chat({ user, roomName }) {
  const { client, status } = useClient(user);
  const { conv, messages, error } = useRoom(client, roomName);
  const [sendError, setSendError] = useState('');

  function send(event) {
    event.preventDefault();
    const text = event.target.elements.text.value;
    event.target.reset();
    setSendError('');
    // Without a connection, the message waits in the client.
    client.send({ conv, text }).catch(({ message }) => setSendError(`Couldn't send "${text}": ${message}`));
  }

  return (
    <>
      <h1>{roomName}</h1>
      <p role="status">{status}</p>
      <ol aria-live="polite">
        {messages.map(({ id, from, text }) => <li key={id}><b>{from}:</b> {text}</li>)}
      </ol>
      <p role="alert">{error ?? sendError}</p>
      <form onSubmit={send}>
        <input name="text" aria-label="Message" autoComplete="off" required />
        <button disabled={!conv}>Send</button>
      </form>
    </>
  );
}
