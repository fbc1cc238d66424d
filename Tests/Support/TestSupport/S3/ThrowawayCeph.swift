import Foundation

/// A minimal Ceph cluster on 127.0.0.1, with one S3 user that has the access keys of ``ThrowawayS3``.
final class ThrowawayCeph: Sendable {
    static let programs = [
        "radosgw", "radosgw-admin", "ceph", "ceph-mon", "ceph-osd", "monmaptool",
    ]

    private let configuration: String
    private let daemons: [TetheredProcess]

    init() throws {
        let folder = try ThrowawayS3.makeFolder("ceph")
        let (cluster, disk) = (UUID().uuidString.lowercased(), UUID().uuidString.lowercased())
        let monitor = "v2:127.0.0.1:\(try LoopbackPort.free())"
        let file = folder.path + "/ceph.conf"
        try Self.settings(cluster: cluster, monitor: monitor, folder: folder.path)
            .write(toFile: file, atomically: true, encoding: .utf8)
        var daemons: [TetheredProcess] = []
        func run(_ command: String...) throws {
            try Command.run(["timeout", "120", command[0], "--conf", file] + command.dropFirst())
        }
        func start(_ program: String, id: String) throws {
            let command = [program, "--conf", file, "--id", id, "--foreground"]
            daemons.append(
                try TetheredProcess(command: command, folder: folder, stopSignal: "KILL")
            )
        }
        do {
            let map = folder.path + "/monitors"
            try run("monmaptool", "--create", "--fsid", cluster, "--addv", "a", "[\(monitor)]", map)
            try run("ceph-mon", "--id", "a", "--mkfs", "--monmap", map)
            try start("ceph-mon", id: "a")
            try FileManager.default.createDirectory(
                at: folder.appendingPathComponent("osd"),
                withIntermediateDirectories: false
            )
            try run("ceph", "osd", "new", disk, "0")
            try run("ceph", "osd", "crush", "add", "osd.0", "1", "root=default", "host=tests")
            try run("ceph-osd", "--id", "0", "--mkfs", "--osd-uuid", disk)
            try start("ceph-osd", id: "0")
            try run(
                "radosgw-admin",
                "user",
                "create",
                "--uid=tests",
                "--display-name=tests",
                "--access-key=\(ThrowawayS3.accessKeyID)",
                "--secret-key=\(ThrowawayS3.secretAccessKey)"
            )
        } catch {
            for daemon in daemons.reversed() { daemon.stop() }
            try? FileManager.default.removeItem(at: folder)
            throw error
        }
        configuration = file
        self.daemons = daemons
    }

    deinit {
        for daemon in daemons.reversed() { daemon.stop() }
    }

    /// The command that serves S3.
    func gateway(port: Int) -> [String] {
        [
            "radosgw", "--conf", configuration, "--name", "client.gateway", "--foreground",
            "--rgw-frontends=beast endpoint=127.0.0.1:\(port)",
        ]
    }

    private static func settings(cluster: String, monitor: String, folder: String) -> String {
        """
        [global]
        fsid = \(cluster)
        mon_host = \(monitor)
        public_addr = 127.0.0.1
        cluster_addr = 127.0.0.1

        # All files are in the folder.
        mon_data = \(folder)/mon
        osd_data = \(folder)/osd
        run_dir = \(folder)
        crash_dir = \(folder)
        log_file = \(folder)/$name.log
        mon_cluster_log_file = \(folder)/cluster.log
        admin_socket =
        mon_data_avail_crit = 0

        # The daemons trust each other, and so cannot encrypt.
        auth_client_required = none
        auth_cluster_required = none
        auth_service_required = none
        keyring = /dev/null

        # One copy, in memory.
        osd_objectstore = memstore
        memstore_device_bytes = \(2 << 30)
        mon_allow_pool_size_one = true
        osd_pool_default_size = 1
        osd_pool_default_min_size = 1
        osd_pool_default_pg_num = 1
        osd_pool_default_pg_autoscale_mode = off
        osd_crush_chooseleaf_type = 0

        # The monitor would wait a second before each new pool.
        paxos_propose_interval = 0.02
        paxos_min_wait = 0.01

        [client.gateway]
        ms_mon_client_mode = crc
        rgw_thread_pool_size = 16
        # With a cache, a restarted gateway waits until the killed one has confirmed each new bucket.
        rgw_cache_enabled = false

        """
    }
}
