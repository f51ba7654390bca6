using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Node.Hocon;
using Dcron.Runners.Policy;

namespace Dcron.Node.Configuration;

/// <summary>Validates an executor's policy settings. An entry that matches nothing would unintentionally forbid work,
/// or allow it if negated with <c>!</c>.</summary>
internal static class ExecutorKeys
{
    public const string SecretsSection = "dcron.executor.secrets";

    private const string AllowKeyPrefix = "dcron.executor.allow.",
        LimitsKeyPrefix = "dcron.executor.limits.",
        AllowByLabelSection = "dcron.executor.allow-by-label";

    private static readonly string[] AllowListNames =
    [
        "kinds",
        "labels",
        "users",
        "programs",
        "commands",
        "environment",
        "folders",
        "urls",
    ];

    private static readonly ValueConstraint ExpectedLabel = new("a label as name=value", "\"team=db\"", text =>
        JobLabel.TryParse(text, out _)
    );

    private static readonly Dictionary<string, ValueConstraint> ListEntryRulesByKey = new()
    {
        [AllowKeyPrefix + "kinds"] = ValueConstraint.OneOf([
            ShellWork.KindName,
            HttpWork.KindName,
            NoopWork.KindName,
            ForeignWork.KindName,
            .. ConnectorKind.Names,
        ]),
        [AllowKeyPrefix + "labels"] = ExpectedLabel,
        [InheritedVariables.SettingKey] = new("a variable name, with * as a wildcard", "PATH, \"LC_*\"", text =>
            text.Length > 0 && !text.Contains('=')
        ),
        [AllowKeyPrefix + "users"] = new("a user name", "backup", text =>
            text.Length > 0 && !text.All(char.IsAsciiDigit)
        ),
        [AllowKeyPrefix + "programs"] = new(
            "an absolute path, with * as a wildcard",
            "\"/opt/jobs/*\"",
            Path.IsPathFullyQualified
        ),
        [AllowKeyPrefix + "folders"] = new("an absolute path without *", "\"/srv\"", text =>
            Path.IsPathFullyQualified(text) && !text.Contains('*')
        ),
        [AllowKeyPrefix + "urls"] = new(
            "a URL without a query string, with * as a wildcard",
            "\"https://*.example.org/*\"",
            text =>
                text.Split('/') is [[.. var scheme, ':'], "", not "", ..]
                && IsSupportedUrlScheme(scheme)
                && !text.Contains('?')
        ),
    };

    private static readonly Dictionary<string, ValueConstraint> ValueRulesByKey = new()
    {
        [LimitsKeyPrefix + "memory"] = new("0B, or at least 4MiB", "512MiB", text =>
            Quantity.ParseByteSize(text) is 0 or >= 4 << 20
        ),
        ["dcron.executor.return-grace"] = new("at least 5s", "60s", text =>
            Quantity.ParseDuration(text) >= TimeSpan.FromSeconds(5)
        ),
        [LimitsKeyPrefix + "cpu-percent"] = ValueConstraint.Between(0, 1_000_000),
        [LimitsKeyPrefix + "processes"] = ValueConstraint.Between(0, 1_000_000),
        [LimitsKeyPrefix + "cgroup"] = new("auto, off or an absolute path", "auto", text =>
            text is "auto" or "off" || text.StartsWith('/')
        ),
    };

    /// <param name="settings">The settings, whose types have already been validated.</param>
    public static IEnumerable<Problem> Validate(Settings settings) =>
        settings.GetDescendants("dcron.executor").SelectMany(Validate);

    private static IEnumerable<Problem> Validate(Setting setting)
    {
        if (setting.Path == SecretsSection || HoconPath.IsUnder(setting.Path, SecretsSection))
        {
            if (setting.List is not null && HoconPath.Split(setting.Path).Count == 4)
                return ValidateListEntries(setting, ExpectedLabel);
            const string secret =
                "a secret name and the labels of the jobs that may use it; the secret's value belongs in a file";
            return
            [
                setting.CreateInvalidValueProblem(secret, $"{SecretsSection} {{ \"db.password\" = [\"team=db\"] }}"),
            ];
        }

        if (setting.Path != AllowByLabelSection && !HoconPath.IsUnder(setting.Path, AllowByLabelSection))
            return ValidateWithRulesForPath(setting.Path, setting);
        if (setting is { Path: AllowByLabelSection, IsEmptySection: true })
            return [];
        if (setting.List is not null && HoconPath.Split(setting.Path) is [_, _, _, var label, var list])
            if (ExpectedLabel.Accepts(label) && !label.StartsWith('!') && AllowListNames.Contains(list))
                return ValidateWithRulesForPath(AllowKeyPrefix + list, setting);
        const string example = $"{AllowByLabelSection} {{ \"team=db\" {{ users = [postgres] }} }}";
        var expected = $"a label as name=value, containing lists named {string.Join(", ", AllowListNames)}";
        return [setting.CreateInvalidValueProblem(expected, example)];
    }

    private static IEnumerable<Problem> ValidateWithRulesForPath(string path, Setting setting)
    {
        var isWindowsOrphanPolicy = path == "dcron.executor.orphans" && OperatingSystem.IsWindows();
        if (isWindowsOrphanPolicy && setting.FormatValue().Equals("adopt", StringComparison.OrdinalIgnoreCase))
        {
            const string expected =
                "kill or wait, because on Windows a command cannot be handed to the node's next process";
            return [setting.CreateInvalidValueProblem(expected, "kill")];
        }
        if (path == AllowKeyPrefix + "commands" && setting.List is { Length: > 1 } commands && commands.Contains("*"))
            return [setting.CreateInvalidValueProblem("complete commands, or * alone", "[\"df -h\"]")];
        if (ListEntryRulesByKey.TryGetValue(path, out var entry))
            return ValidateListEntries(setting, entry);
        return ValueRulesByKey.TryGetValue(path, out var value) && !value.Accepts(setting.FormatValue())
            ? [setting.CreateInvalidValueProblem(value.Description, value.Example)]
            : [];
    }

    private static IEnumerable<Problem> ValidateListEntries(Setting setting, ValueConstraint expected)
    {
        var hasOnlyDenials = setting.List is [_, ..] all && all.All(entry => entry.StartsWith('!'));
        if (hasOnlyDenials)
            return [setting.CreateInvalidValueProblem("at least one allow entry as well", "[\"*\", \"!NAME\"]")];
        return (setting.List ?? [])
            .Index()
            .Where(entry => !IsValid(entry.Item))
            .Select(entry => CreateProblem(entry.Index));

        bool IsValid(string entry) => entry == "*" || expected.Accepts(entry.StartsWith('!') ? entry[1..] : entry);

        Problem CreateProblem(int index) =>
            setting.CreateInvalidValueProblem($"{expected.Description} in entry {index + 1}", $"[{expected.Example}]");
    }

    private static bool IsSupportedUrlScheme(string scheme) =>
        scheme is "http" or "https" or "smtp" or "*" || ConnectorKind.All.Any(kind => kind.Schemes.Contains(scheme));
}
