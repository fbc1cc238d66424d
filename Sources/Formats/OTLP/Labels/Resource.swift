internal import MetricsModel

/// Builds the labels that series inherit from the current resource and scope, and the labels of `target_info`.
struct Resource: ~Copyable {
    private let options: OTLPOptions
    private var namer: LabelNamer
    private var attributes: AttributeList
    private var texts = TextArena()
    private var joined = ByteBuffer()
    private var job = Bytes.empty
    private var instance = Bytes.empty
    private var knownSender: Bytes?
    /// A hash of the attributes; nil until it is first needed.
    private var knownHash: UInt64?
    /// The current `ScopeMetrics` message, if its scope is not turned into labels.
    private var unlabelledScope: Message?
    /// The resource's labels, without those of the scope.
    private var ownLabels = SharedLabels()

    private var scopeAttributes: AttributeList
    private var scopeTexts = TextArena()
    /// The sorted labels; valid until the next resource or scope is read.
    private(set) var labels = SharedLabels()

    private var targetKeys: KeyBuilder
    private var targetAttributes: [AttributeList.Attribute] = []
    private var targetLabels = SharedLabels()

    init(options: OTLPOptions, maximumAttributes: Int) {
        self.options = options
        namer = LabelNamer(options)
        attributes = AttributeList(limit: maximumAttributes)
        scopeAttributes = AttributeList(limit: maximumAttributes)
        targetKeys = KeyBuilder(options)
    }

    /// Reads the resource of a `ResourceMetrics` message.
    mutating func read(_ message: Message, budget: inout WorkBudget) throws(Fault) {
        attributes.removeAll()
        texts.removeAll()
        (knownSender, knownHash) = (nil, nil)
        var message = message
        while let field = try message.nextField() {
            guard field == 1 else {
                try message.skip()
                continue
            }
            var resource = try message.message()
            while let field = try resource.nextField() {
                if field == 1 {
                    try attributes.add(resource.message(), budget: &budget)
                } else {
                    try resource.skip()
                }
            }
        }
        identify()
        ownLabels.removeAll()
        for attribute in attributes.items where promotes(attribute.key) {
            guard attribute.key.contains(where: { $0 != .underscore }) else {
                throw .refused(.invalidAttributeName(attribute.key))
            }
            ownLabels.add(
                try namer.name(of: attribute.key, in: &texts),
                attribute.value,
                overrides: false
            )
        }
        ownLabels.addUnlessEmpty("instance", instance)
        ownLabels.addUnlessEmpty("job", job)
        try ownLabels.sort(budget: &budget)
        labels.replace(with: ownLabels)
    }

    /// Replaces the labels of the previous scope by those of a `ScopeMetrics` message.
    mutating func readScope(_ message: Message, budget: inout WorkBudget) throws(Fault) {
        scopeTexts.removeAll()
        let (name, version, schema) = try scope(of: message, budget: &budget)
        labels.replace(with: ownLabels)
        if !name.isEmpty {
            for attribute in scopeAttributes.items {
                joined.removeAll()
                joined.append(literal: "otel_scope_")
                joined.append(attribute.key)
                labels.add(
                    try namer.name(of: scopeTexts.keep(joined.bytes), in: &scopeTexts),
                    attribute.value
                )
            }
            labels.add(Bytes("otel_scope_name"), name)
            labels.add(Bytes("otel_scope_schema_url"), schema)
            labels.add(Bytes("otel_scope_version"), version)
        }
        try labels.sort(budget: &budget)
    }

    /// The key of `target_info`, valid until the next call.
    ///
    /// - Returns: nil if the resource has only the attributes from which `job` and `instance` are made. Also nil if
    ///   `target_info` would have neither `job` nor `instance`, because queries could not join on it.
    mutating func targetInfoKey(budget: inout WorkBudget) throws(Fault) -> Bytes? {
        guard attributes.items.contains(where: { !Self.identifies($0.key) }) else { return nil }
        targetAttributes.removeAll(keepingCapacity: true)
        var canJoin = !job.isEmpty || !instance.isEmpty
        for attribute in attributes.items {
            if !attribute.value.isEmpty,
                attribute.key.equals("job") || attribute.key.equals("instance")
            {
                canJoin = true
            }
            guard options.keepsIdentifyingResourceAttributes || !Self.identifies(attribute.key)
            else { continue }
            targetAttributes.append(attribute)
        }
        guard canJoin else { return nil }
        targetLabels.removeAll()
        targetLabels.addUnlessEmpty("__name__", Bytes("target_info"))
        targetLabels.addUnlessEmpty("instance", instance)
        targetLabels.addUnlessEmpty("job", job)
        try targetKeys.build(targetAttributes, targetLabels.labels)
        try budget.spend(targetKeys.key.count)
        return targetKeys.key.bytes
    }

