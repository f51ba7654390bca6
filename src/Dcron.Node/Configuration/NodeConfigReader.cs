using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Dcron.Application.Webhooks;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Node.Discovery;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Turns settings into a <see cref="NodeConfig"/>, gathering every problem before it gives up.</summary>
internal sealed partial class NodeConfigReader(Settings settings, KnownKeys keys, KnownKeys akka, HostIdentity machine)
{
    private const string Derived = "derived";
    private const string RolesKey = "akka.cluster.roles";
    private const string SeedTimeoutKey = "akka.cluster.seed-node-timeout";
    private const string StrategyKey = "akka.cluster.split-brain-resolver.active-strategy";
    private const string RemotingHostKey = "akka.remote.dot-netty.tcp.hostname";
    private const string RemotingPortKey = "akka.remote.dot-netty.tcp.port";

    private static readonly TimeSpan AskSeedsAgainAfter = TimeSpan.FromSeconds(3);

    private readonly List<Problem> problems = [];
    private readonly List<string> warnings = [];

    /// <param name="secured">The node has a certificate of its cluster.</param>
    public NodeConfig Read(bool secured)
    {
        var given = new Settings();
        given.Set(settings.All);
        CheckKeys();
        CheckLimits();
        var trust = new TrustSettings(settings, problems);
        var (trustFiles, httpsFiles) = (trust.Open(), trust.Https());
        var remotingPort = Port(RemotingPortKey);
        var dataDir = HoconFile.FullPath(Text("dcron.data-dir"));
        var (name, namedAfter) = (Name(remotingPort, dataDir), Text("dcron.node.name").Length == 0 ? machine : null);
        var tags = Tags();
        var roles = Roles();
        var http = Http();
        var stores = new StoreSettings(settings, problems, dataDir, roles);
        var (journal, history) = (stores.Journal(), stores.History());
        var etcd = stores.Etcd();
        // A file is its node's alone, and another strategy is somebody's wish.
        var keepsList = roles.Contains(NodeRoles.Scheduler) && journal is null or { IsPostgreSql: true } && Text(StrategyKey) == SplitBrainResolverSettings.KeepMajorityName;
        var findsSeeds = !roles.Contains(NodeRoles.Scheduler) && Text(KubernetesPods.SelectorKey).Trim().Length > 0;
        var seeds = Seeds(keepsList || findsSeeds);
        var crontab = Text("dcron.first-start.crontab") is { Length: > 0 } path ? HoconFile.FullPath(path) : null;
        var (publicUrl, origins) = (PublicUrl(), Origins());
        var webhooks = new DkronWebhooks(Webhook("dcron.dkron.pre-webhook-"), Webhook("dcron.dkron.webhook-"));
        var alerts = new AlertSettingsReader(settings, problems).Read();
        var access = AccessSettingsReader.Read(settings, secured, problems, warnings);
        var signIn = new SignInSettingsReader(settings, problems).Read(access.Required, https: secured || httpsFiles is not null);
        if (!secured) CheckBindings(http, httpIsGuarded: httpsFiles is not null && access.Required);
        CheckCrontab(crontab);
        var crontabs = CrontabKeys.Read(settings, roles, problems, warnings);
        GiveUpOnProblems();
        CheckTimes();
        problems.AddRange(ExecutorKeys.Check(settings));
        if (roles.Contains(NodeRoles.Executor)) tags = ConnectorKeys.Tagged(tags, settings, problems);
        problems.AddRange(ConnectionRules.Check(settings));
        GiveUpOnProblems();

        Derive(name, tags, roles, dataDir, keepsList);
        return new NodeConfig
        {
            Name = name,
            NamedAfter = namedAfter,
            Tags = tags,
            Roles = roles,
            StandsAlone = seeds.IsEmpty && IsAlone && !findsSeeds,
            FindsSeeds = findsSeeds,
            KeepsList = keepsList,
            Seeds = seeds,
            DrainTimeout = Duration("dcron.node.drain-timeout"),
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
            RemotingHost = Text(RemotingHostKey),
            RemotingPort = remotingPort,
            Journal = journal,
            History = history,
            Etcd = etcd,
            FirstStartCrontab = crontab,
            Crontabs = crontabs,
            LogLevel = Text("dcron.log.level"),
            LogFormat = Text("dcron.log.format"),
            Hocon = ConfigurationFactory.ParseString(settings.ToHocon()),
            Printed = Masked().ToHocon(),
            Warnings = [.. warnings],
        };
    }

