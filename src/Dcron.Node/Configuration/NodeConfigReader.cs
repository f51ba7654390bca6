using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Dcron.Application.Webhooks;
using Dcron.Core.Definitions;
using Dcron.Node.Discovery;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Converts settings to a <see cref="NodeConfig"/>, and collects all problems before it throws.</summary>
internal sealed partial class NodeConfigReader(Settings settings, KnownKeys dcron, KnownKeys akka, HostIdentity machine)
{
    private const string DerivedOrigin = "derived";
    private const string RolesKey = "akka.cluster.roles";
    private const string SeedTimeoutKey = "akka.cluster.seed-node-timeout";
    private const string StrategyKey = "akka.cluster.split-brain-resolver.active-strategy";
    private const string RemotingHostKey = "akka.remote.dot-netty.tcp.hostname";
    private const string RemotingPortKey = "akka.remote.dot-netty.tcp.port";

    private const int MaxUnknown = 500,
        MaxDurationDays = 36_500,
        MaxTimerDays = 24;

    private static readonly Expected Role = Expected.OneOf([.. NodeRoles.All]) with
    {
        What = "scheduler, executor or api (set the node's name and tags with dcron.node.name and dcron.node.tags)",
        Example = "[executor]",
    };

    private static readonly Expected SeedAddress = new(
        "addresses of the form akka.tcp://dcron@HOST:PORT",
        "[\"akka.tcp://dcron@10.0.0.1:4053\"]",
        text => SeedAddressRegex().IsMatch(text)
    );

    private static readonly Expected Origin = new(
        "web origins (http or https, a host and an optional port)",
        "[\"https://dkron-ui.example.org\"]",
        text => text == "*" || IsOrigin(text)
    );

    private static readonly TimeSpan SeedRetryInterval = TimeSpan.FromSeconds(3);

    private readonly List<Problem> problems = [];
    private readonly List<string> warnings = [];

    private readonly HashSet<string> misspelled = [];

    private SettingsReader Keys => field ??= new SettingsReader(settings, problems);

