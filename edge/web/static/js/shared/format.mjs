// Words and colours for times, durations, users and regions.

import { hourCycle, locale, number, plural, t } from './i18n.mjs';

/** Returns the IANA name of this device's time zone. */
export const ownZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** The time zone in which times are shown. */
export let shownZone = ownZone();

/** Shows times in the device's present time zone from now on. Browsers have no event for a change. */
export function followZone() {
  shownZone = ownZone();
}

/**
 * Returns a formatter that follows shownZone. One of Intl keeps the zone in which it was created.
 * @param {Intl.DateTimeFormatOptions} options
 * @returns {{format: (ts: number) => string}}
 */
function formatter(options) {
  /** @type {{zone: string, intl: Intl.DateTimeFormat} | undefined} */
  let cached;
  return {
    format(ts) {
      if (!cached || cached.zone !== shownZone) {
        cached = { zone: shownZone, intl: new Intl.DateTimeFormat(locale, options) };
      }
      return cached.intl.format(ts);
    },
  };
}

const clock = formatter({ hour: 'numeric', minute: '2-digit', hourCycle });
const exact = formatter({ dateStyle: 'medium', timeStyle: 'medium', hourCycle });
const dayMonth = formatter({ day: 'numeric', month: 'short' });
const date = formatter({ dateStyle: 'medium' });
const longDay = formatter({ weekday: 'long', day: 'numeric', month: 'long' });
const longDate = formatter({ dateStyle: 'full' });
const tenths = new Intl.NumberFormat(locale, { minimumFractionDigits: 1, maximumFractionDigits: 1 });

const REGION_SEED = 343; // it keeps the usual regions apart

const graphemes = new Intl.Segmenter();

export const time = (ts) => clock.format(ts);
export const exactTime = (ts) => exact.format(ts);

/** @type {Map<string, Intl.DateTimeFormat | null>} by time zone; null if the browser doesn't know it */
const offsets = new Map();

/**
 * Returns how many minutes the clocks in a time zone are ahead of this device's, or null for an unknown zone.
 * @param {string} timeZone
 * @param {number} ts
 */
export function minutesAhead(timeZone, ts) {
  if (!offsets.has(timeZone)) {
    try {
      offsets.set(timeZone, new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }));
    } catch {
      offsets.set(timeZone, null);
    }
  }
  const text = offsets.get(timeZone)?.format(ts);
  if (!text) return null;
  const [, sign, hours = 0, minutes = 0] = /GMT(\D)(\d+):(\d+)/.exec(text) ?? [];
  return (sign === '+' ? 1 : -1) * (hours * 60 + Number(minutes)) + new Date(ts).getTimezoneOffset();
}

/**
 * Returns the time in a time zone, with the weekday if that isn't this device's. It is empty for an unknown zone.
 * @param {string} timeZone
 * @param {number} ts
 */
export function timeIn(timeZone, ts) {
  const ahead = minutesAhead(timeZone, ts);
  if (ahead === null) return '';
  const date = new Date(ts);
  const minute = date.getHours() * 60 + date.getMinutes() + ahead;
  const weekday = minute < 0 || minute >= 24 * 60 ? 'short' : undefined;
  return date.toLocaleString(locale, { timeZone, weekday, hour: 'numeric', minute: '2-digit', hourCycle });
}

// dayAt is when the day of a time begins, or one as many days later. It has neither to begin at midnight nor to last 24 hours.
export function dayAt(ts, later = 0) {
  const date = new Date(ts);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + later).getTime();
}

/** @type {(a: number, b: number) => boolean} */
const isSameYear = (a, b) => new Date(a).getFullYear() === new Date(b).getFullYear();

export function day(ts, now = Date.now()) {
  if (dayAt(ts) === dayAt(now)) return t('Today');
  if (dayAt(ts) === dayAt(now, -1)) return t('Yesterday');
  return (isSameYear(ts, now) ? longDay : longDate).format(ts);
}

// clip cuts a text after as many characters as people see, and never within one.
export function clip(text, most) {
  if (text.length <= most) return text;
  let end = 0;
  for (const { index, segment } of graphemes.segment(text)) {
    if (most-- === 0) return `${text.slice(0, end)}…`;
    end = index + segment.length;
  }
  return text;
}

