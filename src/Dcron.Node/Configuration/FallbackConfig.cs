using System.Collections;
using System.Net;
using Akka.Configuration;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>
/// Builds the settings with which a node runs its crontabs and reports the error while its configuration is invalid.
/// The node never joins its cluster with them. Each section comes from the current configuration if it is valid there,
/// and otherwise from the <see cref="LastValidSettings"/>.
/// </summary>
internal sealed class FallbackConfig
{
    public const string ConnectorsKey = "dcron.executor.connectors";

    private const string Origin = "fallback",
        Tls = "dcron.http.tls",
        Trust = "dcron.trust";

    // These decide what runs and with which restrictions, so they never fall back. Older values could run what the
    // operator has just removed or forbidden.
    private static readonly string[] CurrentOnlySections =
    [
        "dcron.crontabs",
        "dcron.executor",
        ConfigLayers.DataDirKey,
        TrustSettings.RolesKey,
    ];

    private static readonly string[] ReplaceableSections =
    [
        AlertSettings.Section,
        "dcron.log",
        "dcron.scheduler",
        "dcron.cluster.name",
        TrustSettings.NameKey,
        "dcron.node.drain-timeout",
        "dcron.http.host",
        "dcron.http.port",
        "dcron.http.public-url",
        "dcron.auth.mode",
        NodePorts.ProbeHostKey,
        NodePorts.ProbePortKey,
        $"{NodeAddress.Remoting}.port",
    ];

    // The executor derives from these sections which key files and credential variables it hides from jobs.
    private static readonly string[] CredentialSections =
    [
        Trust,
        Tls,
        "dcron.postgresql",
        "dcron.history",
        "akka.persistence",
    ];

    // A problem with one of these keys concerns the files that it names, not its value.
    private static readonly string[] FileKeys =
    [
        $"{Tls}.certificate",
        TrustSettings.ClusterKey,
        TrustSettings.CertificateKey,
        ConnectorsKey,
    ];

    private readonly List<string> invalidKeys;
    private readonly List<Setting> given;
    private readonly List<Setting> lastValid;
    private readonly LastValidSettings? saved;
    private readonly bool isParsed;

    private FallbackConfig(ConfigException error, IReadOnlyCollection<string> files, List<Setting> overlays)
    {
        var current = NullIfInvalid(() => GivenSettings.Load(files, overlays, []));
        List<Setting> readable = current
            ?? [.. files.SelectMany(file => NullIfInvalid(() => ConfigLayers.Load([file])) ?? []), .. overlays];
        var dataDir = ConfigLayers.DataDirOf(CrontabKeys.WithWritableDataDir(readable, []));
        isParsed = current is not null;
        // A file that cannot be parsed may be the node.conf of the data directory.
        if (!isParsed)
            dataDir = files
                .Select(file => Path.GetDirectoryName(Path.GetFullPath(file))!)
                .Prepend(dataDir)
                .FirstOrDefault(MatchesFingerprint)
                ?? "";
        saved = dataDir.Length > 0 ? LastValidSettings.Read(dataDir) : null;
        invalidKeys = isParsed ? [.. error.Problems.Select(problem => problem.Field).Except(FileKeys)] : [];
        given =
        [
            .. current ?? [.. saved?.Settings ?? [], .. overlays],
            CreateSetting(ConfigLayers.DataDirKey, dataDir),
        ];
        lastValid =
        [
            .. saved?.Settings ?? [],
            .. (saved is null ? given : overlays).Where(setting => !invalidKeys.Contains(setting.Path)),
        ];

        bool MatchesFingerprint(string folder) =>
            LastValidSettings.Read(folder)?.Fingerprint == LastValidSettings.FingerprintOf(files, folder);
    }

    /// <summary>
    /// Returns null if the node has not watched crontabs before, watches none now, or the error may concern its
    /// crontabs.
    /// </summary>
    public static NodeConfig? TryCreate(
        ConfigException error,
        IReadOnlyCollection<string> files,
        IEnumerable<string> options,
        IDictionary environment,
        HostIdentity? host = null
    ) =>
        NullIfInvalid(() =>
            new FallbackConfig(error, files, NodeConfig.ReadOverlays(options, environment)).Build(host)
        );

