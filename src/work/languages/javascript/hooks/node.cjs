// Reports the tests of Jest, Vitest, Mocha and Playwright to ez without a change to their options or output, and lets these and
// node:test go on after excused failures. Only the outermost runner is hooked. Any version of Node.js may read this.
'use strict';
const fs = require('fs');
const path = require('path');

const tree = fs.existsSync('/workspace') ? fs.realpathSync('/workspace') : '/workspace';

function write(records) {
  const cut = (part) => (part.length <= 4000 ? part : part.slice(0, 4000) + ' (' + part.length + ' characters)');
  const text = (part) => Buffer.from(cut(String(part))).toString();
  fs.appendFileSync('/ez/tests/report', records.map((parts) => JSON.stringify(parts.map(text)) + '\n').join(''));
}

// A hook that does not fit a runner's version must not fail the check.
function safely(work) {
  try {
    work();
  } catch (error) {
    if (fs.existsSync('/ez/tests/report')) write([['partial']]);
  }
}

// Gives the ids of the tests that are `excused`, and of the `only` ones that have to run.
const readAsked = () => JSON.parse(fs.readFileSync(path.join(__dirname, 'asked.json'), 'utf8'));

function leaveEnvironment() {
  for (const [name, separator, own] of [['NODE_OPTIONS', ' ', '--require=' + __filename], ['PYTHONPATH', ':', __dirname]]) {
    const parts = (process.env[name] || '').split(separator);
    if (process.env[name] === own) delete process.env[name];
    else if (parts.includes(own)) process.env[name] = parts.filter((part) => part !== own).join(separator);
  }
  return readAsked();
}

// True: tests have failed, and all of them are excused.
function report(records, excused) {
  write([['begin', 'node']].concat(records, [['end']]));
  const bad = records.filter(([kind]) => kind === 'failed' || kind === 'broken');
  return bad.length > 0 && bad.every(([, suite, name]) => excused.includes(suite + '::' + name));
}

// A run that has to go on after failures is not measured, since runners then decide their status in other ways.
function measure(how, ...given) {
  try {
    if (fs.existsSync(path.join(__dirname, 'lines.txt')) && !readAsked().excused.length) require('./lines.cjs')[how](...given);
  } catch (error) {
    // The lines stay unknown.
  }
}

function afterFirstCall(prototype, method, work) {
  const plain = prototype[method];
  let called = false;
  prototype[method] = function (...given) {
    const result = plain.apply(this, given);
    if (!called) safely(() => work.apply(this, given));
    called = true;
    return result;
  };
}

// Whole files, because their tests often share state. Any one, if the tests are those of another runner: none would be an error.
function narrowSequencer(prototype, only, pathOf) {
  const sort = prototype.sort;
  prototype.sort = function (files) {
    const asked = files.filter((file) => only.some((id) => id.startsWith(path.relative(tree, String(pathOf(file))) + '::')));
    return sort.call(this, asked.length ? asked : files.slice(0, 1));
  };
}