    /// Begins a `ScopeMetrics` message whose scope is not turned into labels.
    mutating func skipScope(_ message: Message) { (unlabelledScope, knownSender) = (message, nil) }

    /// Returns a hash of the scope and all resource attributes; this hash identifies the sender.
    ///
    /// The order of the attributes does not affect the hash. The scope is included only if it has a name and is not
    /// turned into labels. If the scope is not included, and the resource has only the attributes that make up `job`
    /// and `instance`, the result is empty. The hash is stored in labels, so changing the hash function would create
    /// new series.
    mutating func sender(budget: inout WorkBudget) throws(Fault) -> Bytes {
        if let knownSender { return knownSender }
        if knownHash == nil {
            let hasOthers = attributes.items.contains { !Self.identifies($0.key) }
            knownHash = hasOthers ? Self.hash(of: attributes.items) : 0
        }
        var hash = knownHash ?? 0
        // Clear `unlabelledScope` before reading the scope. If reading fails, the scope is then not read again for each
        // of its metrics.
        if let message = exchange(&unlabelledScope, with: nil) {
            let (name, version, _) = try scope(of: message, budget: &budget)
            let seed = Self.hash(of: scopeAttributes.items)
            if !name.isEmpty {
                hash &+= version.fingerprint(seed: name.fingerprint(seed: seed).low).low
            }
        }
        let text = hash == 0 ? Bytes.empty : texts.keep(string: String(hash, radix: 36))
        knownSender = text
        return text
    }

    /// Encodes the first 64 attributes for a `SenderSample`, with keys and values shortened to 100 bytes.
    mutating func attributeBytes() -> [UInt8] {
        joined.removeAll()
        for attribute in attributes.items.prefix(64) {
            joined.appendLabel(
                Bytes(rebasing: attribute.key.prefix(100)),
                Bytes(rebasing: attribute.value.suffix(100))
            )
        }
        return Array(joined.bytes)
    }

    private mutating func identify() {
        instance = attributes.value(of: "service.instance.id") ?? .empty
        let name = attributes.value(of: "service.name")
        job = name ?? .empty
        guard let name, let namespace = attributes.value(of: "service.namespace") else { return }
        joined.removeAll()
        joined.append(namespace)
        joined.append(UInt8(ascii: "/"))
        joined.append(name)
        job = texts.keep(joined.bytes)
    }

    private static func identifies(_ key: Bytes) -> Bool {
        key.equals("service.name") || key.equals("service.namespace")
            || key.equals("service.instance.id")
    }

    private func promotes(_ key: Bytes) -> Bool {
        func isKey(_ name: String) -> Bool {
            name.utf8.count == key.count && name.utf8.elementsEqual(key)
        }
        return
            (options.promotesAllResourceAttributes
            || options.promotedResourceAttributes.contains(where: isKey))
            && !options.ignoredResourceAttributes.contains(where: isKey)
    }

    private static func hash(of attributes: [AttributeList.Attribute]) -> UInt64 {
        attributes.reduce(0) {
            $0 &+ $1.value.fingerprint(seed: $1.key.fingerprint(seed: 0).low).low
        }
    }

    /// Reads the scope of a `ScopeMetrics` message, and its attributes into ``scopeAttributes``.
    private mutating func scope(
        of message: Message,
        budget: inout WorkBudget
    ) throws(Fault) -> (name: Bytes, version: Bytes, schema: Bytes) {
        scopeAttributes.removeAll()
        var message = message
        var (name, version, schema) = (Bytes.empty, Bytes.empty, Bytes.empty)
        while let field = try message.nextField() {
            switch field {
            case 1:
                try readScope(message.message(), name: &name, version: &version, budget: &budget)
            case 3: schema = try message.bytes()
            default: try message.skip()
            }
        }
        return (name, version, schema)
    }

    private mutating func readScope(
        _ scope: Message,
        name: inout Bytes,
        version: inout Bytes,
        budget: inout WorkBudget
    ) throws(Fault) {
        var scope = scope
        while let field = try scope.nextField() {
            switch field {
            case 1: name = try scope.bytes()
            case 2: version = try scope.bytes()
            case 3: try scopeAttributes.add(scope.message(), budget: &budget)
            default: try scope.skip()
            }
        }
    }
}
