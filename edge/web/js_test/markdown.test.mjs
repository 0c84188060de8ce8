import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse, plain } from '../static/js/shared/markdown.mjs';

// The parser in Go is tested with the same cases.
const DIALECT = JSON.parse(readFileSync(new URL('../../../internal/text/markdown/testdata/dialect.json', import.meta.url)));

// shown writes a tree in short: p(a strong(b)).
const shown = (nodes) => nodes.map((n) => {
  const attribute = n.href || n.marker || n.language;
  return n.text ?? `${n.tag}${attribute ? `<${attribute}>` : ''}(${shown(n.nodes)})`;
}).join('');

test('texts are formatted as people type them', () => {
  for (const [text, want] of DIALECT.formatted) assert.equal(shown(parse(text, 'alice')), want, text);
  assert.equal(shown(parse('**https://example.org**')), 'p(strong(a<https://example.org/>(https://example.org)))');
});

test('what is no formatting stays as it was written', () => {
  for (const text of DIALECT.literal) assert.equal(shown(parse(text, 'alice')), `p(${text})`, text);
});

test('a backslash is an escape only for bots', () => {
  for (const [text, want] of DIALECT.bot) {
    assert.equal(shown(parse(text, 'alice:ci')), want, text);
    assert.equal(shown(parse(text, 'alice')).split('\\').length, text.split('\\').length, text);
  }
});

// pattern matches the texts that a tree may come from: all that it shows, with its delimiters in their places.
function pattern(nodes) {
  const quoted = (text) => text.replace(/[^\w\s]/g, (c) => (c < '\x80' ? `\\x${c.charCodeAt(0).toString(16)}` : c));
  const word = '[a-z0-9]';
  return nodes.map(({ tag, text, nodes: inner, marker, language }) => {
    if (!tag) return quoted(text).replace(/\n/g, ' *\\n[ >]*'); // a line may be in a quote or an item
    const inside = pattern(inner);
    const between = (mark) => `(?<!${word})${mark}${inside}${mark}(?!${word})`;
    switch (tag) {
      case 'em': return between('[*_]');
      case 'strong': return between('[*_]{2}');
      case 's': return between('~~?');
      case 'code': return `(?<!${word})\`+${inside}\`+`;
      case 'a': return inside;
      case 'pre': return `\\s*(\`{3,}|~~~) *${language}[\\s>]*${inside}[\\s>]*(\`{3,}|~~~)?[\\s>]*`;
      case 'blockquote': return `\\s*> ${inside}`;
      case 'li': return `\\s*${quoted(marker)} ${inside}`;
      default: return `[\\s>]*${inside}[\\s>]*`;
    }
  }).join('');
}

test('nothing that was typed disappears, except delimiters at word boundaries', () => {
  const pieces = [
    'a', 'js', '7', '24. ', '31. ', '語', '🔥', ' ', ' ', ' ', '\n', '\n', '*', '*', '**', '_', '__', '~', '~~', '`', '```',
    '~~~', '> ', '- ', '+ ', '\\', '.', '/', '[', ']', '(', ')', '#', '<', '&amp;', 'www.', ' https://a.test/',
  ];
  let seed = 1;
  const random = (n) => (seed = (seed * 48_271) % 2_147_483_647) % n;
  const tags = new Set();
  for (let i = 0; i < 4000; i++) {
    const text = Array.from({ length: 1 + random(14) }, () => pieces[random(pieces.length)]).join('');
    const nodes = parse(text, 'alice');
    assert.match(text, new RegExp(`^${pattern(nodes)}\\s*$`), `${JSON.stringify(text)} is shown as ${shown(nodes)}`);
    for (const [, tag] of JSON.stringify(nodes).matchAll(/"tag":"(\w+)"/g)) tags.add(tag);
  }
  assert.equal([...tags].sort().join(' '), 'a blockquote code em li ol p pre s strong ul');
});

test('a link never leads elsewhere than its words say, and only to the web', () => {
  for (const [text, want] of [
    ['[x](javascript:alert(1))', 'p([x](javascript:alert(1)))'],
    ['[x](https://bank.example@evil.test)', 'p([x](a<https://bank.example@evil.test>(no)))'],
    ['[https://bank.example](https://evil.test)', 'p(https://bank.example (a<https://evil.test/>(https://evil.test/)))'],
    ['[bank.example/login](https://evil.test)', 'p(bank.example/login (a<https://evil.test/>(https://evil.test/)))'],
    ['[a\u200b.test](https://evil.test)', 'p(a\u200b.test (a<https://evil.test/>(https://evil.test/)))'],
    ['[](https://evil.test)', 'p( (a<https://evil.test/>(https://evil.test/)))'],
    ['[a](https://a.test/ "b")', 'p([a](a<https://a.test/>(https://a.test/) "b"))'],
    ['[bank.example](https://bank.example/a)', 'p(a<https://bank.example/a>(bank.example))'],
  ]) {
    if (want.includes('(no)')) assert.doesNotMatch(shown(parse(text)), /a</);
    else assert.equal(shown(parse(text)), want, text);
  }
});

test('one line has the words without their marks', () => {
  assert.equal(plain('**Numbers**:\n- `one`\n- two\n> and [more](https://example.org)'), 'Numbers: one two and more');
  assert.equal(plain('will ~not~ ship ~~**today**~~'), 'will ~not~ ship ~today~');
  assert.equal(plain('24. a\n31. b\n```ls\n-l\n```'), '24. a 31. b ls -l');
  assert.equal(plain('\\*Disk\\*', 'alice:ci'), '*Disk*');
});

// Text of any user is drawn in the browsers of all others: none may stop them.
test('no text as long as one can be takes long', () => {
  for (const part of ['*', '*a_', '_a', '**a*', '[', '[a](', '`a', '> ', '- ', '1. ', '- a\n  ', '>a\n', 'https://a.', 'https://a_ ', '\\', '[a](https://b.c) ', '~~a', '```\n']) {
    const text = part.repeat(Math.ceil(16_384 / part.length));
    assert.ok(parse(text).length > 0, part);
  }
});

test('a long word of invalid addresses is read once, not once for each of them', (t) => {
  const urls = t.mock.method(globalThis, 'URL');
  for (const part of ['http://%', 'xhttp://']) {
    const text = part.repeat(2000);
    assert.equal(shown(parse(`${text} https://example.org/`)), `p(${text} a<https://example.org/>(https://example.org/))`);
  }
  assert.ok(urls.mock.callCount() < 10, `${urls.mock.callCount()} addresses were parsed`);
});
