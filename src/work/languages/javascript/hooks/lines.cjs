// Writes as LCOV which of the lines in lines.txt have run, by V8's own coverage. A project that measures its coverage
// itself is left alone. Any version of Node.js may read this.
'use strict';
const fs = require('fs');
const path = require('path');

const folder = '/ez/tests/node-' + process.pid;
const asked = new Map(fs.readFileSync(path.join(__dirname, 'lines.txt'), 'utf8').split('\n').filter((row) => /\.[cm]?[jt]sx?$/.test(row))
  .map((row) => [fs.realpathSync('/workspace') + '/' + row.slice(row.indexOf(' ') + 1), row.split(' ')[0].split(',').map(Number)]));

const record = (text) => fs.appendFileSync('/ez/tests/node.coverage', text);
const settings = (names) => fs.readdirSync('.').filter((name) => names.test(name)).map((name) => fs.readFileSync(name, 'utf8')).join('\n');
const isFree = () => asked.size > 0 && !process.env.NODE_V8_COVERAGE &&
  !process.argv.slice(2).concat(process.execArgv).some((word) => /coverage|^--$|^--parallel$/i.test(word));
const ownPaths = () => Array.from(asked.keys(), (file) => path.relative('.', file)).filter((file) => !file.startsWith('../'))
  .map((file) => file.replace(/[^\w/.-]/g, '?'));

function atExit(work) {
  process.on('exit', () => {
    try {
      work();
    } catch (error) {
      record(Array.from(asked.keys(), (file) => 'SF:' + file + '\nez:incomplete\n').join(''));
    }
    if (fs.rmSync) fs.rmSync(folder, { recursive: true, force: true });
  });
}

function recordScript({ url, functions }) {
  const file = url.startsWith('file:') ? decodeURIComponent(url.slice('file://'.length).split('?')[0]) : url;
  if (!asked.has(file) || !functions.length) return;
  const text = fs.readFileSync(file, 'utf8');
  // Otherwise it was compiled from that text, and the offsets are those of another.
  if (functions[0].ranges[0].endOffset !== text.length) return record('SF:' + file + '\nez:incomplete\n');
  const ran = new Uint8Array(text.length);
  for (const { ranges } of functions) {
    for (const range of ranges) ran.fill(range.count > 0 ? 1 : 0, range.startOffset, range.endOffset);
  }
  const starts = [0];
  for (const line of text.split('\n')) starts.push(starts[starts.length - 1] + line.length + 1);
  const hasRun = (line) => text.slice(starts[line - 1], starts[line]).split('').some((sign, at) => /\w/.test(sign) && ran[starts[line - 1] + at]);
  record('SF:' + file + '\nDA:0,1\n' + asked.get(file).map((line) => 'DA:' + line + ',' + Number(hasRun(line)) + '\n').join(''));
}

function askRunner(options) {
  process.argv.push(...options);
  atExit(() => record(fs.readFileSync(folder + '/lcov.info', 'utf8').replace(/^SF:(.*)$/gm, (_, file) => 'SF:' + path.resolve(file))));
}

exports.inProcess = () => {
  if (!isFree()) return;
  const session = new (require('inspector').Session)();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  atExit(() => session.post('Profiler.takePreciseCoverage', (error, { result }) => result.forEach(recordScript)));
};

exports.inChildren = () => {
  if (!isFree()) return;
  process.env.NODE_V8_COVERAGE = folder;
  atExit(() => fs.readdirSync(folder).forEach((name) => JSON.parse(fs.readFileSync(folder + '/' + name, 'utf8')).result.forEach(recordScript)));
};

exports.inJest = () => {
  if (!isFree() || !ownPaths().length || /collectCoverage\b/.test(settings(/^(jest\.config\..*|package\.json)$/))) return;
  askRunner(['--coverage', '--coverageProvider=v8', '--coverageReporters=lcovonly', '--coverageThreshold={}', '--coverageDirectory=' + folder]
    .concat(ownPaths().map((file) => '--collectCoverageFrom=' + file)));
};

exports.inVitest = (home) => {
  if (!isFree() || !ownPaths().length || /enabled:\s*true|istanbul/.test(settings(/^vite(st)?\.config\./))) return;
  require.resolve('@vitest/coverage-v8/package.json', { paths: [process.cwd(), home] });
  const limits = ['lines', 'functions', 'branches', 'statements'].map((name) => 'thresholds.' + name + '=0');
  askRunner(['enabled', 'provider=v8', 'reporter=lcovonly', 'reportsDirectory=' + folder]
    .concat(limits, ownPaths().map((file) => 'include=' + file)).map((option) => '--coverage.' + option));
};
