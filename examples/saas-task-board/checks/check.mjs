// The end of every check. A check is one script: the files of this folder that cassette/turns.py names, then this one.
const load = (file) => import(`${process.cwd()}/${file}`);
let opened = null;
// Checks may share a PostgreSQL, so each has its own schema.
const database = () => (opened ??= load('src/database.js').then(({ openDatabase }) => openDatabase({ schema: `check_${Date.now()}` })));
for (const [name, run] of Object.entries(checks)) {
  try {
    await run({ load, database });
  } catch (error) {
    console.log(`not so: ${name}: ${error.message.split('\n')[0]}`);
    process.exit(1);
  }
}
await (await opened)?.close();
