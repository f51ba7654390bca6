namespace Dcron.Actors.Settings;

/// <summary>The settings under <c>dcron</c> that the actors read. They are documented in reference.conf.</summary>
public sealed record DcronSettings
{
    public required string NodeName { get; init; }
    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>Zero for <c>off</c>.</summary>
    public TimeSpan ForgetAfter { get; init; }
    public required int PartitionCount { get; init; }
    public required TimeSpan ArmAhead { get; init; }
    public required TimeSpan NoEligibleNodeGrace { get; init; }
    public required TimeSpan RevocationTimeout { get; init; }
    public required int SnapshotAfterEvents { get; init; }
    public required TimeSpan LeaseDuration { get; init; }
    public required int MaxRunningAttempts { get; init; }
    public required int OutputLimitBytes { get; init; }

    /// <summary>Null for <c>auto</c>.</summary>
    public required TimeSpan? HistoryMaxAge { get; init; }
    public int HistoryCompressionThreshold { get; init; }
    public TimeSpan DeletedJobRetention { get; init; } = TimeSpan.FromDays(30);
    public required TimeSpan ClientTimeout { get; init; }
    public required bool FastCrashDetection { get; init; }
    public required TimeSpan UnconfirmedAttemptGrace { get; init; }
    public TimeSpan StallThreshold { get; init; } = TimeSpan.FromSeconds(30);
    public required OrphanPolicy OrphanedCommandPolicy { get; init; }
    public TimeSpan NodeReturnGrace { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The command line that starts a shim. If empty, commands run as children of this process.</summary>
    public ImmutableArray<string> ShimCommandLine { get; init; } = [];

    /// <summary>The directory in which shims wait for the node's next process. Null without a data directory.</summary>
    public string? ShimFolder =>
        StartLedgerPath is null ? null : Path.GetFullPath(Path.ChangeExtension(StartLedgerPath, "shims"));

    /// <summary>Holds the start ledger and shim socket while their disk is failing. Null if there is none.</summary>
    public FallbackFolder? DiskFailureFallback { get; init; }

    /// <summary>Whether commands outlive this process, so that the scheduler must await them.</summary>
    public bool IsAdoptionEnabled =>
        OrphanedCommandPolicy == OrphanPolicy.Adopt && !ShimCommandLine.IsEmpty && StartLedgerPath is not null;

    /// <summary>Whether the journal is on this node's disk. No job can then start elsewhere while the node is down, so
    /// its commands need no fencing.</summary>
    public bool IsOnlyScheduler { get; init; }

    /// <summary>Completes when this node has loaded <c>dcron.first-start.crontab</c>, or has decided not to.</summary>
    public Task FirstStartCrontabLoaded { get; init; } = Task.CompletedTask;

    /// <summary>If false, <see cref="MaxRunningAttempts"/> is the default, and work that needs no process has separate
    /// slots.</summary>
    public bool IsMaxRunningConfigured { get; init; }

    /// <summary>If null, a share of <see cref="MaxRunningAttempts"/> is reserved.</summary>
    public int? ReservedSlots { get; init; }

    public int RequestRate { get; init; } = ExecutorCapacity.DefaultRequestRate;

    public int RequestSlots { get; init; } = ExecutorCapacity.DefaultRequestSlotLimit;

    /// <summary>The file in which the executor records started attempts. Null without a data directory.</summary>
    public string? StartLedgerPath { get; init; }
    public SlotLimits ConcurrencyLimits { get; init; } = SlotLimits.None;
    public RunawayLimits RunawayProtection { get; init; } = RunawayLimits.Disabled;

    /// <summary>Whether a membership table in the shared store lists the scheduler nodes. This node then runs the
    /// membership actor.</summary>
    public bool UsesMembershipTable { get; init; }

    /// <summary>Whether the user has left Akka's <c>stable-after</c> unset, which allows early downing.</summary>
    public bool UsesDefaultStableAfter { get; init; }

    public bool AcceptsLinkedExecutors { get; init; }

    /// <summary>Records a store rollback until a scheduler has applied it. Null without a data directory.</summary>
    public RollbackFile? RollbackFile { get; init; }

    /// <summary>The cluster ID in the node's certificate, or empty without one.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>How long a new term plans nothing while an executor has not said what it knows of the store.</summary>
    public TimeSpan WitnessTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The cluster's display name.</summary>
    public string ClusterName { get; init; } = "dcron";

    /// <summary>Whether this node runs the notifier, which reports executions to external systems.</summary>
    public bool HasNotifier { get; init; }

    /// <summary>The defaults: this assembly's commented reference.conf.</summary>
    public static Config ReferenceConfig { get; } =
        ConfigurationFactory.FromResource("Dcron.Actors.reference.conf", typeof(DcronSettings).Assembly);

    /// <param name="config">The whole configuration, <see cref="ReferenceConfig"/> included.</param>
    public static DcronSettings FromConfig(Config config) =>
        new()
        {
            NodeName = config.GetString("dcron.node.name"),
            DrainTimeout = config.GetTimeSpan("dcron.node.drain-timeout"),
            ForgetAfter =
                config.GetString(NodeRoles.ForgetAfterKey) == "off"
                    ? TimeSpan.Zero
                    : config.GetTimeSpan(NodeRoles.ForgetAfterKey),
            PartitionCount = config.GetInt("dcron.scheduler.partitions"),
            ArmAhead = config.GetTimeSpan("dcron.scheduler.arm-ahead"),
            NoEligibleNodeGrace = config.GetTimeSpan("dcron.scheduler.no-node-grace"),
            RevocationTimeout = config.GetTimeSpan("dcron.scheduler.revocation-timeout"),
            SnapshotAfterEvents = config.GetInt("dcron.scheduler.snapshot-after-events"),
            LeaseDuration = config.GetTimeSpan("dcron.executor.warrant"),
            MaxRunningAttempts = ReadIntOrNullIfAuto(config, "dcron.executor.max-running")
                ?? ExecutorCapacity.DefaultSlotLimit,
            IsMaxRunningConfigured = ReadIntOrNullIfAuto(config, "dcron.executor.max-running") is not null,
            ReservedSlots = ReadIntOrNullIfAuto(config, "dcron.executor.reserved-slots"),
            RequestRate = config.GetInt("dcron.executor.request-rate"),
            RequestSlots = config.GetInt("dcron.executor.request-slots"),
            OutputLimitBytes = (int)(config.GetByteSize("dcron.executor.output-limit") ?? 262_144),
            HistoryMaxAge =
                config.GetString("dcron.history.max-age") == "auto"
                    ? null
                    : config.GetTimeSpan("dcron.history.max-age"),
            HistoryCompressionThreshold = config.GetInt("dcron.history.pack-above"),
            DeletedJobRetention = config.GetTimeSpan("dcron.trash.max-age"),
            ClientTimeout = config.GetTimeSpan("dcron.client.timeout"),
            RunawayProtection = new RunawayLimits(
                config.GetInt("dcron.scheduler.runaway.factor"),
                config.GetInt("dcron.scheduler.runaway.floor")
            ),
            ConcurrencyLimits = new SlotLimits(config.GetInt("dcron.limits.cluster"), ReadLabelLimits(config)),
            FastCrashDetection = config.GetBoolean("dcron.cluster.death-certificate"),
            StallThreshold = config.GetTimeSpan("dcron.scheduler.stall-after"),
            UnconfirmedAttemptGrace = config.GetTimeSpan("dcron.scheduler.doubt-grace"),
            AcceptsLinkedExecutors =
                config.GetStringList("akka.cluster.roles", []) is var roles
                && roles.Contains(NodeRoles.Scheduler)
                && NodeRoles.SupportsLinks(roles),
            ClusterName = config.GetString("dcron.cluster.name"),
            OrphanedCommandPolicy = Enum.Parse<OrphanPolicy>(
                config.GetString("dcron.executor.orphans"),
                ignoreCase: true
            ),
            NodeReturnGrace = config.GetTimeSpan("dcron.executor.return-grace"),
            RollbackFile = RollbackFile.ForNode(
                config.GetString("dcron.data-dir"),
                config.GetString("dcron.node.name")
            ),
            StartLedgerPath = config.GetString("dcron.data-dir") is { Length: > 0 } folder
                ? Path.Combine(folder, $"{config.GetString("dcron.node.name")}.starts")
                : null,
        };

    private static int? ReadIntOrNullIfAuto(Config config, string key) =>
        config.GetString(key) == "auto" ? null : config.GetInt(key);

    private static ImmutableArray<(JobLabel, int)> ReadLabelLimits(Config config)
    {
        if (config.GetConfig("dcron.limits.labels") is not { IsEmpty: false } section)
            return [];
        var limits =
            from entry in section.AsEnumerable()
            let text = entry.Key.Trim('"')
            let label = JobLabel.TryParse(text, out var read)
                ? read
                : throw new ConfigurationException(
                    $"dcron.limits.labels: '{text}' is not name=value, such as \"pool=db\" = 4."
                )
            select (label, entry.Value.GetInt());
        return [.. limits];
    }
}
