using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>A request for a new API token.</summary>
/// <param name="Lasts">The token's lifetime, or null for no expiry.</param>
public sealed record TokenRequest(string Name, Role Role, ImmutableArray<JobLabel> Labels, TimeSpan? Lasts)
{
    private const int LongestName = 64;
    private const int MaxLabels = 5;
    private const int MaxLabelBytes = 200;
    private const string LabelsExample = """{"team": "web"}""";

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(3650);

    /// <summary>Reads <c>name</c>, <c>role</c>, <c>labels</c> and <c>for</c>. Returns null if there are problems.</summary>
    public static TokenRequest? Read(JsonElement root, out IReadOnlyList<Problem> problems)
    {
        var found = new JobDocumentProblems();
        var wish = JobDocumentObject.Open(root, "", found, """{"name": "deploy", "role": "editor"}""") is { } document ? Read(document) : null;
        problems = [.. found.ToList().Concat(wish?.Problems() ?? []).DistinctBy(problem => problem.Field)];
        return problems.Count == 0 ? wish : null;
    }

    public IEnumerable<Problem> Problems()
    {
        if (Name.Length is 0 or > LongestName || !char.IsAsciiLetterOrDigit(Name[0]) || !Name.All(c => char.IsAsciiLetterOrDigit(c) || "._-@".Contains(c)))
            yield return new Problem("name", $"must be 1 to {LongestName} letters, digits, '.', '_', '-' or '@', starting with a letter or digit", "deploy");
        if (!Enum.IsDefined(Role)) yield return new Problem("role", $"must be one of {string.Join(", ", RoleWords.All)}", "viewer");
        if (Labels.Length > MaxLabels || !Labels.All(Fits) || Labels.DistinctBy(label => label.Name).Count() < Labels.Length)
            yield return new Problem("labels", $"must be at most {MaxLabels} labels with distinct names, each one line of up to {MaxLabelBytes} bytes",
                LabelsExample);
        if (Lasts < Shortest || Lasts > Longest) yield return new Problem("for", $"must be from 1s to {Longest.Days}d", "90d");
    }

    private static bool Fits(JobLabel label) =>
        label.Name.Length > 0 && label.ToString() is var text && Encoding.UTF8.GetByteCount(text) <= MaxLabelBytes && !text.Any(char.IsControl);

    private static TokenRequest Read(JobDocumentObject document)
    {
        var name = document.Text("name", new TextRule(LongestName, "deploy")) ?? "";
        var role = RoleWords.Read(document.Text("role", new TextRule(LongestName, "viewer")) ?? "");
        var labels = document.Map("labels", MaxLabels, JobLabel.ValueRule, LabelsExample, key => key.Contains('=') ? "must not contain '='" : null);
        // Elsewhere a null value means absent, but dropping a label would widen the token's scope.
        if (labels is not null && labels.Count < document.Take("labels")?.GetPropertyCount()) document.Wrong("labels", "must all have a value", LabelsExample);
        var endless = document.Take("for") is { } given && JobDocumentObject.IsWord(given, "ever");
        TimeSpan? lasts = endless ? null : document.Duration("for", Shortest, Longest, "90d") ?? TokenRules.Lifetime;
        document.Close();
        return new TokenRequest(name, role.GetValueOrDefault(), [.. labels?.Select(label => new JobLabel(label.Key, label.Value)) ?? []], lasts);
    }
}
