using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Base class for Dkron API specs, with a dedicated host and helpers for raw HTTP requests.</summary>
public abstract class DkronSpec : ApiSpec
{
    private protected const string MinimalJob =
        """{"name":"backup","schedule":"0 0 3 * * *","executor":"shell","executor_config":{"command":"backup.sh"}}""";

    private protected Task<BufferedResponse> GetAsync(string path) => Host.GetAsync(path);

    private protected Task<BufferedResponse> PostAsync(string path, string? body = null) =>
        SendAsync(HttpMethod.Post, path, body);

    /// <summary>Sends the body with curl's default content type, as the examples in Dkron's documentation do.</summary>
    private protected Task<BufferedResponse> SendAsync(HttpMethod method, string path, string? body = null) =>
        Host.SendAsync(
            method,
            path,
            body is null ? null : ApiHost.Json(Encoding.UTF8.GetBytes(body), "application/x-www-form-urlencoded")
        );

    private protected async Task<JsonElement> CreateAsync(string body)
    {
        var answer = await PostAsync("/v1/jobs", body);
        Assert.True(answer.Status == 201, $"{answer.Status}: {answer.Text}");
        return answer.Json;
    }

    private protected JobDefinition LastSavedDefinition(string name) =>
        Client.Commands.OfType<JobCommand.Put>().Last(put => put.Job.Value == name).Definition;

    /// <summary>Stores a job as if it had been created through the native API.</summary>
    private protected JobView StoreNativeJob(string name, Func<JobDefinition, JobDefinition>? change = null)
    {
        var id = JobId.Parse(name);
        var job = new JobDefinition
        {
            Name = id,
            Schedule = ScheduleParser.Parse("30 4 * * 1-5", "Europe/Berlin", id),
            Work = new ShellWork { Command = "true" },
        };
        var view = new JobView(
            change?.Invoke(job) ?? job,
            1,
            FakeClient.Now,
            FakeClient.Now,
            null,
            FakeClient.Now,
            [FakeClient.Now.AddHours(1)],
            [],
            []
        );
        Client.SetJob(view);
        return view;
    }

    /// <summary>Simulates a concurrent edit: changes the job's description just before its next command.</summary>
    private protected void EditDescriptionConcurrently(string name, string description) =>
        Client.BeforeCommand = command =>
        {
            if (command.Job.Value != name)
                return;
            Client.BeforeCommand = _ => { };
            var view = Client.Projection.Current.Find(command.Job)!;
            Client.SetJob(
                view with
                {
                    Revision = view.Revision + 1,
                    Definition = view.Definition with { Description = description },
                }
            );
        };

    private protected string DescriptionOf(string name) =>
        Client.Projection.Current.Find(JobId.Parse(name))!.Definition.Description;

    /// <summary>Sends the request verbatim, with <c>{host}</c> and <c>{length}</c> filled in and <c>Connection:
    /// close</c> added.</summary>
    private protected async Task<RawResponse> SendRawAsync(string head, string body = "")
    {
        var address = Host.Http.BaseAddress!;
        using var client = new TcpClient();
        await client.ConnectAsync(address.Host, address.Port);
        var bytes = Encoding.UTF8.GetBytes(body);
        var text =
            head.ReplaceLineEndings("\r\n")
                .TrimEnd('\r', '\n')
                .Replace("{host}", address.Authority, StringComparison.Ordinal)
                .Replace("{length}", bytes.Length.ToString(), StringComparison.Ordinal)
            + "\r\nConnection: close\r\n\r\n";
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(text));
        await stream.WriteAsync(bytes);
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return RawResponse.Parse(await reader.ReadToEndAsync());
    }
}

/// <summary>An HTTP response parsed directly from the socket.</summary>
internal sealed record RawResponse(int Status, Dictionary<string, string> Headers, string Body)
{
    public JsonElement Json => JsonDocument.Parse(Body).RootElement;

    public static RawResponse Parse(string text)
    {
        var end = text.IndexOf("\r\n\r\n", StringComparison.Ordinal);
        var lines = text[..end].Split("\r\n");
        var headers = lines
            .Skip(1)
            .Select(line => line.Split(": ", 2))
            .GroupBy(p => p[0], StringComparer.OrdinalIgnoreCase)
            .ToDictionary(g => g.Key, g => g.Last()[1], StringComparer.OrdinalIgnoreCase);
        return new RawResponse(int.Parse(lines[0].Split(' ')[1]), headers, text[(end + 4)..]);
    }
}
