import { Cursor } from 'parley-client';
import { useState } from 'react';

import { useMembers, useMessages } from './hooks.jsx';

/** Shows the messages of an order and who has read the last one, and lets the user post. */
export function Chat({ client, user, conversation: { id: conv, name, head } }) {
  const { messages, authors, isIncomplete } = useMessages(client, conv, head);
  const { names, marks } = useMembers(client, conv);
  const [error, setError] = useState('');
  const nameOf = (id) => names[id] || authors[id] || id;
  const last = messages.at(-1);
  const readers = Object.keys(marks).filter((id) => id !== user && last?.from === user && Cursor.has(marks[id], last));

  function send(event) {
    event.preventDefault();
    const text = event.target.elements.text.value;
    event.target.reset();
    setError('');
    // Without a connection, the message waits in the client.
    client.send({ conv, text }).catch(({ message }) => setError(`Couldn't send "${text}": ${message}`));
  }

  return (
    <section>
      <h2>{name}</h2>
      <p role="status">{isIncomplete && 'Some messages are temporarily unavailable.'}</p>
      <ol aria-live="polite">
        {messages.map(({ id, from, text }) => <li key={id}><b>{nameOf(from)}:</b> {text}</li>)}
      </ol>
      {readers.length > 0 && <small>Seen by {readers.map(nameOf).join(', ')}</small>}
      <p role="alert">{error}</p>
      <form onSubmit={send}>
        <input name="text" aria-label="Message" autoComplete="off" required />
        <button>Send</button>
      </form>
    </section>
  );
}
