import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';

import { Chat } from './Chat.jsx';

const user = new URLSearchParams(location.search).get('user') ?? 'alice';

createRoot(document.getElementById('root')).render(
  <StrictMode>
    <Chat user={user} roomName="Welcome" />
  </StrictMode>,
);
