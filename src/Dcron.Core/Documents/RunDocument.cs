using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.Documents;

/// <summary>The JSON form of what one run by hand asks for. Each of its members may be absent.</summary>
/// <param name="Force">Whatever the overlap policy says.</param>
public sealed record RunDocument(bool Force, RunOverrides Overrides)
{
    // 100 letters, of whatever script.
    private static readonly TextRule Name = new(400, "ada@example.org", Empty: true);

    private static readonly TextRule Execution = new(400, "backup.20261124T070000Z");

    /// <summary>Who asks; empty: not said.</summary>
    public string By { get; init; } = "";

    /// <summary>As in <see cref="JobCommand.Run.InPlaceOf"/>.</summary>
    public ExecutionId? InPlaceOf { get; init; }

    public static readonly RunDocument Plain = new(false, RunOverrides.None);

    /// <summary>Reads it and lists everything that is wrong with it at once; then it is not to be used.</summary>
    public static RunDocument Read(JsonElement root, out IReadOnlyList<Problem> problems)
    {
        var found = new JobDocumentProblems();
        var read = Plain;
        if (JobDocumentObject.Open(root, "", found, """{"force": true}""") is { } document)
        {
            var environment = document.Map("environment", 200, JobDocumentWork.Value, """{"LEVEL": "debug"}""", JobDocumentWork.WrongVariable);
            // An empty list, which a program may well send, asks for nothing.
            var arguments = document.Take("arguments") is { ValueKind: JsonValueKind.Array } list && list.GetArrayLength() == 0
                ? []
                : document.Texts("arguments", 1000, JobDocumentWork.Argument, """["--full"]""") ?? [];
            var variables = WithInputs(document, environment ?? ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));
            read = new RunDocument(document.Flag("force") ?? false, new RunOverrides(variables, arguments))
            {
                InPlaceOf = ReadExecution(document, "inPlaceOf"),
                By = document.Text("by", Name) ?? "",
            };
            document.Close();
        }

        problems = found.ToList();
        return read;
    }

    // Whether the job takes them is for its partition to say, which alone knows what the job is by then.
    private static ImmutableSortedDictionary<string, string> WithInputs(JobDocumentObject document, ImmutableSortedDictionary<string, string> variables) =>
        document.Map("inputs", JobDocumentInputs.Max, JobInput.Value, """{"region": "eu"}""", JobInput.WrongName, acceptsScalars: true) is { } inputs
            ? variables.SetItems(inputs.Select(input => KeyValuePair.Create(JobInput.VariableOf(input.Key), input.Value)))
            : variables;

    private static ExecutionId? ReadExecution(JobDocumentObject document, string name)
    {
        if (document.Text(name, Execution) is not { } text) return null;
        if (ExecutionId.TryParse(text, out var id)) return id;
        document.Wrong(name, "is not a valid execution id", Execution.Example);
        return null;
    }
}
