using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Node.Hocon;
using Dcron.Runners.Policy;

namespace Dcron.Node.Configuration;

/// <summary>
/// Validates an executor's policy settings. An entry that matches nothing would unintentionally forbid work, or allow
/// it if negated with <c>!</c>.
/// </summary>
internal static class ExecutorKeys
{
    public const string SecretsSection = "dcron.executor.secrets";

    private const string Allow = "dcron.executor.allow.",
        Limits = "dcron.executor.limits.",
        LabelSection = "dcron.executor.allow-by-label";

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

    private static readonly Expected Label = new("a label as name=value", "\"team=db\"", text =>
        JobLabel.TryParse(text, out _)
    );

    private static readonly Dictionary<string, Expected> EntryRules = new(StringComparer.Ordinal)
    {
        [Allow + "kinds"] = Expected.OneOf([
            ShellWork.KindName,
            HttpWork.KindName,
            NoopWork.KindName,
            ForeignWork.KindName,
            .. ConnectorKind.Names,
        ]),
        [Allow + "labels"] = Label,
        [InheritedVariables.Key] = new("a variable name, with * as a wildcard", "PATH, \"LC_*\"", text =>
            text.Length > 0 && !text.Contains('=')
        ),
        [Allow + "users"] = new("a user name", "backup", text => text.Length > 0 && !text.All(char.IsAsciiDigit)),
        [Allow + "programs"] = new(
            "an absolute path, with * as a wildcard",
            "\"/opt/jobs/*\"",
            Path.IsPathFullyQualified
        ),
        [Allow + "folders"] = new("an absolute path without *", "\"/srv\"", text =>
            Path.IsPathFullyQualified(text) && !text.Contains('*')
        ),
        [Allow + "urls"] = new(
            "a URL without a query string, with * as a wildcard",
            "\"https://*.example.org/*\"",
            text => text.Split('/') is [[.. var scheme, ':'], "", not "", ..] && IsScheme(scheme) && !text.Contains('?')
        ),
    };

    private static readonly Dictionary<string, Expected> ValueRules = new(StringComparer.Ordinal)
    {
        [Limits + "memory"] = new("0B, or at least 4MiB", "512MiB", text => Quantity.Bytes(text) is 0 or >= 4 << 20),
        ["dcron.executor.return-grace"] = new("at least 5s", "60s", text =>
            Quantity.Duration(text) >= TimeSpan.FromSeconds(5)
        ),
        [Limits + "cpu-percent"] = Expected.Between(0, 1_000_000),
        [Limits + "processes"] = Expected.Between(0, 1_000_000),
        [Limits + "cgroup"] = new("auto, off or an absolute path", "auto", text =>
            text is "auto" or "off" || text.StartsWith('/')
        ),
    };

    /// <param name="settings">The settings, whose types have already been validated.</param>
    public static IEnumerable<Problem> Check(Settings settings) => settings.Under("dcron.executor").SelectMany(Check);

    private static IEnumerable<Problem> Check(Setting setting)
    {
        if (setting.Path == SecretsSection || HoconPath.IsUnder(setting.Path, SecretsSection))
        {
            return setting.List is not null && HoconPath.Split(setting.Path).Count == 4
                ? CheckEntries(setting, Label)
                :
                [
                    setting.Invalid(
                        "a secret name and the labels of the jobs that may use it; the secret's value belongs in a file",
                        $"{SecretsSection} {{ \"db.password\" = [\"team=db\"] }}"
                    ),
                ];
        }

        if (setting.Path != LabelSection && !HoconPath.IsUnder(setting.Path, LabelSection))
            return CheckAs(setting.Path, setting);
        if (setting is { Path: LabelSection, IsEmptySection: true })
            return [];
        return
            HoconPath.Split(setting.Path) is [_, _, _, var label, var list]
            && Label.Accepts(label)
            && !label.StartsWith('!')
            && AllowListNames.Contains(list)
            && setting.List is not null
            ? CheckAs(Allow + list, setting)
            :
            [
                setting.Invalid(
                    $"a label as name=value, containing lists named {string.Join(", ", AllowListNames)}",
                    $"{LabelSection} {{ \"team=db\" {{ users = [postgres] }} }}"
                ),
            ];
    }

    private static IEnumerable<Problem> CheckAs(string path, Setting setting)
    {
        if (
            path == "dcron.executor.orphans"
            && OperatingSystem.IsWindows()
            && setting.Show().Equals("adopt", StringComparison.OrdinalIgnoreCase)
        )
            return
            [
                setting.Invalid(
                    "kill or wait, because on Windows a command cannot be handed to the node's next process",
                    "kill"
                ),
            ];
        if (path == Allow + "commands" && setting.List is { Length: > 1 } commands && commands.Contains("*"))
            return [setting.Invalid("complete commands, or * alone", "[\"df -h\"]")];
        if (EntryRules.TryGetValue(path, out var entry))
            return CheckEntries(setting, entry);
        return ValueRules.TryGetValue(path, out var value) && !value.Accepts(setting.Show())
            ? [setting.Invalid(value.What, value.Example)]
            : [];
    }

    private static IEnumerable<Problem> CheckEntries(Setting setting, Expected expected)
    {
        var hasOnlyDenials = setting.List is [_, ..] all && all.All(entry => entry.StartsWith('!'));
        if (hasOnlyDenials)
            return [setting.Invalid("at least one allow entry as well", "[\"*\", \"!NAME\"]")];
        return (setting.List ?? [])
            .Index()
            .Where(entry =>
                entry.Item != "*" && !expected.Accepts(entry.Item.StartsWith('!') ? entry.Item[1..] : entry.Item)
            )
            .Select(entry => setting.Invalid($"{expected.What} in entry {entry.Index + 1}", $"[{expected.Example}]"));
    }

    private static bool IsScheme(string scheme) =>
        scheme is "http" or "https" or "smtp" or "*" || ConnectorKind.All.Any(kind => kind.Schemes.Contains(scheme));
}
