// Texts of people, agents and models, made harmless to look at: nothing hidden, nothing that turns a line around.

// Control characters, and those that change the direction of what follows.
const HIDDEN = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

function shown(character: string): string {
  const code = character.charCodeAt(0);
  if (code < 0x20) return String.fromCharCode(0x2400 + code); // ␀ to ␟
  return code === 0x7f ? "␡" : "�";
}

export function plain(text: string): string {
  return text.replace(HIDDEN, shown);
}

export function line(text: string, most = 200): string {
  const first = plain(text).replace(/[\t\n]+/g, " ").trim();
  return first.length <= most ? first : `${first.slice(0, most - 1)}…`;
}

export function words(name: string): string {
  return name.replace(/_/g, " ");
}

export function count(number: number, one: string, many = `${one}s`): string {
  // The first use of a locale loads its data, which would delay the first requests of a page.
  return `${number < 1000 ? number : number.toLocaleString("en")} ${number === 1 ? one : many}`;
}

export function bytes(size: number): string {
  const units = ["B", "KB", "MB", "GB"];
  let unit = 0;
  let value = size;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  return `${unit === 0 ? value : value.toFixed(value < 10 ? 1 : 0)} ${units[unit] ?? ""}`;
}

export function tokens(number: number): string {
  if (number < 1000) return String(number);
  return number < 1e6 ? `${(number / 1000).toFixed(number < 1e4 ? 1 : 0)}k` : `${(number / 1e6).toFixed(1)}M`;
}

// Cents where they matter, and never $0.00 for what cost something.
export function money(microusd: number): string {
  const dollars = microusd / 1e6;
  if (microusd === 0) return "$0";
  if (dollars < 0.01) return "<$0.01";
  return dollars.toLocaleString("en", { style: "currency", currency: "USD", maximumFractionDigits: dollars < 1000 ? 2 : 0 });
}

// One word of a shell, as it is typed.
export function shell(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, "'\\''")}'`;
}

// The address, if a link may lead there.
export function webAddress(text: string): string | undefined {
  return /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text).href : undefined;
}

// "user:ada" and "forge:github:ada" as colleagues say them.
export function person(principal: string): string {
  if (principal === "token:local") return "the owner";
  return line(principal.replace(/^user:/, "").replace(/^forge:([^:]+):(.*)$/, "$2 ($1)"), 60);
}
