using Dcron.Core.Channels;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Manual;

/// <summary>An older release refuses a setting that it does not know, so the rollback steps must list each
/// one.</summary>
public sealed class RollbackSettingsSpec
{
    private const string Channel = "dcron.alerts.channels.NAME";

    [Theory]
    [InlineData("0.4.0")]
    [InlineData("0.3.0")]
    [InlineData("0.2.0")]
    public void The_rollback_steps_list_every_setting_that_an_older_release_does_not_know(string release)
    {
        // Each section of the file lists the settings that one release added.
        var known = File.ReadLines(Repository.PathOf("tests/Dcron.Node.Tests/Manual/released-settings.txt"))
            .TakeWhile(line => !line.StartsWith('[') || string.CompareOrdinal(line, $"[{release}]") <= 0)
            .ToHashSet();
        var listed = File.ReadLines(Repository.PathOf("docs/operate/upgrades.md"))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells =>
                cells is ["", [>= '0' and <= '9', '.', ..], _, _, ""] && string.CompareOrdinal(cells[1], release) > 0
            )
            .SelectMany(cells => ParseListedSettings(cells[2].Trim('`'), cells[3]))
            .ToList();
        var current = ConfigLayers
            .LoadReferenceDefaults()
            .Select(setting => setting.Path)
            .Where(path => HoconPath.IsUnder(path, "dcron"))
            .Concat(ChannelField.All.Select(field => $"{Channel}.{field.ConfigurationKey}"));

        Assert.DoesNotContain(current, path =>
            !known.Contains(path) && !listed.Exists(entry => path == entry || HoconPath.IsUnder(path, entry))
        );
    }

    private static IEnumerable<string> ParseListedSettings(string section, string text) =>
        text == "All"
            ? [section]
            : text.Split("In a channel:")
                .SelectMany(
                    (part, number) =>
                        part.Split('`')
                            .Where((_, index) => index % 2 == 1)
                            .Select(key => $"{(number == 0 ? section : Channel)}.{key}")
                );
}
