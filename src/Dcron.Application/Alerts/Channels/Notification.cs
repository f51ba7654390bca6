using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts.Channels;

/// <summary>A message as people read it, whatever carries it: one section for each reason. All of it is plain text.</summary>
/// <param name="Site">Where browsers reach the cluster; null: there are no links.</param>
public sealed record Notification(AlertMessage Message, string Cluster, Uri? Site)
{
    // What Teams takes in one message.
    private const int MaxSections = 6, MaxNames = 30;

    private readonly List<List<Alert>> reasons = AlertWords.ByReason(Message.Alerts);

    public string Title => Message.Delivery.Title;

    public string Subject => $"[{Cluster}] {Title}";

    /// <summary>The worst news in it.</summary>
    public Alert First => reasons[0][0];

    public IEnumerable<Section> Sections => reasons.Take(MaxSections).Select(SectionOf).Concat(Rest());

    public string Text => string.Join("\n\n", Sections.Select(section => string.Join('\n', LinesOf(section))));

    public string? Link(string page) => Site is null ? null : $"{Site.AbsoluteUri.TrimEnd('/')}/{page}";

    private static IEnumerable<string> LinesOf(Section section) =>
    [
        section.Headline,
        .. section.Facts.Select(fact => $"{fact.Name}: {fact.Value}"),
        .. section.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => "    " + line),
        .. section.Link is null ? [] : new[] { section.Link },
    ];

    private static string Names(IEnumerable<string> all)
    {
        var names = all.Distinct().ToList();
        return Excerpt.Head(string.Join(", ", names.Take(MaxNames)), 800) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
    }

    private Section SectionOf(List<Alert> same)
    {
        var (first, many) = (same[0], same.Count > 1);
        (string Name, string Value)[] facts =
        [
            ("Affected", many ? Names(same.Select(alert => alert.Subject)) : ""),
            (first.Kind == AlertKind.Recovered ? "Resolved" : "Cause", StoredReason.Display(first.Cause)),
            ("Time", $"{first.At.UtcDateTime:ddd d MMM HH:mm:ss} UTC"),
            ("Node", first.IsAboutJob ? Names(same.Select(alert => alert.Node).Where(node => node.Length > 0)) : ""),
            ("Downstream", Names(same.SelectMany(alert => alert.Downstream).Except(same.Select(alert => alert.Subject)))),
            ("Output from", many && first.Output.Length > 0 ? first.Subject : ""),
        ];
        var isBad = first.Kind is not (AlertKind.Recovered or AlertKind.Test);
        return new Section(AlertWords.Headline(first, same.Count), isBad, [.. facts.Where(f => f.Value.Length > 0)], first.Output, Link(first.Page));
    }

    private IEnumerable<Section> Rest()
    {
        var rest = reasons.Skip(MaxSections).SelectMany(same => same).ToList();
        if (rest.Count + Message.Delivery.Omitted == 0) yield break;
        var latest = rest.GroupBy(alert => alert.Subject, (_, turns) => turns.Last());
        var facts = latest.GroupBy(alert => alert.Kind, (kind, same) => (kind.Word(), Names(same.Select(alert => alert.Subject))));
        yield return new Section($"And {rest.Count + Message.Delivery.Omitted} more", IsBad: true, [.. facts], "", Link("alerts"));
    }

    public sealed record Section(string Headline, bool IsBad, IReadOnlyList<(string Name, string Value)> Facts, string Output, string? Link);
}
