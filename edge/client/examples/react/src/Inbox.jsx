import { useState } from 'react';

import { api } from './api.jsx';
import { Chat } from './Chat.jsx';
import { useClient, useConversations } from './hooks.jsx';

/** Lists a customer's orders, and shows the chat of one. */
export function Inbox({ user, urls }) {
  const { client, status } = useClient(user, urls);
  const conversations = useConversations(client);
  const [openID, setOpenID] = useState(null);
  const [error, setError] = useState('');
  const open = conversations.find(({ id }) => id === openID);

  function order() {
    setError('');
    api(user, 'POST', '/api/orders', { order: crypto.randomUUID().slice(0, 8) })
      .then(({ conv }) => setOpenID(conv), ({ message }) => setError(`Couldn't place the order: ${message}`));
  }

  return (
    <>
      <nav aria-label="Orders">
        <h1>Orders</h1>
        <p role="status">{status}</p>
        <button onClick={order}>Place an order</button>
        {error && <p role="alert">{error}</p>}
        {conversations.map(({ id, name, unread, last_message: last }) => (
          <button key={id} aria-current={id === openID} onClick={() => setOpenID(id)}>
            <b>{name}</b>
            {unread?.messages > 0 && <mark>{unread.messages}{unread.more && '+'} unread</mark>}
            <small>{last?.text}</small>
          </button>
        ))}
      </nav>
      {open && <Chat key={open.id} client={client} user={user} conversation={open} />}
    </>
  );
}
