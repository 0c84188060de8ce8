import assert from 'node:assert/strict';
import { test } from 'node:test';
import { links } from '../static/js/shared/links.mjs';

// found are the addresses in a text, as it writes them; what is told of it is all of it.
function found(text) {
  const parts = links(text);
  assert.equal(parts.map((p) => p.text).join(''), text, 'nothing is lost');
  for (const { href } of parts) if (href) assert.match(href, /^https?:\/\/[^\s"<>@/]+\//);
  return parts.filter((p) => p.href).map((p) => p.text);
}

test('addresses are found, without what belongs to the sentence', () => {
  const a = 'https://example.org/a';
  for (const [text, want] of [
    ['no address here', []],
    ['', []],
    [a, [a]],
    [`see ${a}.`, [a]],
    [`${a}, ${a}; ${a}!`, [a, a, a]],
    [`(${a})`, [a]],
    [`(see ${a}).`, [a]],
    [`[here](${a})`, [a]],
    [`<${a}>`, [a]],
    [`"${a}", '${a}'`, [a, a]],
    [`“${a}”…`, [a]],
    [`${a}?x=1&y=(2)#z`, [`${a}?x=1&y=(2)#z`]],
    ['https://en.example.org/wiki/Raft_(protocol)', ['https://en.example.org/wiki/Raft_(protocol)']],
    ['(https://en.example.org/wiki/Raft_(protocol))', ['https://en.example.org/wiki/Raft_(protocol)']],
    ['http://localhost:8080', ['http://localhost:8080']],
    ['https://example.org/@alice', ['https://example.org/@alice']],
    ['HTTPS://EXAMPLE.ORG', ['HTTPS://EXAMPLE.ORG']],
    ['line\nhttp://a.test/\nline', ['http://a.test/']],
    ['https://bücher.example/ä?ö', ['https://bücher.example/ä?ö']],
    ['http://[::1]:8080/x', ['http://[::1]:8080/x']],
    ['https://例え.jp。', ['https://例え.jp']],
  ]) assert.deepEqual(found(text), want, text);
});

test('addresses are found next to Chinese, Japanese and Korean, and without a scheme', () => {
  const a = 'https://example.org/a';
  for (const [text, want] of [
    [`詳細は${a}を見てください`, [a]],
    [`请看${a}，然后看${a}。谢谢`, [a, a]],
    [`（${a}）と「${a}」、【${a}】！`, [a, a, a]],
    [`链接：${a}？`, [a]],
    ['https://example.org에서', ['https://example.org']],
    ['https://ja.example.org/wiki/東京タワー です', ['https://ja.example.org/wiki/東京タワー']],
    ['see www.example.org, (WWW.example.dev/a?b=1).', ['www.example.org', 'WWW.example.dev/a?b=1']],
    ['これはwww.example.orgです', ['www.example.org']],
    [`url=${a}`, [a]],
    ['http://build_agent:8080/a', ['http://build_agent:8080/a']],
    ['www. www.example awww.example.org a@www.example.org /var/www.old.d main.go README.md', []],
  ]) assert.deepEqual(found(text), want, text);
  assert.equal(links('www.example.org')[0].href, 'https://www.example.org/');
});

test('what is no address of the web is text', () => {
  for (const text of [
    'javascript:alert(1)', 'JaVaScRiPt:alert(1)', 'java\nscript:alert(1)', 'data:text/html,<script>alert(1)</script>', 'vbscript:x', 'file:///etc/passwd', 'ftp://a.test',
    'blob:https://a.test/x', 'xhttps://a.test', 'http:/a.test', 'http://', 'https://)', 'https://.', 'http://a.test:99999', 'https://[', 'http:\\\\a.test',
    'https://bank.example@evil.test/', 'https://user:word@evil.test',
  ]) assert.deepEqual(found(text), [], text);
});

test('what would break out of an attribute, or hide where it leads, ends an address', () => {
  for (const [text, want] of [
    ['https://a.test/"onmouseover="alert(1)', ['https://a.test/']],
    ['https://a.test/<script>alert(1)</script>', ['https://a.test/']],
    ['https://a.test/\u202egnp.exe', ['https://a.test/']],
    ['https://a.test/\u0000x', ['https://a.test/']],
    ['https://a.test/\u200bx', ['https://a.test/']],
    ['https://a.test/?u=javascript:alert(1)', ['https://a.test/?u=javascript:alert(1)']],
  ]) assert.deepEqual(found(text), want, text);
});

test('of a text as long as one can be all is told', () => {
  for (const text of ['https://a.test/'.repeat(1000), `https://a.test/${')'.repeat(16_000)}`, `https://a.test/${'('.repeat(16_000)}`, `https://a.test/${'.)'.repeat(8000)}`]) {
    assert.equal(found(text).length, 1);
  }
  assert.deepEqual(found('http'.repeat(4000)), []);
});

test('Arabic punctuation ends an address', () => {
  for (const mark of '،؛؟۔') assert.equal(links(`هنا https://example.org/a${mark} نعم`)[1].text, 'https://example.org/a');
});