    private void CheckKeys()
    {
        foreach (var setting in settings.All)
        {
            var root = HoconPath.Split(setting.Path)[0];
            if (root == "dcron" && keys.Check(setting) is { } problem) problems.Add(problem);
            else if (root == "akka") CheckAkka(setting);
            else if (root != "dcron")
                problems.Add(new Problem(setting.Path,
                    $"unknown setting ({setting.Origin}); setting names start with dcron. or akka.", keys.Nearest("dcron." + setting.Path)));
        }
    }

    // Akka's reference files do not list every key that Akka reads, so an unknown one is a warning; a wrong value is a problem.
    private void CheckAkka(Setting setting)
    {
        if (setting.Path is RolesKey or NodeAddress.SeedsKey or SeedTimeoutKey or RemotingPortKey && akka.Check(setting) is { } problem) problems.Add(problem);
        if (akka.Knows(setting.Path) || AkkaSections.IsOpen(setting.Path)) return;
        var nearest = akka.Nearest(setting.Path) is { } known ? $"; did you mean {known}?" : "";
        warnings.Add($"{setting.Path} ({setting.Origin}) is not a known Akka setting{nearest}");
    }

    private string Name(int remotingPort, string dataDir)
    {
        var name = Text("dcron.node.name");
        if (name.Length == 0)
        {
            var host = NotForName().Replace(machine.NameIn(dataDir).ToLowerInvariant(), "-");
            name = remotingPort switch
            {
                NodeDefaults.RemotingPort => host,
                0 => $"{host}-p{Environment.ProcessId}",
                _ => $"{host}-{remotingPort}",
            };
        }

        if (!Word().IsMatch(name)) Wrong("dcron.node.name", "up to 64 letters, digits, '.', '_' and '-', starting with a letter or digit", "node-1");
        return name;
    }

    private ImmutableSortedDictionary<string, string> Tags()
    {
        const string section = "dcron.node.tags";
        var tags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var setting in settings.Under(section))
        {
            var key = string.Join('.', HoconPath.Split(setting.Path).Skip(3));
            if (!Word().IsMatch(key)) Wrong(setting.Path, "a tag name of up to 64 letters, digits, '.', '_' and '-'", "dcron.node.tags { dc = eu }");
            else if (setting.Text is not { Length: > 0 and <= 128 } value || value.Any(char.IsControl))
                Wrong(setting.Path, "a string of 1 to 128 characters", "eu");
            else tags[key] = value;
        }

