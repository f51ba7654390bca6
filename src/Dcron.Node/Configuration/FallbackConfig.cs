using System.Collections;
using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Builds the settings with which a node runs its crontabs and reports the error while its configuration is
/// invalid. The node never joins its cluster with them. Each section comes from the current configuration if it is
/// valid there, and otherwise from the <see cref="LastValidSettings"/>.</summary>
internal sealed class FallbackConfig
{
    public const string ConnectorsKey = "dcron.executor.connectors";

    private const string FallbackOrigin = "fallback",
        TlsSection = "dcron.http.tls",
        TrustSection = "dcron.trust";

    // These decide what runs and with which restrictions, so they never fall back. Older values could run what the
    // operator has just removed or forbidden.
    private static readonly string[] SectionsWithoutFallback =
    [
        "dcron.crontabs",
        "dcron.executor",
        ConfigLayers.DataDirKey,
        TrustSettings.RolesKey,
    ];

    private static readonly string[] SectionsWithFallback =
    [
        AlertSettings.ConfigSection,
        "dcron.log",
        "dcron.scheduler",
        "dcron.cluster.name",
        TrustSettings.NodeNameKey,
        "dcron.node.drain-timeout",
        "dcron.http.host",
        "dcron.http.port",
        "dcron.http.public-url",
        "dcron.auth.mode",
        NodePorts.ProbeHostKey,
        NodePorts.ProbePortKey,
        $"{NodeAddress.RemotingSection}.port",
    ];

    // The executor derives from these sections which key files and credential variables it hides from jobs.
    private static readonly string[] CredentialSections =
    [
        TrustSection,
        TlsSection,
        "dcron.postgresql",
        "dcron.history",
        "akka.persistence",
    ];

    // A problem with one of these keys concerns the files that it names, not its value.
    private static readonly string[] KeysReferencingFiles =
    [
        $"{TlsSection}.certificate",
        TrustSettings.ClusterIdKey,
        TrustSettings.CertificateKey,
        ConnectorsKey,
    ];

    private readonly List<string> invalidKeys;
    private readonly List<Setting> currentSettings;
    private readonly List<Setting> lastValidSettings;
    private readonly LastValidSettings? savedSettingsFile;
    private readonly bool isSyntaxValid;

    private FallbackConfig(ConfigException error, IReadOnlyCollection<string> files, List<Setting> overlays)
    {
        var current = NullIfInvalid(() => UserSettings.Load(files, overlays, []));
        List<Setting> readable = current
            ?? [.. files.SelectMany(file => NullIfInvalid(() => ConfigLayers.Load([file])) ?? []), .. overlays];
        var dataDir = ConfigLayers.ResolveDataDir(CrontabKeys.WithWritableDataDir(readable, []));
        isSyntaxValid = current is not null;
        // The file with the syntax error may be the node.conf that names the data directory. So also look for the saved
        // settings in the directory of each configuration file.
        if (!isSyntaxValid)
            dataDir = files
                .Select(file => Path.GetDirectoryName(Path.GetFullPath(file))!)
                .Prepend(dataDir)
                .FirstOrDefault(MatchesFingerprint)
                ?? "";
        savedSettingsFile = dataDir.Length > 0 ? LastValidSettings.Read(dataDir) : null;
        invalidKeys = isSyntaxValid
            ? [.. error.Problems.Select(problem => problem.Field).Except(KeysReferencingFiles)]
            : [];
        var saved = savedSettingsFile?.Settings ?? [];
        currentSettings = [.. current ?? [.. saved, .. overlays], CreateSetting(ConfigLayers.DataDirKey, dataDir)];
        var unsaved = savedSettingsFile is null ? currentSettings : overlays;
        lastValidSettings = [.. saved, .. unsaved.Where(setting => !invalidKeys.Contains(setting.Path))];

        bool MatchesFingerprint(string folder) =>
            LastValidSettings.Read(folder)?.Fingerprint == LastValidSettings.ComputeFingerprint(files, folder);
    }

    /// <summary>Returns null if the node has not watched crontabs before, watches none now, or the error may concern
    /// its crontabs.</summary>
    public static NodeConfig? TryCreate(
        ConfigException error,
        IReadOnlyCollection<string> files,
        IEnumerable<string> options,
        IDictionary environment,
        HostIdentity? host = null
    ) =>
        NullIfInvalid(() =>
            new FallbackConfig(error, files, NodeConfig.ReadEnvironmentAndOptions(options, environment)).Build(host)
        );