function jestFailureKind(test) {
  const error = (test.failureDetails || [])[0] || {};
  const message = String(test.failureMessages[0]).replace(/\x1b\[[\d;]*m/g, '');
  if (message.includes('callCircusHook')) return 'setup';
  return error.matcherResult || /^(Error: )?(expect|assert)[.(]|^AssertionError/.test(message) ? 'assertion' : 'error';
}

function vitestFailureKind(result) {
  const error = (result.errors || [])[0] || {};
  if (result.hooks && result.hooks.beforeEach === 'run') return 'setup';
  return error.name === 'AssertionError' || error.diff ? 'assertion' : 'error';
}

function jestRecords(results) {
  const records = [];
  for (const file of results.testResults) {
    if (file.testExecError) records.push(['broken']);
    for (const test of file.testResults) {
      records.push([['passed', 'failed'].includes(test.status) ? test.status : 'skipped', path.relative(tree, file.testFilePath),
        test.ancestorTitles.concat(test.title).join(' > '), test.failureMessages.map((one) => String(one).split(/\n\s+at /)[0]).join('\n'),
        jestFailureKind(test)]);
    }
  }
  return records;
}

function hookJest({ only, excused }) {
  measure('inJest');
  const Module = require('module');
  const load = Module._load;
  Module._load = function (...given) {
    const loaded = load.apply(this, given);
    if (only.length && /@jest\/test-sequencer(\/build\/index\.js)?$/.test(given[0])) {
      safely(() => narrowSequencer((loaded.default || loaded).prototype, only, (file) => file.path));
    }
    if (given[0] !== '@jest/reporters' || hookJest.done) return loaded;
    hookJest.done = true;
    safely(() => afterFirstCall(loaded.SummaryReporter.prototype, 'onRunComplete', function (contexts, results) {
      // Jest takes its status from these counts, and from coverage and snapshots, which still count.
      if (report(jestRecords(results), excused) && !this._globalConfig.bail) results.numFailedTests = results.numFailedTestSuites = 0;
    }));
    return loaded;
  };
}

function addVitestRecords(records, file, task, titles) {
  const result = task.result || {};
  const errors = result.errors || [];
  if (!task.tasks) {
    records.push([{ pass: 'passed', fail: 'failed' }[result.state] || 'skipped', file, titles.join(' > '),
      errors.map((error) => error.message + '\n' + (error.diff || '')).join('\n'), vitestFailureKind(result)]);
    return;
  }
  if (errors.length) records.push(['broken']);
  for (const inner of task.tasks) addVitestRecords(records, file, inner, titles.concat(inner.name));
}

function hookVitest(folder, { only, excused }) {
  // Old versions wait for changes even without a terminal.
  if (!process.argv.some((word) => /^(-*(run|watch)|dev|-w|--)$/.test(word))) process.argv.push('--run');
  measure('inVitest', folder);
  const importModule = new Function('url', 'return import(url)');  // a syntax error in old versions
  const load = (name) => importModule(require('url').pathToFileURL(path.join(folder, 'dist', name)).href);
  if (only.length) {
    load('node.js').then((api) => narrowSequencer(api.BaseSequencer.prototype, only, (file) => file.moduleId || file[1])).catch(() => {});
  }
  load('node.js').then((api) => (api.DefaultReporter ? api : load('reporters.js'))).then((api) => {
    afterFirstCall(Object.getPrototypeOf(api.DefaultReporter.prototype), 'reportSummary', function (files, errors) {
      const records = errors.length ? [['broken']] : [];
      for (const file of files) {
        addVitestRecords(records, path.relative(tree, file.filepath), file, file.projectName ? [file.projectName] : []);
      }
      const config = this.ctx.config;
      // Now, so that what fails later, such as a global teardown, still counts.
      if (report(records, excused) && !config.bail && !config.coverage.enabled) process.exitCode = 0;
    });
  }).catch(() => {});
}

function hookMocha(folder, { only, excused }) {
  measure('inProcess');
  const { prototype } = require(folder).Runner;
  const run = prototype.run;
  const fileOf = (one) => path.relative(tree, one.file || tree);
  const isAsked = (one) => !only.length || only.some((id) => id.startsWith(fileOf(one) + '::'));
  prototype.run = function (done, ...more) {
    prototype.run = run;
    leaveEnvironment();  // only now: its command may start Node.js again
    const records = [];
    const add = (outcome) => (test, error) => safely(() => {
      if (test.type !== 'test') return records.push(['broken']);  // a hook, whose tests are left out
      const failure = error ? [error.message, /AssertionError/.test(error.name) ? 'assertion' : 'error'] : [];
      records.push([outcome, fileOf(test), test.titlePath().join(' > ')].concat(failure));
    });
    this.suite.suites = this.suite.suites.filter(isAsked);
    this.suite.tests = this.suite.tests.filter(isAsked);
    this.on('pass', add('passed')).on('fail', add('failed')).on('pending', add('skipped'));
    return run.call(this, (failures) => done(report(records, excused) && !this.suite.bail() ? 0 : failures), ...more);
  };
}

function playwrightRecord(test) {
  const [, project, , ...titles] = test.titlePath();
  let file = test.parent;
  while (file.parent.parent.parent) file = file.parent;
  const { errors = [], steps = [], status } = test.results[test.results.length - 1] || {};
  const message = errors.map((error) => String(error.message || error.value).replace(/\x1b\[[\d;]*m/g, '').split('\nCall log:')[0]).join('\n');
  const failedStep = steps.find((step) => step.error) || {};
  const kind = failedStep.category === 'hook' || status === 'skipped' ? 'setup' : /\bexpect[.(]|^AssertionError/.test(message) ? 'assertion' : 'error';
  // A failed beforeAll, or a failure in a serial group, takes the later tests with it.
  const isTakenAlong = status === 'skipped' && test.expectedStatus === 'passed';
  const outcome = test.outcome() === 'unexpected' || isTakenAlong ? 'failed' : test.outcome() === 'skipped' || test.expectedStatus !== 'passed' ? 'skipped' : 'passed';
  return [outcome, path.relative(tree, file.location.file), (project ? [project] : []).concat(titles).join(' > '), message, kind];
}

// Playwright loads this file as one more reporter.
function hookPlaywright({ excused }) {
  process.env.PW_TEST_REPORTER = __filename;
  module.exports = class {
    constructor() {
      delete process.env.PW_TEST_REPORTER;
      this.broken = [];
    }
    printsToStdio() { return false; }
    onBegin(config, suite) { Object.assign(this, { config, suite }); }
    onError() { this.broken = [['broken']]; }
    onEnd({ status }) {
      safely(() => {
        const tests = this.suite ? this.suite.allTests() : [];
        const allRan = tests.every((test) => test.outcome() !== 'skipped' || test.expectedStatus === 'skipped');
        const isExcused = report(this.broken.concat(tests.map(playwrightRecord)), excused);
        if (isExcused && allRan && status === 'failed' && !this.config.failOnFlakyTests) status = 'passed';
      });
      return { status };
    }
  };
}

// By the outermost group or test. Before version 22, a pattern also leaves out the subtests of a test that it matches, so
// it is given only to files that have none of the names.
function narrowNodeTest(only) {
  const version = parseInt(process.versions.node, 10);
  if (version < 20 || process.execArgv.some((option) => /coverage|pattern|config/.test(option))) return;
  const names = Array.from(new Set(only.map((id) => id.split(/::| > | \(\d+\)$/)[0])));
  if (!names.length || names.length > 100 || names.some((name) => /\.[cm]?[jt]s$/.test(name))) return;
  const pattern = '^(' + names.map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|') + ')';
  const hasName = (file) => !fs.existsSync(file) || new RegExp(pattern.slice(1)).test(fs.readFileSync(file, 'utf8'));
  const { prototype } = require('child_process').ChildProcess;
  const spawn = prototype.spawn;
  prototype.spawn = function (options) {
    const isTestFile = (options.envPairs || []).some((pair) => pair.startsWith('NODE_TEST_CONTEXT='));
    if (isTestFile && (version >= 22 || !hasName(options.args[options.args.length - 1]))) options.args.splice(1, 0, '--test-name-pattern=' + pattern);
    return spawn.call(this, options);
  };
}

// As go-on.sh does it: the tests are read from the output.
function hookNodeTest({ only, excused }) {
  narrowNodeTest(only);
  measure('inChildren');
  if (!excused.length || process.execArgv.some((option) => /coverage|bail/.test(option))) return;
  process.on('exit', (status) => {
    if (status !== 1) return;
    write([['went on']]);
    process.stdout.write('[ez] the check goes on after these failures\n');
    process.exitCode = 0;
  });
}

safely(() => {
  if (!(process.env.NODE_OPTIONS || '').includes(__filename)) return;  // a runner's thread
  if (process.execArgv.includes('--test')) return hookNodeTest(leaveEnvironment());
  const program = fs.existsSync(process.argv[1] || '') ? fs.realpathSync(process.argv[1]) : '';
  if (/\/(jest(-cli)?\/bin\/jest|react-scripts\/scripts\/test)\.js$/.test(program)) hookJest(leaveEnvironment());
  const mocha = /^(.*\/mocha)\/(bin\/_?mocha|lib\/cli\/cli)(\.c?js)?$/.exec(program);
  if (mocha && !process.argv.some((word) => /(^|=)tap$/.test(word))) hookMocha(mocha[1], readAsked());
  if (program.endsWith('/tape/bin/tape')) measure('inProcess');
  const isPlaywright = /\/(@playwright\/test|playwright)\/cli\.js$/.test(program) && process.argv[2] === 'test';
  if (isPlaywright && !process.env.PW_TEST_REPORTER && !process.argv.includes('--list')) hookPlaywright(leaveEnvironment());
  if (program.endsWith('/vitest/vitest.mjs') && !process.argv.includes('bench')) hookVitest(path.dirname(program), leaveEnvironment());
});
