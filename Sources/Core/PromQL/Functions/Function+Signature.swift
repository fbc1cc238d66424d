extension Function {
    /// The types of a function's arguments and of its result.
    public struct Signature: Sendable {
        /// The types of the arguments.
        ///
        /// The last one also applies to all further arguments.
        public let argumentTypes: [ValueType]
        /// The maximum number of times that an optional last argument may occur.
        ///
        /// With 0, no argument is optional, and the function takes exactly the ``argumentTypes``. Otherwise the last
        /// argument may be omitted or occur up to this many times; -1 means any number of times.
        public let variadic: Int
        public let returnType: ValueType

        init(_ argumentTypes: [ValueType], variadic: Int = 0, returns: ValueType = .vector) {
            self.argumentTypes = argumentTypes
            self.variadic = variadic
            returnType = returns
        }
    }

    var definition: FunctionDefinition { FunctionDefinition(self) }

    /// The types of its arguments and of its result.
    public var signature: Signature { definition.signature }

    /// Whether it requires ``LanguageFeatures/experimentalFunctions``.
    public var isExperimental: Bool { definition.isExperimental }

    /// Whether the result may depend on the time of the step or of the query even if no argument does.
    package var changesWithTime: Bool { definition.changesWithTime }
}
