using Dcron.Cli.Primitives;
using Dcron.Contracts.Dkron;

namespace Dcron.Cli.Migration;

/// <summary>A job read from a running Dkron server.</summary>
/// <param name="Json">The full job record, as it is forwarded to Dcron.</param>
internal sealed record DkronJobRecord(string Name, string ParentJobName, string Schedule, string Json)
{
    /// <exception cref="Failure">The address is invalid, or no Dkron server responds there.</exception>
    public static async Task<IReadOnlyList<DkronJobRecord>> ReadAllAsync(
        string address,
        bool disabled,
        TimeSpan timeout,
        CancellationToken cancel
    )
    {
        // Omit the part before an @ from the error, because it may contain a password.
        var server = DkronServer.At(address)
            ?? throw Failure.CreateUsageError(
                $"--from '{address.Split('@')[^1]}' is not a valid Dkron server URL. Example: http://old:8080."
            );
        try
        {
            return [.. (await server.ReadJobsAsync(timeout, cancel)).Select(job => FromJson(job, disabled))];
        }
        catch (HttpRequestException e)
        {
            throw (int?)e.StatusCode is >= 400 and not (502 or 503 or 504)
                ? Failure.CreateRefused(e.Message, [])
                : Failure.CreateUnreachable(e.Message);
        }
    }

    private static DkronJobRecord FromJson(JsonElement job, bool disabled)
    {
        var text = job.GetRawText();
        if (disabled && JsonNode.Parse(text) is JsonObject changed)
        {
            changed["disabled"] = true;
            text = changed.ToJsonString();
        }

        return new DkronJobRecord(Text("name"), Text("parent_job"), Text("schedule"), text);

        string Text(string name) =>
            job.ValueKind == JsonValueKind.Object && job.TryGetProperty(name, out var value) ? value.ToString() : "";
    }
}
