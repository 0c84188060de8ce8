import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';

import { api } from './api.jsx';
import { Inbox } from './Inbox.jsx';

const user = new URLSearchParams(location.search).get('user') ?? 'customer-1';
const root = createRoot(document.getElementById('root'));

api(user, 'GET', '/api/chat').then(
  ({ urls }) => root.render(<StrictMode><Inbox user={user} urls={urls} /></StrictMode>),
  ({ message }) => root.render(<p role="alert">{message}</p>),
);