    private NodeConfig? Build(HostIdentity? host)
    {
        if ((!isParsed && saved is null) || HasErrorIn("crontabs", "executor", "allow"))
            return null;
        var all = new Settings(ConfigLayers.Defaults.Concat(given));
        var (trust, https) = LoadCertificates(all);
        var name =
            all.Find(TrustSettings.NameKey)?.Text is { Length: > 0 } known && !HasErrorIn("node") ? known : saved?.Name;
        if (Read(name, host) is not { Crontabs.WatchesAny: true } config || !Directory.Exists(config.CrontabFolder))
            return null;

        // The operator may have intended more protection than the last valid settings have, so the port then stays on
        // loopback and reveals no details.
        var isInDoubt = !isParsed || HasErrorIn("http", "auth", "trust", "security");
        var needsTls = AsksForTls(given) || (isInDoubt && AsksForTls(lastValid));
        var credentials = new Settings(
            lastValid
                .Concat(given)
                .Where(setting => CredentialSections.Any(section => HoconPath.IsUnder(setting.Path, section)))
        );
        return config with
        {
            IsFallback = true,
            Hocon = ConfigurationFactory.ParseString(credentials.ToHocon()).WithFallback(config.Hocon),
            Http =
                isInDoubt && !IPAddress.IsLoopback(config.Http.Address)
                    ? new IPEndPoint(IPAddress.Loopback, config.Http.Port)
                    : config.Http,
            Access = new AccessSettings(config.Access.Required || TrustSettings.IsOn(all) || isInDoubt),
            AllowInsecure = false,
            TrustFiles = trust,
            HttpsFiles = https,
            LacksCertificate = needsTls && trust is null && https is null,
        };
    }

    // An invalid section falls back to its last valid settings, and then to the defaults.
    private NodeConfig? Read(string? name, HostIdentity? host)
    {
        List<Setting>[] sources = [given, lastValid, []];
        var steps = ReplaceableSections.ToDictionary(
            section => section,
            section => HasErrorIn(HoconPath.Split(section)[1]) ? 1 : 0
        );
        List<Setting> unused =
        [
            CreateSetting("dcron.cluster.alone", "on"),
            CreateSetting("dcron.security.allow-insecure", "on"),
            CreateSetting(ConnectorsKey, "off"),
        ];
        if (name is not null)
            unused.Add(CreateSetting(TrustSettings.NameKey, name));
        while (true)
        {
            try
            {
                var chosen = steps.SelectMany(step => FilterBySection(sources[step.Value], step.Key));
                return NodeConfig.FromSettings(
                    [
                        .. CurrentOnlySections.SelectMany(section => FilterBySection(given, section)),
                        .. chosen,
                        .. unused,
                    ],
                    isDraft: false,
                    host
                );
            }
            catch (ConfigException e)
            {
                var section = Array.Find(ReplaceableSections, one =>
                    ConfigReload.IsInSection(e.Problems[0].Field, one)
                );
                if (section is null || ++steps[section] == sources.Length)
                    return null;
            }
        }
    }

    // Also matches a misspelled section, such as dcron.exector, and one without the leading "dcron".
    private bool HasErrorIn(params string[] sections) =>
        invalidKeys.Exists(key => HoconPath.Split(key).Take(2).Any(word => NearestWord.Find(word, sections) != null));

    private static (TrustFiles? Trust, CertificateFiles? Https) LoadCertificates(Settings all)
    {
        var trust = new TrustSettings(new SettingsReader(all)).Open();
        var keys = new SettingsReader(all);
        if (new TrustSettings(keys).ReadHttpsFiles() is { } https && keys.ProblemCount == 0)
            return (trust, https);
        if (trust is not null || !keys.IsSet(TrustSettings.ClusterKey))
            return (trust, null);

        // If another trust file is damaged, the node's certificate is still enough for HTTPS.
        var own = Path.Combine(TrustFiles.FolderIn(ConfigLayers.DataDirOf(all.All)), TrustFolder.NodeFile);
        try
        {
            var files = new CertificateFiles(own, own);
            files.Read();
            return (null, files);
        }
        catch (TrustException)
        {
            return (null, null);
        }
    }

    private static bool AsksForTls(List<Setting> settings) =>
        FilterBySection(settings, Tls)
            .Concat(FilterBySection(settings, Trust))
            .Any(setting => setting.Text?.Length > 0 && setting.Path != TrustSettings.LifetimeKey);

    private static IEnumerable<Setting> FilterBySection(List<Setting> settings, string section) =>
        settings.Where(setting => ConfigReload.IsInSection(setting.Path, section));

    private static Setting CreateSetting(string path, string text) => new(path, text, null, Origin);

    private static T? NullIfInvalid<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (ConfigException)
        {
            return null;
        }
    }
}
