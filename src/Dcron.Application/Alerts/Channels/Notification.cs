namespace Dcron.Application.Alerts.Channels;

/// <summary>A notification as plain text, independent of the channel type. It has one section per cause.</summary>
/// <param name="PublicUrl">The cluster's public URL. If null, there are no links.</param>
public sealed record Notification(AlertMessage Message, string ClusterName, Uri? PublicUrl)
{
    internal const string RunbookFieldName = "Runbook";

    private const int ShortListMaxNames = 30,
        ShortListMaxChars = 800;

    private readonly List<List<Alert>> alertsByReason = AlertFormatter.GroupByReason(Message.Alerts);

    /// <summary>The time zone in which times are shown.</summary>
    public ZoneClock Zone { get; init; } = ZoneClock.Utc;

    /// <summary>The most sections to show. Any further ones are summarized in a single section. The default suits a
    /// chat message.</summary>
    public int MaxSections { get; init; } = 6;

    public int MaxNamesPerField { get; init; } = ShortListMaxNames;

    /// <summary>The maximum length of a field, in characters.</summary>
    public int MaxFieldLength { get; init; } = int.MaxValue;

    /// <summary>The maximum length of each alert's job output, in characters.</summary>
    public int MaxOutputLength { get; init; } = int.MaxValue;

    /// <summary>The most alerts that <see cref="GetHighestImpactAlerts"/> returns.</summary>
    public int MaxAlerts { get; init; } = int.MaxValue;

    public string Title => Message.Delivery.Title;

    public string Subject => $"[{ClusterName}] {Title}";

    /// <summary>The most severe alert.</summary>
    public Alert PrimaryAlert => alertsByReason[0][0];

    public IEnumerable<Section> Sections
    {
        get
        {
            var shown = OrderByImpact().Take(MaxSections).ToHashSet();
            var sections = alertsByReason.Where(shown.Contains).Select(CreateSection);
            return sections.Concat(SummarizeOmittedAlerts(shown)).Select(TruncateFields);
        }
    }

    public string PlainTextBody => string.Join("\n\n", Sections.Select(section => string.Join('\n', ToLines(section))));

    public string? GetPageUrl(string page) => PublicUrl is null ? null : $"{PublicUrl.AbsoluteUri.TrimEnd('/')}/{page}";

    /// <summary>Returns the alerts with the highest impact, in chronological order.</summary>
    public IReadOnlyList<Alert> GetHighestImpactAlerts()
    {
        var alerts = OrderByImpact().SelectMany(same => same);
        var listed = alerts.Take(MaxAlerts).ToHashSet(ReferenceEqualityComparer.Instance);
        return [.. Message.Alerts.Where(listed.Contains).Select(alert => alert with { Output = GetOutputTail(alert) })];
    }

    /// <summary>Returns the end of the output, where the error usually is.</summary>
    public string GetOutputTail(Alert alert) => MaxOutputLength == 0 ? "" : Excerpt.Tail(alert.Output, MaxOutputLength);

    private static bool IsProblem(Alert alert) => alert.Kind is not (AlertKind.Recovered or AlertKind.Test);

    private static IEnumerable<string> GetDownstreamJobs(List<Alert> same) =>
        same.SelectMany(alert => alert.Downstream).Except(same.Select(alert => alert.Subject));

    // This order only decides which alerts are omitted. The remaining ones are shown in their original order, so that a
    // job's latest state comes last.
    private IEnumerable<List<Alert>> OrderByImpact() =>
        alertsByReason.OrderByDescending(same => (IsProblem(same[0]), GetDownstreamJobs(same).Count()));

    private static IEnumerable<string> ToLines(Section section) =>
        [
            section.Headline,
            .. section.Fields.Select(fact => $"{fact.Name}: {fact.Value}"),
            .. section.OutputTail.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => "    " + line),
            .. section.Link is null ? [] : new[] { section.Link },
        ];

    private Section TruncateFields(Section section)
    {
        var fields = section.Fields.Select(fact =>
            (fact.Name, Excerpt.TakeAndAppendEllipsis(fact.Value, MaxFieldLength))
        );
        return section with { Fields = [.. fields] };
    }

    private string FormatNames(IEnumerable<string> all)
    {
        var names = all.Distinct().ToList();
        var maxLength = MaxNamesPerField <= ShortListMaxNames ? ShortListMaxChars : int.MaxValue;
        var listed = Excerpt.TakeAndAppendEllipsis(string.Join(", ", names.Take(MaxNamesPerField)), maxLength);
        return listed + (names.Count > MaxNamesPerField ? $" and {names.Count - MaxNamesPerField} more" : "");
    }

    private Section CreateSection(List<Alert> same)
    {
        var first = same[0];
        var many = same.Count > 1;

        // A long list of affected jobs goes after the other fields, so that it does not push the cause off the screen.
        var affected = many ? FormatNames(same.Select(alert => alert.DisplayName)) : "";
        var isLong = Math.Min(same.Count, MaxNamesPerField) > ShortListMaxNames;
        var nodes = same.Select(alert => alert.Node).Where(node => node.Length > 0);
        (string Name, string Value)[] facts =
        [
            ("Affected", isLong ? "" : affected),
            (first.Kind == AlertKind.Recovered ? "Resolved" : "Cause", StoredReason.ToDisplayText(first.Cause)),
            ("Time", $"{Zone.ToLocal(first.At):ddd d MMM HH:mm:ss} {Zone.Id}"),
            ("Node", first.IsAboutJob ? FormatNames(nodes) : ""),
            ("Downstream", FormatNames(GetDownstreamJobs(same))),
            ("Description", ValueIfShared(alert => alert.Description)),
            // Omit a runbook link that is too long, because a truncated link would be broken.
            (RunbookFieldName, first.Runbook.Length <= MaxFieldLength ? ValueIfShared(alert => alert.Runbook) : ""),
            ("Affected", isLong ? affected : ""),
            ("Output from", many && GetOutputTail(first).Length > 0 ? first.DisplayName : ""),
        ];
        var headline = AlertFormatter.FormatHeadline(first, same.Count);
        var fields = facts.Where(fact => fact.Value.Length > 0);
        return new Section(headline, IsProblem(first), [.. fields], GetOutputTail(first), GetPageUrl(first.Page));

        // In a section for several jobs, a value from only one of them would mislead.
        string ValueIfShared(Func<Alert, string> value) =>
            same.TrueForAll(alert => value(alert) == value(first)) ? value(first) : "";
    }

    private IEnumerable<Section> SummarizeOmittedAlerts(HashSet<List<Alert>> shown)
    {
        var rest = alertsByReason.Where(same => !shown.Contains(same)).SelectMany(same => same).ToList();
        var count = rest.Count + Message.Delivery.Omitted;
        if (count == 0)
            yield break;
        // List only each job's latest alert, so that the summary never shows an outdated state.
        var latest = alertsByReason
            .SelectMany(same => same)
            .GroupBy(alert => alert.Subject, (_, turns) => turns.Last())
            .Intersect(rest);
        var facts = latest.GroupBy(
            alert => alert.Kind,
            (kind, same) => (kind.ToName(), FormatNames(same.Select(alert => alert.DisplayName)))
        );
        yield return new Section($"And {count} more", IsProblem: true, [.. facts], "", GetPageUrl("alerts"));
    }

    public sealed record Section(
        string Headline,
        bool IsProblem,
        IReadOnlyList<(string Name, string Value)> Fields,
        string OutputTail,
        string? Link
    );
}
