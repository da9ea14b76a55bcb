; JUnit and TestNG
(method_declaration name: (_) @name) @function
(class_declaration name: (_) @name) @scope
([(annotation) (marker_annotation)] @makes_test
  (#match? @makes_test "^@(\\w+\\.)*((Parameterized|Repeated)?Test|TestFactory|TestTemplate|Theory)\\b"))
([(annotation) (marker_annotation)] @skip
  (#match? @skip "^@(\\w+\\.)*(Disabled|Ignore|Enabled(If|On|For))|^@Test\\((?s:.*)(expected|enabled\\s*=\\s*false)"))
((method_invocation name: (_) @skip) (#match? @skip "^assume[A-Z]"))
; JUnit 3 goes by the name. Later versions do not, so a test that loses its annotation counts as skipped.
((class_declaration superclass: (_) @for_tests) (#match? @for_tests "Test"))
((class_declaration superclass: (_) body: (class_body
   (method_declaration (modifiers) @_modifiers type: (void_type) @skip name: (_) @name parameters: (_) @_none)
     @test.in_test_file))
  (#match? @name "^test") (#eq? @_none "()") (#match? @_modifiers "public") (#not-match? @_modifiers "Test"))

[(program) (block) (class_body) (constructor_body)] @block
(method_invocation) @call
[(expression_statement) (throw_statement)] @effect
(expression_statement [(assignment_expression) (update_expression)]) @plain
((expression_statement) @inert (#match? @inert "^(System\\.(out|err)\\.print|Thread\\.sleep|(\\w+\\.)?assume[A-Z])"))
(assert_statement) @assert
((method_invocation name: (_) @assert) (#match? @assert "^(assert|expect|andExpect)"))
((if_statement "if" @ignore condition: (_) @guard consequence: (_) @ignore @_fails)
  (#match? @_fails "^\\{?\\s*(throw |(\\w+\\.)?fail\\()"))

[(package_declaration) (import_declaration)] @ignore
