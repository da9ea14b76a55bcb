# Shell scripts that play the agents of `make demo`.
version: 1
types:
  author:
    runner: cli
    models: [scripted]
    cli:
      events: text
      command:
        - bash
        - -ec
        - |
          if [ -d /ez/review ]; then
            sed -i 's/line.quantity/(& ?? 1)/' invoice.js
            echo "test('no quantity counts once', () => assert.equal(total([{ cents: 100 }], 0), 100));" >> invoice.test.js
            echo 'Only the total is rounded, and a line without a quantity still counts once.'
          else
            sed -i 's/net += .*/net += line.cents * line.quantity;/' invoice.js
            echo "test('rounds once', () => assert.equal(total([{ cents: 99, quantity: 0.5 }], 0.2), 59));" >> invoice.test.js
            echo 'Only the total is rounded.'
          fi
        - "{prompt_file}"
  reviewer:
    runner: cli
    models: [scripted]
    cli:
      events: text
      command:
        - bash
        - -ec
        - |
          cat > "$EZ_OUTPUT" <<'END'
          { "summary": "It rounds once. I looked at lines without a quantity.",
            "probes": [{ "file": "invoice.js", "line": 4, "claim": "A line without a quantity makes the total NaN.",
              "script": "node -e \"got = require('./invoice').total([{ cents: 100 }], 0); console.log('expected 100, got', got); process.exit(got === 100 ? 0 : 42)\"" }] }
          END
          echo 'One probe.'
        - "{prompt_file}"
  writer:
    runner: cli
    models: [scripted]
    cli:
      events: text
      command:
        - bash
        - -ec
        - |
          printf '# Invoices\n\n`total(lines, taxRate)` adds up an invoice, in cents.\n' > README.md
          echo 'Add a README'
        - "{prompt_file}"
  migrator:
    runner: cli
    models: [scripted]
    cli:
      events: text
      command:
        - bash
        - -ec
        - |
          grep -o 'rates/[a-z]*[.]js' "$0" | xargs sed -i 's/^var /const /'
          echo 'Replace `var` with `const`.' > /ez/out/guide.md
          echo 'Declare the tax rates with const'
        - "{prompt_file}"
