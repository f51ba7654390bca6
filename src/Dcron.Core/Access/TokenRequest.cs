using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>A request for a new API token.</summary>
/// <param name="Lasts">The token's lifetime, or null for no expiry.</param>
public sealed record TokenRequest(string Name, Role Role, ImmutableArray<JobLabel> Labels, TimeSpan? Lasts)
{
    private const int MaxNameLength = 64;
    private const int MaxLabels = 5;
    private const int MaxLabelBytes = 200;
    private const string LabelsExample = """{"team": "web"}""";

    private static readonly TimeSpan MinLifetime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(3650);

    /// <summary>Reads <c>name</c>, <c>role</c>, <c>labels</c> and <c>for</c>. Returns null if there are
    /// problems.</summary>
    public static TokenRequest? Read(JsonElement root, out IReadOnlyList<Problem> problems)
    {
        const string example = """{"name": "deploy", "role": "editor"}""";
        var request = JsonObjectReader.ReadDocument(root, example, Read, out var found);
        problems = [.. found.Concat(request?.Validate() ?? []).DistinctBy(problem => problem.Field)];
        return problems.Count == 0 ? request : null;
    }

    public IEnumerable<Problem> Validate()
    {
        if (
            Name.Length is 0 or > MaxNameLength
            || !char.IsAsciiLetterOrDigit(Name[0])
            || !Name.All(c => char.IsAsciiLetterOrDigit(c) || "._-@".Contains(c))
        )
            yield return new Problem(
                "name",
                $"must be 1 to {MaxNameLength} letters, digits, '.', '_', '-' or '@', starting with a letter or digit",
                "deploy"
            );
        if (!Enum.IsDefined(Role))
            yield return new Problem("role", $"must be one of {string.Join(", ", RoleNames.All)}", "viewer");
        var hasDuplicates = Labels.DistinctBy(label => label.Name).Count() < Labels.Length;
        if (Labels.Length > MaxLabels || !Labels.All(IsValidLabel) || hasDuplicates)
            yield return new Problem(
                "labels",
                $"must be at most {MaxLabels} labels with distinct names, each one line of up to {MaxLabelBytes} bytes",
                LabelsExample
            );
        if (Lasts < MinLifetime || Lasts > MaxLifetime)
            yield return new Problem("for", $"must be from 1s to {MaxLifetime.Days}d", "90d");
    }

    private static bool IsValidLabel(JobLabel label) =>
        label.Name.Length > 0
        && label.ToString() is var text
        && Encoding.UTF8.GetByteCount(text) <= MaxLabelBytes
        && !text.Any(char.IsControl);

    private static TokenRequest Read(JsonObjectReader document)
    {
        var name = document.ReadString("name", new TextRule(MaxNameLength, "deploy")) ?? "";
        var role = RoleNames.Parse(document.ReadString("role", new TextRule(MaxNameLength, "viewer")) ?? "");
        var labels = document.ReadMap("labels", MaxLabels, JobLabel.ValueTextRule, LabelsExample, key =>
            key.Contains('=') ? "must not contain '='" : null
        );
        // Null normally means absent, but dropping a label would widen the token's scope.
        if (labels is not null && labels.Count < document.ReadRaw("labels")?.GetPropertyCount())
            document.AddProblem("labels", "must all have a value", LabelsExample);
        var endless = document.HasKeyword("for", "ever");
        TimeSpan? lasts = endless
            ? null
            : document.ReadDuration("for", MinLifetime, MaxLifetime, "90d") ?? TokenRules.DefaultLifetime;
        document.ReportUnknownMembers();
        var scope = labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? [];
        return new TokenRequest(name, role.GetValueOrDefault(), [.. scope], lasts);
    }
}
