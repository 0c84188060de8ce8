// The hooks that connect React to Parley.

import { Client, compare, Cursor, idOf } from 'parley-client';
import { useEffect, useState } from 'react';

import { api } from './api.jsx';

const RETRY_AFTER = 1000; // ms

/** Keeps a client while the component is mounted. Returns the client, at first null, and its status as text. */
export function useClient(user, urls) {
  const [client, setClient] = useState(null);
  const [status, setStatus] = useState('Connecting…');
  useEffect(() => {
    const client = new Client({ url: urls, token: async () => (await api(user, 'POST', '/api/token')).token });
    client.on('welcome', ({ region }) => setStatus(`Connected to ${region}`));
    client.on('state', ({ online }) => online || setStatus('Connecting…'));
    client.on('ended', ({ code, message }) => code === 'closed' || setStatus(`Signed out: ${message}`));
    setClient(client);
    return () => client.close();
  }, [user, urls]);
  return { client, status };
}

/** Adds listeners to a client, and returns the function that removes them. */
function listen(client, listeners) {
  for (const [name, f] of Object.entries(listeners)) client.on(name, f);
  return () => Object.entries(listeners).forEach(([name, f]) => client.off(name, f));
}

/** Sends a request that only reads, until it has a response. Resolves with null if it is refused. */
async function read(client, frame) {
  for (;;) {
    try {
      return await client.request(frame);
    } catch ({ code }) {
      if (code !== 'lost' && code !== 'unavailable') return null;
      await new Promise((resolve) => { setTimeout(resolve, RETRY_AFTER); });
    }
  }
}

/** Returns the user's latest conversations, with their unread counts and last messages. */
export function useConversations(client) {
  const [conversations, setConversations] = useState([]);
  useEffect(() => {
    if (!client) return undefined;
    let isLoading = false;
    let isStale = false;
    // The server counts and sorts, so the page only asks again after each change, one request at a time.
    async function reload() {
      isStale = true;
      if (isLoading) return;
      isLoading = true;
      while (isStale) {
        isStale = false;
        const list = await read(client, { t: 'list', limit: 50 });
        if (list) setConversations(list.conversations);
      }
      isLoading = false;
    }
    reload();
    const mark = ({ from }) => from === client.connection.welcome?.user && reload();
    function event({ kind, text = '' }) {
      const isOfMembers = ['join', 'leave', 'role'].includes(kind); // the list shows no members
      if (!isOfMembers || text.split(' ').includes(client.connection.welcome?.user)) reload();
    }
    return listen(client, { welcome: reload, conversation: reload, event, mark });
  }, [client]);
  return conversations;
}

/** Returns a conversation's latest messages and their authors' names, and marks it as read while it is visible. */
export function useMessages(client, conv, head) {
  const [firstHead] = useState(head);
  const [messages, setMessages] = useState([]);
  const [authors, setAuthors] = useState({});
  useEffect(() => {
    const events = new Map(); // by ID, because a live event can also be in the page of history
    let upto = new Map();
    let isMounted = true;
    function markRead() {
      if (upto.size > 0 && !document.hidden) client.post({ t: 'mark', conv, upto: Cursor.format(upto) });
    }
    function add(list) {
      if (!isMounted) return;
      for (const event of list) {
        events.set(idOf(event), event);
        upto = Cursor.max(upto, new Map([[event.origin, event.seq]]));
      }
      setMessages(messagesOf([...events.values()].sort(compare)));
      markRead();
    }
    const stop = listen(client, { event: (event) => event.conv === conv && add([event]) });
    document.addEventListener('visibilitychange', markRead);
    read(client, { t: 'history', conv, current: true, room_only: true, limit: 50 }).then((page) => {
      if (!page) return;
      upto = Cursor.max(upto, Cursor.parse(firstHead)); // the page leaves out events, such as replies in threads
      add(page.events);
      setAuthors(Object.fromEntries((page.authors ?? []).map(({ user, name }) => [user, name])));
    });
    return () => {
      isMounted = false;
      stop();
      document.removeEventListener('visibilitychange', markRead);
    };
  }, [client, conv, firstHead]);
  return { messages, authors };
}

/** Applies edits and deletions to sorted events, and returns the messages that are left. */
function messagesOf(events) {
  const messages = new Map();
  const originals = new Map(); // by the ID of a dup, which an edit or a deletion may name
  for (const event of events) {
    const { kind, text } = event;
    const ref = originals.get(event.ref) ?? event.ref;
    if (kind === 'message' && text && !event.in_thread) messages.set(idOf(event), { ...event, id: idOf(event) });
    else if (kind === 'edit' && messages.has(ref)) messages.get(ref).text = text;
    else if (kind === 'delete') messages.delete(ref);
    else if (kind === 'dup') originals.set(idOf(event), ref);
  }
  return [...messages.values()];
}

/** Returns the names of a conversation's members and how far each has read, by user. */
export function useMembers(client, conv) {
  const [names, setNames] = useState({});
  const [marks, setMarks] = useState({});
  useEffect(() => {
    const raise = ({ from, upto }) => setMarks((marks) => (
      { ...marks, [from]: Cursor.max(marks[from] ?? new Map(), Cursor.parse(upto)) }
    ));
    // Marks are pushed only while the client is connected, so each connection asks for them again.
    async function load() {
      const page = await read(client, { t: 'members', conv });
      if (!page) return;
      page.marks?.forEach(raise);
      const profiles = await read(client, { t: 'users', users: page.members.map(({ user }) => user) });
      if (profiles) setNames(Object.fromEntries(profiles.users.map(({ user, name }) => [user, name])));
    }
    load();
    return listen(client, { welcome: load, mark: (mark) => mark.conv === conv && raise(mark) });
  }, [client, conv]);
  return { names, marks };
}
