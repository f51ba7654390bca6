using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

// An edit of many jobs takes what their documents would.
internal static partial class JobDocumentReader
{
    public const string EditExample = """{"timeout": "10m", "labels": {"team": "billing"}}""";

    public static JobEdit ReadEdit(JobDocumentObject document)
    {
        var (none, name) = (ImmutableSortedDictionary<string, string>.Empty, new TextRule(128));
        var edit = new JobEdit
        {
            Tags = document.Map("tags", JobEdit.MaxTags, TagValue, """{"dc": "eu"}""", WrongTag) ?? none,
            RemoveTags = Names("removeTags", JobEdit.MaxTags),
            Labels = document.Map("labels", JobEdit.MaxLabels, JobLabel.ValueRule, """{"team": "billing"}""", WrongLabel) ?? none,
            RemoveLabels = Names("removeLabels", JobEdit.MaxLabels),
            Zone = document.Text("timezone", ZoneText),
            Minute = document.Take("minute") is { ValueKind: JsonValueKind.Number } number ? number.GetRawText() : document.Text("minute", name),
            Timeout = IsNone("timeout") ? TimeSpan.Zero : document.Duration("timeout", Second, 30 * Day, "10m"),
            Jitter = IsNone("jitter") ? TimeSpan.Zero : document.Has("jitter") ? ReadJitter(document) : null,
            Retries = document.Whole("retries", 0, 99, 2),
            Owner = document.Has("owner") ? ReadOwner(document) : null,
        };
        if (edit.Minute is { } minute && !CronMinute.IsOne(minute)) document.Wrong("minute", "must be from 0 to 59, or H for one by each job's name", "15");
        var ofZone = new List<Problem>();
        ZoneClock.Read(edit.Zone, ofZone);
        foreach (var problem in ofZone) document.Wrong("timezone", problem.Message, problem.Example);
        document.Close();
        return edit;

        ImmutableArray<string> Names(string member, int most) =>
            document.Take(member) is { ValueKind: JsonValueKind.Array } names && names.GetArrayLength() == 0
                ? []
                : document.Texts(member, most, name, """["old"]""") ?? [];

        bool IsNone(string member) => document.Take(member) is { } word && JobDocumentObject.IsWord(word, JobDocumentWords.NoLimit);
    }
}
