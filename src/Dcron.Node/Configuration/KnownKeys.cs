using System.Reflection;
using Dcron.Core.Access;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>The valid configuration keys, from the reference.conf files. An empty section there, such as
/// <c>dcron.node.tags</c>, accepts any key.</summary>
internal sealed class KnownKeys
{
    public static readonly ValueConstraint DurationOrAuto = AlsoAcceptAuto(ValueConstraint.Duration);

    // Constraints that the default value does not imply. Plain booleans, durations, integers and lists need no entry.
    private static readonly Dictionary<string, ValueConstraint> Constraints = new()
    {
        ["dcron.http.port"] = ValueConstraint.Port,
        ["dcron.http.requests-per-client"] = ValueConstraint.Between(1, 1_000_000),
        ["dcron.auth.limited.max-priority"] = ValueConstraint.Between(0, Restrictions.HighestPossiblePriority),
        ["dcron.data-dir"] = ValueConstraint.FilePath with { Example = "/var/lib/dcron" },
        ["dcron.auth.mode"] = ValueConstraint.OneOf("auto", "required", "anonymous"),
        ["dcron.log.level"] = ValueConstraint.OneOf("debug", "info", "warning", "error"),
        ["dcron.node.connection"] = ValueConstraint.OneOf("auto", "link", "member"),
        ["dcron.log.format"] = ValueConstraint.OneOf("auto", "text", "json"),
        ["dcron.executor.orphans"] = ValueConstraint.OneOf("kill", "wait", "adopt"),
        ["dcron.audit.mode"] = ValueConstraint.OneOf("auto", "on", "off"),
        ["dcron.alerts.repeat"] = ValueConstraint.AnyString, // A duration or off; AlertSettingsReader checks it.
        ["dcron.history.max-age"] = DurationOrAuto,
        [NodeRoles.ForgetAfterKey] = new("off, or a duration from 1s to 7d", "5m", text =>
            text == "off" || ValueConstraint.Between(TimeSpan.FromSeconds(1), NodeRecordRules.MaxAbsence).Accepts(text)
        ),
        ["dcron.history.store"] = ValueConstraint.OneOf("auto", "sql", "etcd"),
        ["dcron.history.etcd.max-size"] = ValueConstraint.ByteSize with { Example = "256MiB" },
        ["dcron.history.sql.max-size"] = ValueConstraint.ByteSize with { Example = "10GiB" },
        ["dcron.store.etcd.client-port"] = ValueConstraint.Between(1, 65535),
        ["dcron.store.etcd.peer-port"] = ValueConstraint.Between(1, 65535),
        ["dcron.store.etcd.snapshots"] = ValueConstraint.Between(0, 1000),
        ["dcron.scheduler.partitions"] = ValueConstraint.Between(1, 1024),
        ["dcron.limits.cluster"] = ValueConstraint.Between(0, 1_000_000),
        ["dcron.history.pack-above"] = ValueConstraint.Between(0, 1_000_000),
        ["dcron.executor.max-running"] = AlsoAcceptAuto(ValueConstraint.Between(1, 1_000_000)),
        ["dcron.executor.reserved-slots"] = AlsoAcceptAuto(ValueConstraint.Between(0, 1_000_000)),
        ["dcron.executor.request-rate"] = ValueConstraint.Between(200, 200_000),
        ["dcron.executor.request-slots"] = ValueConstraint.Between(200, 20_000),
        ["dcron.scheduler.runaway.factor"] = ValueConstraint.Between(1, 1000),
        ["dcron.scheduler.runaway.floor"] = ValueConstraint.Between(0, 1_000_000),
        ["dcron.telemetry.endpoint"] = TelemetrySettings.EndpointConstraint,
        ["dcron.telemetry.protocol"] = TelemetrySettings.ProtocolConstraint,
        ["dcron.telemetry.sample-ratio"] = TelemetrySettings.SampleRatioConstraint,
        [TelemetrySettings.HeadersKey] = TelemetrySettings.HeadersConstraint,
        ["dcron.cluster.keep-way-back"] = new("on, off, 0.3.0 or 0.4.0", "on", text =>
            text is "0.3.0" or "0.4.0" || ValueConstraint.OnOff.Accepts(text)
        ),
        [NodePorts.ProbePortKey] = ValueConstraint.Between(0, 65535),
        [NodePorts.ProbeHostKey] = new("an IP address", "0.0.0.0", text => IPAddress.TryParse(text, out _)),
        ["akka.remote.dot-netty.tcp.port"] = ValueConstraint.Port,
        ["akka.cluster.roles"] = ValueConstraint.List,
        ["akka.cluster.seed-nodes"] = ValueConstraint.List,
    };

