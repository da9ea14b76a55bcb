sync: npm run worker -- billing
pages: [/dev/mail, /accounts/logout/, /kiln/first/]