    /// <param name="secured">Whether the node has a cluster certificate.</param>
    public NodeConfig Read(bool secured)
    {
        var given = new Settings(settings.All);
        CheckKeys();
        LimitDurations();
        CheckLimits();
        var trust = new TrustSettings(Keys);
        var trustFiles = trust.Open();
        var httpsFiles = trust.ReadHttpsFiles();
        var remotingPort = Keys.Number(RemotingPortKey, 0, IPEndPoint.MaxPort);
        var dataDir = Keys.FilePath(ConfigLayers.DataDirKey) ?? ConfigLayers.DataDirOf(settings.All);
        var name = ReadName(remotingPort, dataDir);
        var namedAfter = Keys.Text("dcron.node.name").Length == 0 ? machine : null;
        var tags = ReadTags();
        var roles = ReadRoles();
        var http = ReadHttpEndpoint();
        var stores = new StoreSettings(Keys, dataDir, roles);
        var journal = stores.ReadJournal();
        var history = stores.ReadHistory();
        var etcd = stores.ReadEtcd();
        // Use no membership table with SQLite, which is local to one node, or if the operator chose another split-brain
        // strategy.
        var keepsMajority = Keys.Text(StrategyKey) == SplitBrainResolverSettings.KeepMajorityName;
        var keepsList =
            roles.Contains(NodeRoles.Scheduler) && journal is null or { IsPostgreSql: true } && keepsMajority;
        var findsSeeds =
            !roles.Contains(NodeRoles.Scheduler) && Keys.Text(KubernetesPods.SelectorKey).Trim().Length > 0;
        var seeds = ReadSeeds(keepsList || findsSeeds);
        var crontab = Keys.FilePath("dcron.first-start.crontab");
        var publicUrl = ReadPublicUrl();
        var origins = Keys.ReadValidatedList("dcron.http.origins", Origin);
        var webhooks = new DkronWebhooks(ReadWebhook("dcron.dkron.pre-webhook-"), ReadWebhook("dcron.dkron.webhook-"));
        var alerts = new AlertSettingsReader(Keys).Read();
        var access = AccessSettingsReader.Read(Keys, secured, warnings);
        var signIn = new SignInSettingsReader(Keys).Read(access.Required, https: secured || httpsFiles is not null);
        if (!secured)
            CheckBindings(http, httpIsGuarded: httpsFiles is not null && access.Required);
        CheckCrontab(crontab);
        var crontabs = CrontabKeys.Read(Keys, roles, warnings);
        ThrowIfProblems();
        CheckValueRanges();
        problems.AddRange(ExecutorKeys.Check(settings));
        if (roles.Contains(NodeRoles.Executor))
            tags = ConnectorKeys.AddConnectorTag(tags, Keys);
        ConnectionRules.Check(Keys);
        ThrowIfProblems();

        SetDerivedKeys(name, tags, roles, dataDir, keepsList);
        return new NodeConfig
        {
            Name = name,
            NamedAfter = namedAfter,
            Tags = tags,
            Roles = roles,
            IsStandalone = seeds.IsEmpty && IsAlone && !findsSeeds,
            DiscoversSeeds = findsSeeds,
            UsesMembershipTable = keepsList,
            Seeds = seeds,
            DrainTimeout = Keys.Duration("dcron.node.drain-timeout"),
            DataDir = dataDir,
            Http = http,
            PublicUrl = publicUrl,
            HttpOrigins = origins,
            Access = access,
            SignIn = signIn,
            TrustFiles = trustFiles,
            HttpsFiles = httpsFiles,
            Given = given,
            Webhooks = webhooks,
            Alerts = alerts,
            AllowInsecure = AllowInsecure,
            RemotingHost = Keys.Text(RemotingHostKey),
            RemotingPort = remotingPort,
            Journal = journal,
            History = history,
            Etcd = etcd,
            FirstStartCrontab = crontab,
            Crontabs = crontabs,
            LogLevel = Keys.Text("dcron.log.level"),
            LogFormat = Keys.Text("dcron.log.format"),
            Hocon = ConfigurationFactory.ParseString(settings.ToHocon()),
            MaskedHocon = new Settings(
                settings.All.Select(one => misspelled.Contains(one.Path) ? Secrets.HideAll(one) : Secrets.Hide(one))
            ).ToHocon(),
            Warnings = [.. warnings],
        };
    }

    private void CheckKeys()
    {
        foreach (var setting in settings.All)
        {
            var root = HoconPath.Split(setting.Path)[0];
            if (root == "dcron" && dcron.Check(setting) is { } problem)
                problems.Add(problem);
            else if (root == "akka")
                CheckAkka(setting);
            else if (root != "dcron")
                problems.Add(
                    setting.Unknown("; setting names start with dcron. or akka.") with
                    {
                        Example = dcron.Suggest("dcron." + setting.Path),
                    }
                );
            if (HoconPath.IsTooLong(setting.Path))
                throw new ConfigException(setting.Origin, HoconPath.TooLong);
            if (setting.Show().Contains('\0'))
                throw new ConfigException([setting.Invalid("text without NUL characters")]);
            // Limit the number of problems, because each suggestion compares a key with all known keys.
            if (problems.Count + warnings.Count <= MaxUnknown)
                continue;
            problems.Add(
                new Problem("", $"more than {MaxUnknown} settings are unknown or invalid, so the rest was not checked")
            );
            ThrowIfProblems();
        }
    }

    // A huge duration means "never". Dates and timers cannot represent it, so cap it.
    private void LimitDurations()
    {
        foreach (
            var setting in settings
                .Under("dcron")
                .Where(setting => dcron.FindExpected(setting.Path) == Expected.Duration)
                .ToList()
        )
        {
            var days = setting.Path.EndsWith("timeout", StringComparison.Ordinal) ? MaxTimerDays : MaxDurationDays;
            if (Quantity.Duration(setting.Show()) > TimeSpan.FromDays(days))
                settings.Set(setting with { Text = $"{days}d" });
        }
    }

