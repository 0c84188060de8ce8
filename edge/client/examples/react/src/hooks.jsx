// The hooks that connect React to Parley.

import { Client, compare, idOf } from 'parley-client';
import { useEffect, useState } from 'react';

const PARLEY_URL = import.meta.env.VITE_PARLEY_URL ?? 'http://127.0.0.1:8080';

/** Asks the app's server for a new token. */
async function fetchToken(user) {
  const response = await fetch(`/api/token?${new URLSearchParams({ user })}`, { method: 'POST' });
  if (!response.ok) throw new Error(`/api/token: status ${response.status}`);
  return (await response.json()).token;
}

/** Keeps a client while the component is mounted. Returns the client, at first null, and its status as text. */
export function useClient(user) {
  const [client, setClient] = useState(null);
  const [status, setStatus] = useState('Connecting…');
  useEffect(() => {
    const client = new Client({ url: PARLEY_URL, token: () => fetchToken(user) });
    client.on('welcome', ({ region }) => setStatus(`Connected to ${region}`));
    client.on('state', ({ online }) => online || setStatus('Connecting…'));
    client.on('ended', ({ code, message }) => code === 'closed' || setStatus(`Signed out: ${message}`));
    setClient(client);
    return () => client.close();
  }, [user]);
  return { client, status };
}

/** Joins a public room. Returns its ID once it has loaded, its latest messages, and any error. */
export function useRoom(client, name) {
  const [room, setRoom] = useState({ events: [] });
  useEffect(() => {
    if (!client) return undefined;
    let conv;
    let isMounted = true;
    const events = new Map(); // by ID, because a live event can also be in the page of history
    const update = (fields) => {
      if (isMounted) setRoom((room) => ({ ...room, ...fields, events: [...events.values()].sort(compare) }));
    };
    const onEvent = (event) => {
      if (event.conv !== conv) return;
      events.set(idOf(event), event);
      update();
    };
    async function load() {
      try {
        const { rooms } = await client.request({ t: 'rooms', query: name });
        conv = rooms.find((room) => room.name === name)?.id;
        if (!conv) throw new Error(`There is no public room named ${name}.`);
        await client.request({ t: 'join_room', conv });
        const page = await client.request({ t: 'history', conv, limit: 50 });
        for (const event of page.events) events.set(idOf(event), event);
        update({ conv });
      } catch (error) {
        if (error.code === 'lost' && isMounted) load(); // these requests are safe to repeat
        else update({ error: error.message });
      }
    }
    client.on('event', onEvent);
    load();
    return () => {
      isMounted = false;
      client.off('event', onEvent);
      setRoom({ events: [] });
    };
  }, [client, name]);
  return { conv: room.conv, error: room.error, messages: messagesOf(room.events) };
}

/** Applies edits and deletions to sorted events, and returns the messages that are left. */
function messagesOf(events) {
  const messages = new Map();
  for (const event of events) {
    const { kind, ref, text } = event;
    if (kind === 'message' && text && !event.in_thread) messages.set(idOf(event), { ...event, id: idOf(event) });
    else if (kind === 'edit' && messages.has(ref)) messages.get(ref).text = text;
    else if (kind === 'delete') messages.delete(ref);
  }
  return [...messages.values()];
}
