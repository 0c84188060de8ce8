// The names of devices. A name is signed and reaches the user's other devices, so it is stored in English, and
// translated where it is shown.

/** @type {[RegExp, string][]} The first match counts. */
const BROWSERS = [[/Edg/, 'Edge'], [/Firefox|FxiOS/, 'Firefox'], [/Chrome|CriOS/, 'Chrome'], [/Safari/, 'Safari']];
/** @type {[RegExp, string][]} */
const SYSTEMS = [
  [/iPhone/, 'iPhone'], [/iPad/, 'iPad'], [/Android/, 'Android'], [/Mac/, 'macOS'], [/Windows/, 'Windows'],
  [/CrOS/, 'ChromeOS'], [/Linux/, 'Linux'],
];

/** Returns the name under which this device is stored. */
export function thisDevice() {
  const [browser = 'Browser', system] = [BROWSERS, SYSTEMS]
    .map((names) => names.find(([pattern]) => pattern.test(navigator.userAgent))?.[1]);
  return { name: system ? `${browser} on ${system}` : browser };
}