    // Akka's reference files do not list every key that Akka reads, so an unknown key is only a warning. An invalid
    // value is an error.
    private void CheckAkka(Setting setting)
    {
        if (
            setting.Path is RolesKey or NodeAddress.SeedsKey or SeedTimeoutKey or RemotingPortKey
            && akka.Check(setting) is { } problem
        )
            problems.Add(problem);
        if (akka.IsKnown(setting.Path) || AkkaSections.AcceptsAnyKey(setting.Path))
            return;
        var known = akka.Suggest(setting.Path);
        if (known is not null && Secrets.Hide(setting with { Path = known }).Show() != setting.Show())
            misspelled.Add(setting.Path);
        var nearest = known is null ? "" : $"; did you mean {known}?";
        warnings.Add($"{HoconPath.Shorten(setting.Path)} ({setting.Origin}) is not a known Akka setting{nearest}");
    }

    private string ReadName(int remotingPort, string dataDir)
    {
        var name = Keys.Text("dcron.node.name");
        if (name.Length == 0)
        {
            var host = InvalidNameCharRegex().Replace(machine.ResolveName(dataDir).ToLowerInvariant(), "-");
            name = remotingPort switch
            {
                NodeDefaults.RemotingPort => host,
                0 => $"{host}-p{Environment.ProcessId}",
                _ => $"{host}-{remotingPort}",
            };
        }

        if (!NameRegex().IsMatch(name))
            Keys.ReportInvalid(
                "dcron.node.name",
                "up to 64 letters, digits, '.', '_' and '-', starting with a letter or digit",
                "node-1"
            );
        return name;
    }

    private ImmutableSortedDictionary<string, string> ReadTags()
    {
        var tags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (key, setting) in Keys.Entries("dcron.node.tags"))
        {
            if (!NameRegex().IsMatch(key))
                Keys.ReportInvalid(
                    setting.Path,
                    "a tag name of up to 64 letters, digits, '.', '_' and '-'",
                    "dcron.node.tags { dc = eu }"
                );
            else if (setting.Text is not { Length: > 0 and <= 128 } value || value.Any(char.IsControl))
                Keys.ReportInvalid(setting.Path, "a string of 1 to 128 characters", "eu");
            else
                tags[key] = value;
        }

