using System.Text.RegularExpressions;
using Akka.Cluster.SBR;
using Dcron.Application.Webhooks;
using Dcron.Core.Definitions;
using Dcron.Node.Discovery;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Converts settings to a <see cref="NodeConfig"/>, and collects all problems before it throws.</summary>
internal sealed partial class NodeConfigReader(
    Settings settings,
    KnownKeys knownDcronKeys,
    KnownKeys knownAkkaKeys,
    HostIdentity hostIdentity
)
{
    private const string DerivedOrigin = "derived";
    private const string RolesKey = "akka.cluster.roles";
    private const string SeedTimeoutKey = "akka.cluster.seed-node-timeout";
    private const string SplitBrainStrategyKey = "akka.cluster.split-brain-resolver.active-strategy";
    private const string RemotingHostKey = "akka.remote.dot-netty.tcp.hostname";
    private const string RemotingPortKey = "akka.remote.dot-netty.tcp.port";

    private const int MaxReportedProblems = 500,
        MaxDurationDays = 36_500,
        MaxTimeoutDays = 24;

    private static readonly ValueConstraint ExpectedRole = ValueConstraint.OneOf([.. NodeRoles.All]) with
    {
        Description =
            "scheduler, executor or api (set the node's name and tags with dcron.node.name and dcron.node.tags)",
        Example = "[executor]",
    };

    private static readonly ValueConstraint ExpectedSeedAddress = new(
        "addresses of the form akka.tcp://dcron@HOST:PORT",
        "[\"akka.tcp://dcron@10.0.0.1:4053\"]",
        text => SeedAddressRegex().IsMatch(text)
    );

    private static readonly ValueConstraint ExpectedWebOrigin = new(
        "web origins (http or https, a host and an optional port)",
        "[\"https://dkron-ui.example.org\"]",
        text => text == "*" || IsWebOrigin(text)
    );

    private static readonly TimeSpan SeedRetryInterval = TimeSpan.FromSeconds(3);

    private readonly List<Problem> problems = [];
    private readonly List<string> warnings = [];

    private readonly HashSet<string> misspelledSecretKeys = [];

    private SettingsReader RootReader => field ??= new SettingsReader(settings, problems);

    /// <param name="secured">Whether the node has a cluster certificate.</param>
    public NodeConfig Read(bool secured)
    {
        var given = new Settings(settings.All);
        CheckKeys();
        CapDurations();
        CheckLabelConcurrencyLimits();
        var trust = new TrustSettings(RootReader);
        var trustFiles = trust.OpenTrustFiles();
        var httpsFiles = trust.ReadHttpsFiles();
        var remotingPort = RootReader.ReadInt(RemotingPortKey, 0, IPEndPoint.MaxPort);
        var dataDir = RootReader.ReadFilePath(ConfigLayers.DataDirKey) ?? ConfigLayers.ResolveDataDir(settings.All);
        var name = ReadName(remotingPort, dataDir);
        var namedAfter = RootReader.ReadString("dcron.node.name").Length == 0 ? hostIdentity : null;
        var tags = ReadTags();
        var roles = ReadRoles();
        var http = ReadHttpEndpoint();
        var stores = new StoreSettings(RootReader, dataDir, roles);
        var journal = stores.ReadJournal();
        var history = stores.ReadHistory();
        var etcd = stores.ReadEtcd();
        // Use no membership table with SQLite, which is local to one node, or if the operator chose another split-brain
        // strategy.
        var keepsMajority = RootReader.ReadString(SplitBrainStrategyKey) == SplitBrainResolverSettings.KeepMajorityName;
        var keepsList =
            roles.Contains(NodeRoles.Scheduler) && journal is null or { IsPostgreSql: true } && keepsMajority;
        var findsSeeds =
            !roles.Contains(NodeRoles.Scheduler) && RootReader.ReadString(KubernetesPods.SelectorKey).Trim().Length > 0;
        var seeds = ReadSeeds(keepsList || findsSeeds);
        var crontab = RootReader.ReadFilePath("dcron.first-start.crontab");
        var publicUrl = ReadPublicUrl();
        var origins = RootReader.ReadValidatedList("dcron.http.origins", ExpectedWebOrigin);
        var webhooks = new DkronWebhooks(ReadWebhook("dcron.dkron.pre-webhook-"), ReadWebhook("dcron.dkron.webhook-"));
        var alerts = new AlertSettingsReader(RootReader).Read();
        var access = AccessSettingsReader.Read(RootReader, secured, warnings);
        var https = secured || httpsFiles is not null;
        var signIn = new SignInSettingsReader(RootReader).Read(access.IsAuthenticationRequired, https);
        if (!secured)
            RejectInsecureBindAddresses(http, httpIsGuarded: httpsFiles is not null && access.IsAuthenticationRequired);
        CheckFirstStartCrontabExists(crontab);
        var crontabs = CrontabKeys.Read(RootReader, roles, warnings);
        ThrowIfProblems();
        CheckValueRanges();
        problems.AddRange(ExecutorKeys.Validate(settings));
        if (roles.Contains(NodeRoles.Executor))
            tags = ConnectorKeys.AddConnectorTag(tags, RootReader);
        ConnectionRules.Validate(RootReader);
        ThrowIfProblems();

        SetDerivedKeys(name, tags, roles, dataDir, keepsList);
        return new NodeConfig
        {
            Name = name,
            HostUsedForName = namedAfter,
            Tags = tags,
            Roles = roles,
            IsStandalone = seeds.IsEmpty && IsSingleNodeEnabled && !findsSeeds,
            DiscoversSeeds = findsSeeds,
            UsesMembershipTable = keepsList,
            Seeds = seeds,
            DrainTimeout = RootReader.ReadDuration("dcron.node.drain-timeout"),
            DataDir = dataDir,
            HttpEndpoint = http,
            PublicUrl = publicUrl,
            CorsOrigins = origins,
            Access = access,
            SignIn = signIn,
            TrustFiles = trustFiles,
            HttpsCertificateFiles = httpsFiles,
            RawSettings = given,
            Webhooks = webhooks,
            Alerts = alerts,
            AllowInsecureAddresses = AllowInsecureAddresses,
            RemotingHost = RootReader.ReadString(RemotingHostKey),
            RemotingPort = remotingPort,
            JournalSqlStore = journal,
            HistorySqlStore = history,
            Etcd = etcd,
            FirstStartCrontabPath = crontab,
            Crontabs = crontabs,
            LogLevel = RootReader.ReadString("dcron.log.level"),
            LogFormat = RootReader.ReadString("dcron.log.format"),
            Hocon = ConfigurationFactory.ParseString(settings.ToHocon()),
            MaskedHocon = new Settings(
                settings.All.Select(one =>
                    misspelledSecretKeys.Contains(one.Path) ? Secrets.MaskEntireValue(one) : Secrets.MaskSecrets(one)
                )
            ).ToHocon(),
            Warnings = [.. warnings],
        };
    }

    private void CheckKeys()
    {
        foreach (var setting in settings.All)
        {
            var root = HoconPath.Split(setting.Path)[0];
            if (root == "dcron" && knownDcronKeys.FindProblem(setting) is { } problem)
                problems.Add(problem);
            else if (root == "akka")
                CheckAkkaSetting(setting);
            else if (root != "dcron")
            {
                var unknown = setting.CreateUnknownKeyProblem("; setting names start with dcron. or akka.");
                problems.Add(unknown with { Example = knownDcronKeys.SuggestSimilarKey("dcron." + setting.Path) });
            }
            if (HoconPath.IsTooLong(setting.Path))
                throw new ConfigException(setting.Origin, HoconPath.TooLongMessage);
            if (setting.FormatValue().Contains('\0'))
                throw new ConfigException([setting.CreateInvalidValueProblem("text without NUL characters")]);
            // Limit the number of problems, because each suggestion compares a key with all known keys.
            if (problems.Count + warnings.Count <= MaxReportedProblems)
                continue;
            var message =
                $"more than {MaxReportedProblems} settings are unknown or invalid, so the rest was not checked";
            problems.Add(new Problem("", message));
            ThrowIfProblems();
        }
    }

    // A huge duration means "never". Dates and timers cannot represent it, so cap it.
    private void CapDurations()
    {
        ValueConstraint?[] durations = [ValueConstraint.Duration, KnownKeys.DurationOrAuto];
        var all = settings.GetDescendants("dcron");
        foreach (var setting in all.Where(one => durations.Contains(knownDcronKeys.FindConstraint(one.Path))).ToList())
        {
            var days = setting.Path.EndsWith("timeout", StringComparison.Ordinal) ? MaxTimeoutDays : MaxDurationDays;
            if (Quantity.ParseDuration(setting.FormatValue()) > TimeSpan.FromDays(days))
                settings.Set(setting with { Text = $"{days}d" });
        }
    }

    // Akka's reference files do not list every key that Akka reads, so an unknown key is only a warning. An invalid
    // value is an error.
    private void CheckAkkaSetting(Setting setting)
    {
        var isChecked = setting.Path is RolesKey or NodeAddress.SeedsKey or SeedTimeoutKey or RemotingPortKey;
        if (isChecked && knownAkkaKeys.FindProblem(setting) is { } problem)
            problems.Add(problem);
        if (knownAkkaKeys.IsKnown(setting.Path) || AkkaSections.AcceptsAnyKey(setting.Path))
            return;
        var known = knownAkkaKeys.SuggestSimilarKey(setting.Path);
        var value = setting.FormatValue();
        if (known is not null && Secrets.MaskSecrets(setting with { Path = known }).FormatValue() != value)
            misspelledSecretKeys.Add(setting.Path);
        var nearest = known is null ? "" : $"; did you mean {known}?";
        var path = HoconPath.TruncateForErrorMessage(setting.Path);
        warnings.Add($"{path} ({setting.Origin}) is not a known Akka setting{nearest}");
    }

    private string ReadName(int remotingPort, string dataDir)
    {
        var name = RootReader.ReadString("dcron.node.name");
        if (name.Length == 0)
        {
            var host = InvalidNameCharRegex().Replace(hostIdentity.ResolveHostName(dataDir).ToLowerInvariant(), "-");
            name = remotingPort switch
            {
                NodeDefaults.RemotingPort => host,
                0 => $"{host}-p{Environment.ProcessId}",
                _ => $"{host}-{remotingPort}",
            };
        }

        const string expected = "up to 64 letters, digits, '.', '_' and '-', starting with a letter or digit";
        if (!NameRegex().IsMatch(name))
            RootReader.ReportInvalid("dcron.node.name", expected, "node-1");
        return name;
    }

    private ImmutableSortedDictionary<string, string> ReadTags()
    {
        const string expectedName = "a tag name of up to 64 letters, digits, '.', '_' and '-'";
        var tags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, setting) in RootReader.ReadEntries("dcron.node.tags"))
        {
            if (!NameRegex().IsMatch(key))
                RootReader.ReportInvalid(setting.Path, expectedName, "dcron.node.tags { dc = eu }");
            else if (setting.Text is not { Length: > 0 and <= 128 } value || value.Any(char.IsControl))
                RootReader.ReportInvalid(setting.Path, "a string of 1 to 128 characters", "eu");
            else
                tags[key] = value;
        }

        return tags.ToImmutable();
    }

    private void CheckLabelConcurrencyLimits()
    {
        const string example = "dcron.limits.labels { \"pool=db\" = 4 }";
        foreach (var (label, setting) in RootReader.ReadEntries("dcron.limits.labels"))
        {
            // A dot outside the quotes opens a section, which the scheduler does not read as part of the label.
            if (!JobLabel.TryParse(label, out _) || HoconPath.Split(setting.Path).Last() != label)
                RootReader.ReportInvalid(setting.Path, "a label as name=value, in quotes", example);
            else
                RootReader.ReadValidated(setting.Path, ValueConstraint.Between(1, 1_000_000), "");
        }
    }

    private ImmutableArray<string> ReadRoles()
    {
        const string expected = "at least one of scheduler, executor, api";
        if (RootReader.ReadList(RolesKey).IsEmpty)
            RootReader.ReportInvalid(RolesKey, expected, "[scheduler, executor, api]");
        RootReader.ReadValidatedList(RolesKey, ExpectedRole);
        return [.. RootReader.ReadList(RolesKey).Distinct()];
    }

    private bool IsSingleNodeEnabled => RootReader.IsOn("dcron.cluster.alone");

    /// <param name="optional">Whether the node can find the others through the store or Kubernetes.</param>
    private ImmutableArray<string> ReadSeeds(bool optional)
    {
        var seeds = RootReader.ReadValidatedList(NodeAddress.SeedsKey, ExpectedSeedAddress);
        if (seeds.IsEmpty && !IsSingleNodeEnabled && !optional)
            RootReader.ReportInvalid(
                NodeAddress.SeedsKey,
                "the addresses of the nodes to join (the same list on every node), or dcron.cluster.alone = on for a single-node cluster "
                    + "(to extend the default single-node configuration, pass --config single.conf before your own file)",
                ExpectedSeedAddress.Example
            );
        return [.. seeds.Select(s => s[(s.IndexOf('@', StringComparison.Ordinal) + 1)..])];
    }

    // The first seed waits for the seed timeout before it forms a cluster. For other nodes, that timeout is only a
    // retry interval.
    private bool IsFirstSeed =>
        RootReader.ReadList(NodeAddress.SeedsKey) is [var first, ..]
        && first
            == $"akka.tcp://dcron@{ReadAdvertisedRemotingValue("hostname", RemotingHostKey)}:{ReadAdvertisedRemotingValue("port", RemotingPortKey)}";

    // In a container, a node's public address differs from the one that it binds.
    private string ReadAdvertisedRemotingValue(string what, string boundKey) =>
        RootReader.ReadString($"akka.remote.dot-netty.tcp.public-{what}") is { Length: > 0 } given and not "0"
            ? given
            : RootReader.ReadString(boundKey);

    private IPEndPoint ReadHttpEndpoint()
    {
        var host = RootReader.ReadString("dcron.http.host");
        var port = RootReader.ReadInt("dcron.http.port", 0, IPEndPoint.MaxPort);
        if (host == "localhost")
            return new IPEndPoint(IPAddress.Loopback, port);
        if (IPAddress.TryParse(host, out var address))
            return new IPEndPoint(address, port);
        const string expected = "an IP address (0.0.0.0 or :: for all interfaces) or localhost";
        RootReader.ReportInvalid("dcron.http.host", expected, "127.0.0.1");
        return new IPEndPoint(IPAddress.Loopback, port);
    }

    private Uri? ReadPublicUrl()
    {
        const string key = "dcron.http.public-url";
        if (RootReader.ReadString(key) is not { Length: > 0 } text)
            return null;
        var isUrl = Uri.TryCreate(text, UriKind.Absolute, out var url);
        if (isUrl && url is { Scheme: "http" or "https", Query: "", Fragment: "", UserInfo: "" })
            return url;
        const string expected = "the URL that browsers use: http or https, a host, and an optional port and path";
        RootReader.ReportInvalid(key, expected, "https://example.org/cron");
        return null;
    }

    private static bool IsWebOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var page)
        && page.Scheme is "http" or "https"
        && page.GetLeftPart(UriPartial.Authority).Equals(text, StringComparison.OrdinalIgnoreCase);

    private DkronWebhook? ReadWebhook(string prefix)
    {
        const string example = "{{ .JobName }} {{ .Success }}";
        if (!RootReader.IsSet(prefix + "url"))
            return null;
        var url = RootReader.ReadUrl(prefix + "url");
        var payloadKey = prefix + "payload";
        if (!RootReader.IsSet(payloadKey))
            RootReader.ReportInvalid(payloadKey, "a template for the request body", example);
        var template = RootReader.ReadString(payloadKey);
        var payload = RootReader.ParseOrReport(payloadKey, () => DkronTemplate.Parse(template), example);
        var headers = RootReader.ParseOrReport(
            prefix + "headers",
            () => RootReader.ReadList(prefix + "headers").Select(DkronWebhook.ParseHeader).ToImmutableArray(),
            "[\"Content-Type: application/json\"]"
        );
        return url is null || payload is null ? null : new DkronWebhook(url, payload, headers);
    }

    private bool AllowInsecureAddresses => RootReader.IsOn("dcron.security.allow-insecure");

    private void RejectInsecureBindAddresses(IPEndPoint http, bool httpIsGuarded)
    {
        if (AllowInsecureAddresses)
            return;
        const string remedy =
            "so the node may listen only on loopback. Issue it a certificate with 'dcrond init' or 'dcrond join', "
            + "bind 127.0.0.1, or accept the risk with dcron.security.allow-insecure = on";
        if (!httpIsGuarded && !IPAddress.IsLoopback(http.Address))
            problems.Add(new("dcron.http.host", $"is not allowed: HTTP lacks encryption or authentication, {remedy}"));
        if (!IsLoopback(RootReader.ReadString(RemotingHostKey)))
            problems.Add(
                new(RemotingHostKey, $"is not allowed: remoting has no encryption or authentication, {remedy}")
            );
    }

    private void CheckFirstStartCrontabExists(string? path)
    {
        if (path is not null && !File.Exists(path))
            RootReader.ReportInvalid("dcron.first-start.crontab", "an existing crontab file", "/etc/dcron/crontab");
    }

    // Sets the keys that are derived from others, so that Akka and the actors find everything in one configuration.
    private void SetDerivedKeys(
        string name,
        ImmutableSortedDictionary<string, string> tags,
        ImmutableArray<string> roles,
        string dataDir,
        bool keepsList
    )
    {
        var advertised = AgreedKeys
            .CollectAdvertisedSettings(RootReader, roles)
            .Add(NodeRoles.ProfilesCapability.Key, NodeRoles.ProfilesCapability.Value);
        if (roles is not [NodeRoles.Executor])
            advertised = advertised.Add(NodeRoles.ChangeLogCapability.Key, NodeRoles.ChangeLogCapability.Value);
        if (roles.Contains(NodeRoles.Scheduler))
            advertised = advertised.Add(NodeRoles.Release4Capability.Key, NodeRoles.Release4Capability.Value);
        if (keepsList)
            advertised = advertised.Add(
                NodeRoles.MembershipTableCapability.Key,
                NodeRoles.MembershipTableCapability.Value
            );
        if (roles is not [NodeRoles.Executor] && ConnectionRules.CanUseDcronTransport(settings))
            advertised = advertised.Add(NodeRoles.LinksCapability.Key, NodeRoles.LinksCapability.Value);
        if (Quantity.ParseDuration(RootReader.ReadString(NodeRoles.ForgetAfterKey)) is { } forgetAfter)
            advertised = advertised.Add(NodeRoles.ForgetAfterKey, DurationText.Format(forgetAfter));
        var rollback = roles.Contains(NodeRoles.Scheduler)
            ? RootReader.ReadString("dcron.cluster.keep-way-back")
            : "off";
        var keepsRollbackPossible = rollback is "on" or "true";
        if (rollback == "0.3.0")
            advertised = advertised.Add(NodeRoles.Format4Hold.Key, NodeRoles.Format4Hold.Value);
        if (roles.Contains(NodeRoles.Scheduler) && !keepsRollbackPossible)
            advertised = advertised.Add(NodeRoles.Format2Capability.Key, NodeRoles.Format2Capability.Value);
        if (!keepsRollbackPossible)
            advertised = advertised.Add(NodeRoles.Format3Capability.Key, NodeRoles.Format3Capability.Value);
        if (!keepsRollbackPossible && rollback is not ("0.3.0" or "0.4.0"))
            advertised = advertised.Add(NodeRoles.Format5Capability.Key, NodeRoles.Format5Capability.Value);
        settings.Set("dcron.node.name", name, DerivedOrigin);
        settings.Set("dcron.data-dir", dataDir, DerivedOrigin);
        settings.Set(new Setting(RolesKey, null, [.. NodeRoles.Encode(roles, name, tags, advertised)], DerivedOrigin));
        settings.Set("akka.loglevel", RootReader.ReadString("dcron.log.level"), DerivedOrigin);
        if (!IsFirstSeed && RootReader.ReadDuration(SeedTimeoutKey) > SeedRetryInterval)
            settings.Set(SeedTimeoutKey, $"{SeedRetryInterval.TotalSeconds}s", DerivedOrigin);
    }

    // Semantic checks, which run after every value's type has been validated.
    private void CheckValueRanges()
    {
        const string leaseKey = "dcron.executor.warrant";
        const string outputKey = "dcron.executor.output-limit";
        if (RootReader.ReadDuration(leaseKey) < TimeSpan.FromSeconds(1))
            RootReader.ReportInvalid(
                leaseKey,
                "at least 1s, because the execution lease is renewed every second",
                "3s"
            );
        if (RootReader.ReadByteSize(outputKey) > MaxOutputLimitBytes)
            RootReader.ReportInvalid(outputKey, "at most 2MiB, because output is sent in a single message", "256KiB");
        RootReader.ReadDuration("dcron.scheduler.stall-after", TimeSpan.FromSeconds(1), TimeSpan.FromDays(30));
        if (RootReader.ReadDuration("dcron.scheduler.arm-ahead") < MaxFailoverTime)
            warnings.Add(
                $"dcron.scheduler.arm-ahead = {RootReader.ReadString("dcron.scheduler.arm-ahead")} is shorter than a failover may take "
                    + $"({MaxFailoverTime.TotalSeconds:0}s): if the active scheduler fails, attempts that are not yet armed start late"
            );
    }

    private const long MaxOutputLimitBytes = 2 * 1024 * 1024;

    /// <summary>The longest failover after a scheduler crash, with the failure detector of dcron.conf.</summary>
    private static readonly TimeSpan MaxFailoverTime = TimeSpan.FromSeconds(12);

    private void ThrowIfProblems()
    {
        if (problems.Count > 0)
            throw new ConfigException([.. problems.DistinctBy(p => (p.Field, p.Message))]);
    }

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    [GeneratedRegex("^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex NameRegex();

    [GeneratedRegex("[^a-z0-9._-]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex InvalidNameCharRegex();

    [GeneratedRegex(
        @"^akka\.tcp://dcron@[^@:/\s]+:\d{1,5}$|^akka\.tcp://dcron@\[[0-9A-Fa-f:]+\]:\d{1,5}$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex SeedAddressRegex();
}
