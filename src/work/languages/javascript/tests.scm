; Jest, Vitest, Mocha, Jasmine, node:test, AVA, tape, QUnit, Deno, Playwright and Cypress
((call_expression
   function: (_) @_callee
   arguments: (arguments . [(string) (template_string) (binary_expression)] @name)) @test.if_asserts
  (#match? @_callee "^((Deno|QUnit|t|tap)\\.)?([xf]?it|x?test|specify)(\\.\\w+)*(\\.(each|for|skipIf|runIf)[(`<](?s:.*))?$")
  (#not-match? @_callee "^[\\w.]*\\.(describe|before|after|step|set[A-Z]|(each|for|skipIf|runIf)$)"))
((call_expression
   function: (_) @_callee
   arguments: (arguments . (_) @name [(arrow_function) (function_expression)])) @scope @for_tests
  (#match? @_callee "^(\\w+\\.)?[xf]?(describe|suite|context)\\b"))
(if_statement) @scope
((if_statement condition: (_) @for_tests @product) (#eq? @for_tests "(import.meta.vitest)"))
((import_statement source: (_) @framework) (#match? @framework "^.(node:test|ava|tape).$"))
[(export_statement) (class_declaration)] @product
(program (function_declaration) @product)
(program (lexical_declaration (variable_declarator value: [(arrow_function) (function_expression)])) @product)
((assignment_expression left: (_) @product) (#match? @product "^(module\\.)?exports\\b"))

((if_statement condition: (_) @condition) (#not-eq? @condition "(import.meta.vitest)"))
(else_clause "else" @condition) @scope
((call_expression function: (_) @skip)
  (#match? @skip "^(x(it|test|describe|context)(\\.\\w+)*|(t|this|ctx|context|QUnit)\\.(skip|todo)|(Deno\\.)?(it|test|specify|describe|suite)(\\.\\w+)*\\.(skip|todo|fail|fixme|ignore|runIf)[\\w.]*)$"))
((arguments (object (pair key: (_) @skip value: [(true) (string)])) . [(arrow_function) (function_expression)])
  (#any-of? @skip "skip" "todo" "ignore"))
((call_expression function: (_) @skip.file) (#match? @skip.file "^((it|test|describe)(\\.\\w+)*\\.only|fit|fdescribe)(\\.each)?$"))

[(program) (statement_block) (class_body)] @block
(call_expression) @call
[(expression_statement) (throw_statement)] @effect
(return_statement [(call_expression) (await_expression)]) @effect
; A helper without a block.
(variable_declarator value: (arrow_function body: (call_expression) @effect))
(expression_statement [(assignment_expression) (augmented_assignment_expression) (update_expression) (string)]) @plain
((expression_statement (call_expression
   function: (_) @_callee arguments: (arguments (_ body: (statement_block))))) @plain
  (#match? @_callee "(\\.forEach|\\b(it|test|(before|after)(Each|All)?|setTimeout))$"))
((expression_statement) @inert
  (#match? @inert "^(console\\.(log|debug|info|warn|error)|s?t\\.(plan|skip|todo)|this\\.(timeout|slow|skip))\\("))
((call_expression function: (_) @assert)
  (#match? @assert "^([\\w.]+\\.)?(assert[\\w.]*|expect([A-Z]\\w*)?)$|^t\\.throws\\w*$|\\.(expect|should)$"))
(if_statement "if" @ignore condition: (_) @guard
  consequence: [(throw_statement) @ignore (statement_block (throw_statement) @ignore)])

(import_statement) @ignore
([(lexical_declaration) (variable_declaration)] @ignore (#match? @ignore "^[^=]*=\\s*require\\([^()]*\\)[\\w.]*;?$"))
; Formatters differ on `(x) => y` and `x => y`.
((arrow_function parameters: (formal_parameters ["(" ")"] @ignore) @_all) (#match? @_all "^\\(\\w+\\)$"))
