// Places says where to connect next: to the host that the page came from, and where that
// does not answer to the other regions, in the order in which they were told. Once all have failed, the device probably
// has no network. Each try of another region then follows one of the own host, so that the client returns to that.

const TRIES = 2; // of the own host, which may merely be restarting, before another is tried

export class Places {
  #origins = new Set(); // of the regions that were ever listed, and the name that they share

  #tried = 0; // places that have failed since the last session
  #turn = -1; // once all places have failed, how many others were tried since
  #fallbacks;
  #remembered;

  // own is a base URL, such as https://chat.example.net. The URLs in fallbacks are tried after the known regions, and
  // so are those that an earlier client has remembered, until the regions are known.
  constructor(own, fallbacks = [], remembered = []) {
    this.own = { name: '', url: own };
    this.#fallbacks = fallbacks;
    this.#remembered = remembered;
    this.others = []; // {name, url, unreachable?, via?: from the region that was asked}
    this.count = 0; // of the regions, or 0 until they are known
    this.at = this.own;
    this.failures = 0; // one after the other, at this place
    this.knowing = new Set(); // names of other regions that have the session of this browser
    this.chosen = false; // at is another region because it is nearer, not because the own host does not answer
  }

  get away() {
    return this.at !== this.own;
  }

  /** Whether all places have failed, and `at` is another region, which gets its try right after the own host's. */
  get isSecondChoice() {
    return this.away && this.#turn >= 0;
  }

  /** @returns {string[]} the URLs of the other regions, for a later client to remember */
  get regionURLs() {
    return this.count === 0 ? [...this.#remembered] : this.others.map(({ url }) => url);
  }

  // learn takes regions as /v1/locate and goaway list them, maybe with the one that is here.
  learn(regions, here = this.own.name) {
    if (!this.away) this.own.name = here;
    this.own.name ||= regions.find((region) => this.#onOwnSite(region).url === this.own.url)?.name ?? '';
    this.count = new Set([here, ...regions.map(({ name }) => name)]).size;
    this.others = regions.map((region) => this.#onOwnSite(region))
      .filter(({ name, url }) => name !== this.own.name && url !== this.own.url && /^https?:/.test(url));
    for (const region of regions) for (const origin of originsOf(region)) this.#origins.add(origin);
  }

  // isOwn reports whether an origin is one of this service's, under which users may have copied a link.
  isOwn(origin) {
    return this.#origins.has(origin) || [this.own, ...this.others].some((place) => originsOf(place)[0] === origin);
  }

  // onOwnSite renames a region on 127.0.0.1 for a page on localhost. Browsers would send no cookie to the other site.
  #onOwnSite(region) {
    if (!this.own.url.includes('//localhost:') || !region.url) return region;
    return { ...region, url: region.url.replace('//127.0.0.1:', '//localhost:') };
  }

  arrived(region) {
    this.#turn = -1;
    this.#tried = 0;
    this.failures = 0;
    if (!this.away) this.own.name = region;
  }

  // failed: the place did not answer, or was lost.
  failed() {
    this.failures++;
    const all = [this.own, ...this.others];
    for (const url of [...this.#fallbacks, ...this.regionURLs]) {
      if (!all.some((place) => place.url === url)) all.push({ name: '', url });
    }
    if (all.length === 1 && !this.away) return;
    if (this.#turn >= 0) {
      this.#alternate(all.slice(1));
      return;
    }
    if (this.failures < TRIES) return;

    this.#tried++;
    if (this.#tried >= all.length) {
      this.#turn = 0;
      this.home();
      return;
    }
    this.at = all[(all.findIndex((place) => place.url === this.at.url) + 1) % all.length];
    this.failures = this.away ? TRIES - 1 : 0;
    this.chosen = false;
  }

  /** @param {{name: string, url: string}[]} others */
  #alternate(others) {
    const next = this.away ? this.own : others[this.#turn++ % others.length];
    this.home();
    this.at = next;
  }

  home() {
    this.at = this.own;
    this.failures = 0;
    this.chosen = false;
  }

  /**
   * Selects another place than a region that is being taken out of service.
   * @param {(place: {name: string, url: string}) => boolean} canUse
   */
  leave(canUse) {
    const next = this.away ? this.own : this.others.find(canUse) ?? this.own;
    this.home();
    this.at = next;
  }

  // moveTo selects one of the others, because it is nearer.
  moveTo(place) {
    this.at = place;
    this.failures = 0;
    this.chosen = true;
  }
}

// originsOf returns the origin of a region. If its host is named as by GeoDNS, such as us-east.chat.example.net, that of
// all regions follows: chat.example.net.
function originsOf({ name, url }) {
  try {
    const { origin } = new URL(url);
    return [origin, origin.replace(`//${name}.`, '//')];
  } catch {
    return []; // it advertises no URL
  }
}

// isNearer tells whether a round trip is so much shorter that it is worth a move: by a third, and by 20 ms. Both are in ms.
export function isNearer(there, here) {
  return there <= here * 2 / 3 && here - there >= 20;
}
