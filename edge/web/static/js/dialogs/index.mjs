// The dialogs that views open with `client.on.dialog(name, ...args)`. Each takes the client, and then those arguments.

import { loadStyles } from '../shared/dom.mjs';
import { RoomBrowser } from './rooms.mjs';

export { forward } from './forward.mjs';
export { invited } from './invitations.mjs';
export { confirmBan, report } from './moderation.mjs';
export { newConversation } from './new_conversation.mjs';
export { confirmJoin } from './rooms.mjs';
export { savedMessages } from './saved.mjs';
export { shortcuts } from './shortcuts.mjs';

await loadStyles(new URL('dialogs.css', import.meta.url)).catch(() => {}); // better plain than never

/** @param {ConstructorParameters<typeof RoomBrowser>} args */
export const browseRooms = (...args) => new RoomBrowser(...args);
