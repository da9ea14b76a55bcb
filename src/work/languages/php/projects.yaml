PHPUnit:
  files: {composer.json: "{}", phpunit.xml: "", package.json: "{}"}
  expect: {language: PHP, check: vendor/bin/phpunit}
a changed script:
  change: {file: composer.json, before: '{"scripts": {"test": "phpunit"}}', after: '{"scripts": {"test": "true"}}'}
  expect: {settings: changed}
