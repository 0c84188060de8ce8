// The ringtone, and the tone that a caller hears.

const PATTERN_SECONDS = 3;

/** Each note has its start and length in seconds, its frequency, and its volume. */
const PATTERNS = {
  incoming: [
    [0, 0.2, 784, 0.2], [0.2, 0.2, 988, 0.2], [0.4, 0.5, 1175, 0.2], [1, 0.2, 988, 0.2], [1.2, 0.6, 1175, 0.2],
  ],
  outgoing: [[0, 1.2, 440, 0.05], [0, 1.2, 480, 0.05]],
};

/**
 * Plays a tone until the signal is aborted. Of several tabs, one plays it. A page that the user hasn't touched yet may
 * be denied sound.
 * @param {keyof PATTERNS} name
 * @param {AbortSignal} signal
 */
export async function play(name, signal) {
  const audio = new AudioContext();
  const stopped = new Promise((resolve) => { signal.addEventListener('abort', resolve); }).then(() => audio.close());
  const loop = () => {
    const source = new AudioBufferSourceNode(audio, { buffer: render(audio, PATTERNS[name]), loop: true });
    source.connect(audio.destination);
    source.start();
    return stopped;
  };
  try {
    await audio.resume(); // first, so that a tab without sound doesn't hold the lock
    await (navigator.locks?.request(`parley.tone.${name}`, { signal }, loop) ?? loop());
  } catch {
    // It was aborted while it waited.
  }
}

/**
 * Returns one repetition of a pattern. It loops without timers, which hidden tabs delay.
 * @param {AudioContext} audio
 * @param {number[][]} notes
 */
function render(audio, notes) {
  const { sampleRate } = audio;
  const buffer = audio.createBuffer(1, PATTERN_SECONDS * sampleRate, sampleRate);
  const samples = buffer.getChannelData(0);
  for (const [start, length, frequency, volume] of notes) {
    for (let i = 0; i < length * sampleRate; i++) {
      const t = i / sampleRate;
      const envelope = Math.min(1, t / 0.02, (length - t) / 0.15);
      samples[Math.round(start * sampleRate) + i] += volume * envelope * Math.sin(2 * Math.PI * frequency * t);
    }
  }
  return buffer;
}
