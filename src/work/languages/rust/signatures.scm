((function_item (visibility_modifier) @_public name: (_) @name parameters: (_) @parameters) @function @by_type (#eq? @_public "pub"))
(impl_item type: [(type_identifier) @name (generic_type type: (_) @name)]) @scope
(mod_item name: (_) @name) @scope
((mod_item) @hidden (#not-match? @hidden "^pub mod"))
(function_item body: (_) @hidden)
