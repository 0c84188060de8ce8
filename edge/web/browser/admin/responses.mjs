// Scripted responses of the administration API, for an installation with something wrong in every section.

const TIME = '2026-03-02T09:20:41Z';

export const LAUNCH = '0b9c1f52-6a0e-4b41-9f6a-2f5c1f0b8e34';
export const LEGAL = '7d41e0aa-6a0e-4b41-9f6a-2f5c1f0b8e34';
export const MARKUP = '<img src=x onerror=alert(1)> Win a **prize** at https://example.net/prize';

export const USERS = [
  { user: 'alice', name: 'Alice', home: 'us-east', administrator: true, online: true, bots: 2, storage_bytes: 43e6 },
  { user: 'bob', name: 'Bob', home: 'eu-west', last_seen: TIME, bots: 0, storage_bytes: 1.2e9 },
  { user: 'carol', home: 'ap-south', deactivated: true, last_seen: TIME, bots: 0 },
  { user: 'd'.repeat(64), name: 'A very long display name '.repeat(2), home: 'us-east', bots: 0, storage_bytes: 0 },
];

const status = (region, others) => ({
  nodes: [1, 2, 3].map((n) => ({ node: `${region}-${n}`, role: 'voter', version: '1.4.0', ready: true, sessions: 41 })),
  links: [{ region: others[0], node: `${others[0]}-1`, round_trip_ms: 78.4, lag_rows: 0 }, { region: others[1] }],
  standby: { region: others[0] },
  failovers: [{ region: others[1], active: region === 'eu-west' }],
});

const report = { time: TIME, sent: TIME, reporter: 'carol', author: 'bob', room: LAUNCH, room_name: 'Launch' };
const entry = { time: TIME, region: 'us-east', node: 'us-east-1', from: '192.0.2.7', role: 'administrator' };

/** By route: JSON, or a function of the request. A response with a status is an error. */
export const RESPONSES = {
  'users': { users: USERS },
  'rooms': {
    rooms: [
      { id: LAUNCH, name: 'Launch', member_count: 1204, owners: ['alice', 'bob'], public: true, default: true },
      { id: LEGAL, name: 'Legal', member_count: 3, owners: ['bob'], zone: 'eu', announcement: true, archived: true },
    ],
    unreachable: ['ap-south'],
  },
  'rooms/members': {
    members: [{ user: 'alice', home: 'us-east', role: 'owner' }, { user: 'bob', home: 'eu-west', role: 'owner' }],
  },
  'rooms/bans': { bans: [{ user: 'carol', by: '@admin', time: TIME }] },
  'bots/search': {
    bots: [
      { user: 'alice:deploy', creator: 'alice', access: 'write', convs: [LAUNCH], created: TIME },
      { user: 'alice:standup', creator: 'alice', created: TIME },
    ],
  },
  'reports': ({ resolved }) => ({
    reports: resolved
      ? [{ ...report, id: '0', reason: 'spam', content: 'closed', outcome: 'deleted', resolved_by: 'alice' }]
      : [
        { ...report, id: '1', message: 'a/1', reason: 'spam', content: 'available', text: MARKUP, edited: true,
          files: [{ name: 'prize.pdf', size: 20_000 }] },
        { ...report, id: '2', message: 'a/1', reason: 'other', content: 'available', text: MARKUP, reporter: 'alice' },
        { ...report, id: '3', message: 'a/2', reason: 'harassment', content: 'deleted', direct: true },
      ],
  }),
  'retention': ({ room = LEGAL }) => ({
    installation: { days: 0 }, rooms: room === LEGAL ? [{ room, name: 'Legal', days: 90, starts: TIME }] : [],
  }),
  'retention/set': ({ days = 0 }) => ({ days, messages: 1832 }),
  'erase': { events: 1832 },
  'export/preview': {
    file_name: 'bob.zip', conversations: 2, left_out: ['Direct messages are left out.'],
    missing: ['ap-south can’t be reached, so its rooms are missing.'],
  },
  'regions': {
    regions: [
      { region: 'ap-south', error: 'no link to ap-south', problems: [] },
      { region: 'eu-west', problems: [{ where: 'ap-south', what: 'no link' }],
        status: status('eu-west', ['us-east', 'ap-south']) },
      { region: 'us-east', problems: [], status: status('us-east', ['eu-west', 'ap-south']) },
    ],
  },
  'audit': {
    entries: [
      { ...entry, id: '3', who: 'alice', action: '/rooms/ban', request: `{"room":"${LAUNCH}","user":"bob"}`,
        outcome: 'ok' },
      { ...entry, id: '2', who: 'alice', action: '/users/move', request: '{"user":"bob","to":"ap-south"}',
        outcome: 'failed', error: 'no link to ap-south' },
      { ...entry, id: '1', who: 'deploy', role: 'operator', action: '/voters', request: '{"add":"us-e',
        outcome: 'unknown' },
    ],
    next: 'more',
  },
};
