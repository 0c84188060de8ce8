// Words for the entries of the audit log.

/** @type {Record<string, string>} by route; any other is shown as it is */
const ACTIONS = {
  '/adopt-database': 'Change database',
  '/drop-replicas': 'Drop unneeded copies',
  '/bind': 'Bind sign-in identity',
  '/bots': 'Create bot',
  '/copy': 'Back up messages',
  '/copy-files': 'Back up files',
  '/deactivate': 'Deactivate user',
  '/default-rooms/set': 'Change default rooms',
  '/demote': 'Remove administrator role',
  '/disconnect': 'Disconnect sessions',
  '/erase': 'Erase user',
  '/export': 'Export data',
  '/failover': 'Change failover',
  '/finalize-upgrade': 'Finalize upgrade',
  '/import': 'Import history',
  '/invitations': 'Create invite link',
  '/messages/delete': 'Delete message',
  '/move': 'Move user',
  '/promote': 'Promote to administrator',
  '/reactivate': 'Reactivate user',
  '/remove-region': 'Remove region',
  '/remove-target': 'Remove node from monitoring',
  '/reports': 'View reports',
  '/reports/resolve': 'Resolve report',
  '/reset-link': 'Create reset link',
  '/retention/set': 'Set retention period',
  '/revoke': 'Revoke tokens',
  '/rooms/archive': 'Archive room',
  '/rooms/ban': 'Ban from room',
  '/rooms/delete': 'Delete room',
  '/rooms/set-role': 'Change role in room',
  '/rooms/unarchive': 'Unarchive room',
  '/rooms/unban': 'Unban from room',
  '/setup-link': 'Create setup link',
  '/team/set': 'Change team name or logo',
  '/unbind': 'Unbind sign-in identity',
  '/undo': 'Undone after a conflict',
  '/users/exempt': 'Change exemption from automatic moves',
  '/users/follow': 'Move user to the region they use',
  '/users/move': 'Move user',
  '/users/send-reset': 'Send password reset',
  '/voters': 'Change voters',
};

/** Fields of a request that say nothing about its subject. */
const UNTOLD = new Set(['after', 'limit', 'confirm', 'report', 'message']);

/**
 * Says what a command does, and to what.
 * @param {{action: string, request: string}} entry
 * @param {(id: string) => string} roomName
 */
export function summarize({ action, request }, roomName) {
  const describe = (/** @type {[string, unknown]} */ [name, value]) => {
    if (typeof value !== 'string') return value === true ? name : `${name}: ${JSON.stringify(value)}`;
    if (name === 'action') return ACTIONS[value] ?? value;
    if (name === 'logo') return name;
    if (name === 'room') return roomName(value);
    return name === 'user' || name === 'outcome' ? value : `${name}: ${value}`;
  };
  let subject;
  try {
    const fields = Object.entries(JSON.parse(request));
    subject = fields.filter(([name, value]) => !UNTOLD.has(name) && (value || name === 'default'))
      .map(describe).join(' · ');
  } catch {
    subject = request; // it was cut off, or wasn't an object
  }
  return { action: ACTIONS[action] ?? action, subject };
}
