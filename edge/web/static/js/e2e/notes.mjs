// What this browser notes about the user's keys, beside the keys themselves. Signing out removes both.

/** @import { Client } from '../state/client.mjs' */

/**
 * `disowned`: the user has said that someone else reset their keys, and has yet to reset them again.
 * `unsaved`: the user hasn't confirmed that they saved the recovery code that was made here.
 * `unlock`: the user doesn't want to be asked for an earlier recovery code.
 * @typedef {'disowned' | 'unsaved' | 'unlock'} Note
 */

/**
 * @param {Client} client
 * @param {Note} note
 */
export const hasNote = ({ store, me }, note) => store.get(`device.${me}/${note}`) === true;

/**
 * @param {Client} client
 * @param {Note} note
 * @param {boolean} isOn
 */
export function setNote(client, note, isOn) {
  if (hasNote(client, note) === isOn) return;
  client.store.set(`device.${client.me}/${note}`, isOn || null);
  client.on.changed();
}
