the lock file names the package manager:
  files: {package.json: '{"scripts": {"test": "jest"}}', pnpm-lock.yaml: "", tsconfig.json: ""}
  expect: {language: TypeScript, check: pnpm test, installs: pnpm install}
a manifest with a byte order mark:
  files: {package.json: "\uFEFF{\"scripts\": {\"test\": \"node --test\"}}"}
  expect: {check: npm test, installs: ""}
a server without tests:
  files: {package.json: '{"scripts": {"start": "node ."}, "dependencies": {"koa": "2"}}', deploy.sh: ""}
  expect: {language: JavaScript, check: "", starts: npm start}
Deno:
  files: {deno.jsonc: "", package.json: "{}"}
  expect: {check: deno test}
TAP:
  output: "1..3\nok 1 - a\nnot ok 2 - b\nok 3 - c # SKIP\n"
  expect: {passed: a, failed: b, skipped: c}
the spec reporter:
  output: "✔ a (1ms)\n✖ b (2ms)\nℹ tests 2\n"
  expect: {passed: a, failed: b}
settings of Jest:
  change: {file: package.json, before: "{}", after: '{"jest": {"testMatch": []}}'}
  expect: {settings: changed}
Bun needs no scripts:
  files: {package.json: "{}", bun.lock: "", index.ts: "Bun.serve({})", tests/a.test.ts: ""}
  expect: {check: bun test, starts: bun index.ts}
Bun only installs for another runner:
  files: {package.json: '{"devDependencies": {"vitest": "1"}}', bun.lock: "", a.test.ts: ""}
  expect: {check: ""}
a server with only a script for development:
  files: {package.json: '{"scripts": {"dev": "bun run --watch src/a.tsx"}, "dependencies": {"elysia": "1"}}', bun.lock: ""}
  expect: {starts: bun run dev}
the results of Bun:
  output: "bun test v1.5.0\na.test.ts:\n(pass) g > a [0.04ms]\n(fail) b\n(todo) c\nb.test.ts:\n1 tests failed:\n(fail) b\n 1 pass\n"
  expect: {passed: "a.test.ts::g > a", failed: "a.test.ts::b", skipped: "a.test.ts::c"}
the failures of AVA:
  output: "  ✔ a (1.2s)\n  ✘ [fail]: b c Error thrown in test\n  ─\n\n  b c\n\n  test.js:1\n  ─\n\n  1 test failed\n"
  expect: {passed: a, failed: b c}
fonts that a build would download:
  files: {package.json: '{"scripts": {"start": "next start"}}', app/layout.tsx: next/font/google}
  expect: {starts: npx --no-install next dev}
