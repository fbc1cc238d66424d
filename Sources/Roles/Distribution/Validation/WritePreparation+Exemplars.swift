internal import ClusterInterface
internal import MetricsModel
internal import RemoteWrite

/// Checks exemplars and metadata; refusing them does not prevent the samples from being stored.
extension WritePreparation {
    /// Counts the refused exemplars: all of them if the tenant stores no exemplars, otherwise those beyond the limit
    /// per request.
    mutating func noteExemplars(of scratch: WriteScratch) {
        let limit = scratch.series.exemplars.count
        takesExemplars = limits.keepsExemplars && limit > 0
        guard limits.keepsExemplars else {
            exemplarRefusals.add(silently: .exemplarsDisabled, count: scratch.series.exemplarCount)
            dropped.exemplars = scratch.series.exemplarCount
            return
        }
        exemplarRefusals.add(
            .tooManyExemplars,
            count: scratch.series.exemplarCount - limit,
            fault: "request has more than \(limit) exemplars"
        )
    }

    /// The exemplars of a row; the exemplars of all earlier rows must already have been taken or skipped.
    func exemplars(ofRow row: Int, in scratch: WriteScratch) -> ArraySlice<DecodedExemplar> {
        scratch.series.exemplars[nextExemplar...].prefix { $0.row == row }
    }

    mutating func passExemplars(ofRow row: Int, in scratch: WriteScratch) {
        nextExemplar += exemplars(ofRow: row, in: scratch).count
    }

    /// Adds a row's exemplars to the columns, and counts the ones that cannot be stored.
    mutating func takeExemplars(ofRow row: Int, in scratch: WriteScratch) {
        for exemplar in exemplars(ofRow: row, in: scratch) {
            do throws(ExemplarFault) {
                let exemplar = try exemplar.content.get()
                let timestamp = exemplar.timestamp
                guard !isSuperseded(timestamp) else {
                    // Drop the exemplar, because the previously elected HA replica has already delivered the data for
                    // its timestamp.
                    dropped.exemplars += 1
                    continue
                }
                guard acceptedTimestamps.contains(timestamp) else {
                    let fault = fault(of: timestamp)
                    exemplarRefusals.add(fault.exemplarReason, count: 1) {
                        (
                            "exemplar's \(fault.description(with: limits))",
                            Self.describe(row, of: scratch)
                        )
                    }
                    continue
                }
                columns.exemplars.append(exemplar)
            } catch {
                exemplarRefusals.add(DiscardReason(error), count: 1) {
                    (error.description, Self.describe(row, of: scratch))
                }
            }
        }
    }

    /// Checks the lengths of a metadata entry's name, help and unit, in that order.
    ///
    /// - Returns: The refusal for the first field that is too long; nil if all are within the limit.
    private func lengthFault(of entry: MetricMetadata) -> (reason: DiscardReason, text: String)? {
        let limit = limits.maxMetadataLength
        let parts: [(String, DiscardReason, String)] = [
            ("name", .metadataNameTooLong, entry.name), ("help", .metadataHelpTooLong, entry.help),
            ("unit", .metadataUnitTooLong, entry.unit),
        ]
        for (what, reason, text) in parts where text.utf8.count > limit {
            return (
                reason,
                "\(what) of the metadata of \(ShortText.prefix(of: entry.name, bytes: 100)) has "
                    + "\(text.utf8.count) bytes, limit \(limit) (limits.maxMetadataLength)"
            )
        }
        return nil
    }

    /// Adds the metadata of a request to the columns, and counts the entries that cannot be stored.
    mutating func takeMetadata(of scratch: WriteScratch) {
        for entry in scratch.series.metadata {
            do throws(MetadataFault) {
                let entry = try entry.get()
                if let fault = lengthFault(of: entry) {
                    metadataRefusals.add(fault.reason, count: 1, fault: fault.text)
                    continue
                }
                columns.metadata.append(entry)
            } catch {
                metadataRefusals.add(
                    DiscardReason(error),
                    count: 1,
                    fault: error.description
                )
            }
        }
        let dropped = scratch.series.droppedMetadataCount
        let limit = scratch.series.metadataCount - dropped
        metadataRefusals.add(
            .tooMuchMetadata,
            count: dropped,
            fault: "request has more than \(limit) metadata entries"
        )
    }
}