    private readonly Settings referenceSettings;
    private readonly List<string> freeFormSections;

    private KnownKeys(IEnumerable<Setting> reference)
    {
        referenceSettings = new Settings(reference);
        freeFormSections = [.. referenceSettings.All.Where(one => one.IsEmptySection).Select(one => one.Path)];
    }

    public static KnownKeys ForDcron(IEnumerable<Setting> references) => new(references);

    /// <summary>The keys under akka, from the resources embedded in the Akka assemblies.</summary>
    public static KnownKeys ForAkka() => new(LoadAkkaReferenceSettings());

    public bool IsKnown(string path) =>
        referenceSettings.Find(path) is { IsEmptySection: false } || IsInFreeFormSection(path);

    public ValueConstraint? FindConstraint(string path) =>
        Constraints.GetValueOrDefault(path)
        ?? (
            referenceSettings.Find(path) is { IsEmptySection: false } known
                ? ValueConstraint.InferFromDefault(known)
                : null
        );

    public Problem? FindProblem(Setting setting)
    {
        if (!IsKnown(setting.Path))
            return CreateUnknownKeyProblem(setting);
        if (setting.IsEmptySection || FindConstraint(setting.Path) is not { } expected)
            return null;
        var wantsList = expected == ValueConstraint.List;
        if (wantsList == setting.List is not null && (setting.List is not null || expected.Accepts(setting.Text ?? "")))
            return null;
        return setting.CreateInvalidValueProblem(expected.Description, expected.Example);
    }

    /// <summary>The most similar known key, or several joined by "or". Null if none is similar.</summary>
    public string? SuggestSimilarKey(string path)
    {
        // First look for known keys that match if the user omitted one section. A search by edit distance would suggest
        // an unrelated sibling key instead.
        var typed = HoconPath.Split(path);
        var paths = referenceSettings.All.Select(s => s.Path);
        var longer = paths.Where(key => HasOneMoreSection(HoconPath.Split(key))).Order(StringComparer.Ordinal).ToList();
        return longer.Count > 0 ? string.Join(" or ", longer) : NearestWord.Find(path, paths);

        bool HasOneMoreSection(List<string> known) =>
            Enumerable
                .Range(0, known.Count - 1)
                .Any(omitted => known.Where((_, i) => i != omitted).SequenceEqual(typed));
    }

    private static ValueConstraint AlsoAcceptAuto(ValueConstraint value) =>
        value with
        {
            Description = $"{value.Description}, or auto",
            Accepts = text => text == "auto" || value.Accepts(text),
        };

    private Problem CreateUnknownKeyProblem(Setting setting)
    {
        if (referenceSettings.GetSelfOrDescendants(setting.Path).Any())
            return new Problem(setting.Path, $"is a section, not a value ({setting.Origin})");
        var hint = SuggestSimilarKey(setting.Path) is { } suggestion ? $"; did you mean {suggestion}?" : "";
        return setting.CreateUnknownKeyProblem(hint);
    }

    private bool IsInFreeFormSection(string path) =>
        freeFormSections.Exists(section => section == path || HoconPath.IsUnder(path, section));

    private static IEnumerable<Setting> LoadAkkaReferenceSettings()
    {
        // Refer to types, so that the assemblies are loaded even if nothing has used them yet.
        Assembly[] assemblies =
        [
            typeof(Akka.Actor.ActorSystem).Assembly,
            typeof(Akka.Remote.IRemoteActorRefProvider).Assembly,
            typeof(Akka.Cluster.Cluster).Assembly,
            typeof(Akka.Cluster.Tools.Singleton.ClusterSingletonManager).Assembly,
            typeof(Akka.Persistence.Persistence).Assembly,
            typeof(Akka.Persistence.Sql.SqlPersistence).Assembly,
            typeof(Akka.Persistence.Etcd.EtcdPersistence).Assembly,
        ];
        return from assembly in assemblies
            from resource in assembly.GetManifestResourceNames()
            where resource.EndsWith(".conf", StringComparison.Ordinal)
            from setting in HoconFile.ReadResource(assembly, resource)
            select setting;
    }
}