// when is a time for a list: of today the time, else the day, with the year if it is another one.
export function when(ts, now = Date.now()) {
  if (dayAt(ts) === dayAt(now)) return clock.format(ts);
  return (isSameYear(ts, now) ? dayMonth : date).format(ts);
}

/**
 * Says when something ends: "Until 3:00 PM", with the day unless that is today. Midnight ends the day before it.
 * @param {number} ts
 */
export function until(ts, now = Date.now()) {
  const isToday = dayAt(ts - 1) === dayAt(now);
  if (ts === dayAt(ts)) {
    return isToday ? t('Until the end of today') : t('Until the end of {date}', { date: when(ts - 1, now) });
  }
  if (isToday) return t('Until {time}', { time: time(ts) });
  return t('Until {date}, {time}', { date: when(ts, now), time: time(ts) });
}

export function duration(ms) {
  if (ms < 1) return t('<1 ms');
  if (ms < 1000) return t('{milliseconds} ms', { milliseconds: Math.round(ms) });
  if (ms < 60_000) return t('{seconds} s', { seconds: tenths.format(ms / 1000) });
  if (ms < 3_600_000) return t('{minutes} min', { minutes: Math.round(ms / 60_000) });
  return t('{hours} h', { hours: Math.round(ms / 3_600_000) });
}

/**
 * Returns the length of a call, such as "2:05" or "1:02:05".
 * @param {number} seconds
 */
export function stopwatch(seconds) {
  const pad = (/** @type {number} */ n) => String(n % 60).padStart(2, '0');
  const minutes = Math.floor(seconds / 60);
  return `${minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${pad(minutes)}`}:${pad(seconds)}`;
}

const UNITS = ['byte', 'kilobyte', 'megabyte', 'gigabyte'].map((unit, i) => new Intl.NumberFormat(locale, { style: 'unit', unit, unitDisplay: i === 0 ? 'long' : 'short', maximumSignificantDigits: 3 }));

// bytes is the size of a file.
export function bytes(n) {
  const power = n < 1000 ? 0 : Math.min(3, Math.floor(Math.log10(n) / 3));
  return UNITS[power].format(n / 1000 ** power);
}

// few is a number for a small place. more says that there are more than n.
export const few = (n, more = false) => (n > 99 ? `${number(99)}+` : n > 0 ? `${number(n)}${more ? '+' : ''}` : '');

// writing says who is typing, in as few words as it takes.
export function writing(users) {
  if (users.length === 0) return '';
  if (users.length > 2) return plural(users.length, '{count} person is typing…', '{count} people are typing…');
  const [name, other] = users;
  return users.length === 1 ? t('{name} is typing…', { name }) : t('{name} and {other} are typing…', { name, other });
}

// regionOf is the region that an origin belongs to; the rest tells its foundings apart.
export function regionOf(origin) {
  return origin.split('.')[0];
}

// hue is the class of the colour that a name always has, in every tab.
export const hue = (name) => `hue-${hashOf(name, 29) % 8}`;

/**
 * Returns the classes of a region's name. Its color is never red, orange or yellow, which look like warnings.
 * @param {string} name
 */
export const regionClass = (name) => `region region-${hashOf(name, REGION_SEED) % 5}`;

function hashOf(name, seed) {
  let hash = seed;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 16777619);
  return (hash ^ (hash >>> 15)) >>> 0;
}

// initials are up to two characters, as users see them: with the marks that belong to a letter. A name of emoji has its first one.
export function initials(name) {
  const characters = (text) => Array.from(graphemes.segment(text), ({ segment }) => segment);
  const parts = name.split(/[^\p{L}\p{N}\p{M}]+/u).filter(Boolean).map(characters);
  if (parts.length === 0) return characters(name.trim())[0] ?? '#';
  return (parts.length > 1 ? [parts[0][0], parts[1][0]] : parts[0].slice(0, 2)).join('').toUpperCase();
}

/** Takes the place of one message that an outage hides. */
export const UNAVAILABLE_MESSAGE = t('This message is temporarily unavailable.');
