PHPUnit:
  files: {composer.json: '{"require-dev": {"phpunit/phpunit": "^9"}}', composer.lock: "{}", phpunit.xml: "", package.json: "{}"}
  expect: {language: PHP, check: vendor/bin/phpunit, installs: composer install}
Pest:
  files: {composer.json: '{"require-dev": {"pestphp/pest": "^3"}}', phpunit.xml: ""}
  expect: {check: vendor/bin/pest, installs: composer install}
no settings, and another folder of programs:
  files: {composer.json: '{"require-dev": {"phpunit/phpunit": "^9"}, "config": {"bin-dir": "bin"}}', tests/CartTest.php: ""}
  expect: {check: bin/phpunit tests}
the machine's PHPUnit:
  files: {phpunit.xml.dist: ""}
  expect: {language: PHP, check: phpunit, installs: ""}
Composer only loads the classes:
  files: {composer.json: '{"require": {"php": "^8"}, "autoload": {"classmap": ["src"]}}', phpunit.xml: ""}
  expect: {check: phpunit, installs: composer install}
a malformed manifest:
  files: {composer.json: "[", phpunit.xml: ""}
  expect: {check: phpunit, installs: ""}
a project in a subfolder:
  files: {api/composer.json: '{"require-dev": {"phpunit/phpunit": "^9"}}', api/phpunit.xml: ""}
  expect: {check: "(cd './api' && vendor/bin/phpunit)", installs: composer install in api/}
one test:
  command: {line: php -d memory_limit=1G vendor/bin/phpunit, test: "testAdds with data set \"it's\""}
  expect: {adds: " --log-junit \"$(mktemp -d /ez/tests/XXXXXX)/junit.xml\" --filter '/::(testAdds)( |$)/'"}
a name that is no method:
  command: {line: phpunit, test: "a'; true '"}
  expect: {adds: ' --log-junit "$(mktemp -d /ez/tests/XXXXXX)/junit.xml"'}
a report of its own:
  command: {line: phpunit --log-junit out.xml}
  expect: {adds: ""}
no run of tests:
  command: {line: phpunit --version}
  expect: {adds: ""}
no script:
  command: {line: php -d}
  expect: {adds: ""}
a new package:
  change: {file: composer.json, before: "{}", after: '{"require": {"psr/log": "^3"}}'}
  expect: {settings: kept}
a changed script:
  change: {file: composer.json, before: '{"scripts": {"test": "phpunit"}}', after: '{"scripts": {"test": "true"}}'}
  expect: {settings: changed}
