// Says what is missing for acceptance, before an agent is paid for it. With the argument `terminal`, no browser is needed.
import { axeSource, chromiumPath, playwrightModules } from './tools.mjs';

for (const find of process.argv[2] === 'terminal' ? [] : [chromiumPath, playwrightModules]) {
  try {
    find();
  } catch (error) {
    console.log(`could not be tried: ${error.message}`);
    process.exitCode = 2;
  }
}
if (!process.exitCode && process.argv[2] !== 'terminal' && !axeSource()) console.log('accessibility is not checked. Install axe-core: npm install -g axe-core. If it is installed, start the worker with --show "$(npm root -g)"');
