// The names of files that another device offers.

const MAX_BYTES = 200; // of UTF-8. File systems allow 255, and browsers add to a name that is taken
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Default_Ignorable_Code_Point}]/gu; // such as what reverses "gnp.exe"
const DEVICE = /^(con|prn|aux|nul|com\d|lpt\d) ?(\.|$)/i; // on Windows

/**
 * Returns a name that is valid on every system, is no path and no hidden file, and shows its real extension.
 * @param {string} offered
 */
export function safeName(offered) {
  const name = offered.slice(-4 * MAX_BYTES).replace(/^.*[/\\]/s, '')
    .replace(INVISIBLE, '')
    .replace(/[<>:"|?*]/g, '_')
    .replace(/[\s\u2800]+/g, ' ')
    .replace(/^[. ]+|[. ]+$/g, '');
  const [extension = ''] = /\.[^.]{1,16}$/u.exec(name) ?? [];
  const stem = name.slice(0, name.length - extension.length);
  const encoder = new TextEncoder();
  const { read } = encoder.encodeInto(stem, new Uint8Array(MAX_BYTES - encoder.encode(extension).length));
  const short = `${stem.slice(0, read)}${extension}`.replace(/[. ]+$/, '');
  return DEVICE.test(short) ? `_${short}` : short || 'file';
}
