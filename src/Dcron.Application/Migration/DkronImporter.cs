using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Application.Access;
using Dcron.Application.Dkron;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Application.Migration;

/// <summary>The jobs of a running Dkron on their way here: read from it, judged one by one, and copied as somebody says.</summary>
public sealed class DkronImporter(DkronJobs jobs, CallerContext access)
{
    private const int MaxBytes = 256 * 1024 * 1024;

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(30) };

    /// <param name="Refusal">Why it cannot be copied; null: it can.</param>
    /// <param name="Notes">What it means here that it did not mean there.</param>
    public sealed record Judged(DkronJob Job, string? Refusal, ImmutableArray<string> Notes);

    /// <summary>All jobs that it has, parents before their children. Nothing is changed, here or there.</summary>
    /// <exception cref="DkronRefusal">There is no Dkron at that address.</exception>
    public async Task<IReadOnlyList<Judged>> LookAsync(string address, CancellationToken cancel)
    {
        // The node itself calls the address.
        access.Demand(Right.Edit);
        var judged = new List<Judged>();
        foreach (var job in DkronOrder.ParentsFirst(await ReadAsync(address, cancel))) judged.Add(await JudgeAsync(job, cancel));
        return judged;
    }

    /// <param name="disabled">Copy it paused, so that not both run it.</param>
    public async Task<JobReply> CopyAsync(DkronJob job, bool disabled, CancellationToken cancel)
    {
        try
        {
            await jobs.SaveAsync(job with { Disabled = job.Disabled || disabled }, dryRun: false, cancel);
            return new JobReply.Accepted(JobChange.Created, 0, []);
        }
        catch (Exception refusal) when (refusal is DkronRefusal or AccessDeniedException)
        {
            return new JobReply.Refused(refusal.Message);
        }
    }

    private async Task<Judged> JudgeAsync(DkronJob job, CancellationToken cancel)
    {
        try
        {
            return new Judged(job, null, (await jobs.SaveAsync(job, dryRun: true, cancel)).Notes);
        }
        catch (DkronRefusal refusal)
        {
            return new Judged(job, refusal.Message, []);
        }
    }

    private static async Task<List<DkronJob>> ReadAsync(string address, CancellationToken cancel)
    {
        if (!Uri.TryCreate(address.Trim().TrimEnd('/') + "/v1/jobs", UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") || uri.Host.Length == 0)
            throw new DkronRefusal("This is no address of a server, such as http://old:8080");
        try
        {
            using var answer = await Http.GetAsync(uri, HttpCompletionOption.ResponseHeadersRead, cancel);
            if (!answer.IsSuccessStatusCode) throw new DkronRefusal($"{uri} answers with status {(int)answer.StatusCode}; there seems to be no Dkron");
            await using var body = await answer.Content.ReadAsStreamAsync(cancel);
            using var json = await GoJson.ReadAsync(body, MaxBytes, cancel);
            if (json.RootElement.ValueKind != JsonValueKind.Array) throw new DkronRefusal($"{uri} answers something other than a list of jobs");
            return [.. json.RootElement.EnumerateArray().Select(DkronJobReader.Read)];
        }
        catch (Exception e) when (e is HttpRequestException or GoJsonException or IOException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new DkronRefusal($"The jobs cannot be read from {uri}: {(e is OperationCanceledException ? "there was no answer within 30 s" : e.Message)}");
        }
    }
}
