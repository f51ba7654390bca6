using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts.Channels;

/// <summary>A notification as plain text, independent of the channel type. It has one section per cause.</summary>
/// <param name="Site">The cluster's public URL. If null, there are no links.</param>
public sealed record Notification(AlertMessage Message, string Cluster, Uri? Site)
{
    internal const string RunbookFact = "Runbook";

    private const int ShortList = 30, ShortListLength = 800;

    private readonly List<List<Alert>> reasons = AlertWords.ByReason(Message.Alerts);

    /// <summary>The time zone in which times are shown.</summary>
    public TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>Further sections are summarized in one. The default suits a chat message.</summary>
    public int MaxSections { get; init; } = 6;

    /// <summary>The maximum number of jobs or nodes that one fact lists.</summary>
    public int MaxNames { get; init; } = ShortList;

    /// <summary>In characters.</summary>
    public int MaxFact { get; init; } = int.MaxValue;

    /// <summary>In characters, per alert.</summary>
    public int MaxOutput { get; init; } = int.MaxValue;

    /// <summary>The maximum length of <see cref="ListedAlerts"/>.</summary>
    public int MaxAlerts { get; init; } = int.MaxValue;

    public string Title => Message.Delivery.Title;

    public string Subject => $"[{Cluster}] {Title}";

    /// <summary>The most severe alert.</summary>
    public Alert First => reasons[0][0];

    public IEnumerable<Section> Sections
    {
        get
        {
            var shown = ByImpact().Take(MaxSections).ToHashSet();
            return reasons.Where(shown.Contains).Select(SectionOf).Concat(Rest(shown)).Select(section =>
                section with { Facts = [.. section.Facts.Select(fact => (fact.Name, Excerpt.Head(fact.Value, MaxFact)))] });
        }
    }

    public string Text => string.Join("\n\n", Sections.Select(section => string.Join('\n', LinesOf(section))));

    public string? Link(string page) => Site is null ? null : $"{Site.AbsoluteUri.TrimEnd('/')}/{page}";

    /// <summary>The alerts with the most impact, in chronological order.</summary>
    public IReadOnlyList<Alert> ListedAlerts()
    {
        var listed = ByImpact().SelectMany(same => same).Take(MaxAlerts).ToHashSet(ReferenceEqualityComparer.Instance);
        return [.. Message.Alerts.Where(listed.Contains).Select(alert => alert with { Output = OutputOf(alert) })];
    }

    /// <summary>Returns the end of the output, where the error usually is.</summary>
    public string OutputOf(Alert alert)
    {
        if (alert.Output.Length <= MaxOutput) return alert.Output;
        return MaxOutput == 0 ? "" : "…" + alert.Output[^(char.IsLowSurrogate(alert.Output[^MaxOutput]) ? MaxOutput - 1 : MaxOutput)..];
    }

    private static bool IsBad(Alert alert) => alert.Kind is not (AlertKind.Recovered or AlertKind.Test);

    private static IEnumerable<string> DownstreamOf(List<Alert> same) => same.SelectMany(alert => alert.Downstream).Except(same.Select(alert => alert.Subject));

    // Only decides what is omitted. The display order is unchanged, so that a job's latest state comes last.
    private IEnumerable<List<Alert>> ByImpact() => reasons.OrderByDescending(same => (IsBad(same[0]), DownstreamOf(same).Count()));

    private static IEnumerable<string> LinesOf(Section section) =>
    [
        section.Headline,
        .. section.Facts.Select(fact => $"{fact.Name}: {fact.Value}"),
        .. section.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => "    " + line),
        .. section.Link is null ? [] : new[] { section.Link },
    ];

    private string Names(IEnumerable<string> all)
    {
        var names = all.Distinct().ToList();
        var listed = Excerpt.Head(string.Join(", ", names.Take(MaxNames)), MaxNames <= ShortList ? ShortListLength : int.MaxValue);
        return listed + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
    }

    private Section SectionOf(List<Alert> same)
    {
        var (first, many) = (same[0], same.Count > 1);

        // A long list must not push the cause off the screen.
        var (affected, isLong) = (many ? Names(same.Select(alert => alert.Subject)) : "", Math.Min(same.Count, MaxNames) > ShortList);
        (string Name, string Value)[] facts =
        [
            ("Affected", isLong ? "" : affected),
            (first.Kind == AlertKind.Recovered ? "Resolved" : "Cause", StoredReason.Display(first.Cause)),
            ("Time", $"{TimeZoneInfo.ConvertTime(first.At, Zone):ddd d MMM HH:mm:ss} {Zone.Id}"),
            ("Node", first.IsAboutJob ? Names(same.Select(alert => alert.Node).Where(node => node.Length > 0)) : ""),
            ("Downstream", Names(DownstreamOf(same))),
            ("Description", Shared(alert => alert.Description)),
            // A truncated link would be broken.
            (RunbookFact, first.Runbook.Length <= MaxFact ? Shared(alert => alert.Runbook) : ""),
            ("Affected", isLong ? affected : ""),
            ("Output from", many && OutputOf(first).Length > 0 ? first.Subject : ""),
        ];
        var headline = AlertWords.Headline(first, same.Count);
        return new Section(headline, IsBad(first), [.. facts.Where(f => f.Value.Length > 0)], OutputOf(first), Link(first.Page));

        // Under a heading for several jobs, one job's text would mislead.
        string Shared(Func<Alert, string> value) => same.TrueForAll(alert => value(alert) == value(first)) ? value(first) : "";
    }

    private IEnumerable<Section> Rest(HashSet<List<Alert>> shown)
    {
        var rest = reasons.Where(same => !shown.Contains(same)).SelectMany(same => same).ToList();
        if (rest.Count + Message.Delivery.Omitted == 0) yield break;
        // A job whose latest alert has a section must not be listed after it with an earlier state.
        var latest = reasons.SelectMany(same => same).GroupBy(alert => alert.Subject, (_, turns) => turns.Last()).Intersect(rest);
        var facts = latest.GroupBy(alert => alert.Kind, (kind, same) => (kind.Word(), Names(same.Select(alert => alert.Subject))));
        yield return new Section($"And {rest.Count + Message.Delivery.Omitted} more", IsBad: true, [.. facts], "", Link("alerts"));
    }

    public sealed record Section(string Headline, bool IsBad, IReadOnlyList<(string Name, string Value)> Facts, string Output, string? Link);
}
