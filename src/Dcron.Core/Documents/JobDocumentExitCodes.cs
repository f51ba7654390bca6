using System.Text.Json;
using Dcron.Core.Work;

namespace Dcron.Core.Documents;

/// <summary>The exit code lists of a shell job's document.</summary>
internal static class JobDocumentExitCodes
{
    private const string Success = "successExitCodes",
        NoRetry = "noRetryExitCodes";
    private const int MaxItems = 255;

    // Unix stops at 255. Windows programs also return system error codes, such as 3010 for "restart required".
    private const int MaxCode = 65_535;

    public static (ImmutableArray<int> Success, ImmutableArray<int> NoRetry) Read(JsonObjectReader work)
    {
        var success = ReadList(work, Success, least: 0);
        var noRetry = ReadList(work, NoRetry, least: 1);
        if (noRetry.Intersect(success).ToList() is { Count: > 0 } both)
            work.AddProblem(
                NoRetry,
                $"shares {string.Join(", ", both)} with {Success}; an exit code is either a success or a failure, so remove it from one list"
            );
        return (success, noRetry);
    }

    public static void Write(Utf8JsonWriter writer, ShellWork work)
    {
        WriteList(writer, Success, work.SuccessExitCodes);
        WriteList(writer, NoRetry, work.NoRetryExitCodes);
    }

    private static ImmutableArray<int> ReadList(JsonObjectReader work, string name, int least)
    {
        var codes = work.ReadIntegers(name, MaxItems, least, MaxCode, example: 2) ?? [];
        if (codes.GroupBy(code => code).FirstOrDefault(same => same.Count() > 1) is { } repeated)
            work.AddProblem(name, $"lists {repeated.Key} twice; remove one");
        return codes;
    }

    private static void WriteList(Utf8JsonWriter writer, string name, ImmutableArray<int> codes)
    {
        if (codes.IsEmpty)
            return;

        writer.WriteStartArray(name);
        foreach (var code in codes)
            writer.WriteNumberValue(code);
        writer.WriteEndArray();
    }
}
