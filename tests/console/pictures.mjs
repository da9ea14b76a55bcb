// pictures.mjs INPUTS OUT: the README's pictures, from the console and from what pictures.py has left in INPUTS.
import { readFileSync } from "node:fs";
import { open, settled, signedIn, visit } from "./browser.mjs";

const [inputs, out] = process.argv.slice(2);
const { browser, context, page } = await open({ colorScheme: "light", viewport: { width: 1280, height: 720 } });
await page.goto(signedIn("/"));
await visit(page, "/runs/r1");
await settled(page);
await page.screenshot({ path: `${out}/review.png` });

const sheet = await context.newPage();
await sheet.setContent(`<body style="margin: 0"><img src="data:image/png;base64,${readFileSync(`${inputs}/home.png`, "base64")}">`);
await sheet.screenshot({ path: `${out}/product.png` });

const theme = { background: "#16181d", foreground: "#dfe2e8", cyan: "#5fc6d3", green: "#7fce8a", blue: "#78a9f5" };
await sheet.setContent(`<main style="display: inline-block; padding: 24px; background: ${theme.background}"></main>`);
await sheet.addStyleTag({ path: `${inputs}/node_modules/@xterm/xterm/css/xterm.css` });
await sheet.addScriptTag({ path: `${inputs}/node_modules/@xterm/xterm/lib/xterm.js` });
await sheet.evaluate(async ({ output, ...options }) => {
  const terminal = new window.Terminal({ ...options, fontFamily: "DejaVu Sans Mono, monospace", fontSize: 17, lineHeight: 1.15, scrollback: 0 });
  terminal.open(document.querySelector("main"));
  await new Promise((done) => terminal.write(output, done));
  await new Promise(requestAnimationFrame);
}, { ...JSON.parse(readFileSync(`${inputs}/terminal.json`, "utf8")), theme });
await sheet.locator("main").screenshot({ path: `${out}/terminal.png` });
await browser.close();
