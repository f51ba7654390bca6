using Dcron.Application.Alerts.Channels;
using Dcron.Core.Alerts;
using Dcron.Core.Channels;
using Dcron.Node.Hocon;
using Dcron.Runners.Policy;

namespace Dcron.Node.Configuration;

/// <summary>Reads a managed channel as if it were the only channel in the node's files, so that both kinds have the
/// same rules and defaults.</summary>
internal sealed class ManagedChannelReader(Settings nodeSettings, SmtpSettings? defaultSmtp)
{
    private const string ManagedChannelOrigin = "managed channel",
        AllowedUrlsKey = "dcron.executor.allow.urls";

    private static readonly string[] ChannelSectionNames =
    [
        "channels",
        "letters",
        .. AlertSettingsReader.ShorthandChannelTypes,
    ];

    private readonly List<Setting> alertDefaults =
    [
        .. nodeSettings
            .GetDescendants(AlertSettings.ConfigSection)
            .Where(one => !ChannelSectionNames.Contains(HoconPath.Split(one.Path)[2])),
    ];
    private readonly ImmutableArray<string> allowedUrlPatterns = nodeSettings.Find(AllowedUrlsKey)?.List ?? ["*"];

    /// <inheritdoc cref="ChannelReader"/>
    public AlertSettings Read(string name, ImmutableSortedDictionary<string, string> values, List<Problem> problems)
    {
        var section = HoconPath.Append($"{AlertSettings.ConfigSection}.channels", name);
        var settings = new Settings();
        var found = new List<Problem>();
        var type = values.GetValueOrDefault("type", "");
        settings.Set(alertDefaults);
        settings.Set($"{section}.type", type, ManagedChannelOrigin);
        foreach (var (member, value) in values)
        {
            // A later release may have stored a field that this one does not know.
            if (ChannelField.Find(member) is not { } field)
            {
                problems.Add(new Problem(member, "is not known to this release"));
                continue;
            }

            var key = $"{section}.{field.ConfigurationKey}";
            if (!field.AppliesTo(type))
                found.Add(new Problem(key, $"applies only to the types {string.Join(", ", field.ChannelTypes!)}"));
            else if (field.Kind == ChannelFieldKind.List)
                settings.Set(new Setting(key, null, ChannelField.SplitItems(value), ManagedChannelOrigin));
            else
                settings.Set(key, value, ManagedChannelOrigin);
        }

        var read = new AlertSettingsReader(new SettingsReader(settings, found)) { DefaultSmtp = defaultSmtp }.Read();
        // If the channel's type is invalid, report only that problem. Otherwise every other field would be reported
        // too.
        if (read.Policy.Channels.IsEmpty)
            found.RemoveAll(problem => problem.Field != $"{section}.type");
        foreach (var problem in found)
        {
            var message = problem.Message.Replace($" ({ManagedChannelOrigin})", "");
            problems.Add(problem with { Field = ToFieldName(problem.Field, section), Message = message });
        }
        if (found.Count > 0)
            return read;

        var target = read.HttpTargetsByChannel.GetValueOrDefault(name);
        problems.AddRange(FindStrictValidationProblems(read.Policy.Channels[0], target));
        if (target is not null)
            CheckUrlAllowed("url", target.Url, problems);
        if (values.ContainsKey("smtp.host") && read.MailServers[name] is var smtp)
            CheckUrlAllowed("smtp.host", new UriBuilder("smtp", smtp.Host, smtp.Port).Uri, problems);
        return read;
    }

    // Checked only for managed channels. Configuration files may contain these mistakes, because earlier releases
    // accept them.
    private static IEnumerable<Problem> FindStrictValidationProblems(AlertChannel channel, HttpTarget? target)
    {
        const string commas = "must have one label per entry; give each label separately, without commas";
        const string conflict = "has two values of one label, which no job can match; add a channel for each value";
        const string invalidJson =
            "does not give valid JSON; put text values in double quotes, or set another Content-Type header";
        foreach (
            var (field, labels) in new[]
            {
                ("labels", channel.RequiredLabels),
                ("exceptLabels", channel.ExcludedLabels),
            }
        )
        {
            if (labels.Any(label => label.Value.Split(',').Skip(1).Any(rest => rest.Contains('='))))
                yield return new Problem(field, commas);
        }

        if (channel.RequiredLabels.Distinct().CountBy(label => label.Name).Any(same => same.Value > 1))
            yield return new Problem("labels", conflict);
        if (target is not null && TemplatePayload.ProducesInvalidJson(target))
            yield return new Problem("body", invalidJson);
    }

    // Maps a setting's path to a channel field. A problem in the default mail server's settings is shown at the channel
    // field that would override that setting.
    private static string ToFieldName(string path, string section)
    {
        var key = path[((HoconPath.IsUnder(path, section) ? section : AlertSettings.ConfigSection).Length + 1)..];
        return ChannelField.Find(key)?.Name ?? path;
    }

    // An API user must not reach more hosts through a channel than through an HTTP job.
    private void CheckUrlAllowed(string field, Uri url, List<Problem> problems)
    {
        var allowLists = new Dictionary<string, string[]> { ["urls"] = [.. allowedUrlPatterns] };
        var policy = new ExecutionPolicy(new RunnerOptions { AllowListsByName = allowLists }, []);
        if (!policy.AllowsUrl(url))
            problems.Add(
                new(field, $"is not allowed by {AllowedUrlsKey}; add it there on all scheduler and API nodes")
            );
    }
}
