using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.Documents;

/// <summary>The JSON request for a manual run. All members are optional.</summary>
public sealed record RunDocument(bool IgnoresOverlapPolicy, RunOverrides Overrides)
{
    // 400 bytes allow 100 characters in any script.
    private static readonly TextRule AuthorRule = new(400, "ada@example.org", AllowsEmpty: true);

    private static readonly TextRule NodeRule = new(255, "web1");
    private static readonly TextRule ExecutionIdRule = new(400, "backup.20261124T070000Z");

    /// <summary>Empty if no name was given.</summary>
    public string RequestedBy { get; init; } = "";

    /// <summary>As in <see cref="JobCommand.Run.InPlaceOf"/>.</summary>
    public ExecutionId? ReplacedExecutionId { get; init; }

    public static readonly RunDocument Default = new(false, RunOverrides.None);

    /// <summary>Reads the request and reports all of its problems at once. Do not use the result if there are
    /// any.</summary>
    public static RunDocument Read(JsonElement root, out IReadOnlyList<Problem> problems) =>
        JsonObjectReader.ReadDocument(root, """{"force": true}""", Read, out problems) ?? Default;

    private static RunDocument Read(JsonObjectReader document)
    {
        var environment = document.ReadMap(
            "environment",
            200,
            JobDocumentWork.VariableValueRule,
            """{"LEVEL": "debug"}""",
            JobDocumentWork.WhyInvalidVariableName
        );
        // Accept an empty list, which API clients commonly send.
        var arguments = document.HasEmptyArray("arguments")
            ? []
            : document.ReadStrings("arguments", 1000, JobDocumentWork.ArgumentRule, """["--full"]""") ?? [];
        var variables = environment ?? ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in ReadInputs(document) ?? ImmutableSortedDictionary<string, string>.Empty)
            variables = variables.SetItem(JobInput.ToVariableName(name), value);

        // An empty list is an error, because a script that found no nodes must not run the job on all of them.
        var nodes = document.ReadStrings("nodes", 10_000, NodeRule, """["web1"]""") ?? [];
        var run = new RunDocument(
            document.ReadBoolean("force") ?? false,
            new RunOverrides(variables, arguments) { Nodes = [.. nodes.Distinct().Order(StringComparer.Ordinal)] }
        )
        {
            ReplacedExecutionId = ReadExecutionId(document, "inPlaceOf"),
            RequestedBy = document.ReadString("by", AuthorRule) ?? "",
        };
        document.ReportUnknownMembers();
        return run;
    }

    // The job's partition validates these inputs, because only it has the current definition.
    private static ImmutableSortedDictionary<string, string>? ReadInputs(JsonObjectReader document) =>
        document.ReadMap(
            "inputs",
            JobDocumentInputs.MaxInputs,
            JobInput.ValueTextRule,
            """{"region": "eu"}""",
            JobInput.WhyInvalidName,
            acceptsScalars: true
        );

    private static ExecutionId? ReadExecutionId(JsonObjectReader document, string name)
    {
        if (document.ReadString(name, ExecutionIdRule) is not { } text)
            return null;
        if (ExecutionId.TryParse(text, out var id))
            return id;
        document.AddProblem(name, "is not a valid execution id", ExecutionIdRule.Example);
        return null;
    }
}
