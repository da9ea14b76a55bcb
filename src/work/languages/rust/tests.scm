[(function_item name: (_) @name) (const_item name: (_) @name) (static_item name: (_) @name)] @function
(mod_item name: (_) @name body: (_)) @scope
(impl_item type: (_) @name) @scope
(mod_item "mod" @name name: (_) @name !body) @link
(attribute_item) @attribute
([(attribute_item) (token_tree)] @makes_test
  (#match? @makes_test "^#?\\[(\\w+::)*((\\w+_)?test|rstest|test_case|quickcheck|proptest)\\b"))
((attribute_item) @for_tests (#match? @for_tests "^#\\[cfg\\((all\\()?test\\b"))
[(function_item) (visibility_modifier) (impl_item) (macro_definition)] @product
((source_file) @product (#match? @product "cfg\\(test\\)"))

; The arguments of a macro, such as proptest!, are only tokens.
(token_tree "fn" @function @open . [(identifier) (metavariable)] @name)
((token_tree "fn" . [(identifier) (metavariable)] . (token_tree) . (token_tree) @block.tokens)
  (#match? @block.tokens "^\\{"))
(token_tree "#" @attribute . (token_tree) @attribute)
(token_tree "async" @attribute)
(token_tree "mod" @link @name . (identifier) @name . ";")
((token_tree) @end (#match? @end "^\\{"))

([(attribute_item) (inner_attribute_item) (token_tree)] @skip
  (#match? @skip "^#?!?\\[(ignore\\b|should_panic|cfg\\(|cfg_attr\\((?s:.*)\\b(ignore|should_panic)\\b)")
  (#not-match? @skip "\\[cfg\\(test\\)\\]"))
((attribute_item) @condition (#match? @condition "^#\\[cfg\\((any\\(\\)|(?i:false))\\)"))
(source_file (inner_attribute_item) @skip.file (#match? @skip.file "^#!\\[cfg\\(") (#not-eq? @skip.file "#![cfg(test)]"))

[(source_file) (block) (declaration_list) (match_block)] @block
; An empty collection of the standard library is a literal.
([(call_expression) (macro_invocation) (try_expression) (await_expression)] @call
  (#not-match? @call "^((Vec|VecDeque|String|(Hash|BTree)(Map|Set))::new\\(\\)|vec!\\[\\])$"))
(expression_statement [(call_expression) (macro_invocation) (try_expression) (await_expression)]) @effect
(match_arm value: [(call_expression) (macro_invocation)]) @effect
(macro_rule) @effect
[(const_item) (static_item)] @plain
((expression_statement) @inert (#match? @inert "^(e?print(ln)?|dbg)!"))
([(macro_invocation macro: (_) @assert) (call_expression function: (_) @assert)]
  (#match? @assert "assert\\w*$|^expect(_file)?$"))
((if_expression "if" @ignore condition: (_) @guard consequence: (block (_) @ignore @_fails))
  (#match? @_fails "^(panic|unreachable)!"))

[(use_declaration) (extern_crate_declaration)] @ignore
; A test that moves to another module calls the same things by other paths.
([(scoped_identifier path: (_) @ignore @_path "::" @ignore)
  (scoped_type_identifier path: (_) @ignore @_path "::" @ignore)]
  (#match? @_path "^[a-z][a-z0-9_:]+$") (#not-match? @_path "\\b[iuf](\\d+|size)$"))
((token_tree [(identifier) (crate) (super) (self)] @ignore @_path . "::" @ignore . _ @_next)
  (#match? @_path "^[a-z][a-z0-9_]+$") (#match? @_next "^\\w"))
