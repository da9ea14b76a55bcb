// The end of every check. A check is one script: the files of this folder that cassette/turns.py names, then this one.
const root = process.cwd();
const load = (file) => import(`${root}/${file}`);
for (const [name, run] of Object.entries(checks)) {
  try {
    await run({ load, root });
  } catch (error) {
    console.log(`not so: ${name}: ${error.message.split('\n')[0]}`);
    process.exit(1);
  }
}