        return tags.ToImmutable();
    }

    private void CheckLimits()
    {
        const string section = "dcron.limits.labels";
        foreach (var setting in settings.Under(section))
        {
            var label = string.Join('.', HoconPath.Split(setting.Path).Skip(3));
            if (!JobLabel.TryParse(label, out _)) Wrong(setting.Path, "a label as name=value, in quotes", "dcron.limits.labels { \"pool=db\" = 4 }");
            else if (!Expected.Between(1, 1_000_000).Accepts(setting.Text ?? "")) Wrong(setting.Path, "a whole number from 1 to 1000000", "4");
        }
    }

    private ImmutableArray<string> Roles()
    {
        var roles = settings.Find(RolesKey)?.List ?? [];
        string[] known = [NodeRoles.Scheduler, NodeRoles.Executor, NodeRoles.Api];
        if (roles.IsEmpty) Wrong(RolesKey, "at least one of scheduler, executor, api", "[scheduler, executor, api]");
        foreach (var role in roles.Except(known))
            Wrong(RolesKey,
                $"scheduler, executor or api instead of '{role}' (set the node's name and tags with dcron.node.name and dcron.node.tags)", "[executor]");
        return [.. roles.Distinct()];
    }

    private bool IsAlone => Text("dcron.cluster.alone") is "on" or "true";

    /// <param name="optional">The node finds the others through the store, or by Kubernetes.</param>
    private ImmutableArray<string> Seeds(bool optional)
    {
        const string example = "[\"akka.tcp://dcron@10.0.0.1:4053\"]";
        var seeds = settings.Find(NodeAddress.SeedsKey)?.List ?? [];
        foreach (var seed in seeds.Where(s => !Seed().IsMatch(s)))
            Wrong(NodeAddress.SeedsKey, $"addresses of the form akka.tcp://dcron@HOST:PORT instead of '{seed}'", example);
        if (seeds.IsEmpty && !IsAlone && !optional)
            Wrong(NodeAddress.SeedsKey,
                "the addresses of the nodes to join (the same list on every node), or dcron.cluster.alone = on for a single-node cluster "
                + "(to extend the default single-node configuration, pass --config single.conf before your own file)", example);
        return [.. seeds.Select(s => s[(s.IndexOf('@', StringComparison.Ordinal) + 1)..])];
    }

    // The first seed waits this long before it forms a cluster; for all others it is only when they ask again.
    private bool IsFirstSeed => settings.Find(NodeAddress.SeedsKey)?.List is [var first, ..]
        && first == $"akka.tcp://dcron@{Public("hostname", RemotingHostKey)}:{Public("port", RemotingPortKey)}";

    // In a container a node is reached by another address than the one that it binds.
    private string Public(string what, string boundKey) => Text($"akka.remote.dot-netty.tcp.public-{what}") is { Length: > 0 } given and not "0" ? given : Text(boundKey);

    private IPEndPoint Http()
    {
        var host = Text("dcron.http.host");
        var port = Port("dcron.http.port");
        if (host == "localhost") return new IPEndPoint(IPAddress.Loopback, port);
        if (IPAddress.TryParse(host, out var address)) return new IPEndPoint(address, port);
        Wrong("dcron.http.host", "an IP address (0.0.0.0 or :: for all interfaces) or localhost", "127.0.0.1");
        return new IPEndPoint(IPAddress.Loopback, port);
    }

    private Uri? PublicUrl()
    {
        const string key = "dcron.http.public-url";
        if (Text(key) is not { Length: > 0 } text) return null;
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" && url is { Query: "", Fragment: "", UserInfo: "" }) return url;
        Wrong(key, "the URL that browsers use: http or https, a host, and an optional port and path", "https://example.org/cron");
        return null;
    }

    private ImmutableArray<string> Origins()
    {
        const string key = "dcron.http.origins";
        var origins = settings.Find(key)?.List ?? [];
        foreach (var origin in origins.Where(o => o != "*" && !IsOrigin(o)))
            Wrong(key, $"web origins (http or https, a host and an optional port) instead of '{origin}'", "[\"https://dkron-ui.example.org\"]");
        return origins;
    }

    private static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var page) && page.Scheme is "http" or "https"
        && page.GetLeftPart(UriPartial.Authority).Equals(text, StringComparison.OrdinalIgnoreCase);

    private DkronWebhook? Webhook(string keys)
    {
        if (Text(keys + "url") is not { Length: > 0 } text) return null;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            Wrong(keys + "url", "an http or https URL", "https://example.org/dkron/webhook");
        if (Text(keys + "payload").Length == 0) Wrong(keys + "payload", "a template for the request body", "{{ .JobName }} {{ .Success }}");
        var payload = Understood(keys + "payload", () => DkronTemplate.Parse(Text(keys + "payload")), "{{ .JobName }} {{ .Success }}");
        var headers = Understood(keys + "headers", () => (settings.Find(keys + "headers")?.List ?? []).Select(DkronWebhook.ReadHeader).ToImmutableArray(), "[\"Content-Type: application/json\"]");
        return url is null || payload is null ? null : new DkronWebhook(url, payload, headers);
    }

    private T? Understood<T>(string key, Func<T> read, string example)
    {
        try
        {
            return read();
        }
        catch (FormatException e)
        {
            problems.Add(new Problem(key, e.Message, example));
            return default;
        }
    }

    private bool AllowInsecure => Text("dcron.security.allow-insecure") is "on" or "true";

    private void CheckBindings(IPEndPoint http, bool httpIsGuarded)
    {
        if (AllowInsecure) return;
        const string remedy = "so the node may listen only on loopback. Issue it a certificate with 'dcrond init' or 'dcrond join', "
            + "bind 127.0.0.1, or accept the risk with dcron.security.allow-insecure = on";
        if (!httpIsGuarded && !IPAddress.IsLoopback(http.Address))
            problems.Add(new Problem("dcron.http.host", $"'{Text("dcron.http.host")}' is not allowed: HTTP lacks encryption or authentication, {remedy}"));
        if (!IsLoopback(Text(RemotingHostKey)))
            problems.Add(new Problem(RemotingHostKey, $"'{Text(RemotingHostKey)}' is not allowed: remoting has no encryption or authentication, {remedy}"));
    }

    private void CheckCrontab(string? path)
    {
        if (path is not null && !File.Exists(path)) Wrong("dcron.first-start.crontab", "an existing crontab file", "/etc/dcron/crontab");
    }

    // Keys whose value follows from others. What Akka and the actors need is then found in one place.
    private void Derive(string name, ImmutableSortedDictionary<string, string> tags, ImmutableArray<string> roles, string dataDir, bool keepsList)
    {
        var told = AgreedKeys.Of(settings, roles).Add(NodeRoles.ProfilesKnown.Key, NodeRoles.ProfilesKnown.Value);
        if (roles is not [NodeRoles.Executor]) told = told.Add(NodeRoles.ChangesKnown.Key, NodeRoles.ChangesKnown.Value);
        if (keepsList) told = told.Add(NodeRoles.ListKept.Key, NodeRoles.ListKept.Value);
        if (roles is not [NodeRoles.Executor] && ConnectionRules.FitsRemoting(settings)) told = told.Add(NodeRoles.LinksKnown.Key, NodeRoles.LinksKnown.Value);
        var keepsWayBack = roles.Contains(NodeRoles.Scheduler) && Text("dcron.cluster.keep-way-back") is not ("off" or "false");
        if (roles.Contains(NodeRoles.Scheduler) && !keepsWayBack) told = told.Add(NodeRoles.NewFormats.Key, NodeRoles.NewFormats.Value);
        if (!keepsWayBack) told = told.Add(NodeRoles.Format3.Key, NodeRoles.Format3.Value);
        settings.Set("dcron.node.name", name, Derived);
        settings.Set("dcron.data-dir", dataDir, Derived);
        settings.Set(new Setting(RolesKey, null, [.. NodeRoles.Encode(roles, name, tags, told)], Derived));
        settings.Set("akka.loglevel", Text("dcron.log.level"), Derived);
        if (!IsFirstSeed && Duration(SeedTimeoutKey) > AskSeedsAgainAfter) settings.Set(SeedTimeoutKey, $"{AskSeedsAgainAfter.TotalSeconds}s", Derived);
    }

    private Settings Masked()
    {
        var masked = new Settings();
        masked.Set(settings.All.Select(Secrets.Hide));
        return masked;
    }

    private string Text(string path) => settings.Find(path)?.Text ?? "";

    // A value that is no port has been complained about by then.
    private int Port(string path) => Expected.Port.Accepts(Text(path)) ? int.Parse(Text(path)) : 0;

    // What only makes sense together; every value is of its type by now.
    private void CheckTimes()
    {
        if (Duration("dcron.executor.warrant") < TimeSpan.FromSeconds(1))
            Wrong("dcron.executor.warrant", "at least 1s, because the execution lease is renewed every second", "3s");
        if (ConfigurationFactory.ParseString($"v = {Text("dcron.executor.output-limit")}").GetByteSize("v") > MaxOutput)
            Wrong("dcron.executor.output-limit", "at most 2MiB, because output is sent in a single message", "256KiB");
        if (Duration("dcron.scheduler.stall-after").TotalSeconds is < 1 or > 30 * 86_400)
            Wrong("dcron.scheduler.stall-after", "a duration from 1s to 30d", "30s");
        if (Duration("dcron.scheduler.arm-ahead") < SlowTakeover)
            warnings.Add($"dcron.scheduler.arm-ahead = {Text("dcron.scheduler.arm-ahead")} is shorter than a failover may take "
                + $"({SlowTakeover.TotalSeconds:0}s): if the active scheduler fails, attempts that are not yet armed start late");
    }

    private const long MaxOutput = 2 * 1024 * 1024;

    /// <summary>How long the failure detector of dcron.conf may need until a dead scheduler is replaced.</summary>
    private static readonly TimeSpan SlowTakeover = TimeSpan.FromSeconds(12);

    private TimeSpan Duration(string path) => ConfigurationFactory.ParseString($"v = {Text(path)}").GetTimeSpan("v");

    private void Wrong(string path, string expected, string example)
    {
        var setting = settings.Find(path);
        var found = setting is null ? "is not set" : $"'{Secrets.Hide(setting).Show()}' ({setting.Origin}) is invalid";
        problems.Add(new Problem(path, $"{found}: expected {expected}", example));
    }

    private void GiveUpOnProblems()
    {
        if (problems.Count > 0) throw new ConfigException([.. problems.DistinctBy(p => (p.Field, p.Message))]);
    }

    private static bool IsLoopback(string host) => host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    [GeneratedRegex("^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$", RegexOptions.None, Expected.MatchTimeout)]
    private static partial Regex Word();

    [GeneratedRegex("[^a-z0-9._-]", RegexOptions.None, Expected.MatchTimeout)]
    private static partial Regex NotForName();

    [GeneratedRegex(@"^akka\.tcp://dcron@[^@:/\s]+:\d{1,5}$|^akka\.tcp://dcron@\[[0-9A-Fa-f:]+\]:\d{1,5}$", RegexOptions.ExplicitCapture, Expected.MatchTimeout)]
    private static partial Regex Seed();
}
