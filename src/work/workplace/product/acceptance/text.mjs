// Texts on a page as whole words and numbers: "Paid" is not in "Unpaid", nor "5" in "500", "5.50" or "-5".

// These scripts put no blank between words, or between a word and its ending.
const UNSPACED = '[\\p{scx=Han}\\p{scx=Hiragana}\\p{scx=Katakana}\\p{sc=Hangul}\\p{sc=Thai}\\p{sc=Lao}\\p{sc=Khmer}\\p{sc=Myanmar}]';
const LETTER = `(?:(?!${UNSPACED})[\\p{L}\\p{M}])`;
const isLetter = (character) => new RegExp(LETTER, 'u').test(character);
const isDigit = (character) => /\p{Nd}/u.test(character);

/** A pattern for the text, in any case and with any blanks. A zero byte in the subject stands for the edge of an element. */
export function whole(text) {
  const characters = [...text.replace(/[\u200b\u00ad]/g, '').trim().replace(/\s+/g, ' ')];
  const [first, last] = [characters[0] ?? '', characters.at(-1) ?? ''];
  const body = characters.map((one) => (one === ' ' ? '[\\s\\x00]+' : /\w/.test(one) ? one : `\\u{${one.codePointAt(0).toString(16)}}`));
  const before = isDigit(first) ? '(?<!\\p{Nd}[.,]?|(?<![\\p{L}\\p{Nd}])[-\\u2212])' : isLetter(first) ? `(?<!${LETTER})` : '';
  const after = isDigit(last) ? '(?![.,]?\\p{Nd})' : isLetter(last) ? `(?!${LETTER})` : '';
  return new RegExp(before + body.join('\\x00*') + after, 'iu');
}

/** Runs in the page. */
function textsOf(elements) {
  const read = (node) => {
    if (node.nodeType === node.TEXT_NODE) return node.data.replace(/[\u200b\u00ad]/g, '');
    if (node.nodeType !== node.ELEMENT_NODE || node.matches('script, style, noscript')) return '';
    if (node.matches('input[type=submit], input[type=button]')) return `\0${node.value}\0`;
    return `\0${[...node.childNodes, ...(node.shadowRoot?.childNodes ?? [])].map(read).join('')}\0`;
  };
  return elements.map(read);
}

export class TextMissing extends Error {}

/** Waits until the text is visible on the page. */
export async function expectText(expect, page, text) {
  const found = page.getByText(text).filter({ visible: true });
  // A page that is being replaced has no text yet.
  const isShown = async () => (await found.evaluateAll(textsOf).catch(() => [])).some((one) => whole(text).test(one));
  await expect.poll(isShown).toBe(true).catch(async () => {
    const [longer] = await found.allInnerTexts();
    throw new TextMissing(`The text is not on the page${longer ? ` as whole words and numbers, only in ${JSON.stringify(longer.slice(0, 200))}` : ''}.`);
  });
}