    private NodeConfig? Build(HostIdentity? host)
    {
        if ((!isSyntaxValid && savedSettingsFile is null) || HasErrorIn("crontabs", "executor", "allow"))
            return null;
        var all = new Settings(ConfigLayers.Defaults.Concat(currentSettings));
        var (trust, https) = LoadCertificates(all);
        var name =
            all.Find(TrustSettings.NodeNameKey)?.Text is { Length: > 0 } known && !HasErrorIn("node")
                ? known
                : savedSettingsFile?.NodeName;
        var config = ReadWithSectionFallback(name, host);
        if (config is not { Crontabs.WatchesAnyCrontab: true } || !Directory.Exists(config.CrontabStateFolder))
            return null;

        // If the error may affect security settings, the operator may have intended more protection than the last valid
        // settings give. The HTTP port then stays on loopback and reveals no details.
        var isInDoubt = !isSyntaxValid || HasErrorIn("http", "auth", "trust", "security");
        var needsTls = ConfiguresTls(currentSettings) || (isInDoubt && ConfiguresTls(lastValidSettings));
        var credentials = new Settings(
            lastValidSettings
                .Concat(currentSettings)
                .Where(setting => CredentialSections.Any(section => HoconPath.IsUnder(setting.Path, section)))
        );
        return config with
        {
            IsFallback = true,
            Hocon = ConfigurationFactory.ParseString(credentials.ToHocon()).WithFallback(config.Hocon),
            HttpEndpoint =
                isInDoubt && !IPAddress.IsLoopback(config.HttpEndpoint.Address)
                    ? new IPEndPoint(IPAddress.Loopback, config.HttpEndpoint.Port)
                    : config.HttpEndpoint,
            Access = new AccessSettings(
                config.Access.IsAuthenticationRequired || TrustSettings.IsCertificateConfigured(all) || isInDoubt
            ),
            AllowInsecureAddresses = false,
            TrustFiles = trust,
            HttpsCertificateFiles = https,
            LacksCertificate = needsTls && trust is null && https is null,
        };
    }

    // An invalid section falls back to its last valid settings, and then to the defaults.
    private NodeConfig? ReadWithSectionFallback(string? name, HostIdentity? host)
    {
        List<Setting>[] sources = [currentSettings, lastValidSettings, []];
        var steps = SectionsWithFallback.ToDictionary(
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
            unused.Add(CreateSetting(TrustSettings.NodeNameKey, name));
        while (true)
        {
            try
            {
                var chosen = steps.SelectMany(step => FilterBySection(sources[step.Value], step.Key));
                var current = SectionsWithoutFallback.SelectMany(section => FilterBySection(currentSettings, section));
                return NodeConfig.FromSettings([.. current, .. chosen, .. unused], isDraft: false, host);
            }
            catch (ConfigException e)
            {
                var field = e.Problems[0].Field;
                var section = Array.Find(SectionsWithFallback, one => ConfigReload.IsInSection(field, one));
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
        var trust = new TrustSettings(new SettingsReader(all)).OpenTrustFiles();
        var keys = new SettingsReader(all);
        if (new TrustSettings(keys).ReadHttpsFiles() is { } https && keys.ProblemCount == 0)
            return (trust, https);
        if (trust is not null || !keys.IsSet(TrustSettings.ClusterIdKey))
            return (trust, null);

        // If another trust file is damaged, the node's certificate is still enough for HTTPS.
        var folder = TrustFiles.GetTrustDirectory(ConfigLayers.ResolveDataDir(all.All));
        var own = Path.Combine(folder, BuiltInCaTrustFiles.NodeCertificateFile);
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

    private static bool ConfiguresTls(List<Setting> settings) =>
        FilterBySection(settings, TlsSection)
            .Concat(FilterBySection(settings, TrustSection))
            .Any(setting => setting.Text?.Length > 0 && setting.Path != TrustSettings.CertificateLifetimeKey);

    private static IEnumerable<Setting> FilterBySection(List<Setting> settings, string section) =>
        settings.Where(setting => ConfigReload.IsInSection(setting.Path, section));

    private static Setting CreateSetting(string path, string text) => new(path, text, null, FallbackOrigin);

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
