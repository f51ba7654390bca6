using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Migration;

/// <summary>A running Dkron whose jobs are read.</summary>
internal sealed class DkronSource : IDisposable
{
    private readonly ApiConnection api;
    private readonly string address;

    /// <exception cref="Failure">It is no address.</exception>
    public DkronSource(string address, TimeSpan timeout)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") || uri.Host.Length == 0)
            throw Failure.WrongCall($"--from '{address}' is not the address of a Dkron server, such as http://old:8080.");
        // A Dkron that is safe has a proxy before it, which asks for a name and a password. No message shows them.
        var path = uri.AbsolutePath.TrimEnd('/');
        var root = new UriBuilder(uri) { Path = path.EndsWith("/v1", StringComparison.Ordinal) ? path[..^3] : path, Query = "", Fragment = "" };
        api = new ApiConnection([new ApiEndpoint(root.Uri)], timeout, Failure.Of);
        this.address = api.Endpoint + "/";
    }

    /// <exception cref="Failure">It cannot be reached, or is no Dkron.</exception>
    public async Task<IReadOnlyList<DkronRecord>> ReadAsync(bool disabled, CancellationToken cancel)
    {
        JsonElement jobs;
        try
        {
            jobs = (await api.SendAsync<object>(HttpMethod.Get, "v1/jobs", null, cancel)).Json;
        }
        catch (Failure failure)
        {
            throw new Failure(failure.ExitCode, $"the jobs of the Dkron at {address} cannot be read: {failure.Message.Split(". ")[0]}", failure.Details);
        }

        if (jobs.ValueKind != JsonValueKind.Array) throw Failure.Unreachable($"{address} answers something other than a list of jobs; it does not seem to be a Dkron.");
        return [.. jobs.EnumerateArray().Select(job => Record(job, disabled))];
    }

    public void Dispose() => api.Dispose();

    private static DkronRecord Record(JsonElement job, bool disabled)
    {
        var text = job.GetRawText();
        if (disabled && JsonNode.Parse(text) is JsonObject changed)
        {
            changed["disabled"] = true;
            text = changed.ToJsonString();
        }

        return new DkronRecord($"{job.Raw("name")}", $"{job.Raw("parent_job")}", $"{job.Raw("schedule")}", text);
    }
}

/// <param name="Json">The whole record, as it is sent on.</param>
internal sealed record DkronRecord(string Name, string Parent, string Schedule, string Json);
