sync: npm run worker -- billing
pages: [/dev/mail, /accounts/logout/, /kiln/first/]
add_limit: "sed -i 's/members: 5/&, kilns: 0/' app/product.ts"
