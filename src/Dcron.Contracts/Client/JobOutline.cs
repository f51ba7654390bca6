namespace Dcron.Contracts.Client;

/// <summary>
/// The fields of a job's document that say when and where it runs. A field that the document omits is empty.
/// </summary>
/// <param name="document">A job document, or the <see cref="Response{T}.Json"/> of a job.</param>
public sealed class JobOutline(JsonElement document)
{
    public string Name => document.GetText("name");

    public string Schedule => document.GetText("schedule");

    public string Timezone => document.GetText("timezone");

    public string Jitter => document.GetText("jitter");

    public string WorkKind => document.FindMember("work")?.GetText("kind") ?? "";

    /// <summary>Null if the job has a schedule instead of dependencies.</summary>
    public JobDependencies? After =>
        document.FindMember("after") is { } after
            ? new(GetTexts(after, "jobs"), after.GetText("on"), after.GetText("join"))
            : null;

    /// <summary>Null unless a watched crontab defines the job.</summary>
    public JobCrontab? Crontab =>
        document.FindMember("crontab") is { } crontab
            ? new($"{crontab.GetText("file")}:{crontab.GetText("line")}", GetTexts(crontab, "nodes"))
            {
                PerNodeLineKey =
                    crontab.FindMember("once")?.ValueKind != JsonValueKind.True
                        ? $"{crontab.GetText("digest")}/{Path.GetFileName(crontab.GetText("file"))}"
                        : null,
            }
            : null;

    public IReadOnlyDictionary<string, string> TargetTags =>
        document
            .FindMember("target")
            ?.FindMember("tags")
            ?.EnumerateObject()
            .ToDictionary(tag => tag.Name, tag => tag.Value.ToString())
        ?? [];

    private static List<string> GetTexts(JsonElement parent, string name) =>
        parent.FindMember(name)?.EnumerateArray().Select(item => item.ToString()).ToList() ?? [];
}

/// <summary>The <c>after</c> field of a job's document.</summary>
public sealed record JobDependencies(IReadOnlyList<string> Jobs, string On, string Join);

/// <summary>The <c>crontab</c> field of a job's document.</summary>
/// <param name="Location">File and line, such as <c>/etc/cron.d/php:3</c>.</param>
/// <param name="Nodes">The nodes that have the line.</param>
public sealed record JobCrontab(string Location, IReadOnlyList<string> Nodes)
{
    /// <summary>The same for equal per-node lines in files of the same name. Null for a <c>once</c> line.</summary>
    public string? PerNodeLineKey { get; init; }
}
