// Markdown of people and agents. Tokens become elements of a fixed list: HTML stays text, and no image is loaded.
import MarkdownIt, { type Token } from "markdown-it";
import { h, type ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { plain, webAddress } from "../lib/text";

const MOST_PARSED = 64 * 1024; // characters; a longer text is shown as it is
const DEEPEST = 20; // elements within each other
const ELEMENTS = new Set(["p", "ul", "li", "blockquote", "strong", "em", "s", "thead", "tbody", "tr", "th", "td"]);

const parser = new MarkdownIt({ html: false, linkify: true }).disable("reference"); // it would hide a line such as "[risk]: high"
parser.linkify.set({ fuzzyLink: false, fuzzyEmail: false }); // "setup.py" is a file

// A link that leaves the console; only its text if the address is not one of the web.
export function Outside({ to, children }: { to: string; children: ComponentChild }) {
  const href = webAddress(to);
  return href === undefined ? <>{children}</> : <a href={href} title={href} target="_blank" rel="noopener noreferrer">{children}</a>;
}

const attribute = (token: Token, name: string): string => String(token.attrGet(name) ?? "");

function container(token: Token, children: ComponentChild[]): ComponentChild {
  if (token.tag === "a") return <Outside to={attribute(token, "href")}>{children}</Outside>;
  if (token.tag === "ol") return <ol start={Number(attribute(token, "start") || 1)}>{children}</ol>;
  if (token.tag === "table") return <table tabIndex={0}>{children}</table>;
  if (token.type === "heading_open") return <p class="heading">{children}</p>; // the outline of the page is not the writer's
  return ELEMENTS.has(token.tag) && !token.hidden ? h(token.tag, null, children) : children;
}

function leaf(token: Token): ComponentChild {
  switch (token.type) {
    case "inline": return elementsOf(token.children ?? []);
    case "code_inline": return <code>{plain(token.content)}</code>;
    case "fence": case "code_block": return <pre>{plain(token.content.trimEnd())}</pre>;
    case "softbreak": case "hardbreak": return <br />;
    case "hr": return <hr />;
    case "image": return <Outside to={attribute(token, "src")}>{plain(token.content) || "image"}</Outside>;
    default: return plain(token.content).replace(/^\[ \] /, "☐ ").replace(/^\[x\] /i, "☑ ");
  }
}

function elementsOf(tokens: Token[]): ComponentChild[] {
  const open: { token: Token; siblings: ComponentChild[] }[] = [];
  let children: ComponentChild[] = [];
  for (const token of tokens) {
    const closed = token.nesting < 0 ? open.pop() : undefined;
    if (token.nesting > 0) {
      open.push({ token, siblings: children });
      children = [];
    } else if (closed) {
      if (open.length < DEEPEST) closed.siblings.push(container(closed.token, children));
      else for (const child of children) if (child !== "") closed.siblings.push(child);
      children = closed.siblings;
    } else children.push(leaf(token));
  }
  return children;
}

export function Markdown({ text }: { text: string }) {
  const content = useMemo(() => (text.length > MOST_PARSED ? <pre>{plain(text)}</pre> : elementsOf(parser.parse(text.replace(/^\ufeff/, ""), {}))), [text]);
  return <div class="markdown">{content}</div>;
}
