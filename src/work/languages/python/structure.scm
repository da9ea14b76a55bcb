[(decorated_definition) (expression_statement) (import_from_statement)] @wrapper
(decorator) @decorator
(class_definition name: (_) @name) @group
(function_definition name: (_) @name body: (_) @body) @function
([(pass_statement) (expression_statement) (return_statement) (raise_statement)] @idle
  (#match? @idle "^(?:pass$|[.]{3}$|return(?: None)?$|raise NotImplementedError)"))

(import_statement) @import
(future_import_statement) @import @first
(import_from_statement) @import @last
(import_from_statement (wildcard_import)) @import @ordered
(import_from_statement module_name: (_) @content name: [(dotted_name) @name (aliased_import alias: (_) @name)] @label)
((if_statement condition: (_) @_if !alternative) @inert (#any-of? @_if "TYPE_CHECKING" "t.TYPE_CHECKING" "typing.TYPE_CHECKING"))
((expression_statement (_ left: (identifier) @_all)) @import @ordered (#eq? @_all "__all__"))

(assignment left: (_) @name right: (_)) @variable
((assignment left: (_) @name right: [(integer) (float) (string)] @_value) @constant
  (#match? @name "^[A-Z][A-Z0-9_]*$") (#match? @_value "^[0-9\"']"))
(pair key: (_) @name value: (_) @content) @label
(keyword_argument name: (_) @name) @label
(case_clause . (case_pattern) @name . (block)) @label
((decorator) @label @name (#match? @name "^@\\w+[.](?:route|get|post)[(]"))

(line_continuation) @inert
(expression_statement . (string) .) @inert
((assignment left: (_) @_name right: (string)) @inert (#eq? @_name "__version__"))
(typed_parameter ":" @inert type: (_) @inert)
(typed_default_parameter ":" @inert type: (_) @inert)
(function_definition "->" @inert return_type: (_) @inert)