        return tags.ToImmutable();
    }

    private void CheckLimits()
    {
        foreach (var (label, setting) in Keys.Entries("dcron.limits.labels"))
        {
            if (!JobLabel.TryParse(label, out _))
                Keys.ReportInvalid(
                    setting.Path,
                    "a label as name=value, in quotes",
                    "dcron.limits.labels { \"pool=db\" = 4 }"
                );
            else
                Keys.ReadValidated(setting.Path, Expected.Between(1, 1_000_000), "");
        }
    }

    private ImmutableArray<string> ReadRoles()
    {
        if (Keys.List(RolesKey).IsEmpty)
            Keys.ReportInvalid(RolesKey, "at least one of scheduler, executor, api", "[scheduler, executor, api]");
        Keys.ReadValidatedList(RolesKey, Role);
        return [.. Keys.List(RolesKey).Distinct()];
    }

    private bool IsAlone => Keys.IsOn("dcron.cluster.alone");

    /// <param name="optional">Whether the node can find the others through the store or Kubernetes.</param>
    private ImmutableArray<string> ReadSeeds(bool optional)
    {
        var seeds = Keys.ReadValidatedList(NodeAddress.SeedsKey, SeedAddress);
        if (seeds.IsEmpty && !IsAlone && !optional)
            Keys.ReportInvalid(
                NodeAddress.SeedsKey,
                "the addresses of the nodes to join (the same list on every node), or dcron.cluster.alone = on for a single-node cluster "
                    + "(to extend the default single-node configuration, pass --config single.conf before your own file)",
                SeedAddress.Example
            );
        return [.. seeds.Select(s => s[(s.IndexOf('@', StringComparison.Ordinal) + 1)..])];
    }

    // The first seed waits for the seed timeout before it forms a cluster. For other nodes, that timeout is only a
    // retry interval.
    private bool IsFirstSeed =>
        Keys.List(NodeAddress.SeedsKey) is [var first, ..]
        && first
            == $"akka.tcp://dcron@{ReadPublicOrBound("hostname", RemotingHostKey)}:{ReadPublicOrBound("port", RemotingPortKey)}";

    // In a container, a node's public address differs from the one that it binds.
    private string ReadPublicOrBound(string what, string boundKey) =>
        Keys.Text($"akka.remote.dot-netty.tcp.public-{what}") is { Length: > 0 } given and not "0"
            ? given
            : Keys.Text(boundKey);

    private IPEndPoint ReadHttpEndpoint()
    {
        var host = Keys.Text("dcron.http.host");
        var port = Keys.Number("dcron.http.port", 0, IPEndPoint.MaxPort);
        if (host == "localhost")
            return new IPEndPoint(IPAddress.Loopback, port);
        if (IPAddress.TryParse(host, out var address))
            return new IPEndPoint(address, port);
        Keys.ReportInvalid(
            "dcron.http.host",
            "an IP address (0.0.0.0 or :: for all interfaces) or localhost",
            "127.0.0.1"
        );
        return new IPEndPoint(IPAddress.Loopback, port);
    }

    private Uri? ReadPublicUrl()
    {
        const string key = "dcron.http.public-url";
        if (Keys.Text(key) is not { Length: > 0 } text)
            return null;
        if (
            Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url.Scheme is "http" or "https"
            && url is { Query: "", Fragment: "", UserInfo: "" }
        )
            return url;
        Keys.ReportInvalid(
            key,
            "the URL that browsers use: http or https, a host, and an optional port and path",
            "https://example.org/cron"
        );
        return null;
    }

    private static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var page)
        && page.Scheme is "http" or "https"
        && page.GetLeftPart(UriPartial.Authority).Equals(text, StringComparison.OrdinalIgnoreCase);

    private DkronWebhook? ReadWebhook(string prefix)
    {
        const string example = "{{ .JobName }} {{ .Success }}";
        if (!Keys.IsSet(prefix + "url"))
            return null;
        var url = Keys.Url(prefix + "url");
        if (!Keys.IsSet(prefix + "payload"))
            Keys.ReportInvalid(prefix + "payload", "a template for the request body", example);
        var payload = Keys.ParseOrReport(
            prefix + "payload",
            () => DkronTemplate.Parse(Keys.Text(prefix + "payload")),
            example
        );
        var headers = Keys.ParseOrReport(
            prefix + "headers",
            () => Keys.List(prefix + "headers").Select(DkronWebhook.ParseHeader).ToImmutableArray(),
            "[\"Content-Type: application/json\"]"
        );
        return url is null || payload is null ? null : new DkronWebhook(url, payload, headers);
    }

    private bool AllowInsecure => Keys.IsOn("dcron.security.allow-insecure");

    private void CheckBindings(IPEndPoint http, bool httpIsGuarded)
    {
        if (AllowInsecure)
            return;
        const string remedy =
            "so the node may listen only on loopback. Issue it a certificate with 'dcrond init' or 'dcrond join', "
            + "bind 127.0.0.1, or accept the risk with dcron.security.allow-insecure = on";
        if (!httpIsGuarded && !IPAddress.IsLoopback(http.Address))
            problems.Add(
                new Problem("dcron.http.host", $"is not allowed: HTTP lacks encryption or authentication, {remedy}")
            );
        if (!IsLoopback(Keys.Text(RemotingHostKey)))
            problems.Add(
                new Problem(RemotingHostKey, $"is not allowed: remoting has no encryption or authentication, {remedy}")
            );
    }

    private void CheckCrontab(string? path)
    {
        if (path is not null && !File.Exists(path))
            Keys.ReportInvalid("dcron.first-start.crontab", "an existing crontab file", "/etc/dcron/crontab");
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
            .Collect(Keys, roles)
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
        var keepsRollbackPossible =
            roles.Contains(NodeRoles.Scheduler) && Keys.Text("dcron.cluster.keep-way-back") is not ("off" or "false");
        if (roles.Contains(NodeRoles.Scheduler) && !keepsRollbackPossible)
            advertised = advertised.Add(NodeRoles.Format2Capability.Key, NodeRoles.Format2Capability.Value);
        if (!keepsRollbackPossible)
            advertised = advertised.Add(NodeRoles.Format3Capability.Key, NodeRoles.Format3Capability.Value);
        settings.Set("dcron.node.name", name, DerivedOrigin);
        settings.Set("dcron.data-dir", dataDir, DerivedOrigin);
        settings.Set(new Setting(RolesKey, null, [.. NodeRoles.Encode(roles, name, tags, advertised)], DerivedOrigin));
        settings.Set("akka.loglevel", Keys.Text("dcron.log.level"), DerivedOrigin);
        if (!IsFirstSeed && Keys.Duration(SeedTimeoutKey) > SeedRetryInterval)
            settings.Set(SeedTimeoutKey, $"{SeedRetryInterval.TotalSeconds}s", DerivedOrigin);
    }

    // Semantic checks, which run after every value's type has been validated.
    private void CheckValueRanges()
    {
        if (Keys.Duration("dcron.executor.warrant") < TimeSpan.FromSeconds(1))
            Keys.ReportInvalid(
                "dcron.executor.warrant",
                "at least 1s, because the execution lease is renewed every second",
                "3s"
            );
        if (Keys.Bytes("dcron.executor.output-limit") > MaxOutput)
            Keys.ReportInvalid(
                "dcron.executor.output-limit",
                "at most 2MiB, because output is sent in a single message",
                "256KiB"
            );
        Keys.Duration("dcron.scheduler.stall-after", TimeSpan.FromSeconds(1), TimeSpan.FromDays(30));
        if (Keys.Duration("dcron.scheduler.arm-ahead") < MaxFailoverTime)
            warnings.Add(
                $"dcron.scheduler.arm-ahead = {Keys.Text("dcron.scheduler.arm-ahead")} is shorter than a failover may take "
                    + $"({MaxFailoverTime.TotalSeconds:0}s): if the active scheduler fails, attempts that are not yet armed start late"
            );
    }

    // The regexes use a timeout: the non-backtracking engine would be compiled at every startup.
    private const int MatchTimeout = 60_000;

    private const long MaxOutput = 2 * 1024 * 1024;

    /// <summary>The longest failover after a scheduler crash, with the failure detector of dcron.conf.</summary>
    private static readonly TimeSpan MaxFailoverTime = TimeSpan.FromSeconds(12);

    private void ThrowIfProblems()
    {
        if (problems.Count > 0)
            throw new ConfigException([.. problems.DistinctBy(p => (p.Field, p.Message))]);
    }

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    [GeneratedRegex("^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$", RegexOptions.None, MatchTimeout)]
    private static partial Regex NameRegex();

    [GeneratedRegex("[^a-z0-9._-]", RegexOptions.None, MatchTimeout)]
    private static partial Regex InvalidNameCharRegex();

    [GeneratedRegex(
        @"^akka\.tcp://dcron@[^@:/\s]+:\d{1,5}$|^akka\.tcp://dcron@\[[0-9A-Fa-f:]+\]:\d{1,5}$",
        RegexOptions.ExplicitCapture,
        MatchTimeout
    )]
    private static partial Regex SeedAddressRegex();
}
